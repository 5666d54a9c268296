// What the two sides of a foreign-key join write to each other. A row of the left table subscribes to a row of the right
// one, which answers now and whenever it changes. Bytes as Kafka Streams has them.

import type { Serde } from "../../serdes.ts";

/** What the right side does with a subscription. */
export const Instruction = {
  end: 0,
  endAndAnswer: 1,
  /** Also if there is no such row. */
  answer: 2,
  answerIfThere: 3,
} as const;

export type Subscription = {
  readonly instruction: number;
  /** Of the left row's value; `null`: the row was deleted. */
  readonly hash: Uint8Array | null;
  readonly leftKey: Uint8Array;
  /** Of the left table, to which the answer goes. */
  readonly partition: number;
};

export type Answer<V> = {
  /** Of the subscription: a row that has changed since does not need this answer any more. */
  readonly hash: Uint8Array | null;
  readonly value: V | null;
  /** Not in the bytes. */
  readonly partition: number;
};

const NO_HASH = 0x80;
const HASH_BYTES = 16;
const SUBSCRIPTION_VERSION = 1;
const ANSWER_VERSION = 0;

export const subscriptionSerde: Serde<Subscription> = {
  serialize({ instruction, hash, leftKey, partition }) {
    const size = hash === null ? 0 : HASH_BYTES;
    const bytes = Buffer.allocUnsafe(2 + size + leftKey.byteLength + 4);
    bytes[0] = hash === null ? SUBSCRIPTION_VERSION | NO_HASH : SUBSCRIPTION_VERSION;
    bytes[1] = instruction;
    if (hash !== null) bytes.set(hash, 2);
    bytes.set(leftKey, 2 + size);
    bytes.writeInt32BE(partition, bytes.byteLength - 4);
    return bytes;
  },
  deserialize(read) {
    const bytes = Buffer.from(read.buffer, read.byteOffset, read.byteLength);
    const version = versionOf(bytes, SUBSCRIPTION_VERSION, "subscription");
    const at = version & NO_HASH ? 2 : 2 + HASH_BYTES;
    const end = bytes.byteLength - 4;
    if (end < at) throw new RangeError(`a subscription has more than ${bytes.byteLength} bytes`);
    return {
      instruction: bytes[1]!,
      hash: version & NO_HASH ? null : bytes.subarray(2, at),
      leftKey: bytes.subarray(at, end),
      partition: bytes.readInt32BE(end),
    };
  },
};

export function answerSerde<V>(values: Serde<V>): Serde<Answer<V>> {
  return {
    serialize({ hash, value }) {
      const written = value === null ? undefined : values.serialize(value);
      const at = hash === null ? 1 : 1 + HASH_BYTES;
      const bytes = Buffer.allocUnsafe(at + (written?.byteLength ?? 0));
      bytes[0] = hash === null ? ANSWER_VERSION | NO_HASH : ANSWER_VERSION;
      if (hash !== null) bytes.set(hash, 1);
      if (written !== undefined) bytes.set(written, at);
      return bytes;
    },
    deserialize(bytes) {
      const version = versionOf(bytes, ANSWER_VERSION, "answer");
      const at = version & NO_HASH ? 1 : 1 + HASH_BYTES;
      if (bytes.byteLength < at) throw new RangeError("the answer ends within its hash");
      const hasValue = bytes.byteLength > at;
      return {
        hash: version & NO_HASH ? null : bytes.subarray(1, at),
        value: hasValue ? values.deserialize(bytes.subarray(at)) : null,
        partition: -1,
      };
    },
  };
}

function versionOf(bytes: Uint8Array, known: number, what: string): number {
  const version = bytes[0] ?? -1;
  if ((version & ~NO_HASH) === known) return version;
  throw new RangeError(
    `the first byte of a foreign-key join's ${what} is ${version}: another release wrote it`,
  );
}
