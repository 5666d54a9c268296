// Final checks on a healed cluster. Every node accepts a change, all nodes report the same topics,
// and topic changes were linearizable. Every acknowledged record is at its offset, exactly once and
// in its producer's order.

import { readFetched } from "../../../clients/node/src/fetched-records.ts";
import { Fetcher } from "../../../clients/node/src/fetcher.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { TopicOperation } from "./topic-register.ts";
import { withoutOrder } from "./topic-register.ts";
import type { Verdict } from "../core/verdict.ts";
import type { AckedRecord, ClusterClients } from "../workload/cluster-clients.ts";
import { nameOf, RECORDS_TOPIC } from "../workload/cluster-clients.ts";

const AGREE_WITHIN_MS = 60_000;

/** The parts of the world that these checks need. */
export type ConvergenceContext = {
  readonly verdict: Verdict;
  readonly clients: ClusterClients;
  readonly nodeCount: number;
  nowMs(): number;
  mustHappen(what: string, condition: () => boolean, withinMs: number): void;
  pass(spanMs: number): void;
};

export function mustAgree(context: ConvergenceContext): void {
  const { verdict, clients } = context;
  const probes = Array.from({ length: context.nodeCount }, (_, at) => `probe-${at + 1}`);
  for (const [at, probe] of probes.entries()) acceptsChange(context, at + 1, probe);
  const reported = agreed(context, [...clients.changes.keys(), ...probes]);
  if (verdict.violation !== undefined) return;
  for (const probe of probes) {
    verdict.hold(reported.includes(probe), "no topic is lost", () => probe);
  }
  for (const [name, operations] of clients.changes) {
    const exists = reported.includes(name);
    const wrong = withoutOrder(operations, exists);
    verdict.hold(wrong === undefined, "topic changes are linearizable", () => {
      return `${name}, exists at the end: ${exists}\n${wrong!.map((each) => lineOf(each)).join("\n")}`;
    });
  }
}

function acceptsChange(context: ConvergenceContext, nodeId: number, name: string): void {
  let isMade = false;
  const { admin, life } = context.clients.newClient(nodeId);
  const again = (): void =>
    admin.createTopics([{ name, partitions: 1, replicationFactor: 1 }], (outcome) => {
      const code = outcome.ok ? outcome.value.topics[0]?.errorCode : undefined;
      isMade = code === ErrorCode.NONE || code === ErrorCode.TOPIC_ALREADY_EXISTS;
      if (!isMade) life.after(100, "probe again", again);
    });
  again();
  context.mustHappen("every node accepts a change", () => isMade, AGREE_WITHIN_MS);
  life.end();
}

/** Polls until all nodes agree, because followers learn of a change slightly later. */
function agreed(context: ConvergenceContext, names: readonly string[]): readonly string[] {
  const { verdict } = context;
  const untilMs = context.nowMs() + AGREE_WITHIN_MS;
  for (;;) {
    const reported = Array.from({ length: context.nodeCount }, (_, at) =>
      topicsReportedBy(context, at + 1, names),
    );
    if (verdict.violation !== undefined) return [];
    if (reported.every((topics) => topics.join() === reported[0]!.join())) return reported[0]!;
    verdict.hold(context.nowMs() < untilMs, "all nodes report the same topics", () => {
      return reported.map((topics, at) => `${nameOf(at + 1)}: ${topics.join()}`).join("; ");
    });
    context.pass(100);
  }
}

function topicsReportedBy(
  context: ConvergenceContext,
  nodeId: number,
  names: readonly string[],
): readonly string[] {
  const { cluster, life } = context.clients.newClient(nodeId);
  let hasResponded = false;
  cluster.refresh(names, () => {
    hasResponded = true;
  });
  context.mustHappen("a node returns its topics", () => hasResponded, AGREE_WITHIN_MS);
  const there = names.filter((name) => cluster.topic(name) !== undefined).sort();
  life.end();
  return there;
}

function lineOf({ operation, outcome, fromMs, toMs }: TopicOperation): string {
  return `${operation} ${outcome} ${fromMs.toFixed(1)}..${toMs.toFixed(1)}`;
}

const READ_WITHIN_MS = 60_000;

type RecordExpectations = {
  /** False if enough disks were lost since the acknowledgement that the record may be gone. */
  readonly mustBeThere: (record: AckedRecord, leaderId: number) => boolean;
};

type ReadRecord = { readonly offset: number; readonly value: string };

/** Returns the offset up to which each partition was read. */
export function checkRecords(
  context: ConvergenceContext,
  { mustBeThere }: RecordExpectations,
): ReadonlyMap<number, number> {
  const { clients, verdict } = context;
  const { cluster, life } = clients.newClient(1);
  let isKnown = false;
  cluster.refresh([RECORDS_TOPIC], () => (isKnown = true));
  context.mustHappen("a node returns the partition leaders", () => isKnown, READ_WITHIN_MS);
  const leaderOf = (index: number): number =>
    cluster.topic(RECORDS_TOPIC)?.partitions.get(index)?.leaderId ?? -1;
  const owed = clients.acked.filter((record) => mustBeThere(record, leaderOf(record.partition)));
  const ends = new Map<number, number>();
  for (const { partition, offset } of owed) {
    ends.set(partition, Math.max(ends.get(partition) ?? 0, offset + 1));
  }
  const read = new Map(ends);
  const found = new Map<number, ReadRecord[]>([...ends.keys()].map((index) => [index, []]));
  const fetcher = new Fetcher(cluster, { maxWaitMs: 100 }, (fetched) => {
    const { index, fetchOffset, errorCode, records } = fetched;
    if (errorCode !== ErrorCode.NONE) return fetchOffset;
    const { records: views, nextOffset } = readFetched(records, fetchOffset);
    for (const { offset, value } of views) {
      found
        .get(index)!
        .push({ offset, value: new TextDecoder().decode(value ?? new Uint8Array(0)) });
    }
    if (nextOffset >= (ends.get(index) ?? 0)) ends.delete(index);
    return ends.has(index) ? nextOffset : undefined;
  });
  for (const index of ends.keys()) fetcher.assign(RECORDS_TOPIC, index, 0);
  const what = "acknowledged records can be read";
  context.mustHappen(what, () => ends.size === 0, READ_WITHIN_MS);
  if (verdict.violation !== undefined) return read;
  for (const [partition, records] of found) {
    const values = new Map(records.map(({ offset, value }) => [offset, value]));
    for (const { offset, value } of owed.filter((record) => record.partition === partition)) {
      verdict.hold(values.get(offset) === value, "no acknowledged record is lost", () => {
        return `${value} at ${partition}@${offset}, found ${values.get(offset)}`;
      });
    }
    const wrong = outOfOrder(records);
    verdict.hold(wrong === undefined, "a producer's records appear once and in order", () => {
      return `partition ${partition}: ${wrong!.value} at ${wrong!.offset}`;
    });
  }
  life.end();
  return read;
}

/** Returns the first record that is a duplicate, or follows one that its producer sent later. */
function outOfOrder(records: readonly ReadRecord[]): ReadRecord | undefined {
  const last = new Map<string, number>();
  return records.find(({ value }) => {
    const [producer = "", number] = value.split(" record ");
    const isWrong = Number(number) <= (last.get(producer) ?? -1);
    last.set(producer, Number(number));
    return isWrong;
  });
}
