// A group consumer's commits during a rebalance.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClientError } from "../../src/client-error.ts";
import { CoordinatorLink } from "../../src/group/coordinator-link.ts";
import { GroupOffsets } from "../../src/group/group-offsets.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { Stage } from "../stage.ts";

/** `generations` holds the member's generation at each attempt. */
function committed(codes: readonly number[], generations: readonly number[]): string {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("t", 1);
  const found = { nodeId: 1, ...broker.address, errorCode: 0, errorMessage: null };
  broker.others.set("FindCoordinator", () => ({ coordinators: [{ key: "g", ...found }] }));
  broker.served.set(8, [2, 8]);
  const [answers, identities] = [[...codes], [...generations]];
  broker.others.set("OffsetCommit", () => {
    const errorCode = answers.shift() ?? ErrorCode.NONE;
    return { topics: [{ name: "t", partitions: [{ partitionIndex: 0, errorCode }] }] };
  });
  const cluster = stage.cluster(broker);
  const offsets = new GroupOffsets(cluster, new CoordinatorLink(cluster, "g"), "g");
  const identity = () => {
    const generationId = (identities.length > 1 ? identities.shift() : identities[0])!;
    return { memberId: "m", generationId, groupInstanceId: null };
  };
  let end: string | undefined;
  const done = (failure: ClientError | undefined) => (end = failure?.code ?? "done");
  const how = { persistent: true, identity, refused: () => {} };
  offsets.commit([{ topic: "t", partition: 0, offset: 5 }], how, done);
  stage.until(() => end !== undefined, 5_000);
  return end!;
}

const { ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS } = ErrorCode;

test("a member that keeps the partition commits once the rebalance ends", () => {
  assert.equal(committed([REBALANCE_IN_PROGRESS, REBALANCE_IN_PROGRESS], [2]), "done");
  assert.equal(committed([ILLEGAL_GENERATION], [1, 2]), "done");
});

test("a member that lost the partition fails to commit", () => {
  const refusals = Array.from({ length: 9 }, () => ILLEGAL_GENERATION);
  assert.equal(committed(refusals, [1]), "ILLEGAL_GENERATION");
});
