import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { frontDoorRef } from "../../../src/actors/front-door/messages.ts";
import type { FetchReply, ProduceReply } from "../../../src/actors/partition/messages.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { PendingCall } from "../../support/actor-harness.ts";
import { DiskByHand } from "../../support/disk-by-hand.ts";
import { batchOf, LOG_FILE, partition, Stage } from "./stage.ts";

type Sent = {
  readonly producerId?: number;
  readonly epoch?: number;
  readonly version?: number;
  readonly count?: number;
};

/** Sends a transactional batch that starts at `sequence`. */
function send(stage: Stage, sequence: number, sent: Sent = {}): PendingCall<ProduceReply> {
  const { producerId = 7, epoch: producerEpoch = 0, version = 12, count = 1 } = sent;
  const values = Array.from({ length: count }, (_, i) => `${producerId}/${sequence + i}`);
  const options = { producerId, producerEpoch, baseSequence: sequence, transactional: true };
  return stage.harness.ask(partition, "produce", {
    batch: batchOf(values, options),
    acks: -1,
    produceVersion: version,
    transaction: { transactionalId: "t", adds: version >= 12 },
  });
}

/** Answers the pending verification as the coordinator. */
function join(stage: Stage, errorCode: ErrorCode = 0): void {
  stage.harness.answer("joinTransaction", { errorCode });
}

/** Returns the base offset, or the negated error code. */
function outcome({ value }: PendingCall<ProduceReply>): number {
  return value.errorCode === 0 ? value.baseOffset : -value.errorCode;
}

/** Sends the first batch of a transaction, and has the coordinator confirm it. */
function begin(stage: Stage, sequence: number, sent: Sent = {}): number {
  const asked = send(stage, sequence, sent);
  join(stage);
  return outcome(asked);
}

type Ended = {
  readonly producerId?: number;
  readonly epoch?: number;
  readonly coordinatorEpoch?: number;
  readonly version?: number;
};

function end(
  stage: Stage,
  isCommit: boolean,
  ended: Ended = {},
): PendingCall<{ errorCode: number }> {
  const { producerId = 7, epoch = 0, coordinatorEpoch = 3, version = 1 } = ended;
  const marker = { producerId, producerEpoch: epoch, coordinatorEpoch, isCommit };
  const args = { ...marker, transactionVersion: version };
  return stage.harness.ask(partition, "endTransaction", args);
}

const committed = { readCommitted: true };

describe("last stable offset", () => {
  test("is the first offset of the oldest open transaction", () => {
    const stage = new Stage();
    stage.produced(["plain"]);
    assert.equal(begin(stage, 0), 1);
    assert.equal(begin(stage, 0, { producerId: 8 }), 2);
    stage.produced(["plain"]);
    assert.equal(stage.fetch(0).lastStableOffset, 1);
    assert.equal(stage.fetch(0).highWatermark, 4);
    assert.deepEqual(Stage.batches(stage.fetch(0, committed)), [0]);
    assert.equal(end(stage, true).value.errorCode, 0);
    assert.equal(stage.fetch(0).lastStableOffset, 2);
    end(stage, false, { producerId: 8 });
    const all = stage.fetch(0, committed);
    assert.equal(all.lastStableOffset, 6);
    assert.deepEqual(Stage.batches(all), [0, 1, 2, 3, 4, 5]);
  });

  test("advances only once the marker is committed", () => {
    const stage = new Stage();
    begin(stage, 0);
    stage.harness.disk.hold("datasync");
    const ended = end(stage, true);
    assert.equal(ended.answered, false);
    assert.equal(stage.fetch(0).lastStableOffset, 0);
    stage.harness.disk.open();
    assert.equal(ended.value.errorCode, 0);
    assert.equal(stage.fetch(0).lastStableOffset, 2);
  });

  test("is restored after a crash and after a clean shutdown", () => {
    const stage = new Stage();
    begin(stage, 0);
    stage.produced(["plain"]);
    const crashed = stage.restart();
    assert.equal(crashed.fetch(0).lastStableOffset, 0);
    crashed.harness.ask(partition, "close", {});
    const closed = crashed.restart({ cleanStart: true, recoveryPoint: 2, highWatermark: 2 });
    assert.equal(closed.fetch(0).lastStableOffset, 0);
    // The transaction continues without another verification.
    assert.equal(outcome(send(closed, 1)), 2);
    end(closed, false);
    assert.deepEqual(abortedIn(closed, 0), [[7, 0]]);
  });

  test("is the latest offset in ListOffsets for read_committed", () => {
    const stage = new Stage();
    stage.produced(["plain"]);
    begin(stage, 0);
    const latest = (readCommitted: boolean): number =>
      stage.harness.ask(partition, "listOffset", {
        timestamp: -1,
        readCommitted,
        currentLeaderEpoch: -1,
        version: 11,
      }).value.offset;
    assert.equal(latest(true), 1);
    assert.equal(latest(false), 2);
  });

  test("wakes parked read_committed fetches, while the high watermark wakes the others", () => {
    const stage = new Stage();
    for (const readCommitted of [true, false]) {
      const watcher = frontDoorRef(1);
      stage.harness.tell(partition, "watch", { watcher, readCommitted, afterOffset: 0 });
    }
    const notices = (): unknown[] =>
      stage.harness
        .take("partitionReadable")
        .map(({ args }) => [args["readCommitted"], args["fetchableEnd"], args["bytes"] !== 0]);
    begin(stage, 0);
    // There's nothing to wake up for, but the next response needs the new high watermark.
    assert.deepEqual(notices(), [
      [true, 0, false],
      [false, 1, true],
    ]);
    stage.produced(["plain"]);
    assert.deepEqual(notices(), [
      [true, 0, false],
      [false, 2, true],
    ]);
    end(stage, true);
    assert.deepEqual(notices(), [
      [true, 3, true],
      [false, 3, true],
    ]);
  });
});

