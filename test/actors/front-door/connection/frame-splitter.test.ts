import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import fc from "fast-check";
import { BufferPool } from "../../../../protocol/src/base/buffer-pool.ts";
import { isLease, release } from "../../../../src/base/lease.ts";
import type { Frame } from "../../../../src/actors/front-door/connection/frame-splitter.ts";
import { FrameSplitter } from "../../../../src/actors/front-door/connection/frame-splitter.ts";

function framed(bodies: readonly Uint8Array[]): Uint8Array {
  const total = bodies.reduce((sum, body) => sum + 4 + body.length, 0);
  const bytes = new Uint8Array(total);
  const view = new DataView(bytes.buffer);
  let at = 0;
  for (const body of bodies) {
    view.setInt32(at, body.length);
    bytes.set(body, at + 4);
    at += 4 + body.length;
  }
  return bytes;
}

const newSplitter = (frameBytesMax: number): FrameSplitter =>
  new FrameSplitter(frameBytesMax, new BufferPool(2 ** 20));

/** Splits the bytes at the given positions, modulo the length. */
function cut(bytes: Uint8Array, places: readonly number[]): Uint8Array[] {
  const sorted = [...new Set(places.map((place) => place % (bytes.length + 1)))].sort(
    (a, b) => a - b,
  );
  const chunks: Uint8Array[] = [];
  let from = 0;
  for (const to of [...sorted, bytes.length]) {
    // Each chunk gets its own buffer, as it would from a socket.
    chunks.push(bytes.slice(from, to));
    from = to;
  }
  return chunks;
}

/** Reads all available frames, admitting each one. */
function readAll(splitter: FrameSplitter): Frame[] {
  const frames: Frame[] = [];
  for (;;) {
    const state = splitter.next();
    if (state === "admit") splitter.admit();
    else if (state === "frame") frames.push(splitter.takeFrame());
    else return frames;
  }
}

function firstBytes(text: string): Uint8Array {
  return Uint8Array.from(text, (letter) => letter.charCodeAt(0));
}

