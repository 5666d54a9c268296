// What the operators of the DSL are given beyond what any processor is.

import type { ProcessorContext } from "./processor.ts";
import type { Change, StreamRecord } from "./record.ts";
import type { StoreDefinition } from "./state/store-definition.ts";
import type { AsyncCall, CallOptions } from "./task/async-calls.ts";

/** Where a table's updates go: on at once, or, with a cache, the latest of each key at the next commit. */
export interface Updates<K, V> {
  forward(update: StreamRecord<K, Change<V>>): void;
  /** What has not gone on yet of this key. */
  waiting?(key: K): Change<V> | undefined;
}

/** What takes its time. */
export type CallRequest = CallOptions & Pick<AsyncCall, "lane" | "run" | "ended">;

/** Something that is held back until time has gone on. */
export type Waiting = {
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
  waitForTime(waiting: Waiting): void;
  /** The record at hand is not processed, and counted as dropped: `it has no key`. */
  drop(reason: string): void;
  /** The record at hand goes to the topic of dead letters as it was read. */
  keepDeadLetter(reason: Error): void;
  /** `ended` is called with what came of it when the task is at work again, for the record at hand. */
  call(request: CallRequest): void;
  /** `isCached`: the table has a store whose results may wait. `store`: that one, for those who look rows up in it. */
  updates<T>(isCached: boolean, store?: StoreDefinition): Updates<K, T>;
  /** The updates of the table that is kept in this store. */
  updatesOf<T>(store: StoreDefinition): Updates<K, T> | undefined;
}
