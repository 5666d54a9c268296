// The result of each producer request in every state, for both transaction versions. Expected
// results match Kafka 4.3.2, and test/foreign/diff/scenarios/24-transactions.ts checks them against
// it.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { TransactionState } from "../../../src/actors/transaction/messages.ts";
import { completed } from "../../../src/actors/transaction/rules/changes.ts";
import {
  decideAdd,
  decideEnd,
  decideInit,
  verify,
} from "../../../src/actors/transaction/rules/index.ts";
import type { Decision } from "../../../src/actors/transaction/rules/rule.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { p0, p1 } from "./stage.ts";

const nowMs = 1_000;
const EPOCH = 5;
const base: TransactionState = {
  status: "Empty",
  producerId: 7,
  producerEpoch: EPOCH,
  previousProducerId: 7,
  nextProducerId: -1,
  lastProducerEpoch: EPOCH - 1,
  timeoutMs: 60_000,
  topics: [],
  startedMs: -1,
  updatedMs: 0,
  transactionVersion: 2,
};
const topics = [{ topic: "money", partitionIds: [0] }];
const states = {
  Empty: base,
  Ongoing: { ...base, status: "Ongoing", topics, startedMs: 1 },
  PrepareCommit: { ...base, status: "PrepareCommit", topics, startedMs: 1 },
  PrepareAbort: { ...base, status: "PrepareAbort", topics, startedMs: 1 },
  CompleteCommit: { ...base, status: "CompleteCommit", startedMs: 1 },
  CompleteAbort: { ...base, status: "CompleteAbort", startedMs: 1 },
} as const satisfies Readonly<Record<string, TransactionState>>;
type Name = keyof typeof states;

/** Summarizes a decision as its error name, its new state, or its kind. */
function summarize(decision: Decision): string {
  switch (decision.does) {
    case "refuse":
      return Object.entries(ErrorCode).find(([, code]) => code === decision.errorCode)![0];
    case "change":
      return `${decision.to.status} ${decision.to.producerEpoch}`;
    default:
      return decision.does;
  }
}

function ending(isCommit: boolean, transactionVersion: number, producerEpoch: number) {
  const who = { producerId: 7, producerEpoch };
  return { ...who, isCommit, transactionVersion, freshProducerId: -1, nowMs };
}

const retry = EPOCH - 1;
const FENCED = "PRODUCER_FENCED";
const INVALID = "INVALID_TXN_STATE";
const BUSY = "CONCURRENT_TRANSACTIONS";

describe("ending a transaction", () => {
  // Results before version 2, with the current epoch.
  const first: Readonly<Record<Name, readonly [commit: string, abort: string]>> = {
    Empty: [INVALID, INVALID],
    Ongoing: ["PrepareCommit 5", "PrepareAbort 5"],
    PrepareCommit: [BUSY, BUSY],
    PrepareAbort: [BUSY, BUSY],
    CompleteCommit: ["answer", INVALID],
    CompleteAbort: [INVALID, "answer"],
  };
  // Results in version 2. The previous epoch comes from a producer that missed the response.
  const second: Readonly<
    Record<Name, readonly [commit: string, abort: string, again: string, abortAgain: string]>
  > = {
    Empty: [INVALID, "PrepareAbort 6", FENCED, FENCED],
    Ongoing: ["PrepareCommit 6", "PrepareAbort 6", FENCED, FENCED],
    PrepareCommit: [BUSY, BUSY, BUSY, BUSY],
    PrepareAbort: [BUSY, BUSY, BUSY, BUSY],
    CompleteCommit: [INVALID, "PrepareAbort 6", "answer", INVALID],
    CompleteAbort: [INVALID, "PrepareAbort 6", FENCED, "answer"],
  };
  for (const name of Object.keys(states) as Name[]) {
    test(`matches Kafka in ${name}`, () => {
      const end = (...args: Parameters<typeof ending>): string =>
        summarize(decideEnd(states[name], ending(...args)));
      assert.deepEqual([end(true, 0, EPOCH), end(false, 0, EPOCH)], first[name]);
      assert.deepEqual([end(true, 0, retry), end(false, 0, EPOCH + 1)], [FENCED, FENCED]);
      const asked = [EPOCH, retry].flatMap((epoch) => [end(true, 2, epoch), end(false, 2, epoch)]);
      assert.deepEqual(asked, second[name]);
      if (name.startsWith("Prepare")) return;
      const other = { ...ending(true, 2, EPOCH), producerId: 8 };
      assert.equal(summarize(decideEnd(states[name], other)), "INVALID_PRODUCER_ID_MAPPING");
    });
  }

  test("rotates the producer ID when the epochs run out, and repeats the answer on a retry", () => {
    const last = { ...states.Ongoing, producerEpoch: 32_766 };
    const asked = ending(true, 2, 32_766);
    assert.equal(summarize(decideEnd(last, asked)), "needProducerId");
    const decision = decideEnd(last, { ...asked, freshProducerId: 9 });
    assert.ok(decision.does === "change");
    const after = completed(decision.to, nowMs);
    assert.deepEqual([after.producerId, after.producerEpoch], [9, 0]);
    assert.equal(summarize(decideEnd(after, asked)), "answer");
    // The next transaction starts before the last one's markers are written.
    const next = { producerId: 9, producerEpoch: 0, partitions: [p0], transactionVersion: 2 };
    assert.equal(summarize(decideAdd(decision.to, { ...next, nowMs })), "wait");
  });
});

