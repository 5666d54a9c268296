// Reassignments that clients request, and those that the controller starts for internal topics.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { fencing, unfencing } from "../../../src/actors/controller/brokers.ts";
import { missingReplicas } from "../../../src/actors/controller/missing-replicas.ts";
import { planAlterPartition } from "../../../src/actors/controller/operations/alter-partition.ts";
import { planChangeConfigs } from "../../../src/actors/controller/operations/change-configs.ts";
import { planCreateTopics } from "../../../src/actors/controller/operations/create-topics.ts";
import { planReassignPartitions } from "../../../src/actors/controller/operations/reassign-partitions.ts";
import type { PlanContext } from "../../../src/actors/controller/plan.ts";
import {
  missingElections,
  preferredElections,
} from "../../../src/actors/controller/background-tasks.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { execute, contextOf } from "./plan-context.ts";

function stage(
  assignments: readonly (readonly number[])[],
  brokers: number[],
  properties: Record<string, string> = {},
): PlanContext {
  const context = contextOf({ "min.insync.replicas": "2", ...properties }, brokers);
  create(context, "a", assignments);
  return context;
}

function create(context: PlanContext, name: string, assignments: readonly (readonly number[])[]) {
  const topic = {
    name,
    partitionCount: -1,
    replicationFactor: -1,
    assignments: assignments.map((brokerIds, index) => ({ index, brokerIds })),
    configs: [],
  };
  return execute(context.image, planCreateTopics(context, [topic]));
}

function apply({ image }: PlanContext, records: readonly MetadataRecord[]): number {
  execute(image, { records, results: null });
  return records.length;
}

function partitionOf({ image }: PlanContext, name = "a", index = 0) {
  return image.topicByName(name)!.partitions[index]!;
}

function reassign(
  context: PlanContext,
  replicas: readonly number[] | null,
  { name = "a", index = 0, mayChangeFactor = true } = {},
): string {
  const asked = { topics: [{ name, partitions: [{ index, replicas }] }], mayChangeFactor };
  const [topic] = execute(context.image, planReassignPartitions(context, asked));
  const { errorCode, errorMessage } = topic!.partitions[0]!;
  const code = Object.entries(ErrorCode).find(([, value]) => value === errorCode)![0];
  return errorMessage === null ? code : `${code} ${errorMessage}`;
}

/** The leader reports this ISR. */
function inSync(context: PlanContext, isr: readonly number[], name = "a", index = 0): void {
  const { leader, leaderEpoch, partitionEpoch } = partitionOf(context, name, index);
  const { topicId } = context.image.topicByName(name)!;
  const newIsr = isr.map((brokerId) => ({ brokerId, brokerEpoch: 1 }));
  const partitions = [{ topicId, index, leaderEpoch, partitionEpoch, newIsr }];
  const { records, results } = planAlterPartition(context, {
    brokerId: leader,
    brokerEpoch: 1,
    partitions,
  });
  const { errorCode } = results.partitions[0]!;
  assert.ok(errorCode === ErrorCode.NONE || errorCode === ErrorCode.NEW_LEADER_ELECTED);
  apply(context, records);
}

