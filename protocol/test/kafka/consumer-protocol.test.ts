// Subscriptions as third-party clients write them: any version, cut off after any field, or with
// trailing bytes. The expected results were checked against `ConsumerProtocol` in Kafka 4.3.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ConsumerProtocolSubscription } from "../../src/kafka/records/consumer-protocol/consumer-protocol-subscription.ts";
import {
  decodeSubscribedTopics,
  decodeSubscription,
} from "../../src/kafka/records/consumer-protocol/reading.ts";
import { WireError, Writer } from "../../src/kafka/wire.ts";

const topics = ["orders", "köln"];
const subscription: ConsumerProtocolSubscription = {
  topics,
  userData: new Uint8Array([1, 2, 3]),
  ownedPartitions: [{ topic: "orders", partitions: [0, 7] }],
  generationId: 5,
  rackId: "a",
};
const left = { ownedPartitions: [], generationId: -1, rackId: null };

/** Encodes the fields of one version under another version's number. */
function written(named: number, layout: number, more: readonly number[] = []): Uint8Array {
  const writer = new Writer();
  writer.int16(named);
  ConsumerProtocolSubscription.at(layout).encode(writer, subscription);
  return new Uint8Array([...writer.finish(), ...more]);
}

function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    assert.ok(error instanceof WireError, String(error));
    return undefined;
  }
}

test("decodes the topics regardless of version and trailing bytes, if the user data is complete", () => {
  const needed = written(0, 0).byteLength;
  for (const named of [-32768, -1, 0, 1, 2, 3, 4, 32767]) {
    for (const layout of [0, 1, 2, 3]) {
      const whole = written(named, layout, [0, 255, 9]);
      for (let end = 0; end <= whole.byteLength; end++) {
        const decoded = attempt(() => decodeSubscribedTopics(whole.subarray(0, end)));
        const expected = end < needed ? undefined : topics;
        assert.deepEqual(
          decoded,
          expected,
          `v${named} with the fields of v${layout}, ${end} bytes`,
        );
      }
    }
  }
});

test("uses defaults for trailing fields that a client omits", () => {
  for (const named of [1, 2, 3, 4, 32767]) {
    for (const layout of [0, 1, 2, 3].filter((each) => each <= named)) {
      const { ownedPartitions, generationId, rackId } = subscription;
      assert.deepEqual(decodeSubscription(written(named, layout)), {
        topics,
        userData: subscription.userData,
        ...left,
        ...(layout >= 1 && { ownedPartitions }),
        ...(layout >= 2 && { generationId }),
        ...(layout >= 3 && { rackId }),
      });
    }
  }
});

test("rejects bytes that end within a field, and a negative version", () => {
  const ends = new Set([0, 1, 2, 3].map((layout) => written(3, layout).byteLength));
  const whole = written(3, 3);
  for (let end = 0; end <= whole.byteLength; end++) {
    const decoded = attempt(() => decodeSubscription(whole.subarray(0, end)));
    assert.equal(decoded !== undefined, ends.has(end), `${end} bytes`);
  }
  assert.equal(
    attempt(() => decodeSubscription(written(-1, 0))),
    undefined,
  );
});
