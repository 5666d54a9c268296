// Tests the shared coordinator building blocks with a coordinator that has nothing to do with
// groups.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { success } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { refTo } from "../../../src/runtime/actor.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import { ActorHarness } from "../../support/actor-harness.ts";
import { leader, topicConfig } from "../partition/stage.ts";
import type { CountingProtocol } from "./counting-coordinator.ts";
import { countingCoordinator, countingCoordinatorActor } from "./counting-coordinator.ts";
import { partition, withPartition } from "./stage.ts";

const kinds = [countingCoordinatorActor];

/** Adds to a counter, or reads it if `by` is 0. */
function add(harness: ActorHarness, id: string, by: number) {
  return harness.ask(countingCoordinator, "add", { id, by });
}

const counted = (count: number) => ({ errorCode: ErrorCode.NONE, count });
const refused = (errorCode: ErrorCode) => ({ errorCode, count: 0 });

test("restores the latest acknowledged value of each ID after a restart", () => {
  const disk = memoryDisk();
  const first = withPartition("__counts", kinds, disk);
  first.spawn(countingCoordinatorActor, "0", { partition });
  for (let i = 1; i <= 100; i++) {
    assert.deepEqual(add(first, `id ${i % 3}`, 2).value, counted(2 * Math.ceil(i / 3)));
  }
  const later = withPartition("__counts", kinds, disk, true);
  later.spawn(countingCoordinatorActor, "0", { partition });
  const loading = refused(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  assert.deepEqual(add(later, "id 1", 0).value, loading);
  later.disk.open();
  later.advance(20);
  const counts = ["id 0", "id 1", "id 2", "id 3"].map((id) => add(later, id, 0).value.count);
  assert.deepEqual(counts, [66, 68, 66, 0]);
});

test("doesn't wait for records that a newly elected follower is still truncating", () => {
  const harness = withPartition("__counts", kinds, memoryDisk(), false, [["replicator", "0"]]);
  harness.spawn(countingCoordinatorActor, "0", { partition });
  assert.deepEqual([add(harness, "a", 1).value, add(harness, "a", 1).value].at(-1), counted(2));
  const config = topicConfig({ "cleanup.policy": "compact" });
  const follower = { leads: false as const, leaderEpoch: 1, leaderId: 2, isInSync: true };
  harness.tell(partition, "configure", { config, role: follower });
  harness.disk.hold(() => true);
  const truncation = harness.ask(partition, "truncate", {
    leaderEpoch: 1,
    at: { endOffset: 2, lastEpoch: 0 },
    divergingEpoch: { epoch: 0, endOffset: 1 },
    startAt: null,
  });
  harness.tell(partition, "configure", { config, role: leader(2) });
  harness.spawn(countingCoordinatorActor, "1", { partition });
  const elected = refTo<CountingProtocol>(countingCoordinatorActor.kind, "1");
  const count = () => harness.ask(elected, "add", { id: "a", by: 0 }).value;
  assert.deepEqual(count(), refused(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
  assert.equal(truncation.answered, false);
  harness.disk.open();
  harness.answer("writeCheckpoints", success(null));
  harness.advance(1_000);
  assert.deepEqual(count(), counted(1));
});

/** Uses a puppet partition with an empty log, which answers writes when the test says so. */
function withPuppet(): ActorHarness {
  const harness = new ActorHarness({ kinds, puppets: [["partition", partition.key]] });
  harness.spawn(countingCoordinatorActor, "0", { partition });
  harness.answer("listOffset", { errorCode: ErrorCode.NONE, offset: 0 });
  harness.answer("opened", success({ logEndOffset: 0 }));
  return harness;
}

function answerWrite(harness: ActorHarness, errorCode: ErrorCode): void {
  harness.answer("produce", { errorCode, baseOffset: 0, logAppendTimeMs: -1 });
}

test("applies a change immediately, and replies once it's durable", () => {
  const harness = withPuppet();
  const asked = [add(harness, "a", 1), add(harness, "a", 1), add(harness, "a", 0)];
  assert.deepEqual(
    asked.map(({ answered }) => answered),
    [false, false, false],
  );
  answerWrite(harness, ErrorCode.NONE);
  assert.deepEqual([asked[0]!.value, asked[1]!.answered], [counted(1), false]);
  answerWrite(harness, ErrorCode.NONE);
  assert.deepEqual([asked[1]!.value, asked[2]!.value], [counted(2), counted(2)]);
});

test("rolls back a rejected change and all that depend on it", () => {
  const harness = withPuppet();
  const asked = [add(harness, "a", 1), add(harness, "a", 2), add(harness, "a", 4)];
  const reader = add(harness, "a", 0);
  answerWrite(harness, ErrorCode.NONE);
  answerWrite(harness, ErrorCode.NOT_ENOUGH_REPLICAS);
  const gone = refused(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  assert.deepEqual([asked[0]!.value, asked[1]!.value, asked[2]!.value], [counted(1), gone, gone]);
  assert.deepEqual(reader.value, gone, "the read saw a change that was rolled back");
  assert.deepEqual(add(harness, "a", 0).value, counted(1));
});
