// Which writes run inline, and which go to the thread pool.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import { OpenFiles } from "../../../src/storage/real-disk/open-files.ts";
import { DiskLane, LatencyMonitor } from "../../../src/storage/real-disk/lanes.ts";
import { PathOrder } from "../../../src/runtime/path-order.ts";
import { INLINE_BYTES_MAX, WriteRate, Writes } from "../../../src/storage/real-disk/writes.ts";
import { scratchDirectory } from "../../support/scratch.ts";

class Fixture {
  nowMs = 0;
  readonly latency = new LatencyMonitor(() => this.nowMs);
  readonly path: string;
  private readonly writes: Writes;

  constructor(t: TestContext, avoidsWaiting = false) {
    const lane = new DiskLane(Infinity, this.latency);
    const lanes = { of: () => lane };
    const files = new OpenFiles(8, lanes);
    t.after(() => files.closeAll());
    this.path = join(scratchDirectory(t), "file");
    files.create(this.path);
    this.writes = new Writes(
      { files, lanes, order: new PathOrder() },
      INLINE_BYTES_MAX,
      avoidsWaiting ? new WriteRate(() => this.nowMs) : undefined,
    );
  }

  async write(length: number): Promise<"inline" | "later"> {
    const { promise, resolve } = Promise.withResolvers<Outcome<unknown>>();
    const args = { path: this.path, position: 0, chunks: [new Uint8Array(length).fill(7)] };
    const outcome = this.writes.write(args, resolve);
    assert.deepEqual(outcome ?? (await promise), success({ bytesWritten: length }));
    return outcome === undefined ? "later" : "inline";
  }
}

describe("writes", () => {
  it("go to the thread pool on a cluster node while they're infrequent", async (t) => {
    const fixture = new Fixture(t, true);
    for (let count = 0; count < 200; count++) assert.equal(await fixture.write(1), "later");
    assert.equal(await fixture.write(1), "inline");
    fixture.nowMs += 100;
    assert.equal(await fixture.write(1), "inline");
    fixture.nowMs += 100;
    assert.equal(await fixture.write(1), "later");
  });

  it("go to the thread pool above the size limit", async (t) => {
    const fixture = new Fixture(t);
    assert.equal(await fixture.write(INLINE_BYTES_MAX), "inline");
    assert.equal(await fixture.write(INLINE_BYTES_MAX + 1), "later");
    assert.deepEqual(readFileSync(fixture.path), Buffer.alloc(INLINE_BYTES_MAX + 1, 7));
  });

  it("go to the thread pool during a slow operation, and for a few seconds after", async (t) => {
    const fixture = new Fixture(t);
    const ended = fixture.latency.begin();
    fixture.nowMs += 50;
    assert.equal(await fixture.write(10), "inline");
    fixture.nowMs += 1;
    assert.equal(await fixture.write(10), "later");
    ended();
    fixture.nowMs += 4_999;
    assert.equal(await fixture.write(10), "later");
    fixture.nowMs += 1;
    assert.equal(await fixture.write(10), "inline");
  });

  it("go to the thread pool after a slow inline write", async (t) => {
    const fixture = new Fixture(t);
    fixture.latency.timed(() => (fixture.nowMs += 51));
    assert.equal(await fixture.write(10), "later");
    fixture.nowMs += 5_000;
    assert.equal(await fixture.write(10), "inline");
  });
});
