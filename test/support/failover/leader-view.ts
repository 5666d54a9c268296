// Asks a node for the leaders and in-sync replicas of a topic.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { Cluster } from "../../../clients/node/src/cluster.ts";
import { tcpSockets } from "../../../src/net/sockets.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";

const metadataApi = { request: MetadataRequest, response: MetadataResponse };
const ANSWERED_WITHIN_MS = 2_000;

export type PartitionView = {
  readonly leaderId: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
};

/**
 * Returns the partitions in order, or undefined if the node doesn't respond or doesn't know the
 * topic.
 */
export async function partitionsAt(
  address: string,
  topic: string,
): Promise<readonly PartitionView[] | undefined> {
  const [host, port] = address.split(":") as [string, string];
  const client = new Cluster(
    { sockets: tcpSockets, clock: realClock },
    { bootstrap: [{ host, port: Number(port) }], requestTimeoutMs: ANSWERED_WITHIN_MS },
  );
  try {
    const answer = await new Promise<Outcome<MetadataResponse>>((resolve) => {
      const body = { topics: [{ name: topic }], allowAutoTopicCreation: false };
      client.callAny(metadataApi, body, resolve);
    });
    if (!answer.ok || answer.value.topics[0]?.errorCode !== 0) return undefined;
    return answer.value.topics[0].partitions
      .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      .map(({ leaderId, replicaNodes, isrNodes }) => {
        return { leaderId, replicas: replicaNodes, isr: isrNodes };
      });
  } finally {
    client.close();
  }
}

/** True if every partition has a leader and every replica is in sync. */
export function isWhole(partitions: readonly PartitionView[]): boolean {
  return partitions.every(
    ({ leaderId, replicas, isr }) => leaderId >= 0 && isr.length === replicas.length,
  );
}
