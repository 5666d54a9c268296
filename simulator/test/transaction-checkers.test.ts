import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { buildBatch } from "../../protocol/src/kafka/record-batch.ts";
import type { VisibleRange } from "../src/checkers/transactions.ts";
import {
  checkAgreement,
  checkCopies,
  checkMoney,
  checkVisible,
  checkTransactions,
} from "../src/checkers/transactions.ts";
import { committedRecords } from "../src/workload/transactions/committed-reader.ts";
import type { Transaction } from "../src/workload/transactions/ledger.ts";
import { Ledger } from "../src/workload/transactions/ledger.ts";
import { Verdict } from "../src/core/verdict.ts";

function brokenBy(check: (verdict: Verdict) => void): string | undefined {
  const verdict = new Verdict(() => 0);
  check(verdict);
  return verdict.violation?.invariant;
}

/** Builds two partitions from record texts, with consecutive offsets. */
function shownOf(first: readonly string[], second: readonly string[] = []): VisibleRange[] {
  return [first, second].map((texts, index) => ({
    topic: "money",
    index,
    from: 0,
    to: texts.length,
    records: texts.map((text, offset) => ({ offset, text })),
  }));
}

function transferIn(ledger: Ledger, end: "committed" | "aborted" | "unknown" | "open") {
  const transaction = ledger.begin("mover");
  const texts = [transaction.write("money", 0, -5), transaction.write("money", 1, 5)] as const;
  if (end !== "open") transaction.commitAskedAtMs = 1;
  if (end === "committed" || end === "aborted") transaction.settle(end);
  return texts;
}

describe("the transaction checkers", () => {
  const check = (transactions: readonly Transaction[], all: readonly VisibleRange[]) =>
    brokenBy((verdict) => checkTransactions(verdict, transactions, all));

  it("require every committed record, and no others", () => {
    const ledger = new Ledger();
    const [a, b] = transferIn(ledger, "committed");
    const [c, d] = transferIn(ledger, "unknown");
    const [e, f] = transferIn(ledger, "aborted");
    const [g] = transferIn(ledger, "open");
    const { transactions } = ledger;
    assert.equal(check(transactions, shownOf([a], [b])), undefined);
    assert.equal(check(transactions, shownOf([a, c], [b, d])), undefined);
    assert.equal(check(transactions, shownOf([a])), "read_committed sees every committed record");
    assert.equal(check(transactions, shownOf([a, c], [b])), "no transaction is torn");
    for (const [first, second] of [
      [e, f],
      [g, ""],
    ] as const) {
      const all = shownOf([a, first], second === "" ? [b] : [b, second]);
      const broken = "read_committed sees no uncommitted records";
      assert.equal(check(transactions, all), broken);
    }
  });

  it("reject duplicate, reordered and unknown records", () => {
    const ledger = new Ledger();
    const [a, b] = transferIn(ledger, "committed");
    const [c, d] = transferIn(ledger, "committed");
    const { transactions } = ledger;
    assert.equal(
      check(transactions, shownOf([a, c, c], [b, d])),
      "a transactional record appears once",
    );
    assert.equal(
      check(transactions, shownOf([c, a], [b, d])),
      "a producer's transactions appear in order",
    );
    assert.equal(check(transactions, shownOf([a, "9.0 3"])), "every record read was written");
    const record = { offset: 0, text: a.replace("-5", "-6") };
    const place = { topic: "money", index: 0 };
    const broken = brokenBy((verdict) => checkVisible(verdict, transactions, place, record));
    assert.equal(broken, "every record read was written");
  });

  it("require the amounts to add up to zero", () => {
    const sum = (all: readonly VisibleRange[]) =>
      brokenBy((verdict) => checkMoney(verdict, "money", all));
    assert.equal(sum(shownOf(["0.0 -5", "1.0 7"], ["0.1 5", "1.1 -7"])), undefined);
    assert.equal(sum(shownOf(["0.0 -5"], [])), "the sum of money never changes");
  });

  it("require all readers to see the same records", () => {
    const all = shownOf(["0.0 1", "1.0 2", "2.0 3"]);
    const earlier = { ...all[0]!, from: 1, to: 2, records: [{ offset: 1, text: "1.0 2" }] };
    const agree = (shown: VisibleRange) =>
      brokenBy((verdict) => checkAgreement(verdict, shown, all));
    assert.equal(agree(earlier), undefined);
    const broken = "all read_committed readers see the same records";
    assert.equal(agree({ ...earlier, to: 3 }), broken);
    assert.equal(agree({ ...earlier, records: [] }), broken);
    assert.equal(agree({ ...earlier, records: [{ offset: 1, text: "1.0 4" }] }), broken);
  });

  it("require exactly one copy of each record", () => {
    const money = shownOf(["0.0 1", "1.0 2"]);
    const copied = (texts: readonly string[]) => {
      const copies = shownOf(texts).map((each) => ({ ...each, topic: "copies" }));
      const topics = { from: "money", to: "copies" };
      return brokenBy((verdict) => checkCopies(verdict, topics, [...money, ...copies]));
    };
    assert.equal(copied(["5.0 1 of 0.0 1", "6.0 2 of 1.0 2"]), undefined);
    const broken = "each record has one committed copy";
    assert.equal(copied(["5.0 1 of 0.0 1"]), broken);
    assert.equal(copied(["5.0 1 of 0.0 1", "6.0 1 of 0.0 1", "7.0 2 of 1.0 2"]), broken);
  });
});

describe("reading committed records", () => {
  const batch = (producerId: number, baseOffset: number, text: string) =>
    buildBatch([{ value: new TextEncoder().encode(text), timestampMs: 0 }], {
      producerId,
      producerEpoch: 0,
      baseSequence: 0,
      baseOffset,
      transactional: true,
    });
  const marker = (producerId: number, baseOffset: number, isCommit: boolean) => {
    const key = Uint8Array.of(0, 0, 0, isCommit ? 1 : 0);
    const options = {
      producerId,
      producerEpoch: 0,
      baseOffset,
      transactional: true,
      control: true,
    };
    return buildBatch([{ key, value: new Uint8Array(6), timestampMs: 0 }], options);
  };

  it("skips aborted transactions up to their markers", () => {
    const bytes = Buffer.concat([
      batch(1, 0, "aborted"),
      batch(2, 1, "committed"),
      marker(1, 2, false),
      batch(1, 3, "later"),
      marker(2, 4, true),
      marker(1, 5, true),
    ]);
    const aborted = [{ producerId: 1, firstOffset: 0 }];
    const { records, nextOffset } = committedRecords(bytes, 0, aborted);
    assert.deepEqual(records, [
      { offset: 1, text: "committed" },
      { offset: 3, text: "later" },
    ]);
    assert.equal(nextOffset, 6);
  });
});
