import assert from "node:assert/strict";
import { describe, it } from "node:test";
import fc from "fast-check";
import type { WorkerMessage } from "../../src/runtime/envelope.ts";
import { decodeEnvelope, encodeEnvelope } from "../../src/runtime/envelope.ts";

const tell = (args: unknown): WorkerMessage => ["tell", "partition", "t-0", "produce", args];

/** Simulates sending an envelope through a MessagePort. */
function carry(messages: WorkerMessage[], given = new Set<ArrayBuffer>()): WorkerMessage[] {
  const { head, blobs, transfer } = encodeEnvelope(messages, given);
  return decodeEnvelope(structuredClone({ head, blobs }, { transfer: [...transfer] }));
}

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
    const { blobs, transfer } = encodeEnvelope(
      [tell({ batch: frame.subarray(10, 20) })],
      new Set(),
    );
    assert.equal(blobs[0]?.buffer.byteLength, 10);
    assert.ok(!transfer.includes(frame.buffer));
    assert.equal(frame.byteLength, 1_000);
  });

  it("transfers a buffer that was given away", () => {
    const frame = new Uint8Array(1_000).fill(7);
    const back = carry([tell({ batch: frame.subarray(10) })], new Set([frame.buffer]));
    assert.equal(frame.byteLength, 0, "the sender's view is empty after the move");
    assert.equal((back[0]?.[4] as { batch: Uint8Array }).batch.byteLength, 990);
  });

  it("copies a given-away buffer if two blobs refer to it", () => {
    const frame = new Uint8Array(1_000).fill(7);
    const messages = [tell({ batch: frame.subarray(0, 10) }), tell({ batch: frame.subarray(10) })];
    const back = carry(messages, new Set([frame.buffer]));
    assert.equal(frame.byteLength, 1_000);
    assert.equal((back[1]?.[4] as { batch: Uint8Array }).batch.byteLength, 990);
  });
});
