// Collects and merges the history of all nodes. Every node records the same metadata events, but
// only its own groups' events. Duplicates are removed.

import { sumOfCurves } from "../../../../protocol/src/kafka/curves.ts";
import type { HistoryEvent } from "../../../../protocol/src/kafka/history-event.ts";
import type { HistoryFound, HistoryQuery } from "../../../../protocol/src/kafka/history-query.ts";
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from "../../../../protocol/src/kafka/messages/60-describe-cluster.ts";
import { ClientError } from "../client-error.ts";
import { isNotServed } from "./answers.ts";
import type { AdminRequests } from "./requests.ts";

const api = { request: DescribeClusterRequest, response: DescribeClusterResponse };

export type ClusterHistory = HistoryFound & {
  /** Nodes that didn't respond. Events that only they recorded are missing. */
  readonly silent: readonly number[];
};

/** Returns null if no broker keeps a history, as with Apache Kafka. */
export async function findHistory(
  requests: AdminRequests,
  query: HistoryQuery,
): Promise<ClusterHistory | null> {
  const history = new TextEncoder().encode(JSON.stringify(query));
  const body = { includeClusterAuthorizedOperations: false, history };
  const answers = await requests.everyBroker(async (nodeId) => {
    const answer = await requests.broker(nodeId, api, body, { mayRepeat: true });
    if (answer.history === null) return null;
    return JSON.parse(new TextDecoder().decode(answer.history)) as HistoryFound;
  });
  const replies = [...answers.values()].filter(
    (answer): answer is HistoryFound => answer !== null && !(answer instanceof ClientError),
  );
  if (replies.length === 0) {
    // A cluster that doesn't respond may well keep a history.
    const failure = [...answers.values()].find((answer) => answer instanceof ClientError);
    if (failure === undefined || isNotServed(failure) || [...answers.values()].includes(null))
      return null;
    throw failure;
  }
  const events = new Map<string, HistoryEvent>();
  for (const event of replies.flatMap((found) => found.events)) {
    // Nodes of earlier releases ignore `kinds`.
    if (query.kinds?.includes(event.what) !== false) events.set(JSON.stringify(event), event);
  }
  const limit = query.limit ?? Infinity;
  const sorted = [...events.values()].sort((a, b) => a.atMs - b.atMs);
  const known = replies.flatMap(({ sinceMs }) => sinceMs ?? []);
  const curves = sumOfCurves(replies.flatMap((found) => found.curves ?? []));
  const [assignment] = replies
    .flatMap((found) => found.assignment ?? [])
    .sort((a, b) => b.atMs - a.atMs);
  const assignedSince = replies.flatMap(({ assignmentsSinceMs }) => assignmentsSinceMs ?? []);
  const clocks = replies.flatMap(({ nowMs }) => nowMs ?? []);
  return {
    ...(clocks.length > 0 && { nowMs: Math.min(...clocks) }),
    ...(curves !== undefined && { curves }),
    ...(assignment !== undefined && { assignment }),
    ...(assignedSince.length > 0 && { assignmentsSinceMs: Math.min(...assignedSince) }),
    events: sorted.slice(-limit),
    isCut: sorted.length > limit || replies.some(({ isCut }) => isCut),
    sinceMs: known.length === 0 ? null : Math.min(...known),
    silent: [...answers].flatMap(([id, answer]) => (answer instanceof ClientError ? id : [])),
  };
}