function abortedIn(stage: Stage, offset: number, maxBytes = 1_000_000): unknown {
  return abortedOf(stage.fetch(offset, { ...committed, maxBytes }));
}

function abortedOf({ abortedTransactions }: FetchReply): unknown {
  return abortedTransactions?.map(({ producerId, firstOffset }) => [producerId, firstOffset]);
}

describe("aborted transactions", () => {
  test("are returned with their records, and only for read_committed", () => {
    const stage = new Stage();
    for (const [producerId, isCommit] of [
      [7, false],
      [8, true],
      [9, false],
    ] as const) {
      begin(stage, 0, { producerId, count: 2 });
      end(stage, isCommit, { producerId });
    }
    assert.deepEqual(abortedIn(stage, 0), [
      [7, 0],
      [9, 6],
    ]);
    assert.deepEqual(abortedIn(stage, 3), [[9, 6]]);
    assert.deepEqual(abortedIn(stage, 0, 1), [[7, 0]]);
    assert.equal(stage.fetch(0).abortedTransactions, null);
  });

  test("are restored after a crash and after a clean shutdown", () => {
    const stage = new Stage();
    begin(stage, 0);
    end(stage, false);
    const crashed = stage.restart();
    assert.deepEqual(abortedIn(crashed, 0), [[7, 0]]);
    begin(crashed, 1);
    end(crashed, false);
    crashed.harness.ask(partition, "close", {});
    const closed = crashed.restart({ cleanStart: true, recoveryPoint: 4, highWatermark: 4 });
    assert.deepEqual(abortedIn(closed, 0), [
      [7, 0],
      [7, 2],
    ]);
  });

  test("are found with one scan for all concurrent readers if the index is missing", () => {
    const before = new Stage();
    begin(before, 0);
    end(before, false);
    before.harness.ask(partition, "close", {});
    // Kafka writes no such file for a segment without aborted transactions.
    const path = LOG_FILE.replace(".log", ".txnindex");
    new DiskByHand(before.disk).do("unlink", { path });
    const stage = before.restart({ cleanStart: true, recoveryPoint: 2, highWatermark: 2 });
    stage.harness.disk.hold("read");
    const asked = [0, 0, 0, 0].map(() => stage.askFetch(0, committed));
    // All readers have their records, and one of them scans the log for aborted transactions.
    stage.harness.release();
    assert.equal(stage.harness.disk.heldBack().length, 1);
    stage.harness.disk.open();
    for (const { value } of asked) assert.deepEqual(abortedOf(value), [[7, 0]]);
  });
});

