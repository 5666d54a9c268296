import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { joined } from "../../protocol/src/base/bytes.ts";
import { LeasePool } from "../../src/base/lease.ts";
import { Prng } from "../../src/base/prng.ts";
import type { Framed } from "../../src/runtime/peers/frames.ts";
import { frameOf, FrameReader, goodbye, heartbeatFrame } from "../../src/runtime/peers/frames.ts";
import { RecordingPool } from "../support/fake-ports.ts";

const SIZES = [1, 3, 200, 4096, 4097, 70_000];

/** Feeds the bytes to the reader in random chunks, and returns the frames. */
function readInPieces(reader: FrameReader, wire: Uint8Array, prng: Prng): Framed[] {
  const framed: Framed[] = [];
  for (let at = 0; at < wire.length;) {
    const end = at + 1 + prng.below(prng.pick([2, 50, 100_000]));
    framed.push(...reader.read(wire.slice(at, end)));
    at = end;
  }
  return framed;
}

describe("bulk lane frames", () => {
  test("round-trip across arbitrary chunk boundaries", () => {
    for (let seed = 1; seed <= 50; seed++) {
      const prng = new Prng(seed);
      const messages = Array.from({ length: 10 }, () =>
        Array.from({ length: 1 + prng.below(4) }, () =>
          new Uint8Array(prng.pick(SIZES)).fill(1 + prng.below(255)),
        ),
      );
      const wire = joined([
        ...messages.flatMap((parts) => [
          ...(prng.chance(0.3) ? [heartbeatFrame] : []),
          ...frameOf(parts),
        ]),
        goodbye,
      ]);
      const framed = readInPieces(new FrameReader(1_000_000), wire, prng);
      assert.equal(framed.pop(), "goodbye");
      assert.deepEqual(framed, messages.map(joined));
      const buffers = new Set(framed.map((bytes) => (bytes as Uint8Array).buffer));
      assert.equal(buffers.size, messages.length, "each has a buffer of its own");
    }
  });

  test("join small parts and leave large ones uncopied", () => {
    const [small, large] = [new Uint8Array(10), new Uint8Array(100_000)];
    const chunks = frameOf([small, small, large, small]);
    assert.deepEqual(
      chunks.map(({ length }) => length),
      [24, 100_000, 10],
    );
    assert.equal(chunks[1], large);
  });

  test("are rejected by length before a buffer is allocated", () => {
    const pool = new RecordingPool();
    const reader = new FrameReader(1_000, new LeasePool(pool));
    const [first, second] = frameOf([new Uint8Array(1_000)]).concat(
      frameOf([new Uint8Array(1_001)]),
    );
    assert.deepEqual([...reader.read(first!)].length, 1);
    assert.deepEqual([...reader.read(second!)], ["tooLarge"]);
    assert.deepEqual([...reader.read(Uint8Array.of(0xff, 0xff, 0xff, 0xfe))], ["tooLarge"]);
    assert.deepEqual(pool.taken, [1_000]);
  });
});
