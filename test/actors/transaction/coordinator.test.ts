import assert from "node:assert/strict";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { p0, p1, TransactionStage } from "./stage.ts";

const { NONE, CONCURRENT_TRANSACTIONS, PRODUCER_FENCED, INVALID_TXN_STATE } = ErrorCode;

test("answers EndTxn once the decision is durable, and completes once the markers are written", () => {
  const stage = new TransactionStage();
  const producer = stage.init();
  assert.deepEqual(producer, { errorCode: NONE, producerId: 1_000, producerEpoch: 0 });
  assert.deepEqual(stage.add(producer, [p0, p1]), [NONE, NONE]);
  assert.equal(stage.status(), "Ongoing");

  assert.deepEqual(stage.end(producer), { errorCode: NONE, producerId: 1_000, producerEpoch: 1 });
  assert.equal(stage.status(), "PrepareCommit");
  assert.deepEqual(stage.markers[0]!.args, {
    marker: {
      producerId: 1_000,
      producerEpoch: 1,
      coordinatorEpoch: 0,
      isCommit: true,
      transactionVersion: 2,
    },
    partitions: [p0, p1],
  });
  stage.mark();
  assert.equal(stage.status(), "CompleteCommit");
});

test("doesn't add a topic that this node doesn't know, since it would get no marker", () => {
  const stage = new TransactionStage();
  const producer = stage.init();
  stage.unknownTopics.add(p0.topicName);
  const { UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
  assert.deepEqual(stage.add(producer, [p0]), [UNKNOWN_TOPIC_OR_PARTITION]);
  assert.equal(stage.status(), "Empty");
  stage.unknownTopics.clear();
  assert.deepEqual(stage.add(producer, [p0]), [NONE]);
  assert.equal(stage.status(), "Ongoing");
});

test("starts the next transaction as soon as the previous one ends, in the same write", () => {
  const stage = new TransactionStage();
  const first = stage.init();
  stage.add(first);
  const second = stage.end(first);
  const adding = stage.adding(second, [p1], { waitMs: 100 });
  assert.equal(adding.answered, false);
  stage.mark();
  assert.deepEqual(adding.value.errorCodes, [NONE]);
  assert.equal(stage.status(), "Ongoing");
});

test("returns CONCURRENT_TRANSACTIONS if the previous transaction takes too long to end", () => {
  const stage = new TransactionStage();
  const first = stage.init();
  stage.add(first);
  const second = stage.end(first);
  const adding = stage.adding(second, [p1], { waitMs: 100 });
  stage.harness.advance(99);
  assert.equal(adding.answered, false);
  stage.harness.advance(1);
  assert.deepEqual(adding.value.errorCodes, [CONCURRENT_TRANSACTIONS]);
});

test("a second producer aborts the first one's transaction and fences it", () => {
  const stage = new TransactionStage();
  const first = stage.init();
  stage.add(first);
  assert.equal(stage.init().errorCode, CONCURRENT_TRANSACTIONS);
  assert.equal(stage.status(), "PrepareAbort");
  stage.mark();
  const second = stage.init();
  assert.equal(second.errorCode, NONE);
  assert.equal(second.producerId, first.producerId);
  assert.deepEqual(stage.add(first), [PRODUCER_FENCED]);
  assert.equal(stage.end(first).errorCode, PRODUCER_FENCED);
  assert.equal(stage.end(second).errorCode, INVALID_TXN_STATE);
});

test("the next coordinator completes a prepared transaction", () => {
  const stage = new TransactionStage();
  const first = stage.init();
  stage.add(first, [p0, p1]);
  stage.end(first);
  const next = stage.restart();
  assert.equal(next.markers.length, 1);
  const { marker } = next.markers[0]!.args as { marker: { coordinatorEpoch: number } };
  assert.equal(marker.coordinatorEpoch, 1);
  next.mark();
  assert.equal(next.status(), "CompleteCommit");
});
