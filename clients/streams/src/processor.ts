// Records as operators see them: keys and values are whatever the serdes made of the bytes.

import type { StoreDefinition } from "./state/store-definition.ts";
import type { AsyncCall, CallOptions } from "./task/async-calls.ts";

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

// What processors are, and what they are given. The operators of the DSL are made of the same.

/** One for each task. Nothing in it may wait: what is asynchronous belongs into `mapAsync`. */
export interface Processor<K = unknown, V = unknown, KOut = unknown, VOut = unknown> {
  init?(context: ProcessorContext<KOut, VOut>): void;
  process(record: StreamRecord<K, V>): void;
  close?(): void;
}

export type PunctuationTime = "stream" | "wall-clock";
export type Punctuator = (timestampMs: number) => void;

export type Schedule = {
  readonly everyMs: number;
  /** `stream`: as records' timestamps go on. `wall-clock`: as the clock does. */
  readonly time: PunctuationTime;
  /** The calls are so many intervals after this moment. */
  readonly startMs?: number;
};

export interface ProcessorContext<K = unknown, V = unknown> {
  readonly applicationId: string;
  /** `<subtopology>_<partition>`. */
  readonly taskId: string;
  /** To all that follow, or to the one of this name. */
  forward(record: StreamRecord<K, V>, child?: string): void;
  /** One that was connected to this processor. */
  store<S>(definition: StoreDefinition<S>): S;
  /** Returns what ends it. */
  schedule(when: Schedule, punctuator: Punctuator): () => void;
  /** Asks for a commit soon. */
  commit(): void;
  /** Of the record that is being processed; none in a punctuation. */
  readonly place: RecordPlace | undefined;
  /** The latest timestamp that the task has processed; -1 before the first. */
  readonly streamTimeMs: number;
  readonly wallTimeMs: number;
}

// What the operators of the DSL are given beyond what any processor is.

/** Where a table's updates go: on at once, or, with a cache, the latest of each key at the next commit. */
export interface Updates<K, V> {
  forward(update: StreamRecord<K, Change<V>>): void;
  /** What has not gone on yet of this key. */
  pending?(key: K): Change<V> | undefined;
}

/** What takes its time. */
export type CallRequest = CallOptions & Pick<AsyncCall, "lane" | "run" | "ended">;

/** Something that is held back until time has gone on. */
export type TimeListener = {
  /** The stream time at which some of it goes on; Infinity: nothing is held back. */
  readonly dueMs: () => number;
  /** It is this time by now, though no record has said so. */
  readonly pass: (streamTimeMs: number) => void;
};

export interface OperatorContext<K = unknown, V = unknown> extends ProcessorContext<K, V> {
  /** Final results of windows are looked for no more often than this; 0: whenever time goes on. */
  readonly emitIntervalMs: number;
  /**
   * Keeps a time that is committed with the task's place in its input, under a name that is the operator's own. Returns what
   * the task's earlier life has left: -1 where there was none, `undefined` where it kept nothing by this name.
   */
  keepTime(name: string, timeOf: () => number | undefined): number | undefined;
  /** For operators that hold something back: time may go on while no records come. */
  waitForTime(listener: TimeListener): void;
  /** The record at hand is not processed, and counted as dropped: `it has no key`. */
  drop(reason: string): void;
  /** The record at hand goes to the topic of dead letters as it was read. */
  sendDeadLetter(reason: Error): void;
  /** `ended` is called with what came of it when the task is at work again, for the record at hand. */
  call(request: CallRequest): void;
  /** `isCached`: the table has a store whose results may wait. `store`: that one, for those who look rows up in it. */
  updates<T>(isCached: boolean, store?: StoreDefinition): Updates<K, T>;
  /** The updates of the table that is kept in this store. */
  updatesOf<T>(store: StoreDefinition): Updates<K, T> | undefined;
}
