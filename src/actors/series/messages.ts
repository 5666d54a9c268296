// What the series of a worker hear: the public face of actors/series. One on each worker that has partitions: it
// keeps sizes, rates and lag of an hour and of a day in memory.

import type { Curves, Span } from "../../../protocol/src/kafka/curves.ts";
import type { ActorRef, Call } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";

export const seriesKind = "series";

export function seriesRef(workerIndex: number): ActorRef<SeriesProtocol> {
  return refTo(seriesKind, String(workerIndex));
}

/** One of both. */
export type SeriesQuestion = {
  readonly topic?: string;
  readonly group?: string;
  readonly span: Span;
};

export type SeriesProtocol = {
  /** Null: this worker has nothing of it. */
  read: Call<SeriesQuestion, Curves | null>;
};
