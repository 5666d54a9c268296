// The series actor's public messages. Each worker with partitions has one. It keeps sizes, rates
// and lag for the last hour and the last day in memory.

import type { Curves, Span } from "../../../protocol/src/kafka/curves.ts";
import type { ActorRef, Call } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";

export const seriesKind = "series";

export function seriesRef(workerIndex: number): ActorRef<SeriesProtocol> {
  return refTo(seriesKind, String(workerIndex));
}

/** Set `topic` or `group`, or neither for the sum of all topics that aren't internal. */
export type SeriesQuestion = {
  readonly topic?: string;
  readonly group?: string;
  readonly span: Span;
};

export type SeriesProtocol = {
  /** Returns null if this worker has no data for it. */
  read: Call<SeriesQuestion, Curves | null>;
};
