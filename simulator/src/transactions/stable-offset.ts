// How far a group has read a partition, asked in the way that waits for open transactions (KIP-447).

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import type { Cluster } from "../../../clients/node/src/cluster.ts";
import type { CoordinatorLink } from "../../../clients/node/src/group/coordinator-link.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from "../../../protocol/src/kafka/messages/09-offset-fetch.ts";

const fetchApi = { request: OffsetFetchRequest, response: OffsetFetchResponse };
const BATCHED_FROM_VERSION = 8;
const IDS_FROM_VERSION = 10;

export type GroupPlace = {
  readonly groupId: string;
  readonly topic: string;
  readonly index: number;
};

/** -1: nobody has committed one; undefined: not told, or not decided yet. */
export function stableOffset(
  cluster: Cluster,
  link: CoordinatorLink,
  { groupId, topic, index }: GroupPlace,
  done: (offset: number | undefined) => void,
): void {
  const topicId = cluster.topic(topic)?.topicId;
  if (topicId === undefined) return cluster.refresh([topic], () => done(undefined));
  const body = (version: number) => {
    const partitionIndexes = [index];
    if (version < BATCHED_FROM_VERSION) {
      return { groupId, topics: [{ name: topic, partitionIndexes }], requireStable: true };
    }
    const named = version < IDS_FROM_VERSION ? { name: topic } : { topicId };
    const topics = [{ name: "", topicId: ZERO_UUID, ...named, partitionIndexes }];
    return { groups: [{ groupId, topics }], requireStable: true };
  };
  link.call(fetchApi, body, (outcome) => {
    const answer = outcome.ok ? (outcome.value.groups[0] ?? outcome.value) : undefined;
    const partition = answer?.topics[0]?.partitions[0];
    const isTold = answer?.errorCode === ErrorCode.NONE && partition?.errorCode === ErrorCode.NONE;
    if (!isTold) link.forget();
    done(isTold ? Number(partition.committedOffset) : undefined);
  });
}
