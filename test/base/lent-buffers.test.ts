import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { BufferPool } from "../../protocol/src/base/buffer-pool.ts";
import { LentBuffers } from "../../src/base/lent-buffers.ts";

const newLent = (bytesMin?: number) => new LentBuffers(new BufferPool(1024 * 1024), bytesMin);

describe("lent buffers", () => {
  it("are reused only after every holder has recycled them", () => {
    const lent = newLent();
    const { buffer } = lent.take(5_000);
    lent.retain(buffer);
    lent.retain(buffer);
    for (let holders = 3; holders > 0; holders--) {
      assert.notEqual(lent.take(5_000).buffer, buffer, `${holders} hold it`);
      lent.recycle(buffer);
    }
    assert.equal(lent.take(5_000).buffer, buffer);
  });

  it("ignore foreign buffers and repeated recycling", () => {
    const lent = newLent();
    const foreign = new ArrayBuffer(5_120);
    lent.retain(foreign);
    lent.recycle(foreign);
    assert.notEqual(lent.take(5_000).buffer, foreign);

    const { buffer } = lent.take(9_000);
    lent.recycle(buffer);
    lent.recycle(buffer);
    assert.notEqual(lent.take(9_000).buffer, lent.take(9_000).buffer);
  });

  it("join the pool that they were transferred to", () => {
    const [here, there] = [newLent(), newLent()];
    const read = here.take(5_000);
    const moved = structuredClone(read, { transfer: [read.buffer] });
    here.recycle(read.buffer);
    assert.equal(here.take(5_000).length, 5_000, "what has left is not lent again");
    there.adopt(moved.buffer);
    there.recycle(moved.buffer);
    assert.equal(there.take(5_000).buffer, moved.buffer);
  });

  it("are used for copies, which have one holder", () => {
    const lent = newLent();
    const read = lent.take(5_000).fill(7);
    const copy = lent.copy(read);
    assert.deepEqual(copy, read);
    lent.recycle(copy.buffer);
    assert.equal(lent.take(5_000).buffer, copy.buffer);
  });

  it("aren't pooled below the minimum size", () => {
    const lent = newLent(64 * 1024);
    const small = new Uint8Array(5_000).fill(7);
    assert.deepEqual(lent.copy(small), small);
    lent.adopt(small.buffer);
    lent.recycle(small.buffer);
    assert.equal(small[0], 7);
  });
});
