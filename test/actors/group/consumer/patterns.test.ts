// Pattern subscriptions in consumer groups, which the coordinator resolves.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { GROUP, GroupStage, Member } from "./stage.ts";

function byPattern(stage: GroupStage, memberId: string, subscribedTopicRegex: string): Member {
  return new Member(stage, memberId, { subscribedTopicNames: null, subscribedTopicRegex });
}

describe("a pattern subscription", () => {
  it("matches whole topic names", () => {
    const stage = new GroupStage({ topics: { "a-1": 1, "a-2": 1, b: 1, "x-a-1": 1 } });
    const member = byPattern(stage, "m", "a-\\d");
    member.join();
    assert.deepEqual(member.owns("a-1", "a-2", "b", "x-a-1"), ["a-1-0", "a-2-0"]);
    const { members } = stage.answer("describeConsumerGroup", { groupId: GROUP });
    assert.equal(members[0]!.subscribedTopicRegex, "a-\\d");
  });

  it("picks up new topics at most every ten seconds", () => {
    const stage = new GroupStage({ topics: { a: 1 } });
    const member = byPattern(stage, "m", "a.*");
    member.join();
    stage.haveTopics({ a: 1, ab: 1 });
    stage.advance(5_000);
    member.beat();
    assert.deepEqual(member.owns("a", "ab"), ["a-0"]);
    stage.advance(5_001);
    member.beat();
    assert.deepEqual(member.owns("a", "ab"), ["a-0", "ab-0"]);
  });

  it("picks up new topics even after another member has added a different pattern", () => {
    const stage = new GroupStage({ topics: { a: 1, c: 1 } });
    const member = byPattern(stage, "m", "a.*");
    member.join();
    stage.haveTopics({ a: 1, ab: 1, c: 1 });
    byPattern(stage, "n", "c").join();
    stage.advance(10_001);
    member.beat();
    member.beat();
    assert.deepEqual(member.owns("a", "ab", "c"), ["a-0", "ab-0"]);
  });

  it("picks up new topics after the clock is set back", () => {
    const stage = new GroupStage({ topics: { a: 1 } });
    const member = byPattern(stage, "m", "a.*");
    member.join();
    stage.harness.clock.jumpWall(-3_600_000);
    stage.haveTopics({ a: 1, ab: 1 });
    stage.advance(10_001);
    member.beat();
    assert.deepEqual(member.owns("a", "ab"), ["a-0", "ab-0"]);
  });

  it("can be combined with topic names, and replaced", () => {
    const stage = new GroupStage({ topics: { a: 1, b: 1, c: 1 } });
    const member = byPattern(stage, "m", "a");
    member.join({ subscribedTopicNames: ["b"] });
    assert.deepEqual(member.owns("a", "b", "c"), ["a-0", "b-0"]);
    member.beat({ subscribedTopicRegex: "c" });
    member.beat();
    assert.deepEqual(member.owns("a", "b", "c"), ["b-0", "c-0"]);
    member.beat({ subscribedTopicRegex: "" });
    member.beat();
    assert.deepEqual(member.owns("a", "b", "c"), ["b-0"]);
  });

  it("is shared by members with the same pattern, including after a restart", () => {
    const stage = new GroupStage({ topics: { a1: 1, a2: 1 } });
    const m = byPattern(stage, "m", "a.");
    const n = byPattern(stage, "n", "a.");
    m.join();
    n.join();
    m.beat();
    m.beat();
    n.beat();
    assert.deepEqual([m.owns("a1", "a2"), n.owns("a1", "a2")], [["a1-0"], ["a2-0"]]);
    const again = new GroupStage({ topics: { a1: 1, a2: 1 }, records: stage.records() });
    const left = new Member(again, "n");
    left.epoch = n.epoch;
    assert.equal(left.leave().errorCode, ErrorCode.NONE);
    const rest = new Member(again, "m");
    rest.epoch = m.epoch;
    rest.owned = m.owned;
    rest.beat();
    assert.deepEqual(rest.owns("a1", "a2"), ["a1-0", "a2-0"]);
  });

  it("is fast for a pattern that causes catastrophic backtracking in other engines", () => {
    const stage = new GroupStage({ topics: { ["a".repeat(200)]: 1 } });
    const begun = performance.now();
    const reply = byPattern(stage, "m", "(a*)*b").join();
    assert.equal(reply.errorCode, ErrorCode.NONE);
    // A backtracking engine would never finish.
    assert.ok(performance.now() - begun < 30_000);
  });
});
