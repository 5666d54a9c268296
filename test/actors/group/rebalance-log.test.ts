// The events that a group reports to the node's history: why a rebalance started, which members
// changed, and which were slow.

import assert from "node:assert/strict";
import { test } from "node:test";
import type {
  GroupAssigned,
  HistoryEvent,
  RebalanceOver,
} from "../../../protocol/src/kafka/history-event.ts";
import { GroupStage as ConsumerStage, Member } from "./consumer/stage.ts";
import { GroupStage } from "./stage.ts";

const lastOf = (stage: GroupStage): RebalanceOver => {
  const last = stage.historyEvents().at(-1)!;
  assert.equal(last.what, "shared");
  return last as RebalanceOver;
};

const assignmentsOf = ({ harness }: GroupStage | ConsumerStage) =>
  harness.heard.flatMap(({ message, args }) =>
    message === "assigned" ? (args as GroupAssigned) : [],
  );

const slow = { sessionTimeoutMs: 60_000 };

test("names the slowest member, and reports when half of the members had rejoined", () => {
  const stage = new GroupStage();
  const members = stage.stable(4, slow);
  const [first, second, third, late] = members;
  stage.join({ ...slow, clientId: "new" });
  for (const { memberId } of [first!, second!, third!]) {
    stage.advance(100);
    stage.join({ ...slow, memberId });
  }
  stage.advance(5_000);
  const leads = stage.join({ ...slow, memberId: late!.memberId }).value;
  const leader = [first!, second!, third!, late!].find(({ memberId }) => memberId === leads.leader);
  stage.sync({ ...leader!, generationId: leads.generationId }, {});
  const { halfMs, last, members: count, changes, tookMs } = lastOf(stage);
  assert.deepEqual([count, halfMs, tookMs], [5, 200, 5_300]);
  assert.deepEqual(
    last.map(({ member, afterMs }) => [member, afterMs]),
    [
      [late!.memberId, 5_300],
      [third!.memberId, 300],
      [second!.memberId, 200],
    ],
  );
  assert.deepEqual(
    changes.map(({ client, did }) => [client, did]),
    [["new", "joined"]],
  );
});

test("names a member that was removed for not rejoining in time", () => {
  const stage = new GroupStage();
  const [leader, missing] = stage.stable(2, slow);
  stage.join({ ...slow, memberId: leader!.memberId });
  stage.advance(30_000);
  const { generationId } = leader!;
  stage.sync({ ...leader!, generationId: generationId + 1 }, {});
  const { changes, members, tookMs } = lastOf(stage);
  assert.deepEqual([members, tookMs], [1, 30_000]);
  assert.deepEqual(
    changes.map(({ member, did }) => [member, did]),
    [[missing!.memberId, "late"]],
  );
});

test("reports a finished rebalance with no members when the last one leaves", () => {
  const stage = new GroupStage();
  const [only] = stage.stable(1);
  stage.leave({ memberId: only!.memberId, groupInstanceId: null, reason: "closed" });
  const [began, over] = stage.historyEvents().slice(-2);
  assert.equal(began!.what === "rebalance" && began!.reason, "closed");
  assert.equal(over!.what === "shared" && over!.members, 0);
});

test("a consumer group's rebalance finishes when the last member reaches its target", () => {
  const stage = new ConsumerStage({ topics: { t: 2 } });
  const historyEvents = () =>
    stage.harness.heard
      .filter(({ message }) => message === "noted")
      .flatMap(({ args }) => args["events"] as readonly HistoryEvent[]);
  const [a, b] = ["a", "b"].map((id) => new Member(stage, id, { subscribedTopicNames: ["t"] }));
  a!.join();
  assert.deepEqual(
    historyEvents().map(({ what }) => what),
    ["rebalance", "shared"],
  );
  b!.join();
  stage.advance(2_000);
  assert.equal(historyEvents().length, 3, "a hasn't revoked b's partition yet");
  a!.beat();
  a!.beat();
  stage.advance(1_000);
  b!.beat();
  const over = historyEvents().at(-1)!;
  assert.ok(over.what === "shared");
  assert.deepEqual([over.members, over.tookMs, over.generation], [2, 3_000, 3]);
  assert.equal(over.last[0]?.member, "b");
});

test("records a consumer group's assignment once every member has reached it", () => {
  const stage = new ConsumerStage({ topics: { t: 4 } });
  const [a, b] = ["a", "b"].map((id) => new Member(stage, id, { subscribedTopicNames: ["t"] }));
  a!.join();
  b!.join();
  stage.advance(2_000);
  for (const member of [a!, a!, b!]) member.beat();
  const recorded = assignmentsOf(stage).map(({ members }) =>
    members!.map(({ member, topics }) => `${member} ${topics[0]!.topic}:${topics[0]!.partitions}`),
  );
  assert.deepEqual(recorded, [["a t:0-3"], ["a t:0-1", "b t:2-3"]]);
});

test("records a classic group's members even if their assignment can't be parsed", () => {
  const stage = new GroupStage();
  const [only] = stage.stable(1);
  const [{ members, generation }] = assignmentsOf(stage) as [GroupAssigned];
  assert.equal(generation, only!.generationId);
  assert.deepEqual(
    members!.map(({ member, topics }) => [member, topics]),
    [[only!.memberId, []]],
  );
});

test("marks an assignment that is too large to record", () => {
  const longNames = new GroupStage();
  longNames.stable(2, { clientId: "x".repeat(20_000) });
  assert.deepEqual(
    assignmentsOf(longNames).map(({ members }) => members?.length),
    [1, undefined],
  );
  const manyPartitions = new ConsumerStage({ topics: { t: 20_001 } });
  new Member(manyPartitions, "a", { subscribedTopicNames: ["t"] }).join();
  assert.equal(assignmentsOf(manyPartitions)[0]!.members, null);
});
