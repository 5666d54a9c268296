// Creating, renaming and removing files: inline on an idle disk, and otherwise in the thread pool,
// in submission order.

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import type { DiskRequest } from "../../../src/runtime/ports.ts";
import { INLINE_BYTES_MAX } from "../../../src/storage/real-disk/writes.ts";
import { realDisk } from "../../../src/storage/real-disk/disk.ts";
import { scratchDirectory } from "../../support/scratch.ts";

const LARGE_BYTES = 8 * 1024 * 1024;

function started(t: TestContext) {
  const disk = realDisk();
  t.after(() => disk.close());
  const directory = scratchDirectory(t);
  const submit = (request: DiskRequest) => {
    const { promise, resolve } = Promise.withResolvers<Outcome<unknown>>();
    const outcome = disk.submit(request, resolve);
    return { isOnTheSpot: outcome !== undefined, outcome: Promise.resolve(outcome ?? promise) };
  };
  return { submit, at: (name: string) => join(directory, name) };
}

const write = (path: string, length: number): DiskRequest => ({
  operation: "write",
  args: { path, position: 0, chunks: [new Uint8Array(length).fill(7)] },
});

describe("name changes", () => {
  it("run inline while the disk is idle", (t) => {
    const { submit, at } = started(t);
    const args = { path: at("a") };
    assert.ok(submit({ operation: "create", args }).isOnTheSpot);
    const moved = { from: at("a"), to: at("b") };
    assert.ok(submit({ operation: "rename", args: moved }).isOnTheSpot);
    assert.ok(existsSync(at("b")));
    assert.ok(submit({ operation: "unlink", args: { path: at("b") } }).isOnTheSpot);
    assert.ok(!existsSync(at("b")));
  });

  it("run in the pool while the disk is busy, in order for each path", async (t) => {
    const { submit, at } = started(t);
    submit({ operation: "create", args: { path: at("busy") } });
    const busy = submit(write(at("busy"), 64 * INLINE_BYTES_MAX));
    const asked = [
      submit({ operation: "makeDirectory", args: { path: at("folder") } }),
      submit({ operation: "create", args: { path: at("folder/a") } }),
      submit(write(at("folder/a"), 10)),
      submit({ operation: "rename", args: { from: at("folder"), to: at("moved") } }),
      submit({ operation: "rename", args: { from: at("moved/a"), to: at("moved/b") } }),
      submit({ operation: "unlink", args: { path: at("busy") } }),
    ];
    assert.ok(asked.every(({ isOnTheSpot }) => !isOnTheSpot));
    for (const { outcome } of asked) assert.ok((await outcome).ok);
    assert.ok((await busy.outcome).ok);
    assert.deepEqual(readFileSync(at("moved/b")), Buffer.alloc(10, 7));
    assert.ok(!existsSync(at("folder")) && !existsSync(at("busy")));
  });

  it("report the same fault inline and in the pool", async (t) => {
    const { submit, at } = started(t);
    submit({ operation: "create", args: { path: at("busy") } });
    const missing: DiskRequest = {
      operation: "rename",
      args: { from: at("missing"), to: at("other") },
    };
    const inline = await submit(missing).outcome;
    submit(write(at("busy"), 64 * INLINE_BYTES_MAX));
    const later = submit(missing);
    assert.equal(later.isOnTheSpot, false);
    for (const outcome of [inline, await later.outcome]) {
      assert.ok(!outcome.ok && outcome.fault === "ENOENT");
    }
  });

  it("close a large unlinked file in the pool", async (t) => {
    if (process.platform !== "linux") return t.skip("there is no /proc");
    const { submit, at } = started(t);
    writeFileSync(at("large"), new Uint8Array(LARGE_BYTES));
    const unlinked = submit({ operation: "unlink", args: { path: at("large") } });
    assert.deepEqual(await unlinked.outcome, success(null));
    assert.ok(!existsSync(at("large")));
    while (isHeldOpen(at("large"))) await new Promise((resolve) => setImmediate(resolve));
  });
});

/** Whether this process still has the deleted file open. */
function isHeldOpen(path: string): boolean {
  return readdirSync("/proc/self/fd").some((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`) === `${path} (deleted)`;
    } catch {
      return false;
    }
  });
}
