import assert from "node:assert/strict";
import { describe, it } from "node:test";
import fc from "fast-check";
import type { Lease } from "../../src/base/lease.ts";
import { firstLease, isLease, LeasePool, release, share } from "../../src/base/lease.ts";
import type { WorkerMessage } from "../../src/runtime/envelope.ts";
import { decodeEnvelope, encodeEnvelope } from "../../src/runtime/envelope.ts";
import { RecordingPool } from "../support/fake-ports.ts";

const tell = (args: unknown): WorkerMessage => ["tell", "partition", "t-0", "produce", args];

/** Simulates sending an envelope through a MessagePort. */
function carry(messages: WorkerMessage[], receiving?: LeasePool): WorkerMessage[] {
  const { head, blobs, transfer } = encodeEnvelope(messages);
  return decodeEnvelope(structuredClone({ head, blobs }, { transfer: [...transfer] }), receiving);
}

const batchIn = (message: WorkerMessage | undefined): Lease =>
  (message![4] as { batch: Lease }).batch;

describe("envelope", () => {
  it("carries plain data and blobs unchanged", () => {
    const plain = fc.oneof(
      fc.maxSafeInteger(),
      fc.double({ noNaN: true }),
      fc.boolean(),
      fc.constant(null),
      fc.string({ unit: "binary" }),
    );
    const value = fc.letrec((tie) => ({
      any: fc.oneof(
        { maxDepth: 4 },
        plain,
        fc.uint8Array({ maxLength: 40 }),
        fc.array(tie("any"), { maxLength: 4 }),
        fc.dictionary(fc.stringMatching(/^[a-z]{1,8}$/), tie("any"), { maxKeys: 4 }),
      ),
    })).any;
    fc.assert(
      fc.property(fc.array(value, { maxLength: 5 }), (values) => {
        const messages = values.map(tell);
        const back = carry(messages);
        // Compare as JSON, because msgpack encodes -0 as 0.
        assert.deepEqual(JSON.stringify(back), JSON.stringify(messages));
      }),
    );
  });

  it("copies blobs to their exact size and leaves the sender's buffer alone", () => {
    const frame = new Uint8Array(1_000).fill(7);
    const { blobs, transfer } = encodeEnvelope([tell({ batch: frame.subarray(10, 20) })]);
    assert.equal(blobs[0]?.buffer.byteLength, 10);
    assert.ok(!transfer.includes(frame.buffer));
    assert.equal(frame.byteLength, 1_000);
  });

  it("transfers the only lease on a buffer, which then joins the receiver's pool", () => {
    const [here, there] = [new RecordingPool(), new RecordingPool()];
    const frame = firstLease(new Uint8Array(1_000).fill(7).subarray(10), here);
    const [back] = carry([tell({ batch: frame })], new LeasePool(there));
    assert.equal(frame.byteLength, 0, "the sender's view is empty after the move");
    assert.equal(batchIn(back).byteLength, 990);
    release(frame);
    release(batchIn(back));
    assert.deepEqual([here.returned.length, there.returned.length], [0, 1]);
  });

  it("copies a lease that shares its buffer, and releases it", () => {
    const pool = new RecordingPool();
    const frame = firstLease(new Uint8Array(1_000).fill(7), pool);
    const parts = [frame.subarray(0, 10), frame.subarray(10)].map((part) => share(frame, part));
    const back = carry(parts.map((batch) => tell({ batch })));
    assert.equal(frame.byteLength, 1_000);
    assert.equal(batchIn(back[1]).byteLength, 990);
    assert.equal(pool.returned.length, 0);
    release(frame);
    assert.equal(pool.returned.length, 1);
  });

  it("delivers borrowed bytes as a plain copy, which the receiver can keep and send again", () => {
    const pool = new LeasePool(new RecordingPool());
    const batch = batchIn(carry([tell({ batch: new Uint8Array(1_000) })], pool)[0]);
    assert.equal(isLease(batch), false);
    carry([tell({ batch })], pool);
    assert.equal(batch.length, 1_000);
  });
});