describe("a partition", () => {
  const add = (state: TransactionState | undefined, producerEpoch = EPOCH, producerId = 7) =>
    decideAdd(state, {
      ...{ producerId, producerEpoch, partitions: [p0], transactionVersion: 2, nowMs },
    });
  const expected: Readonly<Record<Name, string>> = {
    Empty: "Ongoing 5",
    Ongoing: "answer",
    PrepareCommit: "wait",
    PrepareAbort: "wait",
    CompleteCommit: "Ongoing 5",
    CompleteAbort: "Ongoing 5",
  };
  for (const name of Object.keys(states) as Name[]) {
    test(`is added in ${name}`, () => {
      assert.equal(summarize(add(states[name])), expected[name]);
      if (expected[name] === "wait") return;
      assert.equal(summarize(add(states[name], retry)), FENCED);
      assert.equal(summarize(add(states[name], EPOCH, 8)), "INVALID_PRODUCER_ID_MAPPING");
    });
  }

  test("isn't added for an unknown transactional ID", () => {
    assert.equal(summarize(add(undefined)), "INVALID_PRODUCER_ID_MAPPING");
  });

  test("fails verification if it isn't in the transaction", () => {
    const asked = { producerId: 7, producerEpoch: EPOCH, partitions: [p0, p1] };
    const { NONE, TRANSACTION_ABORTABLE, CONCURRENT_TRANSACTIONS, PRODUCER_FENCED } = ErrorCode;
    assert.deepEqual(verify(states.Ongoing, asked), [NONE, TRANSACTION_ABORTABLE]);
    assert.deepEqual(verify(states.Empty, asked), [TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE]);
    const busy = [CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS];
    assert.deepEqual(verify(states.PrepareAbort, asked), busy);
    const late = verify(states.Ongoing, { ...asked, producerEpoch: retry });
    assert.deepEqual(late, [PRODUCER_FENCED, PRODUCER_FENCED]);
  });
});

describe("a producer that initializes", () => {
  const init = (state: TransactionState | undefined, id = -1, epoch = -1, freshProducerId = -1) =>
    decideInit(state, {
      ...{ producerId: id, producerEpoch: epoch, timeoutMs: 1, freshProducerId },
      ...{ clusterVersion: 2, nowMs },
    });
  const idle = [states.Empty, states.CompleteCommit, states.CompleteAbort];

  test("gets the next epoch and fences the previous producer", () => {
    for (const state of idle) assert.equal(summarize(init(state)), "Empty 6");
    for (const state of [states.PrepareAbort, states.PrepareCommit]) {
      assert.equal(summarize(init(state)), BUSY);
    }
    const decision = init(states.Ongoing);
    assert.equal(summarize(decision), "PrepareAbort 6");
    assert.ok(decision.does === "change" && decision.errorCode === ErrorCode[BUSY]);
  });

  test("resumes with its ID, gets the same answer on a retry, or is fenced", () => {
    for (const state of idle) {
      assert.equal(summarize(init(state, 7, EPOCH)), "Empty 6");
      assert.equal(summarize(init(state, 7, retry)), "Empty 5");
      assert.equal(summarize(init(state, 7, retry - 1)), FENCED);
      assert.equal(summarize(init(state, 8, EPOCH)), FENCED);
      const other = init(state);
      assert.ok(other.does === "change");
      assert.equal(
        summarize(init(other.to, 7, EPOCH)),
        FENCED,
        "another producer took over in between",
      );
    }
  });

  test("gets a new ID when its epochs run out", () => {
    for (const state of idle) {
      const last = { ...state, producerEpoch: 32_766, lastProducerEpoch: 32_765 };
      assert.equal(summarize(init(last)), "needProducerId");
      const decision = init(last, 7, 32_766, 9);
      assert.equal(summarize(decision), "Empty 0");
      assert.ok(decision.does === "change" && decision.to.producerId === 9);
      assert.equal(
        summarize(init(decision.to, 7, 32_766)),
        "Empty 0",
        "the producer missed its new ID",
      );
      assert.equal(summarize(init(decision.to, 7, 32_765)), FENCED);
    }
  });

  test("fences its predecessor with the last epoch, and then gets a new ID", () => {
    const last = { ...states.Ongoing, producerEpoch: 32_766 };
    const decision = init(last);
    assert.equal(summarize(decision), "PrepareAbort 32767");
    assert.ok(decision.does === "change");
    const after = completed(decision.to, nowMs);
    for (const [id, epoch] of [
      [-1, -1],
      [7, 32_766],
    ] as const) {
      assert.equal(summarize(init(after, id, epoch)), "needProducerId");
      assert.equal(summarize(init(after, id, epoch, 9)), "Empty 0");
    }
  });
});
