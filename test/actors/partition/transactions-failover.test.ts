// Transactions across a change of leader. The new leader learns from its log alone which are open
// or aborted.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { ReplicaSet } from "../../support/replica-set.ts";
import { batchOf, partition, plainFetch } from "./stage.ts";

function send(set: ReplicaSet, sequence: number, producerId = 7) {
  const options = { producerId, producerEpoch: 0, baseSequence: sequence, transactional: true };
  const transaction = { transactionalId: "t", adds: true };
  const batch = batchOf([`${producerId}/${sequence}`], options);
  const args = { batch, acks: -1, produceVersion: 12, transaction };
  return set.node(set.leaderId).ask(partition, "produce", args);
}

function begin(set: ReplicaSet, sequence: number, producerId?: number): void {
  send(set, sequence, producerId);
  set.node(set.leaderId).answer("joinTransaction", { errorCode: 0 });
}

function end(set: ReplicaSet, isCommit: boolean, producerId = 7) {
  const marker = { producerId, producerEpoch: 0, coordinatorEpoch: 0, isCommit };
  return set.ask(set.leaderId, "endTransaction", { ...marker, transactionVersion: 1 });
}

function committed(set: ReplicaSet) {
  const args = { ...plainFetch, fetchOffset: 0, readCommitted: true };
  const { value } = set.node(set.leaderId).ask(partition, "fetch", args);
  const aborted = value.abortedTransactions?.map((one) => [one.producerId, one.firstOffset]);
  return { stable: value.lastStableOffset, aborted };
}

test("a new leader continues an open transaction without asking the coordinator", () => {
  const set = new ReplicaSet();
  begin(set, 0, 8);
  end(set, false, 8);
  begin(set, 0);
  set.copyAll();
  set.kill(1);
  set.elect(2, [2, 3]);
  set.copyAll();
  assert.deepEqual(committed(set), { stable: 2, aborted: [[8, 0]] });
  const more = send(set, 1);
  set.copyAll();
  assert.equal(more.value.errorCode, 0);
  const ended = end(set, false);
  set.copyAll();
  assert.equal(ended.value.errorCode, 0);
  const aborted = [
    [8, 0],
    [7, 2],
  ];
  assert.deepEqual(committed(set), { stable: 5, aborted });
  set.start(1);
  set.copyAll();
  set.elect(1);
  set.copyAll();
  assert.deepEqual(committed(set), { stable: 5, aborted });
  set.assertSameLogs(1, 2, 3);
});

test("a marker that no follower has isn't acknowledged, and can be lost with its leader", () => {
  const set = new ReplicaSet();
  begin(set, 0);
  set.copyAll();
  const ended = end(set, false);
  assert.equal(ended.answered, false);
  assert.deepEqual(committed(set), { stable: 0, aborted: [] });
  set.elect(2, [2, 3]);
  assert.equal(ended.value.errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  set.copyAll();
  assert.deepEqual(committed(set), { stable: 0, aborted: [] });
  // The coordinator sends a marker to the new leader. Node 1 truncates its own marker, and the
  // state that came with it.
  const again = end(set, true);
  set.copyAll();
  assert.equal(again.value.errorCode, 0);
  set.elect(1);
  set.copyAll();
  assert.deepEqual(committed(set), { stable: 2, aborted: [] });
  set.assertSameLogs(1, 2, 3);
});
