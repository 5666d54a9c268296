// What a coordinator writes into its partition and finds there. What the bytes mean is its own affair.

/** To be written. A value of null is a tombstone: the key stands for nothing from then on. */
export type CoordinatorRecord = { readonly key: Uint8Array; readonly value: Uint8Array | null };

/** As it stands in the log: the newest value of its key. */
export type StoredRecord = {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** Where in the log. */
  readonly offset: number;
  /** It counts when the transaction of this producer commits; left out: it does already. */
  readonly producerId?: number;
};

// The words for a coordinator's record that exceeds `max.message.bytes` of its topic. Kafka answers
// UNKNOWN_SERVER_ERROR then, so the code alone doesn't help anyone.

export function tooLargeFor(topic: string): string {
  const raise = `gofka topics alter ${topic} --set max.message.bytes=BYTES`;
  return `the record is larger than max.message.bytes; raise the limit with: ${raise}`;
}
