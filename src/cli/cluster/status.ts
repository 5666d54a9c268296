// `gofka cluster status`: shows each node's process state next to the quorum's view of it.

import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import { ClientError } from "../../../clients/node/src/client-error.ts";
import { GOFKA_VERSION, latestGofkaVersion } from "../../metadata/features.ts";
import { checkClusterHealth } from "../../reports/health.ts";
import { healthAdmin } from "../verbs/cluster/health-admin.ts";
import type { QuorumView } from "./cluster-view.ts";
import {
  askNodes,
  isUnderReplicated,
  ledSince,
  viewPartitions,
  viewQuorum,
} from "./cluster-view.ts";
import type { ProcessStatus } from "./node-process.ts";
import { findProcess } from "./node-process.ts";
import type { ClusterPlan, NodePlan } from "./plan.ts";
import { addressOf } from "./plan.ts";

const UNHEALTHY = 3;
/** Further partitions are only counted. */
const PARTITIONS_SHOWN = 20;
/** Time to wait for an election if a majority is running. */
const ELECTION_WITHIN_MS = 5_000;
const HEALTH_TIMEOUT_MS = 3_000;

export async function showStatus(
  plan: ClusterPlan,
  shown: readonly NodePlan[],
  folder: string,
): Promise<number> {
  const found = new Map(plan.nodes.map(({ nodeId }) => [nodeId, findProcess(folder, nodeId)]));
  const running = plan.nodes.filter(({ nodeId }) => found.get(nodeId)?.state === "running");
  const canElect = running.length * 2 > plan.nodes.length;
  const view = await viewQuorum(running, canElect ? ELECTION_WITHIN_MS : 0);
  const quorum = view.ok && view.value.leaderId >= 0 ? view.value : undefined;
  if (quorum === undefined) {
    const why = view.ok ? "" : ` (${view.detail})`;
    process.stdout.write(`cluster in ${folder}: the metadata quorum has no leader${why}\n`);
  } else {
    const { clusterId, leaderId, term, highWatermark, gofkaVersion } = quorum;
    const untilWhen =
      gofkaVersion < latestGofkaVersion ? " until every node runs this release of Gofka" : "";
    const since = ledSince(folder, quorum);
    process.stdout.write(
      `cluster ${clusterId} in ${folder}\n` +
        `node ${leaderId} leads in term ${term}${since === undefined ? "" : ` since ${since}`}; ` +
        `metadata is committed up to ${highWatermark}\n` +
        `${GOFKA_VERSION} is ${gofkaVersion}${untilWhen}\n`,
    );
  }
  const rows = shown.map((node) => rowOf(node, found.get(node.nodeId)!, quorum));
  process.stdout.write(table([["node", "state", "pid", "clients", "lag", "broker"], ...rows]));
  const allRun = shown.every(({ nodeId }) => found.get(nodeId)?.state === "running");
  if (quorum === undefined) return UNHEALTHY;
  const areReplicated = await showPartitions(plan, running);
  const isHealthy = await showProblems(running);
  // Don't fail because of stopped nodes that the user didn't ask about.
  const isWell = isHealthy || running.length < plan.nodes.length;
  return allRun && areReplicated && isWell ? 0 : UNHEALTHY;
}

/** Prints the findings of `gofka cluster health`, because the tables omit votes, disks and missing replicas. */
async function showProblems(running: readonly NodePlan[]): Promise<boolean> {
  const health = await askNodes(running, async (client) => {
    try {
      const requests = new AdminRequests(client, { timeoutMs: HEALTH_TIMEOUT_MS });
      return success(await checkClusterHealth(healthAdmin(requests)));
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      return failure("refused", error.message);
    }
  });
  const { problems, warnings } = health.ok
    ? health.value
    : { problems: [health.detail], warnings: [] };
  for (const problem of problems) process.stdout.write(`${problem}\n`);
  for (const warning of warnings) process.stdout.write(`warning: ${warning}\n`);
  return problems.length === 0;
}

/** Prints leader counts and under-replicated partitions. Returns true if all are in sync. */
async function showPartitions(plan: ClusterPlan, running: readonly NodePlan[]): Promise<boolean> {
  const view = await viewPartitions(running);
  if (!view.ok) {
    process.stdout.write(`cannot list partitions: ${view.detail}\n`);
    return false;
  }
  const { partitions } = view.value;
  if (partitions.length === 0) return true;
  const led = plan.nodes.map(({ nodeId }) => {
    const count = partitions.filter(({ leaderId }) => leaderId === nodeId).length;
    return `node ${nodeId} leads ${count}`;
  });
  const lacking = partitions.filter((partition) => isUnderReplicated(partition));
  const few =
    lacking.length === 1 ? "1 is under-replicated" : `${lacking.length} are under-replicated`;
  const state = lacking.length === 0 ? "all replicas are in sync" : few;
  process.stdout.write(`partitions: ${partitions.length}; ${led.join(", ")}; ${state}\n`);
  if (lacking.length === 0) return true;
  const rows = lacking
    .slice(0, PARTITIONS_SHOWN)
    .map(({ topic, index, leaderId, replicas, isr }) => {
      const missing = replicas.filter((replica) => !isr.includes(replica));
      const leader = leaderId < 0 ? "none" : String(leaderId);
      return [`${topic}-${index}`, leader, isr.join(), missing.join()];
    });
  process.stdout.write(table([["partition", "leader", "in sync", "missing"], ...rows]));
  const rest = lacking.length - rows.length;
  if (rest > 0) process.stdout.write(`and ${rest} more\n`);
  return false;
}

function rowOf(
  node: NodePlan,
  { state, pid }: ProcessStatus,
  quorum: QuorumView | undefined,
): string[] {
  const { nodeId } = node;
  const lag = quorum?.members.findLast((member) => member.nodeId === nodeId)?.lag;
  const isLeader = quorum?.leaderId === nodeId;
  const broker = quorum?.aliveBrokers.includes(nodeId) === true ? "alive" : "fenced";
  return [
    String(nodeId),
    state,
    pid === undefined ? "-" : String(pid),
    addressOf(node),
    isLeader ? "leads" : (lag ?? "-").toString(),
    quorum === undefined ? "-" : broker,
  ];
}

function table(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, at) =>
    Math.max(...rows.map((row) => (row[at] ?? "").length)),
  );
  const line = (row: readonly string[]): string =>
    row
      .map((cell, at) => cell.padEnd(widths[at] ?? 0))
      .join("  ")
      .trimEnd();
  return `${rows.map(line).join("\n")}\n`;
}
