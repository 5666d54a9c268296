// Runs the state directory contract against disk, memory and the simulator, plus tests specific to
// each.

import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { DatabaseSync } from "node:sqlite";
import { describe, it } from "node:test";
import { Prng } from "../../src/base/prng.ts";
import { SimStateDirectory } from "../../simulator/src/twins/state-directory.ts";
import type { StateBatch, RowWrite } from "../../clients/streams/src/state/backend.ts";
import { MemoryStateDirectory } from "../../clients/streams/src/state/backend.ts";
import { bootIdAt } from "../../protocol/src/adapters/boot-id.ts";
import { SqliteBackend } from "../../clients/streams/src/state/disk/sqlite-backend.ts";
import { openStateDirectory } from "../../clients/streams/src/state/disk/state-directory.ts";
import type { DirectoryUnderTest } from "./state.contract.ts";
import { stateContract } from "./state.contract.ts";

function onDisk(recentBytesMax: number): DirectoryUnderTest {
  const path = mkdtempSync(`${tmpdir()}/gofka-state-`);
  const open = () => openStateDirectory(path, "app", { recentBytesMax });
  const under = {
    directory: open(),
    restart() {
      under.directory.close();
      under.directory = open();
    },
    clean() {
      under.directory.close();
      rmSync(path, { recursive: true });
    },
  };
  return under;
}

const lasting = <T extends MemoryStateDirectory | SimStateDirectory>(directory: T) => {
  return { directory, restart: () => directory.close(), clean() {} };
};

stateContract("disk", () => onDisk(1_000_000));
stateContract("disk, with a tiny row cache", () => onDisk(500));
stateContract("memory", () => lasting(new MemoryStateDirectory()));
stateContract("simulated", () => lasting(new SimStateDirectory()));

describe("state on disk", () => {
  const inDirectory = (run: (path: string) => void) => () => {
    const path = mkdtempSync(`${tmpdir()}/gofka-state-`);
    try {
      run(path);
    } finally {
      rmSync(path, { recursive: true });
    }
  };

  it(
    "belongs to one application, and to one process at a time",
    inDirectory((path) => {
      const directory = openStateDirectory(path, "orders");
      assert.throws(() => openStateDirectory(path, "orders"), /is in use by another process/);
      directory.close();
      assert.throws(() => openStateDirectory(path, "bills"), /belongs to the application orders/);
      openStateDirectory(path, "orders").close();
      // Opening without a process ID doesn't assign one, and the first assigned ID stays.
      for (const processId of ["one", "two"]) {
        const taken = openStateDirectory(path, "orders", { processId });
        assert.equal(taken.processId, "one");
        taken.close();
      }
    }),
  );

  it(
    "recreates a corrupt file with a warning",
    inDirectory((path) => {
      writeFileSync(`${path}/0_1.sqlite`, "no database at all ".repeat(100));
      const warnings: string[] = [];
      const directory = openStateDirectory(path, "app", {
        warn: (warning) => warnings.push(warning),
      });
      assert.equal(directory.open("0_1").header, undefined);
      assert.match(warnings.join(), /0_1.sqlite is corrupt/);
      directory.close();
    }),
  );

  it(
    "reports how long a file has been idle",
    inDirectory((path) => {
      const directory = openStateDirectory(path, "app");
      assert.equal(directory.open("0_0").idleMs, undefined);
      directory.close();
      const beforeS = Date.now() / 1_000 - 90_000;
      utimesSync(`${path}/0_0.sqlite`, beforeS, beforeS);
      const later = openStateDirectory(path, "app");
      assert.ok((later.open("0_0").idleMs ?? 0) >= 90_000_000);
      later.close();
    }),
  );

  it(
    "rejects a whole commit on a full disk, and accepts it once there's space",
    inDirectory((path) => {
      const database = new DatabaseSync(`${path}/state`);
      const backend = new SqliteBackend(database, 1_000);
      const batchOf = (count: number): StateBatch => {
        const row = (at: number): [string, RowWrite] => {
          return [`k${at}`, { value: new Uint8Array(1_000), timestamp: count }];
        };
        const written = Array.from({ length: count }, (_, at) => row(at));
        return { header: `${count}`, stores: [{ store: "s", deletedBelow: "", written }] };
      };
      assert.ok(backend.commit(batchOf(2)).ok);
      database.exec("PRAGMA max_page_count = 20");
      const refused = backend.commit(batchOf(100));
      assert.deepEqual(refused, { ok: false, fault: "ENOSPC", detail: "the disk is full" });
      assert.equal(backend.header, "2");
      assert.deepEqual(
        backend
          .rowsOf("s")
          .range({}, 200)
          .map(([key, { timestamp }]) => `${key} ${timestamp}`),
        ["k0 2", "k1 2"],
      );
      database.exec("PRAGMA max_page_count = 1000");
      assert.ok(backend.commit(batchOf(100)).ok);
      assert.equal(backend.rowsOf("s").range({}, 200).length, 100);
      backend.close();
    }),
  );
});

describe("state on disk after a kill", () => {
  it("matches one commit in all stores", async () => {
    const path = mkdtempSync(`${tmpdir()}/gofka-state-`);
    for (const how of ["running", "restoring", "restoring", "running"]) {
      const child = fork(`${import.meta.dirname}/state-writer.ts`, [path, how]);
      await once(child, "message");
      child.kill("SIGKILL");
      await once(child, "exit");
      const directory = openStateDirectory(path, "app", { kernelAt: bootIdAt });
      const backend = directory.open("0_0");
      assert.ok(Number(backend.header) >= 20);
      for (const store of ["one", "two"]) {
        const rows = backend.rowsOf(store).range({}, 1_000);
        assert.equal(rows.length, 200);
        for (const [, { timestamp }] of rows) assert.equal(String(timestamp), backend.header);
      }
      backend.close();
      directory.close();
    }
    rmSync(path, { recursive: true });
  });
});

describe("simulated state", () => {
  it("loses only the most recent commits in a power failure", () => {
    const seen = new Set<string>();
    for (let seed = 0; seed < 200; seed++) {
      const directory = new SimStateDirectory();
      const backend = directory.open("0_0");
      for (let at = 0; at < 5; at++) {
        const written: [string, { value: Uint8Array; timestamp: number }][] = [
          [`k${at}`, { value: new Uint8Array(1), timestamp: at }],
        ];
        backend.commit({ header: `${at}`, stores: [{ store: "s", deletedBelow: "", written }] });
      }
      directory.powerCut(new Prng(seed));
      const after = directory.open("0_0");
      const rows = after.rowsOf("s").range({}, 10);
      assert.deepEqual(
        rows.map(([key]) => key),
        Array.from({ length: rows.length }, (_, at) => `k${at}`),
      );
      seen.add(`${after.header} ${rows.length}`);
    }
    assert.deepEqual([...seen].sort(), ["0 1", "1 2", "2 3", "3 4", "4 5", "undefined 0"]);
  });

  it("refuses commits while it is full", () => {
    const directory = new SimStateDirectory();
    const backend = directory.open("0_0");
    directory.isFull = true;
    assert.equal(backend.commit({ header: "1", stores: [] }).ok, false);
    assert.equal(backend.header, undefined);
    directory.isFull = false;
    assert.ok(backend.commit({ header: "1", stores: [] }).ok);
  });
});
