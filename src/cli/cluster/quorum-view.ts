// ---------------------------------------------------------------- quorum

import { existsSync } from "node:fs";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { monotonicMs, pause } from "../../../protocol/src/base/timers.ts";
import type { Cluster } from "../../../clients/node/src/cluster.ts";
import { GOFKA_VERSION } from "../../metadata/features.ts";
import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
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
import { ask, askNodes } from "./ask-nodes.ts";
import { textFrom } from "./node-process.ts";
import type { NodePlan } from "./plan.ts";
import { logOf } from "./plan.ts";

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
