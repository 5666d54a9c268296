// The history actor's public messages. Each node has one, on the metadata worker. It stores up to
// 64 MiB of events and 16 MiB of group assignments, and searches them.

import type { GroupAssigned, HistoryEvent } from "../../../protocol/src/kafka/history-event.ts";
import type { HistoryFound, HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
import type { ActorRef, Call, Cast } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";

export const historyKind = "history";

export function historyRef(): ActorRef<HistoryProtocol> {
  return refTo(historyKind, "0");
}

/** `directory` ends in `-0`. Assignments go next to it, with `-1`. */
export type HistorySettings = { readonly directory: string };

export type HistoryProtocol = {
  /**
   * An `atMs` of 0 means now. Never rejected; events that don't fit are dropped and counted in the
   * log.
   */
  noted: Cast<{ readonly events: readonly HistoryEvent[] }>;
  assigned: Cast<GroupAssigned>;
  find: Call<HistoryQuery, HistoryFound>;
  /** Replies once all events are written, or writing has failed. */
  flush: Call<Record<string, never>, null>;
};
