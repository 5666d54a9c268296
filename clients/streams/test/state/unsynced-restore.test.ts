// The on-disk state of an unsynced bulk restore after a process crash or a power loss.

import assert from "node:assert/strict";
import fs, { cpSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { setImmediate as turn } from "node:timers/promises";
import { afterEach, beforeEach, mock, test } from "node:test";
import type { StateBackend } from "../../src/state/backend.ts";
import type { BootIdAt } from "../../src/state/disk/sync-mode.ts";
import { openStateDirectory } from "../../src/state/disk/state-directory.ts";

let path: string;
beforeEach(() => {
  path = mkdtempSync(`${tmpdir()}/gofka-state-`);
});
afterEach(() => rmSync(path, { recursive: true }));

const warnings: string[] = [];

function open(from: string, kernel: string | null) {
  const kernelAt: BootIdAt = () => kernel;
  const warn = (message: string): void => void warnings.push(message);
  return openStateDirectory(from, "app", { kernelAt, warn });
}

function commit(backend: StateBackend, header: string): void {
  const written = [[header, { value: Buffer.from(header), timestamp: 1 }]] as const;
  assert.ok(backend.commit({ header, stores: [{ store: "s", deletedBelow: "", written }] }).ok);
}

/**
 * Returns the state and warnings that another process would see after a crash now, under the given
 * boot id.
 */
function foundBy(kernel: string | null) {
  const copy = `${path}/copy`;
  const files = readdirSync(path).filter((name) => name.startsWith("0_0"));
  for (const file of files) cpSync(`${path}/${file}`, `${copy}/${file}`);
  const directory = open(copy, kernel);
  const backend = directory.open("0_0");
  const rows = backend.rowsOf("s").range({}, 10);
  const found = { header: backend.header, keys: rows.map(([key]) => key).join() };
  directory.close();
  rmSync(copy, { recursive: true });
  return { ...found, warnings: warnings.splice(0).join() };
}

const isMarked = (): boolean => existsSync(`${path}/0_0.sqlite-restoring`);

test("a restore resumes after a kill, and starts over after a power loss", () => {
  const directory = open(path, "one");
  const backend = directory.open("0_0");
  commit(backend, "a");
  assert.deepEqual(foundBy("two"), { header: "a", keys: "a", warnings: "" });
  backend.beginRestore();
  commit(backend, "b");
  assert.deepEqual(foundBy("one"), { header: "b", keys: "a,b", warnings: "" });
  for (const kernel of ["two", null]) {
    const { header, keys, warnings: message } = foundBy(kernel);
    assert.deepEqual([header, keys], [undefined, ""]);
    assert.match(
      message,
      /0_0.sqlite was being restored when the machine or its disk failed; removing it/,
    );
  }
  directory.close();
});

test("the file is synced and durable again once the restore ends", async () => {
  const directory = open(path, "one");
  const backend = directory.open("0_0");
  backend.beginRestore();
  commit(backend, "a");
  assert.ok(isMarked());
  backend.endRestore();
  // The task is already running.
  commit(backend, "b");
  while (isMarked()) await turn();
  commit(backend, "c");
  assert.ok(!existsSync(`${path}/0_0.sqlite-journal`));
  assert.deepEqual(foundBy("two"), { header: "c", keys: "a,b,c", warnings: "" });
  directory.close();
});

test("an unfinished restore is kept after a clean close", () => {
  const directory = open(path, "one");
  const backend = directory.open("0_0");
  backend.beginRestore();
  commit(backend, "a");
  backend.close();
  assert.ok(!isMarked());
  assert.deepEqual(foundBy("two"), { header: "a", keys: "a", warnings: "" });
  directory.close();
});

test("without a boot id, a restore stays synced", () => {
  const directory = open(path, null);
  const backend = directory.open("0_0");
  backend.beginRestore();
  commit(backend, "a");
  assert.ok(!isMarked());
  assert.ok(existsSync(`${path}/0_0.sqlite-wal`));
  assert.deepEqual(foundBy(null), { header: "a", keys: "a", warnings: "" });
  directory.close();
});

test("a file whose sync failed is discarded, even without a reboot", async () => {
  const directory = open(path, "one");
  const backend = directory.open("0_0");
  backend.beginRestore();
  commit(backend, "a");
  const sync = mock.method(fs, "fsync", (_: number, done: (error: Error) => void) => {
    setImmediate(done, new Error("EIO"));
  });
  syncBuiltinESMExports();
  try {
    backend.endRestore();
    await turn();
    await turn();
    assert.equal(sync.mock.callCount(), 1);
  } finally {
    sync.mock.restore();
    syncBuiltinESMExports();
  }
  directory.close();
  assert.equal(foundBy("one").header, undefined);
});

test("a leftover marker doesn't affect a new file", () => {
  writeFileSync(`${path}/0_0.sqlite-restoring`, "another");
  const directory = open(path, "one");
  commit(directory.open("0_0"), "a");
  assert.deepEqual(warnings, []);
  directory.close();
  assert.deepEqual(foundBy("two"), { header: "a", keys: "a", warnings: "" });
});
