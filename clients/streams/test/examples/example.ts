// The format of an example: a topology, its input, and the output of Kafka Streams.

export type ExampleNode = {
  readonly id?: string;
  readonly op: string;
  readonly from?: string;
  readonly with?: string;
  readonly topic?: string;
  readonly store?: string;
  readonly name?: string;
  readonly key?: string;
  readonly value?: string;
  readonly test?: string;
  readonly branches?: readonly { readonly id: string; readonly test: string }[];
  readonly default?: string;
  readonly type?: string;
  readonly emit?: "close";
  readonly add?: string;
  readonly remove?: string;
  readonly foreignKey?: string;
  readonly until?: "windowCloses";
  readonly untilMs?: number;
  readonly maxRecords?: number;
  readonly everyMs?: number;
  readonly sizeMs?: number;
  readonly advanceMs?: number;
  readonly graceMs?: number;
  readonly withinMs?: number;
  readonly beforeMs?: number;
  readonly afterMs?: number;
  readonly versionedMs?: number;
  readonly retentionMs?: number;
};

export type ExampleInput =
  | {
      readonly topic: string;
      readonly key?: string | null;
      readonly value?: string | null;
      readonly ts: number;
      readonly headers?: Readonly<Record<string, string>>;
    }
  | { readonly advanceWallClockMs: number };

export type ExampleOutput = {
  /** Index of the input that caused this output. */
  readonly after: number;
  readonly topic: string;
  readonly key: string | null;
  readonly window?: readonly [number, number];
  readonly value: string | number | null;
  readonly ts: number;
  readonly headers?: Readonly<Record<string, string>>;
};

export type InternalOutput = {
  readonly after: number;
  readonly topic: string;
  readonly keyHex: string | null;
  readonly valueHex: string | null;
  readonly ts: number;
  readonly headers?: Readonly<Record<string, string>>;
};

export type Example = {
  readonly name: string;
  readonly topology: readonly ExampleNode[];
  readonly config?: Readonly<Record<string, string>>;
  readonly inputs: readonly ExampleInput[];
  readonly outputs: readonly ExampleOutput[];
  readonly internal?: readonly InternalOutput[];
  readonly showHeaders?: boolean;
  readonly showInternal?: readonly string[];
  readonly dropped: number;
  readonly describe: string;
  /** The error that the last input caused. */
  readonly error?: string;
  /** Explains a Kafka Streams behavior that we don't copy. */
  readonly quirk?: string;
};

export type ExamplesFile = {
  readonly defaults: Readonly<Record<string, string>>;
  readonly examples: readonly Example[];
};
