// Quotas at the front door: throttle times in responses, and when the next request is read.

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import type { QuotaEntity } from "../../../src/metadata/client-quotas.ts";
import { partsOf } from "../../../src/metadata/client-quotas.ts";
import {
  ProduceRequest,
  ProduceResponse,
} from "../../../protocol/src/kafka/messages/00-produce.ts";
import { FetchRequest, FetchResponse } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import * as describing from "../../../protocol/src/kafka/messages/48-describe-client-quotas.ts";
import * as altering from "../../../protocol/src/kafka/messages/49-alter-client-quotas.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { fetchRequest } from "./fetch/helpers.ts";
import type { TestClient, TestDoorOptions } from "./test-door.ts";
import { batch, fetched, produced, TestDoor, topicRecords } from "./test-door.ts";

const user = { user: "ANONYMOUS" };

function quota(entity: QuotaEntity, key: string, value: number | null): MetadataRecord {
  const change = { key, value: value ?? 0, remove: value === null };
  return { kind: "ClientQuotaRecord", value: { entity: partsOf(entity), ...change } };
}

function doorWith(
  quotas: readonly MetadataRecord[],
  properties: TestDoorOptions["properties"] = {},
) {
  return new TestDoor({ records: [...topicRecords("a", 1), ...quotas], properties });
}

/** Sends a frame of `frameBytes` and returns its throttle time, or undefined if it wasn't read. */
function produce(door: TestDoor, client: TestClient, frameBytes: number, acks = 1, id = "test") {
  const send = (records: Uint8Array) => {
    const partitionData = [{ index: 0, records }];
    const topicData = [{ name: "a", partitionData }];
    client.send(ProduceRequest, 9, { transactionalId: null, acks, timeoutMs: 5, topicData }, id);
  };
  // The batch's length is a varint, so its size varies.
  const lengthBytes = frameBytes < 160 ? 1 : frameBytes < 16_384 ? 2 : 3;
  send(batch(frameBytes - OTHER_BYTES - lengthBytes - (id.length - 4)));
  if (door.asked("produce").length === 0) return undefined;
  door.answer("produce", produced());
  return acks === 0 ? 0 : client.take(ProduceResponse, 9).throttleTimeMs;
}
/** Size of the request without its batch. */
const OTHER_BYTES = 33;

function readAll(door: TestDoor, client: TestClient, bytes: number) {
  client.send(FetchRequest, 12, fetchRequest("a", [[0, 0, 1_000_000]], { maxWaitMs: 0 }));
  if (door.asked("fetch").length === 0) return undefined;
  door.answer("fetch", fetched({ highWatermark: 9, records: batch(bytes) }));
  const { throttleTimeMs, responses } = client.take(FetchResponse, 12);
  const [length = 0] = responses.map(({ partitions }) => partitions[0]!.records!.length);
  return [throttleTimeMs, length];
}

