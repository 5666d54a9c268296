// Transactional offsets from the group to the log and back, over a real partition. The transaction
// link is a puppet that verifies producers.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { coordinator, CoordinatorStage } from "./stage.ts";

class Transactions {
  stage: CoordinatorStage;

  constructor(stage = new CoordinatorStage()) {
    this.stage = stage;
  }

  restart(): void {
    this.stage = this.stage.restart();
  }

  put(
    groupId: string,
    producerId: number,
    offset: number,
    { joined = ErrorCode.NONE as ErrorCode, count = 1, metadata = "" } = {},
  ) {
    const partitions = Array.from({ length: count }, (_, partitionIndex) => {
      return { partitionIndex, offset: BigInt(offset), leaderEpoch: -1, metadata };
    });
    const asked = this.stage.ask("commitInTransaction", {
      ...{ groupId, generationIdOrMemberEpoch: -1, memberId: "", groupInstanceId: null },
      ...{ transactionalId: "copier", producerId, producerEpoch: 0, adds: true, apiVersion: 5 },
      topics: [{ name: "t", topicId: ZERO_UUID, partitions }],
    });
    if (this.stage.harness.unanswered("joinTransaction").length > 0) {
      this.stage.harness.answer("joinTransaction", { errorCode: joined });
    }
    return asked;
  }

  end(producerId: number, isCommit: boolean) {
    const marker = { producerId, producerEpoch: 1, coordinatorEpoch: 0, isCommit };
    const args = { ...marker, transactionVersion: 2 };
    return this.stage.harness.ask(coordinator, "endTransaction", args).value.errorCode;
  }

  offsets(...groupIds: readonly string[]): number[] {
    return groupIds.map((groupId) => this.stage.offset(groupId));
  }
}

test("a marker ends its producer's offsets in all groups, and leaves other producers' alone", () => {
  const transactions = new Transactions();
  for (const groupId of ["a", "b"]) {
    assert.deepEqual(transactions.put(groupId, 7, 5).value, { errorCodes: [0] });
  }
  transactions.put("a", 8, 9);
  transactions.put("c", 8, 9);
  assert.deepEqual(transactions.offsets("a", "b", "c"), [-1, -1, -1]);
  assert.equal(transactions.end(7, true), ErrorCode.NONE);
  assert.deepEqual(transactions.offsets("a", "b", "c"), [5, 5, -1]);
  assert.equal(transactions.end(8, false), ErrorCode.NONE);
  assert.deepEqual(transactions.offsets("a", "b", "c"), [5, 5, -1]);
});

test("the next coordinator ends a transaction that was open during a restart", () => {
  for (const isCommit of [true, false]) {
    const transactions = new Transactions();
    transactions.stage.commit("a", 1);
    transactions.put("a", 7, 5);
    transactions.put("b", 7, 5);
    transactions.restart();
    assert.deepEqual(transactions.offsets("a", "b"), [1, -1]);
    assert.equal(transactions.end(7, isCommit), ErrorCode.NONE);
    const expected = isCommit ? [5, 5] : [1, -1];
    assert.deepEqual(transactions.offsets("a", "b"), expected);
    transactions.restart();
    assert.deepEqual(transactions.offsets("a", "b"), expected);
  }
});

test("passes on the transaction coordinator's error and stores nothing", () => {
  const transactions = new Transactions();
  const refused = transactions.put("a", 7, 5, { joined: ErrorCode.INVALID_PRODUCER_ID_MAPPING });
  assert.deepEqual(refused.value, { refused: ErrorCode.INVALID_PRODUCER_ID_MAPPING });
  assert.deepEqual(transactions.offsets("a"), [-1]);
  assert.deepEqual(transactions.stage.ids(), []);
});

test("rejects offsets that exceed the batch size with Kafka's error, and stores nothing", () => {
  const transactions = new Transactions();
  const refused = transactions.put("a", 7, 5, { count: 400, metadata: "x".repeat(4_000) });
  assert.deepEqual(refused.value, { refused: ErrorCode.UNKNOWN_SERVER_ERROR });
  assert.deepEqual(transactions.offsets("a"), [-1]);
});

test("returns a retriable error for markers during loading", () => {
  const transactions = new Transactions();
  transactions.put("a", 7, 5);
  transactions.stage = transactions.stage.restart({ isHeld: true });
  assert.equal(transactions.end(7, true), ErrorCode.NOT_LEADER_OR_FOLLOWER);
  transactions.stage.harness.disk.open();
  transactions.stage.harness.advance(20);
  assert.equal(transactions.end(7, true), ErrorCode.NONE);
  assert.deepEqual(transactions.offsets("a"), [5]);
});
