// Checks Kafka's transaction guarantees. A read_committed reader sees every record of a committed
// transaction and no record of any other. It follows that transfers never change the total amount
// of money, and that each copied record appears once.

import { readText } from "../workload/transactions/ledger.ts";
import type { Transaction } from "../workload/transactions/ledger.ts";
import type { Verdict } from "../core/verdict.ts";

export type VisibleRecord = { readonly offset: number; readonly text: string };

/** All committed records that a reader saw in one offset range of a partition. */
export type VisibleRange = {
  readonly topic: string;
  readonly index: number;
  readonly from: number;
  readonly to: number;
  readonly records: readonly VisibleRecord[];
};

const nameOf = ({ topic, index }: { topic: string; index: number }): string => `${topic}-${index}`;

/** A visible record must belong to a transaction whose commit was requested and not rejected. */
export function checkVisible(
  verdict: Verdict,
  transactions: readonly Transaction[],
  partition: { readonly topic: string; readonly index: number },
  { offset, text }: VisibleRecord,
): void {
  const transaction = transactions[readText(text)?.transaction ?? -1];
  const where = (): string => `${nameOf(partition)}@${offset}: ${text}`;
  if (transaction?.written.some((each) => each.text === text) !== true) {
    return verdict.fail("every record read was written", where());
  }
  const { fate } = transaction;
  const may = fate === "committed" || fate === "unknown";
  verdict.hold(may, "read_committed sees no uncommitted records", () => {
    return `${where()} of ${transaction.transactionalId}, which is ${fate}`;
  });
}

/** `all` holds the full contents of every partition, read after the workload has stopped. */
export function checkTransactions(
  verdict: Verdict,
  transactions: readonly Transaction[],
  all: readonly VisibleRange[],
): void {
  const shown = new Map<string, string>();
  for (const partition of all) {
    checkOrder(verdict, transactions, partition);
    for (const record of partition.records) {
      checkVisible(verdict, transactions, partition, record);
      const before = shown.get(record.text);
      const place = `${nameOf(partition)}@${record.offset}`;
      verdict.hold(before === undefined, "a transactional record appears once", () => {
        return `${record.text} at ${before} and at ${place}`;
      });
      shown.set(record.text, place);
    }
  }
  for (const { id, fate, written, transactionalId } of transactions) {
    const missing = written.filter(({ text }) => !shown.has(text));
    const detail = (): string => {
      const first = missing[0]!;
      const lacks = `${missing.length} of its ${written.length} records are missing`;
      return `transaction ${id} of ${transactionalId}: ${lacks}, the first in ${nameOf(first)}`;
    };
    if (fate === "committed") {
      verdict.hold(missing.length === 0, "read_committed sees every committed record", detail);
    }
    const isWhole = missing.length === 0 || missing.length === written.length;
    verdict.hold(isWhole, "no transaction is torn", detail);
  }
}

/** Transactions with the same transactional id must not interleave. */
function checkOrder(
  verdict: Verdict,
  transactions: readonly Transaction[],
  partition: VisibleRange,
): void {
  const last = new Map<string, number>();
  for (const { offset, text } of partition.records) {
    const { transaction: id = -1 } = readText(text) ?? {};
    const transactionalId = transactions[id]?.transactionalId ?? "";
    const before = last.get(transactionalId) ?? -1;
    last.set(transactionalId, id);
    verdict.hold(before <= id, "a producer's transactions appear in order", () => {
      return `${nameOf(partition)}@${offset}: ${text}, after transaction ${before}`;
    });
  }
}

/** The amounts of all transfers must add up to zero. */
export function checkMoney(verdict: Verdict, topic: string, all: readonly VisibleRange[]): void {
  const records = all.filter((each) => each.topic === topic).flatMap((each) => each.records);
  const sum = records.reduce((total, { text }) => total + (readText(text)?.amount ?? 0), 0);
  verdict.hold(sum === 0, "the sum of money never changes", () => `it is ${sum} in ${topic}`);
}

/**
 * Each record in the source topic must have one copy in the target topic, in the same partition and
 * order.
 */
export function checkCopies(
  verdict: Verdict,
  { from, to }: { readonly from: string; readonly to: string },
  all: readonly VisibleRange[],
): void {
  for (const source of all.filter(({ topic }) => topic === from)) {
    const target = all.find(({ topic, index }) => topic === to && index === source.index);
    const copies = target?.records.map(({ text }) => readText(text)?.of) ?? [];
    const texts = source.records.map(({ text }) => text);
    const at = texts.findIndex((text, place) => copies[place] !== text);
    const isSame = at < 0 && copies.length === texts.length;
    verdict.hold(isSame, "each record has one committed copy", () => {
      const place = at < 0 ? texts.length : at;
      const [wanted = "nothing", found = "nothing"] = [texts[place], copies[place]];
      return `${nameOf(source)}, record ${place}: the copy is ${found}, expected ${wanted}`;
    });
  }
}

/** An earlier read must match the final contents of the same offset range. */
export function checkAgreement(
  verdict: Verdict,
  earlier: VisibleRange,
  all: readonly VisibleRange[],
): void {
  const { topic, index, from, to, records } = earlier;
  const whole = all.find((each) => each.topic === topic && each.index === index);
  const now = whole?.records.filter(({ offset }) => offset >= from && offset < to) ?? [];
  const at = now.findIndex(({ offset, text }, place) => {
    const before = records[place];
    return before?.offset !== offset || before.text !== text;
  });
  const isSame = at < 0 && records.length === now.length;
  verdict.hold(isSame, "all read_committed readers see the same records", () => {
    const place = at < 0 ? now.length : at;
    const describe = (record: VisibleRecord | undefined): string =>
      record === undefined ? "nothing more" : `${record.text} at ${record.offset}`;
    const range = `${nameOf(earlier)} from ${from} to ${to}`;
    return `${range}: first ${describe(records[place])}, later ${describe(now[place])}`;
  });
}
