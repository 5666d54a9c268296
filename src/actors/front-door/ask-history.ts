// A client's question to this node's history. It is told of topics, groups and settings that it may describe, and of who
// asked for a change if it may describe the cluster.

import type { HistoryEvent, SettingChanged } from "../../../protocol/src/kafka/history-event.ts";
import { historyQueryIn } from "../../../protocol/src/kafka/history-query.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask } from "../../runtime/routine.ts";
import { theCluster } from "../../security/authorizer.ts";
import type { Resource } from "../../security/authorizer.ts";
import { historyRef } from "../history/messages.ts";
import type { RequestContext } from "./request-context.ts";

const utf8 = new TextEncoder();

/** Null: the question is not understood, or nobody answers. */
export function* askHistory(
  context: RequestContext,
  question: Uint8Array,
): Routine<Uint8Array | null> {
  const query = historyQueryIn(question);
  if (query === undefined) return null;
  const answer = yield* ask(historyRef(), "find", query, context.config.requestTimeoutMs);
  if (!answer.ok) return null;
  const { events, curves, ...rest } = answer.value;
  const { authorizer } = context.desk;
  const mayMeasure =
    query.group === undefined
      ? authorizer.allows(context, "DESCRIBE", { type: "TOPIC", name: query.topic ?? "" })
      : authorizer.allows(context, "DESCRIBE", { type: "GROUP", name: query.group });
  const tellsWho = authorizer.allows(context, "DESCRIBE", theCluster);
  const seen = events.flatMap((event) => {
    if (!mayKnow(context, event)) return [];
    if (tellsWho || event.by === undefined) return withSeenTopics(context, event);
    const { by: _, ...others } = event;
    return withSeenTopics(context, others as HistoryEvent);
  });
  return utf8.encode(JSON.stringify({ events: seen, ...rest, ...(mayMeasure && { curves }) }));
}

function mayKnow(context: RequestContext, event: HistoryEvent): boolean {
  const { authorizer } = context.desk;
  switch (event.what) {
    case "partitions":
      return authorizer.allows(context, "DESCRIBE", { type: "TOPIC", name: event.topic });
    case "setting":
      return authorizer.allows(context, "DESCRIBE_CONFIGS", resourceOf(event));
    case "rebalance":
    case "shared":
      return authorizer.allows(context, "DESCRIBE", { type: "GROUP", name: event.group });
    default:
      // As Metadata tells everybody.
      return true;
  }
}

function resourceOf({ of, name }: SettingChanged): Resource {
  if (of === "topic") return { type: "TOPIC", name };
  return of === "group" ? { type: "GROUP", name } : theCluster;
}

function withSeenTopics(context: RequestContext, event: HistoryEvent): HistoryEvent {
  if (event.what !== "rebalance") return event;
  const { authorizer } = context.desk;
  const topics = event.topics.filter(({ name }) =>
    authorizer.allows(context, "DESCRIBE", { type: "TOPIC", name }),
  );
  return { ...event, topics };
}
