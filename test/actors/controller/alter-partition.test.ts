// How the controller validates the ISR changes that leaders request.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { planAlterPartition } from "../../../src/actors/controller/operations/alter-partition.ts";
import { planCreateTopics } from "../../../src/actors/controller/operations/create-topics.ts";
import type { PlanContext } from "../../../src/actors/controller/plan.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { fits } from "../../../src/actors/controller/shape.ts";
import { operations } from "../../../src/actors/controller/operations/index.ts";
import { execute, contextOf, idOf } from "./plan-context.ts";

type Members = readonly (readonly [brokerId: number, brokerEpoch: number])[];

/**
 * A topic with two partitions on three brokers, all at epoch 1. Broker 1 leads the first partition.
 */
function stage(): PlanContext {
  const context = contextOf({}, [1, 2, 3]);
  const assignments = [
    { index: 0, brokerIds: [1, 2, 3] },
    { index: 1, brokerIds: [1, 3, 2] },
  ];
  const topic = { name: "a", partitionCount: -1, replicationFactor: -1, assignments, configs: [] };
  execute(context.image, planCreateTopics(context, [topic]));
  return context;
}

function alteration(members: Members, others: object = {}) {
  const newIsr = members.map(([brokerId, brokerEpoch]) => ({ brokerId, brokerEpoch }));
  const { topicId } = stage().image.topicByName("a")!;
  return { topicId, index: 0, leaderEpoch: 0, partitionEpoch: 0, newIsr, ...others };
}

function alter(context: PlanContext, ...partitions: ReturnType<typeof alteration>[]) {
  const request = { brokerId: 1, brokerEpoch: 1, partitions };
  assert.ok(fits(request, operations.alterPartition.message));
  return execute(context.image, planAlterPartition(context, request));
}

const whole: Members = [
  [1, 1],
  [2, 1],
  [3, 1],
];

describe("AlterPartition", () => {
  test("changes several partitions at once, each checked against its own epoch", () => {
    const context = stage();
    const shrunk = whole.slice(0, 2);
    const { errorCode, partitions } = alter(
      context,
      alteration(shrunk),
      alteration([[1, 1]], { index: 1 }),
    );
    assert.equal(errorCode, ErrorCode.NONE);
    const answered = partitions.map((each) => [each.errorCode, each.partitionEpoch, each.isr]);
    assert.deepEqual(answered, [
      [ErrorCode.NONE, 1, [1, 2]],
      [ErrorCode.NONE, 1, [1]],
    ]);
    const [first] = context.image.topicByName("a")!.partitions;
    assert.deepEqual([first!.isr, first!.leader, first!.leaderEpoch], [[1, 2], 1, 0]);
    const again = alter(context, alteration(whole));
    assert.equal(again.partitions[0]!.errorCode, ErrorCode.INVALID_UPDATE_VERSION);
    const next = alter(context, alteration(whole, { partitionEpoch: 1 }));
    assert.deepEqual(next.partitions[0]!.isr, [1, 2, 3]);
  });

  test("rejects invalid changes with Kafka's error codes and changes nothing", () => {
    const cases: readonly (readonly [keyof typeof ErrorCode, Members, object?])[] = [
      ["UNKNOWN_TOPIC_ID", whole, { topicId: idOf(99) }],
      ["UNKNOWN_TOPIC_OR_PARTITION", whole, { index: 7 }],
      ["UNKNOWN_TOPIC_OR_PARTITION", whole, { index: -1 }],
      ["NOT_CONTROLLER", whole, { leaderEpoch: 1 }],
      ["NOT_CONTROLLER", whole, { partitionEpoch: 1 }],
      ["FENCED_LEADER_EPOCH", whole, { leaderEpoch: -1 }],
      ["INVALID_UPDATE_VERSION", whole, { partitionEpoch: -1 }],
      ["INVALID_REQUEST", []],
      ["INVALID_REQUEST", [[2, 1]]],
      ["INVALID_REQUEST", [...whole, [2, 1]]],
      ["INVALID_REQUEST", [...whole, [4, 1]]],
      ["INELIGIBLE_REPLICA", [whole[0]!, [2, 7]]],
    ];
    for (const [code, members, others] of cases) {
      const context = stage();
      const { partitions } = alter(context, alteration(members, others));
      const label = JSON.stringify([members, others]);
      assert.equal(partitions[0]!.errorCode, ErrorCode[code], `${code}: ${label}`);
      assert.equal(context.image.topicByName("a")!.partitions[0]!.partitionEpoch, 0);
    }
  });

  test("requires a broker epoch only for replicas that join the ISR", () => {
    const context = stage();
    const unknownEpochs: Members = [
      [1, -1],
      [2, -1],
    ];
    assert.equal(
      alter(context, alteration(unknownEpochs)).partitions[0]!.errorCode,
      ErrorCode.NONE,
    );
    const joining = alteration([...unknownEpochs, [3, -1]], { partitionEpoch: 1 });
    const refused = alter(context, joining).partitions[0]!;
    assert.equal(refused.errorCode, ErrorCode.INELIGIBLE_REPLICA);
  });

  test("doesn't readmit a replica whose directory has failed", () => {
    const context = stage();
    const { image } = context;
    const broker = { ...image.brokers().get(3)!, logDirs: [idOf(7)], isMigratingZkBroker: false };
    assert.equal(alter(context, alteration(whole.slice(0, 2))).partitions[0]!.errorCode, 0);
    execute(image, { records: [{ kind: "RegisterBrokerRecord", value: broker }], results: null });
    const refused = alter(context, alteration(whole, { partitionEpoch: 1 })).partitions[0]!;
    assert.equal(refused.errorCode, ErrorCode.INELIGIBLE_REPLICA);
  });

  test("accepts a change only from the leader's current incarnation, and only once per partition", () => {
    const context = stage();
    const ask = (brokerId: number, brokerEpoch: number, partitions = [alteration(whole)]) =>
      planAlterPartition(context, { brokerId, brokerEpoch, partitions }).results;
    assert.equal(ask(2, 1).partitions[0]!.errorCode, ErrorCode.INVALID_REQUEST);
    assert.equal(ask(1, 2).errorCode, ErrorCode.STALE_BROKER_EPOCH);
    assert.equal(ask(1, 2).partitions[0]!.errorCode, ErrorCode.STALE_BROKER_EPOCH);
    const twice = ask(1, 1, [alteration([[1, 1]]), alteration(whole)]);
    assert.deepEqual(
      twice.partitions.map(({ errorCode }) => errorCode),
      [ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_REQUEST],
    );
  });
});
