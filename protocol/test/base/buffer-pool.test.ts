import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { BufferPool } from "../../src/base/buffer-pool.ts";

describe("buffer pool", () => {
  it("returns exactly the requested length, wasting at most a quarter", () => {
    const buffers = new BufferPool(16 * 1024 * 1024);
    for (const length of [1, 1023, 65_537, 1_000_061, 104_857_600]) {
      const lent = buffers.take(length);
      assert.equal(lent.length, length);
      assert.ok(lent.buffer.byteLength <= Math.max(length * 1.25, 1024), `${length}`);
    }
  });

  it("reuses a returned buffer after overwriting its first bytes", () => {
    const buffers = new BufferPool(16 * 1024 * 1024);
    const first = buffers.take(100_000).fill(7);
    buffers.giveBack(first.buffer);
    const second = buffers.take(99_990);
    assert.equal(second.buffer, first.buffer);
    assert.ok(second.subarray(0, 64).every((byte) => byte === 0xdb));
    assert.equal(buffers.keptBytes, 0);
  });

  it("never hands out the same buffer twice", () => {
    const buffers = new BufferPool(16 * 1024 * 1024);
    buffers.giveBack(buffers.take(5_000).buffer);
    assert.notEqual(buffers.take(5_000).buffer, buffers.take(5_000).buffer);
  });

  it("keeps no more than its limit", () => {
    const buffers = new BufferPool(16 * 1024 * 1024);
    const lent = Array.from({ length: 40 }, () => buffers.take(1_000_000));
    for (const each of lent) buffers.giveBack(each.buffer);
    assert.ok(buffers.keptBytes <= 16 * 1024 * 1024, `${buffers.keptBytes}`);
  });

  it("keeps the sizes in use and immediately frees the evicted ones", () => {
    const buffers = new BufferPool(1024 * 1024);
    const small = Array.from({ length: 16 }, () => buffers.take(64 * 1024));
    for (const { buffer } of small) buffers.giveBack(buffer);
    assert.equal(buffers.keptBytes, 1024 * 1024);

    const large = buffers.take(512 * 1024);
    buffers.giveBack(large.buffer);
    assert.equal(buffers.keptBytes, 1024 * 1024);
    assert.equal(small.filter(({ buffer }) => buffer.byteLength === 0).length, 8);
    assert.equal(buffers.take(512 * 1024).buffer, large.buffer);

    const tooLarge = buffers.take(2 * 1024 * 1024);
    buffers.giveBack(tooLarge.buffer);
    assert.equal(tooLarge.buffer.byteLength, 0);
    assert.equal(buffers.keptBytes, 512 * 1024);
  });

  it("reuses the smallest large buffer that fits instead of allocating", () => {
    const buffers = new BufferPool(64 * 1024 * 1024);
    const [larger, largest] = [8_000_000, 11_000_000].map((length) => buffers.take(length));
    for (const { buffer } of [largest!, larger!]) buffers.giveBack(buffer);
    assert.equal(buffers.hasRoomFor(6_000_000), true);
    const lent = buffers.take(6_000_000);
    assert.equal(lent.buffer, larger!.buffer);
    assert.equal(lent.length, 6_000_000);
    assert.equal(buffers.take(6_000_000).buffer, largest!.buffer);
    assert.equal(buffers.hasRoomFor(6_000_000), false);
  });

  it("hands out at most about twice the requested size when sizes alternate", () => {
    const buffers = new BufferPool(64 * 1024 * 1024);
    const held = Array.from({ length: 20 }, () => {
      buffers.giveBack(buffers.take(20_000_000).buffer);
      return buffers.take(1_200_000);
    });
    const heldBytes = held.reduce((sum, { buffer }) => sum + buffer.byteLength, 0);
    assert.ok(heldBytes <= 20 * 1_200_000 * 2.5, `${heldBytes}`);
  });

  it("shrinks by the bytes in use when it has to allocate", () => {
    let lentBytes = 0;
    const buffers = new BufferPool(64 * 1024 * 1024, { lentBytes: () => lentBytes });
    const lent = Array.from({ length: 4 }, () => buffers.take(16 * 1024 * 1024));
    for (const { buffer } of lent) buffers.giveBack(buffer);
    assert.equal(buffers.keptBytes, 64 * 1024 * 1024);
    lentBytes = 40 * 1024 * 1024;
    buffers.take(40 * 1024 * 1024);
    assert.equal(buffers.keptBytes, 16 * 1024 * 1024);
  });

  it("doesn't use a large buffer for a small request", () => {
    const buffers = new BufferPool(64 * 1024 * 1024);
    buffers.giveBack(buffers.take(8_000_000).buffer);
    assert.equal(buffers.hasRoomFor(500_000), false);
    assert.ok(buffers.take(500_000).buffer.byteLength < 1_000_000);
  });

  it("frees unused buffers down to the given minimum", () => {
    const buffers = new BufferPool(64 * 1024 * 1024);
    const lent = Array.from({ length: 8 }, () => buffers.take(4 * 1024 * 1024));
    for (const { buffer } of lent) buffers.giveBack(buffer);
    buffers.freeUnused(0);
    assert.equal(buffers.keptBytes, 32 * 1024 * 1024, "recently used buffers are kept");

    const used = [buffers.take(4 * 1024 * 1024), buffers.take(4 * 1024 * 1024)];
    for (const { buffer } of used) buffers.giveBack(buffer);
    buffers.freeUnused(0);
    assert.equal(buffers.keptBytes, 8 * 1024 * 1024, "two of them at once");

    buffers.freeUnused(4 * 1024 * 1024);
    assert.equal(buffers.keptBytes, 4 * 1024 * 1024);
    assert.equal(lent.filter(({ buffer }) => buffer.byteLength > 0).length, 1);
  });
});
