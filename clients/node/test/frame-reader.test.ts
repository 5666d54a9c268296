// The frame reader returns complete frames, regardless of chunk boundaries.

import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { FrameReader } from "../src/frame-reader.ts";

test("reassembles arbitrary frames from arbitrary chunks", () => {
  const frames = fc.array(fc.uint8Array({ maxLength: 50 }), { maxLength: 20 });
  fc.assert(
    fc.property(
      frames,
      fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1 }),
      (sent, cuts) => {
        const stream = sent.flatMap((frame) => [0, 0, 0, frame.length, ...frame]);
        const reader = new FrameReader(50);
        const received: Uint8Array[] = [];
        for (let at = 0, turn = 0; at < stream.length; turn++) {
          const size = cuts[turn % cuts.length]!;
          received.push(...reader.push(Uint8Array.from(stream.slice(at, at + size))));
          at += size;
        }
        assert.deepEqual(received.map(Buffer.from), sent.map(Buffer.from));
      },
    ),
  );
});

test("reassembles frames when the socket reads directly into room()", () => {
  const frames = fc.array(fc.uint8Array({ maxLength: 40_000 }), { maxLength: 5 });
  const cuts = fc.array(fc.integer({ min: 1, max: 30_000 }), { minLength: 1 });
  fc.assert(
    fc.property(frames, cuts, (sent, sizes) => {
      const head = (length: number) => Uint8Array.of(0, 0, length >> 8, length & 255);
      const stream = Buffer.concat(sent.flatMap((frame) => [head(frame.length), frame]));
      const reader = new FrameReader(40_000);
      const received: Uint8Array[] = [];
      for (let at = 0, turn = 0; at < stream.length; turn++) {
        const room = reader.room();
        const size = Math.min(sizes[turn % sizes.length]!, room.length, stream.length - at);
        room.set(stream.subarray(at, at + size));
        received.push(...reader.push(room.subarray(0, size)));
        at += size;
      }
      assert.deepEqual(received.map(Buffer.from), sent.map(Buffer.from));
    }),
  );
});

test("throws immediately for a negative or oversized length", () => {
  for (const head of [
    [0xff, 0xff, 0xff, 0xff],
    [0, 0, 0, 51],
  ]) {
    assert.throws(() => new FrameReader(50).push(Uint8Array.from(head)), /the response has/);
  }
});
