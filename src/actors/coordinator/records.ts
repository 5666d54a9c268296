// Records in a coordinator's partition. Each coordinator defines the format of its keys and values.

/** A record to write. A null value is a tombstone. */
export type CoordinatorRecord = { readonly key: Uint8Array; readonly value: Uint8Array | null };

/** The latest value of a key in the log. */
export type StoredRecord = {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly offset: number;
  /** Set if the record belongs to this producer's open transaction. */
  readonly producerId?: number;
};

// Explains that a record exceeds the topic's `max.message.bytes`. Kafka returns
// UNKNOWN_SERVER_ERROR in this case, so the error code alone doesn't help.

export function tooLargeFor(topic: string): string {
  const raise = `gofka topics alter ${topic} --set max.message.bytes=BYTES`;
  return `the record is larger than max.message.bytes; raise the limit with: ${raise}`;
}
