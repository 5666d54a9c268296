// Whether a new leader's log has what was read under an earlier one (KIP-320). After an election among replicas that were
// behind it may lack the end, and have other records in its place: an offset alone does not tell. So the leader is asked
// where the epoch ends in which the last record was written that was read.

import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from "../../../protocol/src/kafka/messages/23-offset-for-leader-epoch.ts";
import type { Cluster } from "./cluster.ts";
import type { Place } from "./fetch-session.ts";

/** Up to where two logs agree, and the epoch of the last record before. */
export type LogEnd = { readonly offset: number; readonly leaderEpoch: number };

/** `lastEpoch`: in which the record before `offset` was written. */
export type ReadPlace = Place & { readonly lastEpoch: number };

/** `cut`: the log does not reach up to the place; `end` undefined: nobody knows where it leaves what was read. */
export type Comparison =
  | { readonly kind: "same" }
  | { readonly kind: "notTold" }
  | { readonly kind: "cut"; readonly end: LogEnd | undefined };

const api = { request: OffsetForLeaderEpochRequest, response: OffsetForLeaderEpochResponse };
const A_CONSUMER = -1;
const same: Comparison = { kind: "same" };
const notTold: Comparison = { kind: "notTold" };

/** Asks one leader about places of partitions that it leads; `done` hears what is known of each. */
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
    // A broker that does not serve the question: offsets are all there is.
    if (!outcome.ok) return done(() => (outcome.fault === "refused" ? same : notTold));
    const told = new Map(
      outcome.value.topics.flatMap(({ topic, partitions }) =>
        partitions.map((each) => [keyOf(topic, each.partition), each] as const),
      ),
    );
    done(({ topic, index, offset }) => {
      const answer = told.get(keyOf(topic, index));
      if (answer === undefined) return notTold;
      const { errorCode, leaderEpoch, endOffset } = answer;
      // What nothing mends is for the fetch to tell.
      if (errorCode !== ErrorCode.NONE) return describeError(errorCode).retriable ? notTold : same;
      if (leaderEpoch < 0 || endOffset < 0) return { kind: "cut", end: undefined };
      return endOffset >= offset ? same : { kind: "cut", end: { offset: endOffset, leaderEpoch } };
    });
  });
}

function keyOf(topic: string, index: number): string {
  return `${topic}-${index}`;
}
