// Controller requests wait for an election to finish, up to their own timeout.

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { createTopics } from "../../../src/actors/front-door/handlers/topics.ts";
import { outcomeUnknown } from "../../../src/actors/controller/operation.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from "../../../protocol/src/kafka/messages/19-create-topics.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../../protocol/src/kafka/messages/22-init-producer-id.ts";
import {
  AlterConfigsRequest,
  AlterConfigsResponse,
} from "../../../protocol/src/kafka/messages/33-alter-configs.ts";
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from "../../../protocol/src/kafka/messages/43-elect-leaders.ts";
import { TestDoor, topicId } from "./test-door.ts";

const [, version] = createTopics.versions;
const asked = {
  topics: [{ name: "n", numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
  timeoutMs: 5_000,
};

function replyWith(errorCode: ErrorCode) {
  const topic = { name: "n", topicId: topicId("n"), partitionCount: 1, replicationFactor: 1 };
  return { results: [{ ...topic, errorCode, errorMessage: null }] };
}

describe("without a controller", () => {
  test("retries a request until a controller is elected", () => {
    const door = new TestDoor();
    const client = door.connect();
    client.send(CreateTopicsRequest, version, asked);
    for (let refusals = 0; refusals < 20; refusals++) {
      door.answer("createTopics", replyWith(ErrorCode.NOT_CONTROLLER));
      assert.deepEqual(door.asked("createTopics"), [], "it pauses before retrying");
      door.advance(100);
      assert.equal(door.asked("createTopics").length, 1);
    }
    door.answer("createTopics", replyWith(ErrorCode.NONE));
    assert.equal(client.take(CreateTopicsResponse, version).topics[0]!.errorCode, ErrorCode.NONE);
  });

  test("returns NOT_CONTROLLER when the request times out", () => {
    const door = new TestDoor();
    const client = door.connect();
    client.send(CreateTopicsRequest, version, asked);
    let waitedMs = 0;
    for (; door.asked("createTopics").length > 0; waitedMs += 100) {
      door.answer("createTopics", replyWith(ErrorCode.NOT_CONTROLLER));
      door.advance(100);
    }
    assert.ok(waitedMs > asked.timeoutMs - 500 && waitedMs <= asked.timeoutMs, `${waitedMs}`);
    const [topic] = client.take(CreateTopicsResponse, version).topics;
    assert.equal(topic!.errorCode, ErrorCode.NOT_CONTROLLER);
  });

  test("returns REQUEST_TIMED_OUT for each element if there's no reply", () => {
    const door = new TestDoor();
    const client = door.connect();
    client.send(CreateTopicsRequest, version, asked);
    door.advance(asked.timeoutMs + 100);
    const [topic] = client.take(CreateTopicsResponse, version).topics;
    assert.deepEqual([topic!.name, topic!.errorCode], ["n", ErrorCode.REQUEST_TIMED_OUT]);
    const resources = [{ resourceType: 2, resourceName: "a", configs: [] }];
    client.send(AlterConfigsRequest, 2, { resources, validateOnly: false });
    door.advance(60_000);
    const [resource] = client.take(AlterConfigsResponse, 2).responses;
    assert.deepEqual(
      [resource!.resourceName, resource!.errorCode],
      ["a", ErrorCode.REQUEST_TIMED_OUT],
    );
  });

  test("doesn't retry while the node is shutting down", () => {
    const door = new TestDoor();
    const client = door.connect();
    client.send(CreateTopicsRequest, version, asked);
    door.drain(10_000);
    door.answer("createTopics", replyWith(ErrorCode.NOT_CONTROLLER));
    const [topic] = client.take(CreateTopicsResponse, version).topics;
    assert.equal(topic!.errorCode, ErrorCode.NOT_CONTROLLER);
  });

  test("retries allocating producer ids", () => {
    const door = new TestDoor();
    const client = door.connect();
    client.send(InitProducerIdRequest, 4, { transactionalId: null, transactionTimeoutMs: 1 });
    const none = { errorCode: ErrorCode.NOT_CONTROLLER, firstProducerId: -1, count: 0 };
    door.answer("allocateProducerIds", none);
    door.advance(10);
    door.answer("allocateProducerIds", { errorCode: 0, firstProducerId: 7_000, count: 1000 });
    assert.equal(client.take(InitProducerIdResponse, 4).producerId, 7_000);
  });

  test("retries ElectLeaders for all partitions, although it names no topic", () => {
    const door = new TestDoor();
    const client = door.connect();
    const all = { electionType: 0, topicPartitions: null, timeoutMs: 5_000 };
    client.send(ElectLeadersRequest, 2, all);
    const errorCode = ErrorCode.NOT_CONTROLLER;
    const partitions = [{ partitionId: -1, errorCode, errorMessage: null }];
    door.answer("electLeaders", { results: [{ name: "", partitions }] });
    door.advance(10);
    door.answer("electLeaders", { results: [] });
    assert.equal(client.take(ElectLeadersResponse, 2).errorCode, ErrorCode.NONE);
  });
});

describe("when the controller fails during a request", () => {
  const errorMessage = "The controller was lost.";

  test("returns the error instead of creating a topic twice", () => {
    const door = new TestDoor();
    const client = door.connect();
    client.send(CreateTopicsRequest, version, asked);
    const [refused] = replyWith(ErrorCode.NOT_CONTROLLER).results;
    door.answer("createTopics", { results: [{ ...refused, errorMessage }] });
    const [topic] = client.take(CreateTopicsResponse, version).topics;
    assert.deepEqual([topic!.errorCode, topic!.errorMessage], [41, errorMessage]);
  });

  test("retries an idempotent request", () => {
    const door = new TestDoor();
    const client = door.connect();
    const resources = [{ resourceType: 2, resourceName: "a", configs: [] }];
    client.send(AlterConfigsRequest, 2, { resources, validateOnly: false });
    const resource = { type: 2, name: "a" };
    const answer = (errorCode: ErrorCode, words: string | null): void =>
      door.answer("replaceConfigs", { results: [{ resource, errorCode, errorMessage: words }] });
    answer(ErrorCode.NOT_CONTROLLER, errorMessage);
    door.advance(10);
    answer(ErrorCode.NONE, null);
    assert.equal(client.take(AlterConfigsResponse, 2).responses[0]!.errorCode, ErrorCode.NONE);
  });

  test("retries an idempotent request regardless of topic changes", () => {
    const door = new TestDoor();
    const client = door.connect();
    const resources = [{ resourceType: 2, resourceName: "a", configs: [] }];
    client.send(AlterConfigsRequest, 2, { resources, validateOnly: false });
    const [first] = door.asked("replaceConfigs");
    const refused = { errorCode: ErrorCode.NOT_CONTROLLER, errorMessage: outcomeUnknown };
    door.answer("replaceConfigs", { results: [{ resource: { type: 2, name: "a" }, ...refused }] });
    door.advance(10);
    assert.deepEqual(door.asked("replaceConfigs")[0]!.args, first!.args);
  });

  test("retries CreateTopics only if no topics have changed", () => {
    const door = new TestDoor();
    const client = door.connect();
    client.send(CreateTopicsRequest, version, asked);
    const [refused] = replyWith(ErrorCode.NOT_CONTROLLER).results;
    door.answer("createTopics", { results: [{ ...refused, errorMessage: outcomeUnknown }] });
    door.advance(10);
    assert.equal(typeof door.asked("createTopics")[0]!.args["unlessChangedSince"], "number");
  });
});
