import assert from "node:assert/strict";
import { test } from "node:test";
import type { FrontDesk } from "../../../src/actors/front-door/front-desk.ts";
import { findPartition } from "../../../src/actors/front-door/lookup.ts";
import type { RequestContext } from "../../../src/actors/front-door/request-context.ts";
import { Standing } from "../../../src/actors/front-door/standing.ts";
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
  const standing = new Standing({
    image: imageOf(level, brokers),
    config: { quorum: { listen: listens ? { host: "here", port: 1 } : null } },
    environment: { standstills: () => standstills },
    out: { run: (routine: Routine<void>) => void questions.push(routine) },
  } as unknown as FrontDesk);
  assert.equal(standing.isSure, true);
  standstills = 1;
  const { isSure } = standing;
  assert.equal(standing.isSure, isSure, "asked again");
  return { standing, isSure, questions };
}

/** What a request waits for; undefined if it doesn't wait. */
function requestOf(
  standing: Standing,
): Extract<Effect, { effect: "signal" }>["signal"] | undefined {
  const waits = standing.awaitAnswer().next();
  if (waits.done === true) return undefined;
  assert.ok(waits.value.effect === "signal");
  return waits.value.signal;
}

test("after a standstill a node of a cluster asks, once, whether it still leads", () => {
  const { isSure, questions } = afterStandstill({});
  assert.deepEqual([isSure, questions.length], [false, 1]);
});

test("a node that doesn't listen for others doesn't ask", () => {
  const { isSure, questions } = afterStandstill({ listens: false });
  assert.deepEqual([isSure, questions.length], [true, 0]);
});

test("the only registered broker doesn't ask, even if it listens for others", () => {
  const { isSure, questions } = afterStandstill({ brokers: 1 });
  assert.deepEqual([isSure, questions.length], [true, 0]);
});

test("nodes of 0.1.0 could not answer, and have no replicas of what it leads", () => {
  const { isSure, questions } = afterStandstill({ level: 1 });
  assert.deepEqual([isSure, questions.length], [true, 0]);
});

test("requests wait until it is sure", () => {
  const { standing, questions } = afterStandstill({});
  const request = requestOf(standing);
  assert.equal(questions[0]!.next().done, false);
  assert.equal(request?.fired, false);
  questions[0]!.next(success({ errorCode: 0 }));
  assert.equal(request?.fired, true);
  assert.equal(standing.isSure, true);
});

test("when the controller is silent, only partitions with replicas elsewhere are refused", () => {
  const { standing, questions } = afterStandstill({});
  const request = requestOf(standing);
  questions[0]!.next();
  questions[0]!.next(failure("timeout", "the controller is gone"));
  assert.equal(request?.fired, true);
  assert.equal(standing.isSure, false);
  assert.equal(requestOf(standing), undefined, "later requests don't wait");
  const only = { leader: 1, replicas: [1] };
  const partitions = [only, { leader: 1, replicas: [1, 2, 3] }];
  const context = { desk: { nodeId: 1, standing } } as unknown as RequestContext;
  const find = (index: number) =>
    findPartition(context, { partitions } as unknown as TopicState, index);
  assert.deepEqual([find(0), find(1)], [only, ErrorCode.NOT_LEADER_OR_FOLLOWER]);
});
