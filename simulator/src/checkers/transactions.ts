// What Kafka promises of transactions, held against what readers with read_committed are shown: all of a
// committed transaction, nothing of another, none in part; and so the sum of money never changes, and what is
// copied in transactions is there once.

import { readText } from "../workload/transactions/ledger.ts";
import type { Transaction } from "../workload/transactions/ledger.ts";
import type { Verdict } from "../core/verdict.ts";

export type ShownRecord = { readonly offset: number; readonly text: string };

/** What is shown of a partition, from one offset to another: everything between them that is committed. */
export type Shown = {
  readonly topic: string;
  readonly index: number;
  readonly from: number;
  readonly to: number;
  readonly records: readonly ShownRecord[];
};

const nameOf = ({ topic, index }: { topic: string; index: number }): string => `${topic}-${index}`;

/** As soon as a record is shown: somebody has asked for its transaction to be committed, and nobody was told otherwise. */
export function checkShown(
  verdict: Verdict,
  transactions: readonly Transaction[],
  partition: { readonly topic: string; readonly index: number },
  { offset, text }: ShownRecord,
): void {
  const transaction = transactions[readText(text)?.transaction ?? -1];
  const where = (): string => `${nameOf(partition)}@${offset}: ${text}`;
  if (transaction?.written.some((each) => each.text === text) !== true) {
    return verdict.fail("only what was written is read", where());
  }
  const { fate } = transaction;
  const may = fate === "committed" || fate === "unknown";
  verdict.hold(may, "read_committed sees nothing of a transaction that is not committed", () => {
    return `${where()} of ${transaction.transactionalId}, which is ${fate}`;
  });
}

/** `all`: every partition whole, after everything has come to rest. */
export function checkTransactions(
  verdict: Verdict,
  transactions: readonly Transaction[],
  all: readonly Shown[],
): void {
  const shown = new Map<string, string>();
  for (const partition of all) {
    checkOrder(verdict, transactions, partition);
    for (const record of partition.records) {
      checkShown(verdict, transactions, partition, record);
      const before = shown.get(record.text);
      const place = `${nameOf(partition)}@${record.offset}`;
      verdict.hold(before === undefined, "a record of a transaction is there once", () => {
        return `${record.text} at ${before} and at ${place}`;
      });
      shown.set(record.text, place);
    }
  }
  for (const { id, fate, written, transactionalId } of transactions) {
    const missing = written.filter(({ text }) => !shown.has(text));
    const tell = (): string => {
      const first = missing[0]!;
      const lacks = `${missing.length} of its ${written.length} records are missing`;
      return `transaction ${id} of ${transactionalId}: ${lacks}, the first of ${nameOf(first)}`;
    };
    if (fate === "committed") {
      verdict.hold(missing.length === 0, "read_committed sees all that is committed", tell);
    }
    const isWhole = missing.length === 0 || missing.length === written.length;
    verdict.hold(isWhole, "no transaction is torn", tell);
  }
}

/** Transactions of one transactional id come one after the other. */
function checkOrder(
  verdict: Verdict,
  transactions: readonly Transaction[],
  partition: Shown,
): void {
  const last = new Map<string, number>();
  for (const { offset, text } of partition.records) {
    const { transaction: id = -1 } = readText(text) ?? {};
    const transactionalId = transactions[id]?.transactionalId ?? "";
    const before = last.get(transactionalId) ?? -1;
    last.set(transactionalId, id);
    verdict.hold(before <= id, "transactions of a producer come in order", () => {
      return `${nameOf(partition)}@${offset}: ${text}, behind one of ${before}`;
    });
  }
}

/** Whatever moves goes from one place to another. */
export function checkMoney(verdict: Verdict, topic: string, all: readonly Shown[]): void {
  const records = all.filter((each) => each.topic === topic).flatMap((each) => each.records);
  const sum = records.reduce((total, { text }) => total + (readText(text)?.amount ?? 0), 0);
  verdict.hold(sum === 0, "the sum of money never changes", () => `it is ${sum} in ${topic}`);
}

/** Of each record of one topic there is one copy in the other, in the same partition and order. */
export function checkCopies(
  verdict: Verdict,
  { from, to }: { readonly from: string; readonly to: string },
  all: readonly Shown[],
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
      return `${nameOf(source)}, record ${place}: copied is ${found}, there is ${wanted}`;
    });
  }
}

/** Whoever read earlier was shown the same, from where it began to where it came. */
export function checkAgreement(verdict: Verdict, earlier: Shown, all: readonly Shown[]): void {
  const { topic, index, from, to, records } = earlier;
  const whole = all.find((each) => each.topic === topic && each.index === index);
  const now = whole?.records.filter(({ offset }) => offset >= from && offset < to) ?? [];
  const at = now.findIndex(({ offset, text }, place) => {
    const before = records[place];
    return before?.offset !== offset || before.text !== text;
  });
  const isSame = at < 0 && records.length === now.length;
  verdict.hold(isSame, "all who read committed records read the same", () => {
    const place = at < 0 ? now.length : at;
    const told = (record: ShownRecord | undefined): string =>
      record === undefined ? "nothing more" : `${record.text} at ${record.offset}`;
    const range = `${nameOf(earlier)} from ${from} to ${to}`;
    return `${range}: first ${told(records[place])}, later ${told(now[place])}`;
  });
}
