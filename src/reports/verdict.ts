// Sums up a cluster's health in one sentence, and says what to do next.

import type { ClusterHealth } from "./health.ts";
import { asSentence, counted, namesInLine } from "./text.ts";
import { NO_LEADER } from "./voters.ts";

export type Verdict = {
  readonly status: "ok" | "warn" | "bad";
  readonly headline: string;
  /** Null if there's nothing to do. */
  readonly advice: string | null;
};

const nodesText = (ids: readonly number[]): string =>
  `${ids.length === 1 ? "node" : "nodes"} ${namesInLine(ids.map(String), 5)}`;

const are = (ids: readonly number[]): string =>
  `${nodesText(ids)} ${ids.length === 1 ? "is" : "are"}`;

export function verdictOf(health: ClusterHealth): Verdict {
  const { offline, lacking, down, silent, problems } = health;
  const away = [...down, ...silent];
  const start =
    away.length === 0
      ? null
      : `Start ${nodesText(away)}, or check ${away.length === 1 ? "its log" : "their logs"} and the network.`;
  const ofNodes = [
    ...(down.length > 0 ? [`${are(down)} down`] : []),
    ...(silent.length > 0 ? [`${are(silent)} not responding`] : []),
  ];
  if (offline.length > 0) {
    const clauses = [
      `${counted(offline.length, "partition")} can't be read or written`,
      ...ofNodes,
    ];
    const advice = start ?? "Bring back the disk or the node that holds an in-sync replica.";
    return { status: "bad", headline: asSentence(clauses.join(", and ")), advice };
  }
  if (problems.includes(NO_LEADER)) return { status: "bad", ...splitAtAdvice(NO_LEADER) };
  const have = lacking.length === 1 ? "has" : "have";
  const ofReplicas =
    lacking.length === 0
      ? []
      : [`${counted(lacking.length, "partition")} ${have} replicas out of sync`];
  const troubles = [...ofNodes, ...ofReplicas].join(" and ");
  if (troubles !== "") {
    // The metadata still names a silent node as the leader of its partitions.
    const headline = asSentence(
      silent.length > 0 ? troubles : `every partition has a leader, but ${troubles}`,
    );
    const wait =
      "Replicas catch up by themselves. If this lasts, check the disks and the network of their nodes.";
    return { status: "warn", headline, advice: start ?? wait };
  }
  if (problems[0] !== undefined) return { status: "warn", ...splitAtAdvice(problems[0]) };
  const nodes = health.brokers === 1 ? "its node is up" : `all ${health.brokers} nodes are up`;
  const replicas =
    health.partitions === 0 ? "" : ", and every partition has all its replicas in sync";
  return { status: "ok", headline: `The cluster is healthy: ${nodes}${replicas}.`, advice: null };
}

/** A problem's advice follows its first semicolon. */
function splitAtAdvice(problem: string): Omit<Verdict, "status"> {
  const [what = "", ...advice] = problem.split("; ");
  return {
    headline: asSentence(what),
    advice: advice.length === 0 ? null : asSentence(advice.join("; ")),
  };
}