describe("frame splitter", () => {
  test("returns the same frames however the stream is split", () => {
    fc.assert(
      fc.property(
        fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 8 }),
        fc.array(fc.nat(400), { maxLength: 12 }),
        (bodies, places) => {
          const splitter = newSplitter(1000);
          const frames: Frame[] = [];
          const chunks = cut(framed(bodies), places);
          for (const chunk of chunks) {
            splitter.push(chunk);
            frames.push(...readAll(splitter));
          }
          assert.deepEqual(
            frames.map((frame) => [...frame.bytes]),
            bodies.map((body) => [...body]),
          );
          assert.equal(splitter.isInsideFrame, false);
          const owned = frames.filter(({ bytes }) => isLease(bytes));
          for (const { bytes } of owned) {
            // A leased chunk holds only the frame and possibly its length. A pooled buffer can be
            // larger.
            const others = bytes.buffer.byteLength - bytes.length;
            const isChunk = chunks.some(({ buffer }) => buffer === bytes.buffer);
            if (isChunk) assert.ok(others === 0 || others === 4);
          }
          assert.equal(new Set(owned.map(({ bytes }) => bytes.buffer)).size, owned.length);
        },
      ),
    );
  });

  test("returns a view for a frame within one chunk, and a copy for one that spans chunks", () => {
    const splitter = newSplitter(1000);
    const chunk = framed([new Uint8Array(10).fill(1), new Uint8Array(5)]);
    splitter.push(chunk);
    const [inside] = readAll(splitter);
    assert.equal(inside!.bytes.buffer, chunk.buffer);
    assert.equal(isLease(inside!.bytes), false);

    const alone = framed([new Uint8Array(10).fill(1)]);
    splitter.push(alone);
    const [only] = readAll(splitter);
    assert.equal(only!.bytes.buffer, alone.buffer);
    assert.equal(isLease(only!.bytes), true);

    for (const part of cut(framed([new Uint8Array(10).fill(2)]), [7])) splitter.push(part);
    const [spanning] = readAll(splitter);
    assert.equal(isLease(spanning!.bytes), true);
    assert.deepEqual(spanning!.bytes, new Uint8Array(10).fill(2));
  });

  test("frees a consumed chunk unless a frame is a view of it", () => {
    const splitter = newSplitter(1000);
    const bytes = framed([new Uint8Array(10), new Uint8Array(10).fill(1), new Uint8Array(10)]);
    // The first chunk has a whole frame and the start of the next. The second is only copied from.
    const chunks = cut(bytes, [20, 25]);
    for (const chunk of chunks) splitter.push(chunk);
    const frames = readAll(splitter);
    assert.deepEqual(
      chunks.map((chunk) => chunk.buffer.byteLength),
      [20, 0, bytes.length - 25],
    );
    assert.deepEqual(
      frames.map((frame) => [...frame.bytes]),
      [0, 1, 0].map((filling) => Array(10).fill(filling)),
    );
  });

  test("reads nothing past the length until the frame is admitted", () => {
    const splitter = newSplitter(1000);
    splitter.push(framed([new Uint8Array(3), new Uint8Array(5)]));
    assert.equal(splitter.next(), "admit");
    assert.equal(splitter.next(), "admit");
    assert.equal(splitter.frameLength, 3);
    splitter.admit();
    assert.equal(splitter.next(), "frame");
    assert.equal(splitter.takeFrame().bytes.length, 3);
    assert.equal(splitter.next(), "admit");
    assert.equal(splitter.frameLength, 5);
  });

  test("allocates nothing before a frame is admitted", () => {
    const splitter = newSplitter(0x7fff_ffff);
    splitter.push(Uint8Array.of(0x7f, 0xff, 0xff, 0xff, 1, 2, 3));
    assert.equal(splitter.next(), "admit");
    assert.equal(splitter.frameLength, 0x7fff_ffff);
  });

  test("allocates little for a large frame until its bytes arrive", () => {
    const taken: number[] = [];
    class Counting extends BufferPool {
      override take(length: number): Uint8Array<ArrayBuffer> {
        taken.push(length);
        return super.take(length);
      }
    }
    const announced = 100 * 2 ** 20;
    const splitter = new FrameSplitter(announced, new Counting(0));
    splitter.push(firstBytes("\x06\x40\x00\x00")); // 100 MiB
    splitter.push(new Uint8Array(1000));
    assert.deepEqual(readAll(splitter), []);
    assert.deepEqual(taken, [64 * 1024]);
    splitter.push(new Uint8Array(64 * 1024));
    assert.deepEqual(readAll(splitter), []);
    assert.deepEqual(taken, [64 * 1024, 16 * 2 ** 20]);
  });

  test("assembles a large frame from pieces in its own buffer", () => {
    const pool = new BufferPool(2 ** 26);
    const body = new Uint8Array(17 * 2 ** 20).map((_, at) => at % 251);
    const splitter = new FrameSplitter(2 ** 26, pool);
    const frames: Frame[] = [];
    for (const chunk of cut(framed([body]), [5, 65_540, 65_541, 2 ** 20, 2 ** 24 + 4])) {
      splitter.push(chunk);
      frames.push(...readAll(splitter));
    }
    assert.equal(frames.length, 1);
    assert.ok(Buffer.from(body.buffer).equals(frames[0]!.bytes));
    assert.ok(pool.keptBytes > 0, "the smaller buffers weren't returned to the pool");
  });

  test("reuses a large frame's buffer for the next one", () => {
    const pool = new BufferPool(2 ** 26);
    const splitter = new FrameSplitter(2 ** 26, pool);
    const buffers = [20, 18].map((size) => {
      for (const chunk of cut(framed([new Uint8Array(size * 2 ** 20)]), [70_000])) {
        splitter.push(chunk);
        if (splitter.next() === "admit") splitter.admit();
        splitter.next();
      }
      const { bytes } = splitter.takeFrame();
      release(bytes);
      return bytes.buffer;
    });
    assert.equal(buffers[0], buffers[1]);
  });

  test("frees a partial frame on stop, but not a chunk that a frame still uses", () => {
    const splitter = newSplitter(1000);
    const chunks = cut(framed([new Uint8Array(10).fill(1), new Uint8Array(20)]), [20]);
    splitter.push(chunks[0]!);
    const [viewed] = readAll(splitter);
    splitter.push(new Uint8Array(7));
    splitter.stop();
    assert.deepEqual([...viewed!.bytes], Array(10).fill(1));

    const pool = new BufferPool(2 ** 20);
    const lent = new FrameSplitter(1000, pool);
    const [beginning] = cut(framed([new Uint8Array(900)]), [500]);
    lent.push(beginning!);
    readAll(lent);
    assert.equal(pool.keptBytes, 0);
    lent.stop();
    assert.ok(pool.keptBytes >= 900);
    assert.equal(lent.next(), "needBytes");
  });

  test("rejects invalid lengths and reads nothing after them", () => {
    const cases: [Uint8Array, string][] = [
      [Uint8Array.of(0xff, 0xff, 0xff, 0xff), "negativeLength"],
      [Uint8Array.of(0x80, 0, 0, 0), "negativeLength"],
      [Uint8Array.of(0, 0, 3, 0xe9), "tooLong"],
      [Uint8Array.of(0x7f, 0xff, 0xff, 0xff), "tooLong"],
      [firstBytes("GET / HTTP/1.1\r\n"), "http"],
      [firstBytes("PRI * HTTP/2.0\r\n"), "http"],
      [Uint8Array.of(0x16, 0x03, 0x01, 0x02, 0x00, 0x01), "tls"],
    ];
    for (const [bytes, problem] of cases) {
      const splitter = newSplitter(1000);
      splitter.push(bytes);
      assert.equal(splitter.next(), "bad");
      assert.equal(splitter.problem, problem);
      splitter.push(framed([new Uint8Array(1)]));
      assert.equal(splitter.next(), "bad");
    }
  });

  test("detects HTTP only in the first frame", () => {
    const splitter = newSplitter(1000);
    splitter.push(framed([new Uint8Array(1)]));
    splitter.push(firstBytes("GET "));
    assert.equal(readAll(splitter).length, 1);
    assert.equal(splitter.problem, "tooLong");
  });

  test("reports whether it's inside a frame", () => {
    const splitter = newSplitter(1000);
    assert.equal(splitter.isInsideFrame, false);
    splitter.push(Uint8Array.of(0));
    splitter.next();
    assert.equal(splitter.isInsideFrame, true);
    splitter.push(Uint8Array.of(0, 0, 1, 9));
    assert.equal(readAll(splitter).length, 1);
    assert.equal(splitter.isInsideFrame, false);
  });
});
