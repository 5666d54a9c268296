// Detects log truncation after a leader change (KIP-320). After an unclean election, the new leader
// may have different records at offsets that were already read, so offsets alone can't reveal it.
// The client asks the leader for the end offset of the last read record's epoch instead.

import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from "../../../protocol/src/kafka/messages/23-offset-for-leader-epoch.ts";
import type { Cluster } from "./cluster.ts";
import type { Place } from "./fetch-session.ts";

/** The offset up to which two logs agree, and the epoch of the last record before it. */
export type LogEnd = { readonly offset: number; readonly leaderEpoch: number };

/** `lastEpoch` is the leader epoch of the record before `offset`. */
export type ReadPlace = Place & { readonly lastEpoch: number };

/**
 * `truncated` means the log was truncated before the read position. Its `end` is undefined if the
 * truncation point is unknown.
 */
export type Comparison =
  | { readonly kind: "same" }
  | { readonly kind: "unknown" }
  | { readonly kind: "truncated"; readonly end: LogEnd | undefined };

const api = { request: OffsetForLeaderEpochRequest, response: OffsetForLeaderEpochResponse };
const A_CONSUMER = -1;
const same: Comparison = { kind: "same" };
const undecided: Comparison = { kind: "unknown" };

/** Checks read positions against one leader's logs. Calls `done` with a lookup for the results. */
export function compareLogs(
  cluster: Cluster,
  leaderId: number,
  places: readonly ReadPlace[],
  done: (comparisonOf: (place: ReadPlace) => Comparison) => void,
): void {
  const topics = Map.groupBy(places, ({ topic }) => topic);
  const body = {
    replicaId: A_CONSUMER,
    topics: [...topics].map(([topic, asked]) => ({
      topic,
      partitions: asked.map(({ index, leaderEpoch, lastEpoch }) => {
        return { partition: index, currentLeaderEpoch: leaderEpoch, leaderEpoch: lastEpoch };
      }),
    })),
  };
  cluster.callBroker(leaderId, api, body, (outcome) => {
    // If the broker doesn't support this request, rely on offsets alone.
    if (!outcome.ok) return done(() => (outcome.fault === "refused" ? same : undecided));
    const replies = new Map(
      outcome.value.topics.flatMap(({ topic, partitions }) =>
        partitions.map((each) => [keyOf(topic, each.partition), each] as const),
      ),
    );
    done(({ topic, index, offset }) => {
      const answer = replies.get(keyOf(topic, index));
      if (answer === undefined) return undecided;
      const { errorCode, leaderEpoch, endOffset } = answer;
      // Leave permanent errors for the fetch to report.
      if (errorCode !== ErrorCode.NONE)
        return describeError(errorCode).retriable ? undecided : same;
      if (leaderEpoch < 0 || endOffset < 0) return { kind: "truncated", end: undefined };
      return endOffset >= offset
        ? same
        : { kind: "truncated", end: { offset: endOffset, leaderEpoch } };
    });
  });
}

function keyOf(topic: string, index: number): string {
  return `${topic}-${index}`;
}
