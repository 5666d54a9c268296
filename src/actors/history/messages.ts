// What the history of a node hears: the public face of actors/history. One per node, on the metadata worker: it keeps
// what has changed and why in files of at most 64 MiB, and finds it again.

import type { HistoryEvent } from "../../../protocol/src/kafka/history-event.ts";
import type { HistoryFound, HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
import type { ActorRef, Call, Cast } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";

export const historyKind = "history";

export function historyRef(): ActorRef<HistoryProtocol> {
  return refTo(historyKind, "0");
}

export type HistorySettings = { readonly directory: string };

export type HistoryProtocol = {
  /** `atMs` 0: now. Never refused; what there is no room for is lost, and counted in the log. */
  noted: Cast<{ readonly events: readonly HistoryEvent[] }>;
  find: Call<HistoryQuery, HistoryFound>;
  /** Answered when all that was noted is in the file, or cannot be written. */
  flush: Call<Record<string, never>, null>;
};
