// Services that a task needs from its runner: an application, the test driver, or the simulator.

import type { CacheBudgets } from "../state/cache-budget.ts";
import type { RecordHeader, RecordPlace } from "../processor.ts";
import type { Rows, StoreDefinition } from "../state/store-definition.ts";

export type OutgoingStreamRecord = {
  /** Full topic name, including the application id for internal topics. */
  readonly topic: string;
  /** Default: chosen by `partitionBytes` or the key. */
  readonly partition?: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
  readonly partitionBytes?: Uint8Array;
};

export interface Collector {
  send(record: OutgoingStreamRecord): void;
  /** For `partitionOf` functions. */
  partitionCount(topic: string): number;
}

/** A failure, as passed to `onFailure`. */
export type Failure = {
  /** The value that was thrown. */
  readonly reason: unknown;
  /** The stage that failed. */
  readonly kind: "deserialization" | "processing" | "punctuation" | "production";
  /** Name of the operator that failed. */
  readonly operator: string;
  /** Topic, partition and offset of the input record. Undefined in a punctuator. */
  readonly place: RecordPlace | undefined;
  /** The input record's original bytes. */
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
  /** Stream time of the task's previous run, if any. */
  readonly streamTimeMs?: number;
  /** Times that operators stored in the previous run, by name. */
  readonly keptTimes?: ReadonlyMap<string, number> | undefined;
  readonly collector: Collector;
  readonly wallTimeMs: () => number;
  /** Returns a store's rows. Writes to them also go to the changelog. */
  readonly rowsOf: (store: StoreDefinition) => Rows;
  /** Global stores by name. The runner keeps them up to date. */
  readonly globalStores?: ReadonlyMap<string, unknown>;
  /** Undefined if caching is off. */
  readonly cache: CacheBudgets | undefined;
  /** Minimum time between checks for final window results. Default: 0. */
  readonly emitIntervalMs?: number;
  /** Decides how to handle a failed record. `continue` drops it. */
  readonly failed: (failure: Failure) => "continue" | "fail";
  /** Sends the record to the dead-letter topic. Throws if that isn't set. */
  readonly sendDeadLetter?: (failure: Failure) => void;
  /** Called for each dropped record. */
  readonly dropped: (reason: string, operator: string, place: RecordPlace | undefined) => void;
  /** Called when an async call has finished. The runner then calls `finishCalls`. */
  readonly callEnded?: () => void;
  /** Default: `wallTimeMs`. */
  readonly monotonicMs?: () => number;
  /** Called when a processor requests a commit. */
  readonly commitWanted: () => void;
};
