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
    verdict.hold(wrong === undefined, "topic changes are linearizable", () => {
      return `${name}, exists at the end: ${isThere}\n${wrong!.map((each) => lineOf(each)).join("\n")}`;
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
  agreement.mustHappen("every node accepts a change", () => isMade, AGREE_WITHIN_MS);
  life.end();
}

/** Polls until all nodes agree, because followers learn of a change slightly later. */
function agreed(agreement: Agreement, names: readonly string[]): readonly string[] {
  const { verdict } = agreement;
  const untilMs = agreement.nowMs() + AGREE_WITHIN_MS;
  for (;;) {
    const told = Array.from({ length: agreement.nodeCount }, (_, at) =>
      topicsToldBy(agreement, at + 1, names),
    );
    if (verdict.violation !== undefined) return [];
    if (told.every((topics) => topics.join() === told[0]!.join())) return told[0]!;
    verdict.hold(agreement.nowMs() < untilMs, "all nodes report the same topics", () => {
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
  agreement.mustHappen("a node returns its topics", () => isTold, AGREE_WITHIN_MS);
  const there = names.filter((name) => cluster.topic(name) !== undefined).sort();
  life.end();
  return there;
}

function lineOf({ operation, outcome, fromMs, toMs }: TopicOperation): string {
  return `${operation} ${outcome} ${fromMs.toFixed(1)}..${toMs.toFixed(1)}`;
}


const READ_WITHIN_MS = 60_000;

type Owed = {
  /** False if enough disks were lost since the acknowledgement that the record may be gone. */
  readonly mustBeThere: (record: AckedRecord, leaderId: number) => boolean;
};

type Found = { readonly offset: number; readonly value: string };

/** Returns the offset up to which each partition was read. */
export function recordsAreThere(
  agreement: Agreement,
  { mustBeThere }: Owed,
): ReadonlyMap<number, number> {
  const { clients, verdict } = agreement;
  const { cluster, life } = clients.newClient(1);
  let isKnown = false;
  cluster.refresh([RECORDS_TOPIC], () => (isKnown = true));
  agreement.mustHappen("a node returns the partition leaders", () => isKnown, READ_WITHIN_MS);
  const leaderOf = (index: number): number =>
    cluster.topic(RECORDS_TOPIC)?.partitions.get(index)?.leaderId ?? -1;
  const owed = clients.acked.filter((record) => mustBeThere(record, leaderOf(record.partition)));
  const ends = new Map<number, number>();
  for (const { partition, offset } of owed) {
    ends.set(partition, Math.max(ends.get(partition) ?? 0, offset + 1));
  }
  const read = new Map(ends);
  const found = new Map<number, Found[]>([...ends.keys()].map((index) => [index, []]));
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
  agreement.mustHappen(what, () => ends.size === 0, READ_WITHIN_MS);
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
function outOfOrder(records: readonly Found[]): Found | undefined {
  const last = new Map<string, number>();
  return records.find(({ value }) => {
    const [producer = "", number] = value.split(" record ");
    const isWrong = Number(number) <= (last.get(producer) ?? -1);
    last.set(producer, Number(number));
    return isWrong;
  });
}
