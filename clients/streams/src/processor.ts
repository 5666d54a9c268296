// The processor API: records, processors and their context. The DSL's operators are processors too.

import type { StoreDefinition } from "./state/store-definition.ts";
import type { AsyncCall, CallOptions } from "./task/async-calls.ts";

/** A record header. Several headers can have the same key. */
export type RecordHeader = { readonly key: string; readonly value: Uint8Array | null };

/** A deserialized record, as operators and processors see it. */
export type StreamRecord<K = unknown, V = unknown> = {
  /** The key, or `null` if the record has none. */
  readonly key: K;
  /** The value, or `null` if the record has none. */
  readonly value: V;
  /** Event time in milliseconds since 1970. */
  readonly timestamp: number;
  /** The record's headers, in order. */
  readonly headers: readonly RecordHeader[];
};

/** Topic, partition and offset of the input record being processed. */
export type RecordPlace = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
};

/**
 * An update of a table's row. `null` means no row. `oldValue` is set only if a downstream operator
 * needs it.
 */
export type Change<V> = {
  readonly newValue: V | null;
  readonly oldValue: V | null;
  /**
   * Set if a versioned table already has a newer value for the key, so its current row doesn't
   * change.
   */
  readonly isOutOfOrder?: true;
};

/**
 * Custom processing logic. Each task has its own instance. All methods must be synchronous; use
 * `mapAsync` for async work.
 */
export interface Processor<K = unknown, V = unknown, KOut = unknown, VOut = unknown> {
  /**
   * Called once before the first record. Keep the context, and open stores and schedule punctuators
   * here.
   */
  init?(context: ProcessorContext<KOut, VOut>): void;
  /** Called for each record. Use `context.forward()` to emit results. */
  process(record: StreamRecord<K, V>): void;
  /** Called when the task closes or restarts. */
  close?(): void;
}

export type PunctuationTime = "stream" | "wall-clock";
/** A scheduled callback. Receives the current stream or wall-clock time in milliseconds. */
export type Punctuator = (timestampMs: number) => void;

/** When to call a punctuator. */
export type Schedule = {
  /** Interval in milliseconds, at least 1. Missed intervals are skipped. */
  readonly everyMs: number;
  /** `stream` follows the records' timestamps; `wall-clock` follows the system clock. */
  readonly time: PunctuationTime;
  /**
   * Time in milliseconds since 1970 that the intervals are counted from. Default: 0 for `stream`,
   * and now for `wall-clock`.
   */
  readonly startMs?: number;
};

/** A processor's access to its task: downstream nodes, stores, timers and the current record. */
export interface ProcessorContext<K = unknown, V = unknown> {
  /** The application's id. */
  readonly applicationId: string;
  /** The task's id, `<subtopology>_<partition>`. */
  readonly taskId: string;
  /** Sends a record to all downstream nodes, or only to the one named `child`. */
  forward(record: StreamRecord<K, V>, child?: string): void;
  /** Returns a store. It must be connected to this processor, or be global. */
  store<S>(definition: StoreDefinition<S>): S;
  /** Calls `punctuator` periodically. Returns a function that cancels the schedule. */
  schedule(when: Schedule, punctuator: Punctuator): () => void;
  /** Requests a commit at the next opportunity. */
  commit(): void;
  /** Origin of the record being processed. Undefined in a punctuator. */
  readonly place: RecordPlace | undefined;
  /** Highest timestamp that the task has processed, in milliseconds. -1 before the first record. */
  readonly streamTimeMs: number;
  /** Wall-clock time in milliseconds since 1970. In the test driver, it's the driver's clock. */
  readonly wallTimeMs: number;
}

// ------------------------------------------------------------ for the DSL's operators only

/**
 * Forwards a table's updates: immediately, or with a cache, the latest per key at the next commit.
 */
export interface Updates<K, V> {
  forward(update: StreamRecord<K, Change<V>>): void;
  /** Returns the key's cached update that hasn't been forwarded yet. */
  pending?(key: K): Change<V> | undefined;
}

/** An async call. */
export type CallRequest = CallOptions & Pick<AsyncCall, "lane" | "run" | "ended">;

/** An operator that holds back output until stream time advances. */
export type TimeListener = {
  /** Stream time at which the next output is due, or Infinity if nothing is held back. */
  readonly dueMs: () => number;
  /** Called when stream time advances without a record. */
  readonly pass: (streamTimeMs: number) => void;
};

export interface OperatorContext<K = unknown, V = unknown> extends ProcessorContext<K, V> {
  /**
   * Minimum time between checks for final window results. 0 checks whenever stream time advances.
   */
  readonly emitIntervalMs: number;
  /**
   * Registers a time to commit with the task's offsets, under a name unique to the operator.
   * Returns the time from the previous run: -1 if there was no such run, undefined if it stored
   * nothing under this name.
   */
  keepTime(name: string, timeOf: () => number | undefined): number | undefined;
  /** Registers an operator that needs to know when stream time advances without records. */
  waitForTime(listener: TimeListener): void;
  /** Counts the current record as dropped, with a reason such as "it has no key". */
  drop(reason: string): void;
  /** Sends the original bytes of the current record to the dead-letter topic. */
  sendDeadLetter(reason: Error): void;
  /**
   * Starts an async call for the current record. `ended` runs later, during the task's processing.
   */
  call(request: CallRequest): void;
  /**
   * With `isCached`, updates may wait for the next commit. `store` registers them for `updatesOf`.
   */
  updates<T>(isCached: boolean, store?: StoreDefinition): Updates<K, T>;
  /** Returns the cached updates of the table in this store. */
  updatesOf<T>(store: StoreDefinition): Updates<K, T> | undefined;
}
