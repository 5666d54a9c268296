// What a task is given by whoever runs it: the runtime, the test driver, or a simulated world.

import type { CacheBudgets } from "../state/cache-budget.ts";
import type { RecordHeader, RecordPlace } from "../processor.ts";
import type { Rows, StoreDefinition } from "../state/store-definition.ts";

export type OutgoingStreamRecord = {
  /** With the application's id in front if it is one of its internal topics. */
  readonly topic: string;
  /** Left out: it follows from `partitionBytes`, or from the key. */
  readonly partition?: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
  readonly partitionBytes?: Uint8Array;
};

export interface Collector {
  send(record: OutgoingStreamRecord): void;
  /** For functions that choose a partition. */
  partitionCount(topic: string): number;
}

/** `operator`: where it happened. */
export type Failure = {
  readonly reason: unknown;
  readonly kind: "deserialization" | "processing" | "punctuation" | "production";
  readonly operator: string;
  readonly place: RecordPlace | undefined;
  /** As it was read. */
  readonly source: SourceRecord | undefined;
};

export type SourceRecord = {
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
};

export type TaskEnvironment = {
  readonly applicationId: string;
  readonly taskId: string;
  /** Where an earlier life of the task has ended; left out: this is the first. */
  readonly streamTimeMs?: number;
  /** The times that its operators kept then, by name. */
  readonly keptTimes?: ReadonlyMap<string, number> | undefined;
  readonly collector: Collector;
  readonly wallTimeMs: () => number;
  /** The rows of one of the task's stores. What is put there goes to the store's changelog, too. */
  readonly rowsOf: (store: StoreDefinition) => Rows;
  /** By name: those of global tables, which are filled by whoever runs the task. */
  readonly globalStores?: ReadonlyMap<string, unknown>;
  /** Results wait there for the next commit, where later ones of the same key take their place; undefined: none waits. */
  readonly cache: CacheBudgets | undefined;
  /** Final results of windows are looked for no more often than this; left out: whenever time goes on. */
  readonly emitIntervalMs?: number;
  /** What becomes of a record that fails: `continue` drops it. */
  readonly failed: (failure: Failure) => "continue" | "fail";
  /** The record is kept in the topic of dead letters. Throws where there is none. */
  readonly sendDeadLetter?: (failure: Failure) => void;
  /** A record was not processed, for this reason. */
  readonly dropped: (reason: string, operator: string, place: RecordPlace | undefined) => void;
  /** A call of a function that takes its time has ended: `finishCalls` goes on with it. */
  readonly callEnded?: () => void;
  /** Never goes back; left out: the wall's. */
  readonly monotonicMs?: () => number;
  /** A processor asks for a commit soon. */
  readonly commitWanted: () => void;
};
