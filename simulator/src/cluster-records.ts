// When nothing is broken any more: every record that was acknowledged is where it was said to be, each is there
// once, those of one producer in the order sent; and all replicas have the same bytes.

import { Fetcher } from "../../clients/node/src/fetcher.ts";
import { readFetched } from "../../clients/node/src/fetched-records.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import type { Agreement } from "./cluster-agreement.ts";
import type { AckedRecord } from "./workload/cluster-clients.ts";
import { RECORDS_TOPIC } from "./workload/cluster-clients.ts";

const READ_WITHIN_MS = 60_000;

export type Owed = {
  /** Whether too few disks were lost since for the record to be gone. */
  readonly mustBeThere: (record: AckedRecord, leaderId: number) => boolean;
};

type Found = { readonly offset: number; readonly value: string };

/** Answers up to where each partition was read. */
export function recordsAreThere(
  agreement: Agreement,
  { mustBeThere }: Owed,
): ReadonlyMap<number, number> {
  const { clients, verdict } = agreement;
  const { cluster, life } = clients.newClient(1);
  let isKnown = false;
  cluster.refresh([RECORDS_TOPIC], () => (isKnown = true));
  agreement.mustHappen("a node tells where records are", () => isKnown, READ_WITHIN_MS);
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
        return `${value} at ${partition}@${offset}, there is ${values.get(offset)}`;
      });
    }
    const wrong = outOfOrder(records);
    verdict.hold(wrong === undefined, "records of a producer come once and in order", () => {
      return `partition ${partition}: ${wrong!.value} at ${wrong!.offset}`;
    });
  }
  life.end();
  return read;
}

/** The first that has been there before, or comes behind one that its producer sent later. */
function outOfOrder(records: readonly Found[]): Found | undefined {
  const last = new Map<string, number>();
  return records.find(({ value }) => {
    const [producer = "", number] = value.split(" record ");
    const isWrong = Number(number) <= (last.get(producer) ?? -1);
    last.set(producer, Number(number));
    return isWrong;
  });
}
