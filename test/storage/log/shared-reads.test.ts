// When many readers are at the same position, one of them reads the file for all.

import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { success } from "../../../protocol/src/base/outcome.ts";
import { release, unpooled } from "../../../src/base/lease.ts";
import type { Disk } from "../../../src/runtime/ports.ts";
import { Log } from "../../../src/storage/log.ts";
import { realDisk } from "../../../src/storage/real-disk/disk.ts";
import { Segment } from "../../../src/storage/log/segment.ts";
import { ReadCrowd, SharedReads } from "../../../src/storage/log/read-cache.ts";
import { LogHarness } from "../../support/log-harness.ts";
import { batchOf, optionsOf } from "../../support/log-fixtures.ts";
import { driverOver } from "../../support/run-routine.ts";
import { scratchDirectory } from "../../support/scratch.ts";

const READERS = 10;

function readsOf(asked: readonly string[]): number {
  return asked.filter((each) => each === "read").length;
}

/** Runs rounds of one append and a read by each reader. Returns the last round's disk reads. */
function follow(fixture: LogHarness, readers: number, rounds: number): number {
  let reads = 0;
  for (let round = 0; round < rounds; round++) {
    const offset = fixture.log.logEndOffset;
    fixture.append({ fill: 1 + (round % 250) });
    const asked = fixture.count(() => {
      for (let n = 0; n < readers; n++) {
        assert.deepEqual(fixture.read(offset), batchOf(offset, { fill: 1 + (round % 250) }).bytes);
      }
    });
    reads = readsOf(asked);
  }
  return reads;
}

describe("readers at the same position", () => {
  it("share one disk read if there are many, but not if there are two", () => {
    assert.equal(follow(new LogHarness(), READERS, 10), 1);
    assert.equal(follow(new LogHarness(), 2, 30), 2);
    assert.equal(follow(new LogHarness(), 1, 30), 1);
  });

  it("get the same buffer, unlike a single reader", () => {
    const fixture = new LogHarness();
    follow(fixture, READERS, 10);
    const offset = fixture.log.logEndOffset - 1;
    assert.equal(fixture.read(offset).buffer, fixture.read(offset).buffer);
    const alone = new LogHarness();
    follow(alone, 1, 10);
    assert.notEqual(alone.read(0).buffer, alone.read(0).buffer);
  });

  it("see new data after a truncation", () => {
    const fixture = new LogHarness();
    follow(fixture, READERS, 10);
    const cut = fixture.log.logEndOffset - 1;
    fixture.driver.run(fixture.log.truncateTo(cut, fixture.nowMs));
    fixture.append({ fill: 77 });
    // Reading the previous batch leaves a position hint for this one.
    fixture.read(cut - 1, 1);
    assert.deepEqual(fixture.read(cut), batchOf(cut, { fill: 77 }).bytes);
  });

  it("see new data after the whole log is rewritten", () => {
    const fixture = new LogHarness();
    follow(fixture, READERS, 10);
    fixture.driver.run(fixture.log.truncateTo(0, fixture.nowMs));
    for (let n = 0; n < READERS; n++) fixture.append({ fill: 77 });
    for (let at = 0; at < READERS; at++) {
      assert.deepEqual(fixture.read(at, 1), batchOf(at, { fill: 77 }).bytes);
    }
  });
});

describe("shared read buffers", () => {
  /** Runs rounds in which all readers read one batch, and release it unless `holds` is true. */
  function follow(
    t: TestContext,
    rounds: number,
    holds: (round: number, reader: number) => boolean,
  ) {
    const disk = realDisk({ inlineBytesMax: Infinity });
    // All other operations complete inline.
    const submit: Disk["submit"] = (request, done) =>
      request.operation === "syncDirectory" || request.operation === "datasync"
        ? success(null)
        : disk.submit(request, done);
    const driver = driverOver({ ...disk, submit });
    t.after(() => disk.close());
    const log = driver.run(Log.create({ ...optionsOf(), directory: `${scratchDirectory(t)}/t-0` }));
    const held: { readonly bytes: Uint8Array; readonly like: Uint8Array }[] = [];
    const buffers = new Set<ArrayBufferLike>();
    for (let round = 0; round < rounds; round++) {
      const { bytes, info } = batchOf(log.logEndOffset, { valueBytes: 80_000 });
      driver.run(log.append(bytes, info, 0));
      const reads = Array.from({ length: READERS }, () =>
        driver.run(log.read(info.baseOffset, 1e6, log.logEndOffset, true)),
      );
      for (const [reader, read] of reads.entries()) {
        assert.ok(Buffer.from(read).equals(bytes), `round ${round}, reader ${reader}`);
        buffers.add(read.buffer);
        if (holds(round, reader)) held.push({ bytes: read, like: bytes });
        else release(read);
      }
    }
    return { held, buffers: buffers.size };
  }

  it("are reused once all readers have released them", (t) => {
    const { buffers } = follow(t, 60, () => false);
    assert.ok(buffers <= 2 * READERS, `${buffers} buffers in 60 rounds`);
  });

  it("aren't overwritten while a reader still holds them", (t) => {
    const { held, buffers } = follow(t, 60, (round, reader) => round % 3 === 0 && reader === 7);
    assert.ok(buffers >= held.length);
    for (const { bytes, like } of held) assert.ok(Buffer.from(bytes).equals(like));
  });
});

describe("the shared read cache", () => {
  it("has one size limit for all logs, and evicts the oldest entry", () => {
    const kept = new SharedReads(300);
    const segments = [0, 1, 2].map((base) => new Segment("/t-0", base, 0, 0));
    const { bytes } = batchOf(0);
    const read = new Uint8Array(120);
    read.set(bytes);
    for (const segment of segments) kept.keep(segment, 0, unpooled(read.slice()));
    assert.equal(kept.bytesUsed, 240);
    assert.equal(kept.find(segments[0]!, 0, 120), undefined);
    assert.deepEqual(kept.find(segments[2]!, 0, 120)?.subarray(0, bytes.length), bytes);
    // Larger than the whole cache.
    kept.keep(segments[1]!, 0, unpooled(new Uint8Array(301)));
    assert.equal(kept.bytesUsed, 0);
  });

  it("only returns ranges that start with a whole batch", () => {
    const kept = new SharedReads();
    const segment = new Segment("/t-0", 0, 0, 0);
    const { bytes } = batchOf(0);
    kept.keep(segment, 1_000, unpooled(new Uint8Array([...bytes, ...bytes.subarray(0, 30)])));
    assert.deepEqual(kept.find(segment, 1_000, bytes.length), bytes);
    assert.equal(kept.find(segment, 1_000, bytes.length + 30)?.length, bytes.length + 30);
    assert.equal(kept.find(segment, 1_000, bytes.length - 1), undefined);
    assert.equal(kept.find(segment, 1_000 + bytes.length, 30), undefined);
    assert.equal(kept.find(segment, 999, 100), undefined);
  });

  it("misses if the requested range is longer than the cached one", () => {
    const kept = new SharedReads();
    const segment = new Segment("/t-0", 0, 0, 0);
    const { bytes } = batchOf(0);
    kept.keep(segment, 0, unpooled(bytes.slice()));
    assert.equal(kept.find(segment, 0, bytes.length + 1), undefined);
  });

  it("skips reads larger than 1 MiB", () => {
    const crowd = new ReadCrowd();
    for (let n = 0; n < 100; n++) crowd.reads(0, 4_096);
    assert.equal(crowd.reads(0, 1024 * 1024), true);
    assert.equal(crowd.reads(0, 1024 * 1024 + 1), false);
  });
});
