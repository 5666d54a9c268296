// Static members of consumer groups (KIP-345, KIP-848) can leave temporarily and return as a new
// process.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { GROUP, GroupStage, Member } from "./stage.ts";

function staticMember(stage: GroupStage, memberId: string, instanceId: string): Member {
  return new Member(stage, memberId, { subscribedTopicNames: ["t"], instanceId });
}

describe("a static member", () => {
  it("keeps its assignment across a temporary leave", () => {
    const stage = new GroupStage({ topics: { t: 2 } });
    const a = staticMember(stage, "a", "one");
    a.join();
    assert.equal(a.leave(-2).memberEpoch, -2);
    const again = staticMember(stage, "a2", "one");
    assert.equal(again.join().memberEpoch, 2);
    assert.deepEqual(again.owns("t"), ["t-0", "t-1"]);
    const { members } = stage.answer("describeConsumerGroup", { groupId: GROUP });
    assert.deepEqual(
      members.map(({ memberId }) => memberId),
      ["a2"],
    );
    assert.equal(a.beat().errorCode, ErrorCode.FENCED_INSTANCE_ID);
  });

  it("can't be replaced while it's active", () => {
    const stage = new GroupStage({ topics: { t: 2 } });
    staticMember(stage, "a", "one").join();
    const reply = staticMember(stage, "b", "one").join();
    assert.equal(reply.errorCode, ErrorCode.UNRELEASED_INSTANCE_ID);
  });

  it("can return with the same member ID", () => {
    const stage = new GroupStage({ topics: { t: 2 } });
    const a = staticMember(stage, "a", "one");
    a.join();
    a.leave(-2);
    assert.equal(a.join().errorCode, ErrorCode.NONE);
    assert.deepEqual(a.owns("t"), ["t-0", "t-1"]);
  });

  it("loses its assignment if it stays away for longer than its session", () => {
    const stage = new GroupStage({ topics: { t: 2 } });
    const a = staticMember(stage, "a", "one");
    const b = staticMember(stage, "b", "two");
    a.join();
    b.join();
    a.beat();
    a.beat();
    b.beat();
    a.leave(-2);
    for (let i = 0; i < 5; i++) {
      stage.advance(10_000);
      b.beat();
    }
    assert.equal(b.owns("t").length, 2);
  });

  it("leaves permanently with epoch -1", () => {
    const stage = new GroupStage({ topics: { t: 2 } });
    const a = staticMember(stage, "a", "one");
    a.join();
    assert.equal(a.leave(-1).errorCode, ErrorCode.NONE);
    assert.deepEqual(stage.answer("describeConsumerGroup", { groupId: GROUP }).members, []);
  });

  it("gets UNKNOWN_MEMBER_ID for an unknown instance ID, and FENCED_INSTANCE_ID for another member's", () => {
    const stage = new GroupStage({ topics: { t: 2 } });
    const a = staticMember(stage, "a", "one");
    a.join();
    const stranger = staticMember(stage, "a", "two");
    const epoch = { memberEpoch: 1 };
    assert.equal(stranger.send(stranger.args(epoch)).errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
    const thief = staticMember(stage, "b", "one");
    assert.equal(thief.send(thief.args(epoch)).errorCode, ErrorCode.FENCED_INSTANCE_ID);
    assert.equal(thief.leave(-2).errorCode, ErrorCode.FENCED_INSTANCE_ID);
  });
});