describe("verification of a transaction's first batch", () => {
  test("asks the coordinator once for all waiting batches, without blocking other producers", () => {
    const stage = new Stage();
    const sent = [0, 1, 2].map((sequence) => send(stage, sequence));
    assert.equal(stage.produced(["plain"]), 0);
    assert.equal(stage.harness.unanswered("joinTransaction").length, 1);
    join(stage);
    assert.deepEqual(sent.map(outcome), [1, 2, 3]);
    assert.equal(outcome(send(stage, 3)), 4);
    assert.equal(stage.harness.unanswered("joinTransaction").length, 0);
  });

  test("adds the partition implicitly depending on the Produce version", () => {
    for (const version of [11, 12]) {
      const stage = new Stage();
      send(stage, 0, { version, producerId: 5, epoch: 2 });
      const [asked] = stage.harness.unanswered("joinTransaction");
      assert.deepEqual(asked?.args, {
        transactionalId: "t",
        producerId: 5,
        producerEpoch: 2,
        topicName: "orders",
        index: 0,
        adds: version === 12,
      });
    }
  });

  const { PRODUCER_FENCED, INVALID_PRODUCER_EPOCH, TRANSACTION_ABORTABLE } = ErrorCode;
  const { INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS, NOT_ENOUGH_REPLICAS } = ErrorCode;
  const { NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, INVALID_PRODUCER_ID_MAPPING } = ErrorCode;
  const answers = [
    [PRODUCER_FENCED, 13, INVALID_PRODUCER_EPOCH],
    [TRANSACTION_ABORTABLE, 10, INVALID_TXN_STATE],
    [TRANSACTION_ABORTABLE, 11, TRANSACTION_ABORTABLE],
    [CONCURRENT_TRANSACTIONS, 11, NOT_ENOUGH_REPLICAS],
    [CONCURRENT_TRANSACTIONS, 12, CONCURRENT_TRANSACTIONS],
    [NOT_COORDINATOR, 13, NOT_ENOUGH_REPLICAS],
    [COORDINATOR_NOT_AVAILABLE, 9, NOT_ENOUGH_REPLICAS],
    [INVALID_PRODUCER_ID_MAPPING, 13, INVALID_PRODUCER_ID_MAPPING],
  ] as const;
  test("translates the coordinator's error for the client's version", () => {
    for (const [said, version, heard] of answers) {
      const stage = new Stage();
      const sent = send(stage, 0, { version });
      join(stage, said);
      assert.equal(outcome(sent), -heard, `${said} for version ${version}`);
      assert.equal(stage.fetch(0).highWatermark, 0);
    }
  });

  test("is repeated if a marker arrives meanwhile, because it may have ended the transaction", () => {
    const stage = new Stage();
    begin(stage, 0, { version: 11 });
    end(stage, true);
    const late = send(stage, 1, { version: 11 });
    end(stage, false);
    join(stage);
    assert.equal(late.answered, false);
    join(stage, INVALID_TXN_STATE);
    assert.equal(outcome(late), -INVALID_TXN_STATE);
  });

  test("doesn't apply to a batch that is queued behind a marker", () => {
    const stage = new Stage();
    stage.harness.disk.hold("write");
    const first = send(stage, 0, { version: 11 });
    const marker = end(stage, false);
    const second = send(stage, 1, { version: 11 });
    join(stage);
    stage.harness.disk.open();
    // The marker was queued before either batch was verified.
    assert.equal(marker.value.errorCode, 0);
    join(stage, INVALID_TXN_STATE);
    assert.deepEqual([first, second].map(outcome), [-INVALID_TXN_STATE, -INVALID_TXN_STATE]);
  });

  test("survives a marker for the previous transaction when each transaction has its own epoch", () => {
    const stage = new Stage();
    begin(stage, 0);
    const next = send(stage, 0, { epoch: 1 });
    end(stage, true, { epoch: 1, version: 2 });
    join(stage);
    assert.equal(outcome(next), 2);
  });

  test("doesn't let a later batch overtake one whose verification failed", () => {
    const stage = new Stage();
    const first = send(stage, 0, { version: 11 });
    join(stage, COORDINATOR_NOT_AVAILABLE);
    assert.equal(outcome(first), -NOT_ENOUGH_REPLICAS);
    assert.equal(begin(stage, 1, { version: 11 }), -ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert.equal(outcome(send(stage, 0, { version: 11 })), 0);
    assert.equal(outcome(send(stage, 1, { version: 11 })), 1);
  });
});

describe("markers", () => {
  test("are rejected for an old producer epoch or coordinator epoch", () => {
    const stage = new Stage();
    begin(stage, 0, { epoch: 4 });
    assert.equal(end(stage, false, { epoch: 3 }).value.errorCode, ErrorCode.INVALID_PRODUCER_EPOCH);
    assert.equal(end(stage, true, { epoch: 4, coordinatorEpoch: 9 }).value.errorCode, 0);
    const stale = end(stage, true, { epoch: 4, coordinatorEpoch: 8 });
    assert.equal(stale.value.errorCode, ErrorCode.TRANSACTION_COORDINATOR_FENCED);
  });

  test("don't end the next transaction when they're duplicated (KIP-890)", () => {
    const stage = new Stage();
    begin(stage, 0);
    const version = 2;
    assert.equal(end(stage, true, { epoch: 1, version }).value.errorCode, 0);
    assert.equal(end(stage, true, { epoch: 1, version }).value.errorCode, 0);
    begin(stage, 0, { epoch: 1 });
    const late = end(stage, true, { epoch: 1, version });
    assert.equal(late.value.errorCode, ErrorCode.INVALID_PRODUCER_EPOCH);
    assert.equal(stage.fetch(0).lastStableOffset, 3);
  });

  test("start a new producer epoch, which resets the sequence", () => {
    const stage = new Stage();
    begin(stage, 0);
    end(stage, true, { epoch: 1, version: 2 });
    assert.equal(begin(stage, 0), -ErrorCode.INVALID_PRODUCER_EPOCH);
    assert.equal(begin(stage, 1, { epoch: 1 }), -ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert.equal(outcome(send(stage, 0, { epoch: 1 })), 2);
  });
});

test("rejects a batch that doesn't belong to the producer's open transaction", () => {
  const stage = new Stage();
  begin(stage, 0);
  const options = { producerId: 7, producerEpoch: 0, baseSequence: 1 };
  const plain = stage.produce(batchOf(["x"], options));
  assert.equal(outcome(plain), -ErrorCode.INVALID_TXN_STATE);
  const unasked = stage.produce(batchOf(["x"], { ...options, producerId: 8, transactional: true }));
  assert.equal(outcome(unasked), -ErrorCode.INVALID_TXN_STATE);
});

test("accepts transactional batches without sequence numbers only in internal topics", () => {
  for (const topicName of ["__consumer_offsets", "orders"]) {
    const stage = new Stage({ settings: { topicName } });
    const answers = [begin(stage, -1), outcome(send(stage, -1))];
    const { INVALID_RECORD } = ErrorCode;
    assert.deepEqual(answers, topicName === "orders" ? [-INVALID_RECORD, -INVALID_RECORD] : [0, 1]);
  }
});

describe("an abandoned transaction", () => {
  const MAX_MS = 900_000;

  test("is aborted and logged if no coordinator knows it", () => {
    const stage = new Stage();
    begin(stage, 0);
    stage.harness.advance(MAX_MS);
    assert.equal(stage.harness.unanswered("isOngoing").length, 0);
    stage.harness.advance(60_000);
    stage.harness.answer("isOngoing", { isOngoing: false });
    const [asked] = stage.harness.unanswered("writeMarkers");
    const marker = { producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, isCommit: false };
    assert.deepEqual(asked?.args, {
      marker: { ...marker, transactionVersion: 0 },
      partitions: [{ topicName: "orders", index: 0 }],
    });
    end(stage, false, { coordinatorEpoch: 0 });
    stage.harness.answer("writeMarkers", { errorCodes: [0] });
    assert.equal(stage.fetch(0).lastStableOffset, 2);
    const lines = stage.harness.logged.filter(({ event }) =>
      event.includes("no coordinator knows"),
    );
    assert.equal(lines.length, 1);
  });

  test("is checked again while its state is uncertain", () => {
    const stage = new Stage();
    begin(stage, 0);
    stage.harness.advance(MAX_MS + 60_000);
    for (const isOngoing of [null, true, null]) {
      stage.harness.answer("isOngoing", { isOngoing });
      assert.equal(stage.harness.unanswered("writeMarkers").length, 0);
      stage.harness.advance(60_000);
    }
    assert.equal(stage.harness.unanswered("isOngoing").length, 1);
  });
});
