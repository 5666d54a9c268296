// Queries the nodes of a local cluster for the state of its quorum and partitions. All nodes are
// asked at once, and the first successful response wins.

import { existsSync } from "node:fs";
import { Cluster } from "../../../clients/node/src/cluster.ts";
import type { ApiPair } from "../../../clients/node/src/connection.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { monotonicMs, pause } from "../../../protocol/src/base/timers.ts";
import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from "../../../protocol/src/kafka/messages/18-api-versions.ts";
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from "../../../protocol/src/kafka/messages/55-describe-quorum.ts";
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from "../../../protocol/src/kafka/messages/60-describe-cluster.ts";
import type { Draft, Infer, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import { GOFKA_VERSION } from "../../metadata/features.ts";
import { tcpSockets } from "../../net/sockets.ts";
import { textFrom } from "./node-process.ts";
import type { NodePlan } from "./plan.ts";
import { HOST, logOf } from "./plan.ts";

/** Short, because a node that can't reach the leader is slow to fail and another may respond. */
const ASK_WITHIN_MS = 3_000;

export async function askNodes<T>(
  nodes: readonly NodePlan[],
  question: (client: Cluster) => Promise<Outcome<T>>,
): Promise<Outcome<T>> {
  let fault = failure("stopped", "no nodes are running");
  const answers = nodes.map(async (node) => {
    const answer = await askNode(node, question, ASK_WITHIN_MS);
    if (answer.ok) return answer;
    fault = answer;
    throw new Error(answer.detail);
  });
  return await Promise.any(answers).catch(() => fault);
}

export async function askNode<T>(
  { port }: NodePlan,
  question: (client: Cluster) => Promise<Outcome<T>>,
  requestTimeoutMs: number,
): Promise<Outcome<T>> {
  const client = new Cluster(
    { sockets: tcpSockets, clock: realClock },
    { bootstrap: [{ host: HOST, port }], requestTimeoutMs },
  );
  try {
    return await question(client);
  } finally {
    client.close();
  }
}

export function ask<Q extends Shape, R extends Shape>(
  client: Cluster,
  api: ApiPair<Q, R>,
  body: Draft<Message<Q>>,
): Promise<Outcome<Infer<Message<R>>>> {
  return new Promise((resolve) => client.callAny(api, body, resolve));
}

// ---------------------------------------------------------------- quorum

export type MemberView = {
  readonly nodeId: number;
  readonly isVoter: boolean;
  readonly logEndOffset: number;
  /** Number of metadata records that this member is behind the leader. Null if unknown. */
  readonly lag: number | null;
};

export type QuorumView = {
  readonly clusterId: string;
  readonly leaderId: number;
  /**
   * Time of the leader's election, in ms since the epoch. -1 if the leader runs an earlier release.
   */
  readonly leaderSinceMs: number;
  readonly term: number;
  readonly highWatermark: number;
  readonly members: readonly MemberView[];
  /** The finalized level of `gofka.version`: 1 until every node has been upgraded. */
  readonly gofkaVersion: number;
  /** IDs of the brokers that are registered and not fenced. */
  readonly aliveBrokers: readonly number[];
};

const METADATA_LOG = "__cluster_metadata";
const ASK_AGAIN_MS = 100;

const quorumApi = { request: DescribeQuorumRequest, response: DescribeQuorumResponse };
const versionsApi = { request: ApiVersionsRequest, response: ApiVersionsResponse };
const software = { clientSoftwareName: "gofka", clientSoftwareVersion: "1" };
const clusterApi = { request: DescribeClusterRequest, response: DescribeClusterResponse };

/** Describes the quorum, retrying for up to `withinMs` while there is no leader. */
export async function viewQuorum(
  nodes: readonly NodePlan[],
  withinMs = 0,
): Promise<Outcome<QuorumView>> {
  const until = monotonicMs() + withinMs;
  for (;;) {
    const view = await askNodes(nodes, viewThrough);
    const isLed = view.ok && view.value.leaderId >= 0;
    if (isLed || monotonicMs() >= until) return view;
    await pause(ASK_AGAIN_MS);
  }
}

async function viewThrough(client: Cluster): Promise<Outcome<QuorumView>> {
  const topics = [{ topicName: METADATA_LOG, partitions: [{ partitionIndex: 0 }] }];
  const [quorum, cluster, versions] = await Promise.all([
    ask(client, quorumApi, { topics }),
    ask(client, clusterApi, { includeClusterAuthorizedOperations: false }),
    ask(client, versionsApi, software),
  ]);
  if (!quorum.ok) return quorum;
  if (!cluster.ok) return cluster;
  if (!versions.ok) return versions;
  return viewOf(quorum.value, cluster.value, versions.value);
}

function viewOf(
  quorum: DescribeQuorumResponse,
  { clusterId, brokers }: DescribeClusterResponse,
  { finalizedFeatures }: ApiVersionsResponse,
): Outcome<QuorumView> {
  const partition = quorum.topics[0]?.partitions[0];
  const code = quorum.errorCode || (partition?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
  if (code !== ErrorCode.NONE || partition === undefined) {
    return failure("refused", describeError(code).name);
  }
  const { leaderId, leaderEpoch: term, highWatermark, currentVoters, observers } = partition;
  const leaderSinceMs = partition.leaderSinceTimestamp;
  const end = currentVoters.find(({ replicaId }) => replicaId === leaderId)?.logEndOffset ?? 0;
  const memberOf = (isVoter: boolean) => (state: (typeof currentVoters)[number]) => ({
    nodeId: state.replicaId,
    isVoter,
    logEndOffset: state.logEndOffset,
    lag: state.logEndOffset < 0 ? null : Math.max(0, end - state.logEndOffset),
  });
  const members = [...currentVoters.map(memberOf(true)), ...observers.map(memberOf(false))];
  const gofkaVersion =
    finalizedFeatures.find(({ name }) => name === GOFKA_VERSION)?.maxVersionLevel ?? 1;
  const aliveBrokers = brokers.map(({ brokerId }) => brokerId);
  return success({
    ...{ clusterId, leaderId, leaderSinceMs, term, highWatermark },
    ...{ members, gofkaVersion, aliveBrokers },
  });
}

/**
 * Returns the time of the leader's election. Earlier releases only log it, so this falls back to
 * the leader's log, and returns undefined if it isn't there either.
 */
export function ledSince(
  folder: string,
  { leaderId, leaderSinceMs, term }: QuorumView,
): string | undefined {
  if (leaderSinceMs >= 0) return new Date(leaderSinceMs).toISOString();
  const path = logOf(folder, leaderId);
  if (!existsSync(path)) return undefined;
  for (const line of textFrom(path, 0).split("\n").reverse()) {
    if (!line.includes('"msg":"leads"')) continue;
    const said = JSON.parse(line) as { term?: unknown; time?: unknown };
    if (said.term === term && typeof said.time === "string") return said.time;
  }
  return undefined;
}

// ---------------------------------------------------------------- partitions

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
