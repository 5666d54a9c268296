// Files of tasks that are written without syncs while much is restored: what each end of the process or the machine leaves.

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
  const warn = (sentence: string): void => void warnings.push(sentence);
  return openStateDirectory(from, "app", { kernelAt, warn });
}

function commit(backend: StateBackend, header: string): void {
  const written = [[header, { value: Buffer.from(header), timestamp: 1 }]] as const;
  assert.ok(backend.commit({ header, stores: [{ store: "s", deletedBelow: "", written }] }).ok);
}

/** What another process finds when this one ends now, with the kernel or without; and what is said of it. */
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

const isNoted = (): boolean => existsSync(`${path}/0_0.sqlite-restoring`);

test("a restore goes on after a kill, and begins anew after a power cut", () => {
  const directory = open(path, "one");
  const backend = directory.open("0_0");
  commit(backend, "a");
  assert.deepEqual(foundBy("two"), { header: "a", keys: "a", warnings: "" });
  backend.beginRestore();
  commit(backend, "b");
  assert.deepEqual(foundBy("one"), { header: "b", keys: "a,b", warnings: "" });
  for (const kernel of ["two", null]) {
    const { header, keys, warnings: told } = foundBy(kernel);
    assert.deepEqual([header, keys], [undefined, ""]);
    assert.match(
      told,
      /0_0.sqlite was being restored when the machine or its disk failed: it is removed/,
    );
  }
  directory.close();
});

test("when all is restored, everything is synced, and the file is as safe as ever", async () => {
  const directory = open(path, "one");
  const backend = directory.open("0_0");
  backend.beginRestore();
  commit(backend, "a");
  assert.ok(isNoted());
  backend.endRestore();
  // The task runs already.
  commit(backend, "b");
  while (isNoted()) await turn();
  commit(backend, "c");
  assert.ok(!existsSync(`${path}/0_0.sqlite-journal`));
  assert.deepEqual(foundBy("two"), { header: "c", keys: "a,b,c", warnings: "" });
  directory.close();
});

test("a restore that is left unfinished in good order is kept", () => {
  const directory = open(path, "one");
  const backend = directory.open("0_0");
  backend.beginRestore();
  commit(backend, "a");
  backend.close();
  assert.ok(!isNoted());
  assert.deepEqual(foundBy("two"), { header: "a", keys: "a", warnings: "" });
  directory.close();
});

test("where nobody can tell a power cut from a kill, everything is synced as ever", () => {
  const directory = open(path, null);
  const backend = directory.open("0_0");
  backend.beginRestore();
  commit(backend, "a");
  assert.ok(!isNoted());
  assert.ok(existsSync(`${path}/0_0.sqlite-wal`));
  assert.deepEqual(foundBy(null), { header: "a", keys: "a", warnings: "" });
  directory.close();
});

test("what the kernel could not write is not taken for whole, by nobody", async () => {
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

test("a note without its file says nothing of the next one", () => {
  writeFileSync(`${path}/0_0.sqlite-restoring`, "another");
  const directory = open(path, "one");
  commit(directory.open("0_0"), "a");
  assert.deepEqual(warnings, []);
  directory.close();
  assert.deepEqual(foundBy("two"), { header: "a", keys: "a", warnings: "" });
});
