import { strict as assert } from "node:assert";
import { test } from "node:test";
import { HighWatermark } from "../../../src/actors/partition/replica.ts";

test("the high watermark only moves forward", () => {
  const highWatermark = new HighWatermark(10, 1_000);
  assert.equal(highWatermark.advance(10, 5), false);
  assert.equal(highWatermark.advance(12, 200), true);
  assert.equal(highWatermark.advance(11, 50), false);
  assert.equal(highWatermark.offset, 12);
  assert.equal(highWatermark.bytes, 1_200);
});

test("the bytes since an offset are exact at batch ends, and never underestimated", () => {
  const highWatermark = new HighWatermark(0, 0);
  for (let i = 1; i <= 1_000; i++) highWatermark.advance(i * 10, 100);
  const since = (offset: number): number => highWatermark.bytes - highWatermark.bytesAt(offset);
  assert.equal(since(10_000), 0);
  assert.equal(since(9_990), 100);
  assert.equal(since(9_985), 200);
  assert.equal(since(9_500), 5_000);
  for (let offset = 0; offset <= 10_000; offset += 10) {
    assert.ok(since(offset) >= (10_000 - offset) * 10);
  }
});
