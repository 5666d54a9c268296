// What processors are, and what they are given. The operators of the DSL are made of the same.

import type { RecordPlace, StreamRecord } from "./record.ts";
import type { StoreDefinition } from "./state/store-definition.ts";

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
