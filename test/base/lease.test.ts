import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { BufferPool } from "../../protocol/src/base/buffer-pool.ts";
import type { FetchReply, PartitionProtocol } from "../../src/actors/partition/messages.ts";
import type { Lease } from "../../src/base/lease.ts";
import { detach, LeasePool, narrow, release, share, unpooled } from "../../src/base/lease.ts";
import type { PeerCommand, SocketCommand } from "../../src/runtime/actor.ts";
import { borrowing } from "../../src/runtime/routine.ts";

const newPool = (bytesMin?: number) => new LeasePool(new BufferPool(1024 * 1024), bytesMin);

describe("a leased buffer", () => {
  it("is reused only after every lease on it is released", () => {
    const pool = newPool();
    const first = pool.take(5_000);
    for (const lease of [share(first), first, share(first, first.subarray(10))]) {
      assert.notEqual(pool.take(5_000).buffer, first.buffer);
      release(lease);
    }
    assert.equal(pool.take(5_000).buffer, first.buffer);
  });

  it("follows a narrowed lease, and not the original", () => {
    const pool = newPool();
    const whole = pool.take(5_000).fill(7);
    const part = narrow(whole, 10, 20);
    release(whole);
    assert.deepEqual(part, new Uint8Array(10).fill(7));
    release(part);
    assert.equal(pool.take(5_000).buffer, whole.buffer);
  });

  it("is released after a routine has borrowed it", () => {
    const pool = newPool();
    const lease = pool.take(5_000).fill(7);
    const routine = borrowing(lease, function* (bytes) {
      return bytes[0];
    });
    assert.equal(routine.next().value, 7);
    assert.equal(pool.take(5_000).buffer, lease.buffer);
  });

  it("can be detached only by its last lease, and then joins the receiving pool", () => {
    const [here, there] = [newPool(), newPool()];
    const read = here.take(5_000);
    const other = share(read);
    assert.equal(detach(read), false);
    release(other);
    assert.equal(detach(read), true);
    const moved = structuredClone(read, { transfer: [read.buffer] });
    release(read);
    assert.equal(here.take(5_000).length, 5_000, "a transferred buffer isn't reused");
    there.adopt(moved);
    release(moved);
    assert.equal(there.take(5_000).buffer, moved.buffer);
  });

  it("is reused for a copy that goes to another worker", () => {
    const pool = newPool();
    const read = pool.take(5_000);
    release(read);
    const bytes = new Uint8Array(5_000).fill(7);
    const copy = pool.copyForTransfer(bytes);
    assert.deepEqual(copy, bytes);
    assert.equal(copy.buffer, read.buffer);
  });

  it("isn't pooled below the minimum size", () => {
    const pool = newPool(64 * 1024);
    const small = unpooled(new Uint8Array(5_000).fill(7));
    assert.deepEqual(pool.copyForTransfer(small), small);
    pool.adopt(small);
    for (const lease of [small, pool.take(5_000).fill(7)]) {
      release(lease);
      assert.equal(lease[0], 7);
    }
  });

  it("can't be shared through a lease on another buffer", () => {
    assert.throws(() => share(newPool().take(10), new Uint8Array(10)), /its own bytes/);
  });
});

describe("releasing a lease twice", () => {
  it("doesn't put the buffer in the pool twice", () => {
    const pool = newPool();
    const lease = pool.take(9_000);
    release(lease);
    release(lease);
    assert.notEqual(pool.take(9_000).buffer, pool.take(9_000).buffer);
  });

  it("doesn't end another lease on the same buffer", () => {
    const lease = newPool().take(5_000).fill(7);
    const other = share(lease);
    release(lease);
    release(lease);
    assert.equal(other[0], 7);
  });

  it("doesn't end the lease of the buffer's next user", () => {
    const pool = newPool();
    const lease = pool.take(5_000);
    release(lease);
    const next = pool.take(5_000).fill(7);
    assert.equal(next.buffer, lease.buffer);
    release(lease);
    assert.equal(next[0], 7);
  });
});

describe("borrowed bytes", () => {
  it("can't be released, shared or handed over, and forcing it does nothing", () => {
    const lease = newPool().take(5_000).fill(7);
    const borrowed = lease.subarray();
    // @ts-expect-error A view of a lease isn't a lease.
    release(borrowed);
    // @ts-expect-error Only a lease can be shared.
    share(borrowed);
    // @ts-expect-error Only a lease can be narrowed.
    narrow(borrowed, 0, 1);
    borrowing(lease, function* (bytes) {
      // @ts-expect-error `borrowing` releases the lease itself.
      release(bytes);
    });
    assert.equal(lease[0], 7);

    const target = { lane: "bulk", nodeId: 2, channel: "a" } as const;
    // @ts-expect-error A socket only releases leases.
    void ({ do: "write", connectionId: 1, chunks: [], leases: [borrowed] } satisfies SocketCommand);
    // @ts-expect-error The bulk lane only releases leases.
    void ({ do: "send", ...target, message: null, leases: [borrowed] } satisfies PeerCommand);
    // @ts-expect-error A partition releases the batch that it's given.
    void (borrowed satisfies PartitionProtocol["produce"]["args"]["batch"]);
    // @ts-expect-error A follower releases the batches that it's given.
    void (borrowed satisfies PartitionProtocol["replicate"]["args"]["batches"]);
    // @ts-expect-error The receiver of a fetch reply releases its records.
    void (borrowed satisfies FetchReply["records"]);
    // @ts-expect-error A new array isn't a lease either.
    void (new Uint8Array(1) satisfies Lease);
  });
});
