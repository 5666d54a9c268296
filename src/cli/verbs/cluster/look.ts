// The health checks behind `cluster health`, `cluster wait` and `cluster status`.

import {
  describeCluster,
  describeQuorum,
} from "../../../../clients/node/src/admin/cluster-state.ts";
import { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import type { DescribedTopic } from "../../../../clients/node/src/admin/topics.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { ClientError } from "../../../../clients/node/src/client-error.ts";
import { counted } from "../../frame/counted.ts";
import { namesInLine } from "../choose.ts";
import { diskProblems } from "./disk-problems.ts";
import { aboutShortTopics, shortTopics } from "./few-replicas.ts";
import { silentBrokers } from "./silent-brokers.ts";
import { isLeaderless, NO_LEADER, voterProblems } from "./voters.ts";

export type Look = {
  readonly brokers: number;
  readonly fenced: number;
  readonly topics: readonly string[];
  readonly partitions: number;
  readonly offline: readonly string[];
  readonly lacking: readonly string[];
  readonly notPreferred: number;
  /** One sentence per problem. Empty if the cluster is healthy. */
  readonly problems: readonly string[];
  /** Risks that an administrator may have accepted, or that the cluster can't remove. */
  readonly warnings: readonly string[];
};

type Partition = DescribedTopic["partitions"][number] & { readonly name: string };

const ANSWER_WITHIN_MS = 5_000;

export async function lookAtCluster(requests: AdminRequests): Promise<Look> {
  const timeoutMs = Math.min(requests.timeoutMs, ANSWER_WITHIN_MS);
  const brief = new AdminRequests(requests.cluster, { timeoutMs });
  const [{ brokers }, topics, quorum] = await Promise.all([
    describeCluster(requests),
    describeTopics(requests, null),
    quorumProblems(brief),
  ]);
  const partitions = topics.flatMap(({ name, partitions: some }) =>
    some.map((each) => ({ ...each, name: `${name}-${each.partition}` })),
  );
  const fenced = brokers.filter(({ isFenced }) => isFenced);
  const unfenced = brokers.filter(({ isFenced }) => !isFenced);
  const silent = await silentBrokers(requests, unfenced);
  const serving = unfenced
    .map(({ nodeId }) => nodeId)
    .filter((id) => !silent.some(({ nodeId }) => nodeId === id));
  const [disks, short] = await Promise.all([
    diskProblems(brief, serving).catch(unanswered("disks")),
    shortTopics(brief, topics, serving[0]).then(
      (found) => aboutShortTopics(found, brokers.length),
      (error: unknown) => ({ problems: unanswered("settings")(error), warnings: [] }),
    ),
  ]);
  const known = new Set(brokers.map(({ nodeId }) => nodeId));
  const gone = new Set(
    partitions.flatMap(({ replicas }) => replicas).filter((nodeId) => !known.has(nodeId)),
  );
  const { problems: ofPartitions, ...names } = aboutPartitions(partitions, serving);
  const problems = [
    ...quorum,
    ...silent.map(({ nodeId, why }) => `broker ${nodeId} does not answer: ${why}`),
    ...fenced.map(({ nodeId }) => `broker ${nodeId} is fenced: it is down, or not ready yet`),
    ...[...gone].sort((a, b) => a - b).map((nodeId) => `broker ${nodeId} is down and has replicas`),
    ...disks,
    ...ofPartitions,
    ...short.problems,
  ];
  return {
    brokers: serving.length,
    fenced: fenced.length,
    topics: topics.map(({ name }) => name),
    partitions: partitions.length,
    ...{ ...names, problems, warnings: short.warnings },
    notPreferred: partitions.filter(({ leader, replicas }) => leader !== replicas[0]).length,
  };
}

/**
 * A sole replica stays leader while its directory is offline, so checking leaders isn't enough (ADR
 * 0013).
 */
function aboutPartitions(partitions: readonly Partition[], serving: readonly number[]) {
  const namesOf = (holds: (partition: Partition) => boolean): readonly string[] =>
    partitions.filter(holds).map(({ name }) => name);
  const sentence = (names: readonly string[], what: string, advice = ""): readonly string[] =>
    names.length === 0
      ? []
      : [`${counted(names.length, "partition")} ${what}: ${namesInLine(names, 5)}${advice}`];
  const leaderless = namesOf(({ leader }) => leader < 0);
  const unreadable = namesOf(({ leader, offlineReplicas }) => offlineReplicas.includes(leader));
  const lacking = namesOf(
    ({ leader, isr, replicas }) => leader >= 0 && isr.length < replicas.length,
  );
  const problems = [
    ...serving.flatMap((nodeId) =>
      sentence(
        namesOf(({ offlineReplicas }) => offlineReplicas.includes(nodeId)),
        `with an offline replica on broker ${nodeId}`,
        "; a disk there has failed, isn't mounted or isn't in log.dirs",
      ),
    ),
    ...sentence(leaderless, "without a leader"),
    ...sentence(
      unreadable,
      "that can't be read or written",
      "; mount the disk, or if it is lost, delete the topic",
    ),
    ...sentence(lacking, "with replicas behind"),
  ];
  return { offline: [...leaderless, ...unreadable], lacking, problems };
}

async function quorumProblems(requests: AdminRequests): Promise<readonly string[]> {
  try {
    const quorum = await describeQuorum(requests);
    return quorum.leaderId < 0 ? [NO_LEADER] : voterProblems(quorum);
  } catch (error) {
    if (isLeaderless(error)) return [NO_LEADER];
    if (isRefusal(error)) return [];
    throw error;
  }
}

/** A check is skipped if the client isn't authorized or the cluster doesn't support the request. */
function isRefusal(error: unknown): boolean {
  return error instanceof ClientError && error.kind === "refused" && error.code !== "stopped";
}

const unanswered =
  (what: string) =>
  (error: unknown): readonly string[] => {
    if (!(error instanceof ClientError)) throw error;
    return isRefusal(error) ? [] : [`the brokers don't report their ${what}: ${error.message}`];
  };
