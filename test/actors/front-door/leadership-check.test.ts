import assert from "node:assert/strict";
import { test } from "node:test";
import type { FrontDoorServices } from "../../../src/actors/front-door/services.ts";
import { findPartition } from "../../../src/actors/front-door/ask-partition.ts";
import type { RequestContext } from "../../../src/actors/front-door/request-context.ts";
import { LeadershipCheck } from "../../../src/actors/front-door/leadership-check.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { GOFKA_VERSION } from "../../../src/metadata/features.ts";
import { MetadataImage } from "../../../src/metadata/image.ts";
import type { TopicState } from "../../../src/metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Effect, Routine } from "../../../src/runtime/routine.ts";

function imageOf(level: number, brokers: number): MetadataImage {
  const image = new MetadataImage();
  const value = { name: GOFKA_VERSION, featureLevel: level };
  if (level > 1) image.advance({ records: [{ kind: "FeatureLevelRecord", value }], lastOffset: 1 });
  for (let brokerId = 1; brokerId <= brokers; brokerId++) {
    const broker = {
      ...{ brokerId, incarnationId: ZERO_UUID, brokerEpoch: brokerId, rack: null, fenced: false },
      ...{ endPoints: [], features: [], logDirs: [], cordonedLogDirs: null },
      ...{ isMigratingZkBroker: false, inControlledShutdown: false },
    };
    const records = [{ kind: "RegisterBrokerRecord" as const, value: broker }];
    image.advance({ records, lastOffset: 1 + brokerId });
  }
  return image;
}

/** Node 1 after a standstill. */
function afterStandstill({ level = 2, brokers = 3, listens = true }) {
  let standstills = 0;
  const questions: Routine<void>[] = [];
  const leadership = new LeadershipCheck({
    image: imageOf(level, brokers),
    config: { quorum: { listen: listens ? { host: "here", port: 1 } : null } },
    environment: { standstills: () => standstills },
    out: { run: (routine: Routine<void>) => void questions.push(routine) },
  } as unknown as FrontDoorServices);
  assert.equal(leadership.isConfirmed, true);
  standstills = 1;
  const { isConfirmed } = leadership;
  assert.equal(leadership.isConfirmed, isConfirmed, "asked again");
  return { leadership, isConfirmed, questions };
}

/** The signal that a request waits for, or undefined if it doesn't wait. */
function requestOf(
  leadership: LeadershipCheck,
): Extract<Effect, { effect: "signal" }>["signal"] | undefined {
  const waits = leadership.awaitConfirmation().next();
  if (waits.done === true) return undefined;
  assert.ok(waits.value.effect === "signal");
  return waits.value.signal;
}

test("a cluster node checks its leadership once after a standstill", () => {
  const { isConfirmed, questions } = afterStandstill({});
  assert.deepEqual([isConfirmed, questions.length], [false, 1]);
});

test("a node without a quorum listener skips the check", () => {
  const { isConfirmed, questions } = afterStandstill({ listens: false });
  assert.deepEqual([isConfirmed, questions.length], [true, 0]);
});

test("the only registered broker skips the check, even with a quorum listener", () => {
  const { isConfirmed, questions } = afterStandstill({ brokers: 1 });
  assert.deepEqual([isConfirmed, questions.length], [true, 0]);
});

test("a cluster at the feature level of 0.1.0 skips the check", () => {
  const { isConfirmed, questions } = afterStandstill({ level: 1 });
  assert.deepEqual([isConfirmed, questions.length], [true, 0]);
});

test("requests wait until leadership is confirmed", () => {
  const { leadership, questions } = afterStandstill({});
  const request = requestOf(leadership);
  assert.equal(questions[0]!.next().done, false);
  assert.equal(request?.fired, false);
  questions[0]!.next(success({ errorCode: 0 }));
  assert.equal(request?.fired, true);
  assert.equal(leadership.isConfirmed, true);
});

test("only replicated partitions are rejected when the controller doesn't reply", () => {
  const { leadership, questions } = afterStandstill({});
  const request = requestOf(leadership);
  questions[0]!.next();
  questions[0]!.next(failure("timeout", "the controller is gone"));
  assert.equal(request?.fired, true);
  assert.equal(leadership.isConfirmed, false);
  assert.equal(requestOf(leadership), undefined, "later requests don't wait");
  const only = { leader: 1, replicas: [1] };
  const partitions = [only, { leader: 1, replicas: [1, 2, 3] }];
  const context = { services: { nodeId: 1, leadership } } as unknown as RequestContext;
  const find = (index: number) =>
    findPartition(context, { partitions } as unknown as TopicState, index);
  assert.deepEqual([find(0), find(1)], [only, ErrorCode.NOT_LEADER_OR_FOLLOWER]);
});