describe("a client with a quota", () => {
  test("gets its produce response, and is muted until the excess is paid off", () => {
    const door = doorWith([quota(user, "producer_byte_rate", 1000)]);
    const client = door.connect();
    assert.equal(produce(door, client, 10_000), 0, "a burst of ten seconds is allowed");
    assert.equal(produce(door, client, 500), 500);
    assert.equal(client.isPaused, true);
    assert.equal(produce(door, client, 250), undefined);
    door.advance(499);
    assert.equal(door.asked("produce").length, 0);
    door.advance(1);
    assert.equal(door.asked("produce").length, 1);
    assert.equal(client.isPaused, false);
    door.answer("produce", produced());
    assert.equal(client.take(ProduceResponse, 9).throttleTimeMs, 250);
    client.close();
    assert.equal(
      produce(door, door.connect(), 100),
      350,
      "the debt carries over to a new connection",
    );
    door.assertAtRest();
  });

  test("is also muted after a request without a response", () => {
    const door = doorWith([quota(user, "producer_byte_rate", 1000)]);
    const client = door.connect();
    produce(door, client, 11_000, 0);
    assert.equal(client.isPaused, true);
    door.advance(1000);
    assert.equal(client.isPaused, false);
  });

  test("gets empty fetches while throttled, and all the data afterward", () => {
    const door = doorWith([quota({ "client-id": null }, "consumer_byte_rate", 1000)]);
    const client = door.connect();
    assert.deepEqual(readAll(door, client, 9000), [0, 9000]);
    assert.deepEqual(readAll(door, client, 3000), [2000, 0]);
    door.advance(2000);
    assert.deepEqual(readAll(door, client, 3000), [0, 3000]);
    assert.deepEqual(readAll(door, client, 50_000), [10_000, 0], "larger than a full burst");
    door.advance(10_000);
    assert.deepEqual(readAll(door, client, 50_000), [0, 50_000]);
    door.assertAtRest();
  });

  test("never has more read for it than one burst allows", () => {
    const door = doorWith([quota(user, "consumer_byte_rate", 1000)]);
    door
      .connect()
      .send(FetchRequest, 12, fetchRequest("a", [[0, 0, 1_000_000]], { maxBytes: 1_000_000 }));
    assert.equal(door.asked("fetch")[0]!.args["maxBytes"], 10_000);
  });

  test("gets a fetch limit in whole bytes for fractional rates", () => {
    for (const [perSecond, bytes] of [
      [1000.05, 10_000],
      [0.001, 1],
    ] as const) {
      const door = doorWith([quota(user, "consumer_byte_rate", perSecond)]);
      door.connect().send(FetchRequest, 12, fetchRequest("a", [[0, 0, 1_000_000]]));
      assert.equal(door.asked("fetch")[0]!.args["maxBytes"], bytes);
    }
  });

  test("shares the most specific matching quota until it's removed", () => {
    const door = doorWith([
      quota(user, "producer_byte_rate", 1000),
      quota({ "client-id": "free" }, "producer_byte_rate", 1e9),
      quota({ ...user, "client-id": "other" }, "producer_byte_rate", 2000),
    ]);
    const client = door.connect();
    assert.equal(produce(door, client, 11_000, 1, "free"), 1000);
    assert.equal(
      produce(door, door.connect(), 1000),
      2000,
      "a user quota overrides a client id quota",
    );
    assert.equal(produce(door, door.connect(), 21_000, 1, "other"), 500);
    door.change(quota(user, "producer_byte_rate", null));
    door.change(quota({ "client-id": "free" }, "producer_byte_rate", null));
    assert.equal(produce(door, door.connect(), 50_000), 0);
  });

  test("is throttled for at most one window for request time", () => {
    const door = doorWith([quota(user, "request_percentage", 0.001)]);
    const client = door.connect();
    // The test clock doesn't advance on its own, so make each reading add some time.
    const { monotonicMs } = door.harness.clock;
    let extraMs = 0;
    door.harness.clock.monotonicMs = () => monotonicMs.call(door.harness.clock) + (extraMs += 0.5);
    client.send(MetadataRequest, 12, { topics: null });
    assert.equal(client.take(MetadataResponse, 12).throttleTimeMs, 1000);
    client.send(MetadataRequest, 12, { topics: null });
    assert.ok(client.isSilent);
  });
});

describe("new connections", () => {
  test("are held and then closed if their address exceeds its rate", () => {
    const door = doorWith([quota({ ip: "10.0.0.1" }, "connection_creation_rate", 1)]);
    const clients = Array.from({ length: 11 }, () => door.connect());
    assert.deepEqual(
      clients.map(({ isPaused }) => isPaused),
      [...new Array<boolean>(10).fill(false), true],
    );
    assert.equal(door.connect("10.0.0.2").isPaused, false);
    door.advance(999);
    assert.equal(clients.at(-1)!.ended, undefined);
    door.advance(1);
    assert.equal(clients.at(-1)!.ended, "destroy");
    assert.equal(door.connect().isPaused, false);
  });

  test("are delayed above max.connection.creation.rate", () => {
    const door = doorWith([], {
      "max.connection.creation.rate": "10",
      "quota.window.num": "2",
    });
    const clients = Array.from({ length: 11 }, () => door.connect());
    clients.at(-1)!.send(MetadataRequest, 12, { topics: null });
    assert.ok(clients.at(-1)!.isSilent);
    door.advance(100);
    assert.ok(!clients.at(-1)!.isSilent);
  });

  test("don't wait for delayed connections that have closed", () => {
    const door = doorWith([], { "max.connection.creation.rate": "10", "quota.window.num": "2" });
    const connect = () => {
      const client = door.connect();
      client.send(MetadataRequest, 12, { topics: null });
      return client;
    };
    let waiting = Array.from({ length: 200 }, connect);
    // Like real clients, each gives up after five seconds and reconnects: 40 per second at first.
    for (let tries = 0; tries < 5; tries++) {
      door.advance(5_000);
      waiting = waiting.filter(({ isSilent }) => isSilent);
      for (const client of waiting) client.close();
      waiting = waiting.map(connect);
    }
    assert.equal(waiting.length, 0);
  });
});

test("quota responses list the client id before the user, like Kafka", () => {
  const both = { user: "alice", "client-id": "billing" };
  const door = doorWith([quota(both, "producer_byte_rate", 1e9)]);
  const client = door.connect();
  client.send(describing.DescribeClientQuotasRequest, 1, { components: [], strict: false });
  const described = client.take(describing.DescribeClientQuotasResponse, 1).entries![0]!;
  const entries = [{ entity: partsOf(both), ops: [] }];
  client.send(altering.AlterClientQuotasRequest, 1, { entries, validateOnly: false });
  door.answer("alterClientQuotas", { results: [{ errorCode: 0, errorMessage: null }] });
  const altered = client.take(altering.AlterClientQuotasResponse, 1).entries[0]!;
  for (const { entity } of [described, altered]) {
    assert.deepEqual(
      entity.map(({ entityType }) => entityType),
      ["client-id", "user"],
    );
  }
});