describe("a reassignment", () => {
  test("adds replicas, and completes when they're in sync", () => {
    const context = stage([[1]], [1, 2, 3]);
    assert.equal(reassign(context, [2, 1, 3]), "NONE");
    const { replicas, addingReplicas, isr, leader } = partitionOf(context);
    assert.deepEqual([replicas, addingReplicas, isr, leader], [[2, 1, 3], [2, 3], [1], 1]);
    inSync(context, [1, 2, 3]);
    assert.deepEqual(partitionOf(context).addingReplicas, []);
    assert.equal(partitionOf(context).leader, 1);
    assert.equal(apply(context, preferredElections(context)), 1);
    assert.equal(partitionOf(context).leader, 2, "its preferred replica leads eventually");
    assert.equal(apply(context, preferredElections(context)), 0);
  });

  test("moves a partition and its leadership to other brokers", () => {
    const context = stage([[1, 2]], [1, 2, 3, 4]);
    assert.equal(reassign(context, [3, 4]), "NONE");
    inSync(context, [1, 2, 3]);
    assert.deepEqual(partitionOf(context).replicas, [3, 4, 1, 2]);
    inSync(context, [1, 2, 3, 4]);
    const { replicas, isr, leader, removingReplicas } = partitionOf(context);
    assert.deepEqual([replicas, isr, leader, removingReplicas], [[3, 4], [3, 4], 3, []]);
  });

  test("can be canceled", () => {
    const context = stage([[1, 2]], [1, 2, 3, 4]);
    const idle = "NO_REASSIGNMENT_IN_PROGRESS No partition reassignment is in progress.";
    assert.equal(reassign(context, null), idle);
    reassign(context, [3, 4]);
    inSync(context, [1, 2, 3]);
    assert.equal(reassign(context, null), "NONE");
    const { replicas, isr, addingReplicas } = partitionOf(context);
    assert.deepEqual([replicas, isr, addingReplicas], [[1, 2], [1, 2], []]);
    assert.equal(reassign(context, null), idle);
  });

  test("can't be canceled if only new replicas are in sync", () => {
    const context = stage([[1]], [1, 2, 3]);
    reassign(context, [2, 3]);
    inSync(context, [1, 2]);
    const broker = context.image.brokers().get(1)!;
    apply(context, fencing(context, broker));
    assert.equal(partitionOf(context).leader, 2);
    assert.match(
      reassign(context, null),
      /^INVALID_REPLICA_ASSIGNMENT Unable to revert .* unclean/,
    );
  });

  test("can't be canceled while the only replica with all records is offline", () => {
    const context = stage([[1]], [1, 2, 3]);
    reassign(context, [2, 3]);
    inSync(context, [1, 2]);
    for (const brokerId of [1, 2]) {
      apply(context, fencing(context, context.image.brokers().get(brokerId)!));
    }
    assert.equal(partitionOf(context).leader, -1);
    assert.match(
      reassign(context, null),
      /^INVALID_REPLICA_ASSIGNMENT Unable to revert .* unclean/,
    );
    apply(context, unfencing(context, context.image.brokers().get(2)!));
    assert.equal(partitionOf(context).leader, 2, "it's still a replica");
  });

  test("doesn't complete if that would leave fewer than min.insync.replicas in sync", () => {
    const context = stage([[1, 2, 3]], [1, 2, 3, 4]);
    reassign(context, [4, 2, 3]);
    inSync(context, [1, 4]);
    const { replicas, isr } = partitionOf(context);
    assert.deepEqual(
      [replicas, isr],
      [
        [4, 2, 3, 1],
        [1, 4],
      ],
      "broker 4 would hold the only copy",
    );
    inSync(context, [1, 4, 2]);
    const after = partitionOf(context);
    assert.deepEqual([after.replicas, after.isr, after.leader], [[4, 2, 3], [4, 2], 4]);
  });

  test("is rejected with Kafka's error codes and messages", () => {
    const context = stage([[1, 2]], [1, 2, 3]);
    const manual = "INVALID_REPLICA_ASSIGNMENT The manual partition assignment";
    assert.equal(reassign(context, []), `${manual} includes an empty replica list.`);
    assert.equal(reassign(context, [3, 3]), `${manual} includes the broker 3 more than once.`);
    assert.equal(
      reassign(context, [7]),
      `${manual} includes broker 7, but no such broker is registered.`,
    );
    assert.equal(
      reassign(context, [1], { name: "b" }),
      "UNKNOWN_TOPIC_OR_PARTITION Unable to find a topic named b.",
    );
    assert.equal(
      reassign(context, [1], { index: 4 }),
      "UNKNOWN_TOPIC_OR_PARTITION Unable to find partition a:4.",
    );
    assert.equal(
      reassign(context, [1, 2, 3], { mayChangeFactor: false }),
      "INVALID_REPLICATION_FACTOR The replication factor is changed from 2 to 3",
    );
    assert.equal(partitionOf(context).partitionEpoch, 0);
  });
});

