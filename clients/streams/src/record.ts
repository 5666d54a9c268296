// Records as operators see them: keys and values are whatever the serdes made of the bytes.

export type RecordHeader = { readonly key: string; readonly value: Uint8Array | null };

export type StreamRecord<K = unknown, V = unknown> = {
  readonly key: K;
  readonly value: V;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
};

/** Where the record was read from that led to the one at hand. */
export type RecordPlace = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
};

/** An update of a table's row: `null` stands for no row. The old value is there only where somebody needs it. */
export type Change<V> = {
  readonly newValue: V | null;
  readonly oldValue: V | null;
  /** Of a versioned table, whose row stays as it is: a later value of the key is there. */
  readonly isOutOfOrder?: true;
};
