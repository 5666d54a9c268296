// When nothing is broken any more: every node takes a change, all nodes tell the same, and the changes of
// topics that were answered can have happened one after the other.

import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import { withoutOrder } from "./checkers/topic-register.ts";
import type { TopicOperation } from "./checkers/topic-register.ts";
import type { Verdict } from "./verdict.ts";
import type { ClusterClients } from "./workload/cluster-clients.ts";
import { nameOf } from "./workload/cluster-clients.ts";

const AGREE_WITHIN_MS = 60_000;

/** What the world lends. */
export type Agreement = {
  readonly verdict: Verdict;
  readonly clients: ClusterClients;
  readonly nodeCount: number;
  nowMs(): number;
  mustHappen(what: string, condition: () => boolean, withinMs: number): void;
  pass(spanMs: number): void;
};

export function mustAgree(agreement: Agreement): void {
  const { verdict, clients } = agreement;
  const probes = Array.from({ length: agreement.nodeCount }, (_, at) => `probe-${at + 1}`);
  for (const [at, probe] of probes.entries()) takesChange(agreement, at + 1, probe);
  const told = agreed(agreement, [...clients.changes.keys(), ...probes]);
  if (verdict.violation !== undefined) return;
  for (const probe of probes) {
    verdict.hold(told.includes(probe), "no topic is lost", () => probe);
  }
  for (const [name, operations] of clients.changes) {
    const isThere = told.includes(name);
    const wrong = withoutOrder(operations, isThere);
    verdict.hold(wrong === undefined, "changes of topics are linearizable", () => {
      return `${name}, there at the end: ${isThere}\n${wrong!.map((each) => lineOf(each)).join("\n")}`;
    });
  }
}

function takesChange(agreement: Agreement, nodeId: number, name: string): void {
  let isMade = false;
  const { admin, life } = agreement.clients.newClient(nodeId);
  const again = (): void =>
    admin.createTopics([{ name, partitions: 1, replicationFactor: 1 }], (outcome) => {
      const code = outcome.ok ? outcome.value.topics[0]?.errorCode : undefined;
      isMade = code === ErrorCode.NONE || code === ErrorCode.TOPIC_ALREADY_EXISTS;
      if (!isMade) life.after(100, "probe again", again);
    });
  again();
  agreement.mustHappen("every node takes a change", () => isMade, AGREE_WITHIN_MS);
  life.end();
}

/** Nodes that follow hear of a change a moment later. */
function agreed(agreement: Agreement, names: readonly string[]): readonly string[] {
  const { verdict } = agreement;
  const untilMs = agreement.nowMs() + AGREE_WITHIN_MS;
  for (;;) {
    const told = Array.from({ length: agreement.nodeCount }, (_, at) =>
      topicsToldBy(agreement, at + 1, names),
    );
    if (verdict.violation !== undefined) return [];
    if (told.every((topics) => topics.join() === told[0]!.join())) return told[0]!;
    verdict.hold(agreement.nowMs() < untilMs, "all nodes tell the same", () => {
      return told.map((topics, at) => `${nameOf(at + 1)}: ${topics.join()}`).join("; ");
    });
    agreement.pass(100);
  }
}

function topicsToldBy(
  agreement: Agreement,
  nodeId: number,
  names: readonly string[],
): readonly string[] {
  const { cluster, life } = agreement.clients.newClient(nodeId);
  let isTold = false;
  cluster.refresh(names, () => {
    isTold = true;
  });
  agreement.mustHappen("a node tells what there is", () => isTold, AGREE_WITHIN_MS);
  const there = names.filter((name) => cluster.topic(name) !== undefined).sort();
  life.end();
  return there;
}

function lineOf({ operation, outcome, fromMs, toMs }: TopicOperation): string {
  return `${operation} ${outcome} ${fromMs.toFixed(1)}..${toMs.toFixed(1)}`;
}
