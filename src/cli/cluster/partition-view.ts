// ---------------------------------------------------------------- partitions

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import { ask, askNodes } from "./ask-nodes.ts";
import type { NodePlan } from "./plan.ts";

export type PartitionView = {
  readonly topic: string;
  readonly index: number;
  /** -1 if there is no leader. */
  readonly leaderId: number;
  /** The preferred leader comes first. */
  readonly replicas: readonly number[];
  /**
   * Excludes offline replicas: a sole replica stays in the in-sync set while its directory is gone.
   */
  readonly isr: readonly number[];
};

export type PartitionsView = {
  readonly brokers: readonly { readonly brokerId: number; readonly rack: string | null }[];
  readonly partitions: readonly PartitionView[];
};

const metadataApi = { request: MetadataRequest, response: MetadataResponse };

export async function viewPartitions(nodes: readonly NodePlan[]): Promise<Outcome<PartitionsView>> {
  const body = { topics: null, allowAutoTopicCreation: false };
  const answer = await askNodes(nodes, (client) => ask(client, metadataApi, body));
  if (!answer.ok) return answer;
  const { brokers, topics } = answer.value;
  const partitions = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, leaderId, replicaNodes, isrNodes, offlineReplicas }) => ({
      ...{ topic: name ?? "", index: partitionIndex, leaderId },
      replicas: replicaNodes,
      isr: isrNodes.filter((nodeId) => !offlineReplicas.includes(nodeId)),
    })),
  );
  return success({
    brokers: brokers.map(({ nodeId: brokerId, rack }) => ({ brokerId, rack })),
    partitions: partitions.toSorted(
      (a, b) => (a.topic < b.topic ? -1 : a.topic > b.topic ? 1 : 0) || a.index - b.index,
    ),
  });
}

/** Also true for a partition without a leader. */
export function isUnderReplicated({ leaderId, replicas, isr }: PartitionView): boolean {
  return leaderId < 0 || isr.length < replicas.length;
}