describe("internal topics", () => {
  const offsets = "__consumer_offsets";
  const create = (context: PlanContext, replicationFactor = -1) => {
    const topic = { name: offsets, partitionCount: 6, assignments: [], configs: [] };
    const plan = planCreateTopics(context, [{ ...topic, replicationFactor }]);
    return execute(context.image, plan)[0]!;
  };

  test("get the configured number of replicas, capped at the number of nodes", () => {
    assert.equal(create(contextOf({}, [1])).replicationFactor, 1);
    assert.equal(create(contextOf({}, [1, 2])).replicationFactor, 2);
    assert.equal(create(contextOf({}, [1, 2, 3, 4])).replicationFactor, 3);
    const configured = { "offsets.topic.replication.factor": "2" };
    assert.equal(create(contextOf(configured, [1, 2, 3, 4])).replicationFactor, 2);
  });

  test("get their missing replicas exactly once as nodes join", () => {
    const context = contextOf({}, [1, 2, 3]);
    for (const brokerId of [2, 3]) {
      apply(context, fencing(context, context.image.brokers().get(brokerId)!));
    }
    create(context, 1);
    assert.equal(apply(context, missingReplicas(context)), 0);
    apply(context, unfencing(context, context.image.brokers().get(2)!));
    assert.equal(apply(context, missingReplicas(context)), 6);
    assert.equal(apply(context, missingReplicas(context)), 0);
    apply(context, unfencing(context, context.image.brokers().get(3)!));
    assert.equal(apply(context, missingReplicas(context)), 6);
    const { replicas, addingReplicas, isr } = partitionOf(context, offsets);
    assert.deepEqual([replicas.length, addingReplicas.length, isr], [3, 2, [1]]);
    for (let index = 0; index < 6; index++) inSync(context, [1, 2, 3], offsets, index);
    assert.equal(partitionOf(context, offsets).addingReplicas.length, 0);
  });
});

describe("partitions without a leader", () => {
  const change = (context: PlanContext, name: string, value: string): void => {
    const changes = [{ name, operation: 0, value }];
    const plan = planChangeConfigs(context, [{ resource: { type: 2, name: "a" }, changes }]);
    assert.equal(execute(context.image, plan)[0]!.errorCode, ErrorCode.NONE);
  };

  test("get one as soon as their topic allows an unclean election", () => {
    const context = stage([[1, 2]], [1, 2, 3]);
    inSync(context, [1]);
    inSync(context, [1, 2]);
    change(context, "min.insync.replicas", "1");
    inSync(context, [1]);
    apply(context, fencing(context, context.image.brokers().get(1)!));
    assert.equal(partitionOf(context).leader, -1);
    assert.equal(apply(context, missingElections(context)), 0);
    change(context, "unclean.leader.election.enable", "true");
    assert.equal(apply(context, missingElections(context)), 1);
    const { leader, isr, leaderRecoveryState } = partitionOf(context);
    assert.deepEqual([leader, isr, leaderRecoveryState], [2, [2], 1]);
  });

  test("don't elect a replica that was eligible under a different min.insync.replicas", () => {
    const context = stage([[1, 2]], [1, 2, 3]);
    inSync(context, [1]);
    assert.deepEqual(partitionOf(context).eligibleLeaderReplicas, [2]);
    change(context, "min.insync.replicas", "1");
    assert.deepEqual(partitionOf(context).eligibleLeaderReplicas, []);
    change(context, "min.insync.replicas", "2");
    apply(context, fencing(context, context.image.brokers().get(1)!));
    assert.deepEqual([partitionOf(context).leader, partitionOf(context).isr], [-1, []]);
    change(context, "min.insync.replicas", "1");
    assert.deepEqual(partitionOf(context).eligibleLeaderReplicas, [1], "nothing is acknowledged");
  });
});
