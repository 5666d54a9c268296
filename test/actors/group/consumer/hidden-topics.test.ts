// Pattern subscriptions with ACLs: the group returns the matching topics, and the front door
// reports which are hidden.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { inspect } from "node:util";
import type {
  ConsumerHeartbeatArgs,
  ConsumerHeartbeatReply,
  Refused,
} from "../../../../src/actors/group/messages.ts";
import { isRefused } from "../../../../src/actors/group/messages.ts";
import { ClassicClient, GroupStage, Member } from "./stage.ts";

/**
 * Sends a heartbeat like a front door whose client can't see `hidden`. Returns the number of
 * retries.
 */
function beat(member: Member, args: ConsumerHeartbeatArgs, hidden: readonly string[]): number {
  let judged: ConsumerHeartbeatArgs["judged"] = { names: [], hidden: [] };
  for (let verdicts = 0; ; verdicts++) {
    const reply: ConsumerHeartbeatReply | Refused = member.stage.ask("consumerHeartbeat", {
      ...args,
      judged,
    }).value!;
    if (!isRefused(reply)) {
      member.take(reply);
      return verdicts;
    }
    assert.ok(reply.matched, inspect(reply));
    judged = {
      names: reply.matched,
      hidden: reply.matched.filter((name) => hidden.includes(name)),
    };
  }
}

describe("a pattern from a client that can't see all topics", () => {
  it("matches only the authorized topics", () => {
    const stage = new GroupStage({ topics: { a1: 1, a2: 1, b: 1 } });
    const subscribedTopicRegex = "a.";
    const member = new Member(stage, "m", { subscribedTopicNames: null, subscribedTopicRegex });
    assert.equal(beat(member, member.joinArgs(), ["a2"]), 1);
    assert.deepEqual(member.owns("a1", "a2"), ["a1-0"]);
    assert.equal(beat(member, member.args(), ["a2"]), 0, "no pattern needs resolving");
  });

  it("matches only authorized new topics, even if a classic member's request comes first", () => {
    const stage = new GroupStage({ topics: { a1: 1 } });
    const subscribedTopicRegex = "a.";
    const member = new Member(stage, "m", { subscribedTopicNames: null, subscribedTopicRegex });
    beat(member, member.joinArgs(), []);
    stage.haveTopics({ a1: 1, a2: 1, a3: 1 });
    stage.advance(10_001);
    // A classic join carries no authorization result.
    new ClassicClient(stage, []).join();
    assert.equal(beat(member, member.args({ topicPartitions: member.listed }), ["a2"]), 1);
    assert.deepEqual(member.owns("a1", "a2", "a3"), ["a1-0", "a3-0"]);
  });
});
