// Forwarding proposals for in-sync sets from a worker's partitions to the controller.

import assert from "node:assert/strict";
import { test } from "node:test";
import { controllerKind } from "../../../src/actors/controller/messages.ts";
import type { IsrProposal } from "../../../src/actors/replication/messages.ts";
import { replicatorRef } from "../../../src/actors/replication/messages.ts";
import { replicatorActor } from "../../../src/actors/replication/replicator.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { ActorHarness } from "../../support/actor-harness.ts";

const config = { fetchMaxBytes: 1000, fetchResponseMaxBytes: 1000, fetchBackoffMs: 100 };

function setUp() {
  const harness = new ActorHarness({
    kinds: [replicatorActor],
    puppets: [[controllerKind, "0"]],
  });
  const settings = { nodeId: 1, clusterId: "cluster", config, batchBytesMax: 1000 };
  harness.spawn(replicatorActor, "0", settings);
  const own = { nodeId: 1, host: "here", port: 1, incarnationId: "run", brokerEpoch: 7 };
  harness.tell(replicatorRef(0), "brokersKnown", { brokers: [own] });
  const propose = (index: number, partitionEpoch = 3) => {
    const newIsr = [{ brokerId: 1, brokerEpoch: 7 }];
    const proposal: IsrProposal = {
      topicId: "topic",
      index,
      leaderEpoch: 2,
      partitionEpoch,
      newIsr,
    };
    return { proposal, asked: harness.ask(replicatorRef(0), "proposeIsr", proposal) };
  };
  return { harness, propose };
}

const outcome = (partitionEpoch: number) => {
  return { errorCode: ErrorCode.NONE, leaderEpoch: 2, partitionEpoch, isr: [1] };
};

test("batches the proposals that arrive while a request is in flight", () => {
  const { harness, propose } = setUp();
  const first = propose(0);
  const others = [propose(1), propose(2)];
  const [asked] = harness.unanswered("alterPartition");
  assert.deepEqual(asked!.args, { brokerId: 1, brokerEpoch: 7, partitions: [first.proposal] });
  const answerTo = (index: number) => ({ topicId: "topic", index, ...outcome(4 + index) });
  harness.answer("alterPartition", { errorCode: 0, partitions: [answerTo(0)] });
  assert.equal(first.asked.value.partitionEpoch, 4);
  const [next, ...more] = harness.unanswered("alterPartition");
  assert.deepEqual([next!.args["partitions"], more], [others.map(({ proposal }) => proposal), []]);
  harness.answer("alterPartition", { errorCode: 0, partitions: [answerTo(1), answerTo(2)] });
  assert.deepEqual(
    others.map(({ asked: each }) => each.value.partitionEpoch),
    [5, 6],
  );
});

test("retries while there is no active controller", () => {
  const { harness, propose } = setUp();
  const { asked } = propose(0);
  const noLeader = { errorCode: ErrorCode.NOT_CONTROLLER, errorMessage: null, partitions: [] };
  harness.answer("alterPartition", noLeader);
  assert.equal(asked.answered, false);
  harness.advance(100);
  harness.answer("alterPartition", { errorCode: 0, partitions: [outcome(9)] });
  assert.equal(asked.value.partitionEpoch, 9);
});

test("replaces a partition's unsent proposal with its newer one", () => {
  const { harness, propose } = setUp();
  propose(0);
  const older = propose(1, 3);
  const newer = propose(1, 4);
  assert.equal(older.asked.value.errorCode, ErrorCode.INVALID_UPDATE_VERSION);
  harness.answer("alterPartition", { errorCode: 0, partitions: [outcome(4)] });
  harness.answer("alterPartition", { errorCode: 0, partitions: [outcome(5)] });
  assert.equal(newer.asked.value.partitionEpoch, 5);
});
