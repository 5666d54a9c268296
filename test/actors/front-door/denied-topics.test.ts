// Topic authorization where the request or response doesn't name the topic: acks=0 produce
// requests, fetch sessions, and subscription patterns.

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { ProduceRequest } from "../../../protocol/src/kafka/messages/00-produce.ts";
import { FetchRequest, FetchResponse } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from "../../../protocol/src/kafka/messages/68-consumer-group-heartbeat.ts";
import type { Authorizer } from "../../../src/security/authorizer.ts";
import { batch, fetched, produced, TestDoor, topicId, topicRecords } from "./test-door.ts";

const VERSION = 12;

/**
 * A front door with the topics `mine` and `theirs`, which denies everything on the names in
 * `refused`.
 */
function guarded(refused: Set<string>) {
  const authorizer: Authorizer = {
    allowsEverything: false,
    allows: (_asker, _operation, { name }) => !refused.has(name),
    allowsOnAny: () => true,
    ruleFor: () => "a test's rule",
  };
  const records = ["mine", "theirs", "__consumer_offsets"].flatMap((name) => topicRecords(name, 1));
  const door = new TestDoor({ authorizer, records });
  return { door, client: door.connect() };
}

describe("a producer with acks=0", () => {
  test("is disconnected if a topic is denied, after the other topics are written", () => {
    const { door, client } = guarded(new Set(["theirs"]));
    const partitionData = [{ index: 0, records: batch() }];
    const topicData = ["theirs", "mine"].map((name) => ({ name, partitionData }));
    client.send(ProduceRequest, VERSION, { acks: 0, timeoutMs: 1000, topicData });
    assert.equal(door.asked("produce").length, 1);
    door.answer("produce", produced());
    assert.equal(client.ended, "end");
    assert.match(door.refusals[0]!, /not authorized/);
  });

  test("stays connected if nothing is denied", () => {
    const { door, client } = guarded(new Set());
    const topicData = [{ name: "mine", partitionData: [{ index: 0, records: batch() }] }];
    client.send(ProduceRequest, VERSION, { acks: 0, timeoutMs: 1000, topicData });
    door.answer("produce", produced());
    assert.equal(client.ended, undefined);
    assert.ok(client.isSilent);
  });
});

describe("a fetch session", () => {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }];
  const patient = { maxWaitMs: 500, minBytes: 1, forgottenTopicsData: [] };

  test("keeps a denied topic, and serves it once it's allowed", () => {
    const refused = new Set(["theirs"]);
    const { door, client } = guarded(refused);
    const codes = () => {
      const { responses, sessionId } = client.take(FetchResponse, VERSION);
      const byTopic = responses.map((each) => [each.topic, each.partitions[0]!.errorCode]);
      return { sessionId, byTopic: Object.fromEntries(byTopic) as Record<string, number> };
    };
    const topics = ["mine", "theirs"].map((topic) => ({ topic, partitions }));
    client.send(FetchRequest, VERSION, { ...patient, sessionEpoch: 0, topics });
    door.answer("fetch", fetched());
    assert.ok(client.isSilent, "a denied topic doesn't prevent waiting for the others");
    door.advance(500);
    const { sessionId, byTopic } = codes();
    assert.deepEqual(byTopic, { mine: 0, theirs: ErrorCode.TOPIC_AUTHORIZATION_FAILED });

    const next = { ...patient, maxWaitMs: 0, sessionId, topics: [] };
    client.send(FetchRequest, VERSION, { ...next, sessionEpoch: 1 });
    while (door.asked("fetch").length > 0) door.answer("fetch", fetched());
    assert.deepEqual(codes().byTopic, { theirs: ErrorCode.TOPIC_AUTHORIZATION_FAILED });

    refused.clear();
    client.send(FetchRequest, VERSION, { ...next, sessionEpoch: 2 });
    while (door.asked("fetch").length > 0) door.answer("fetch", fetched({ records: batch() }));
    assert.deepEqual(codes().byTopic, { theirs: 0 });
  });

  test("reports a deleted topic as unknown instead of denied", () => {
    const { door, client } = guarded(new Set(["theirs", ""]));
    const version = 13;
    const topics = [{ topicId: topicId("mine"), partitions }];
    client.send(FetchRequest, version, { ...patient, maxWaitMs: 0, sessionEpoch: 0, topics });
    door.answer("fetch", fetched());
    const { sessionId } = client.take(FetchResponse, version);
    door.change({ kind: "RemoveTopicRecord", value: { topicId: topicId("mine") } });
    client.send(FetchRequest, version, { ...patient, sessionId, sessionEpoch: 1, topics: [] });
    const { responses } = client.take(FetchResponse, version);
    assert.equal(responses[0]!.partitions[0]!.errorCode, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });
});

describe("a subscription by pattern", () => {
  test("hides the matched topics that the client can't describe", () => {
    const { door, client } = guarded(new Set(["theirs"]));
    const value = { name: "group.version", featureLevel: 1 };
    door.change({ kind: "FeatureLevelRecord", value });
    const subscribedTopicRegex = ".*";
    const body = { groupId: "g", memberId: "m", memberEpoch: 0, subscribedTopicRegex };
    client.send(ConsumerGroupHeartbeatRequest, 1, { ...body, topicPartitions: [] });
    const judged = () => door.asked("consumerHeartbeat")[0]!.args["judged"];
    assert.deepEqual(judged(), { names: [], hidden: [] });
    const names = ["mine", "theirs"];
    door.answer("consumerHeartbeat", { refused: 29, matched: names });
    assert.deepEqual(judged(), { names, hidden: ["theirs"] });
    const reply = { errorCode: 0, errorMessage: null, memberId: "m", memberEpoch: 1 };
    door.answer("consumerHeartbeat", { ...reply, heartbeatIntervalMs: 5000, assignment: null });
    assert.equal(client.take(ConsumerGroupHeartbeatResponse, 1).memberEpoch, 1);
  });
});
