// A node's counters include the clients of all workers.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { NodeCounts, UserCounts } from "../../src/actors/front-door/counters/reading.ts";
import { Gofka } from "../../src/library/index.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  HeartbeatRequest,
  HeartbeatResponse,
} from "../../protocol/src/kafka/messages/12-heartbeat.ts";
import { freePorts } from "../support/node-cluster.ts";
import { TestClient } from "../support/kafka-client.ts";

const PRODUCE = 0;
const FETCH = 1;
const heartbeatApi = { request: HeartbeatRequest, response: HeartbeatResponse };
/** Enough that they almost never all land on one worker. */
const CLIENTS = 12;
const PARTITIONS = 4;

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);

/** Returns the counts for one API on one listener. */
function apiOf({ apis }: NodeCounts, apiKey: number, listener: string) {
  const found = apis.find((each) => each.apiKey === apiKey && each.listener === listener);
  assert.ok(found !== undefined, `API ${apiKey} was never called on ${listener}`);
  return found;
}

for (const workers of [0, 3]) {
  describe(`a node with ${workers} worker threads`, () => {
    it("counts records, bytes and requests by topic, listener and client id", async () => {
      const [inside, outside] = await freePorts(2);
      const listeners = `INSIDE://127.0.0.1:${inside},OUTSIDE://127.0.0.1:${outside}`;
      const protocols = "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT";
      await using node = await Gofka.start({
        workers,
        config: { listeners, "listener.security.protocol.map": protocols },
      });
      const clients = Array.from({ length: CLIENTS }, (_, n) => {
        const address = `127.0.0.1:${n % 2 === 0 ? inside : outside}`;
        return new TestClient(address, { clientId: `client ${n}` });
      });
      await clients[0]!.createTopic("orders", PARTITIONS);
      for (const [n, client] of clients.entries()) {
        await client.produce("orders", n % PARTITIONS, ["one", "two", "three"]);
      }
      const read = await Promise.all(
        clients.map((client, n) => client.content("orders", n % PARTITIONS)),
      );
      for (const client of clients) client.close();

      const counts = await node["node"].counts();
      const { messagesIn, bytesIn, bytesOut, ...requests } = counts.topics.get("orders")!;
      assert.equal(messagesIn, 3 * CLIENTS);
      assert.equal(bytesIn, sumOf(read.slice(0, PARTITIONS).map(({ bytes }) => bytes.length)));
      assert.equal(bytesOut, sumOf(read.map(({ bytes }) => bytes.length)));
      assert.equal(requests.failedProduceRequests + requests.failedFetchRequests, 0);

      const produced = ["INSIDE", "OUTSIDE"].map((name) => apiOf(counts, PRODUCE, name));
      const batches = sumOf(produced.map((each) => each.errors(ErrorCode.NONE)));
      assert.equal(batches, requests.produceRequests);
      for (const each of produced) {
        const took = each.time("totalUs");
        assert.ok(took.count >= CLIENTS / 2);
        assert.ok(took.percentile(0.5) > 0 && took.percentile(0.5) <= took.percentile(0.99));
      }

      // Every breakdown adds up to the same total.
      const total = (field: keyof UserCounts, of: Iterable<UserCounts>): number =>
        sumOf([...of].map((each) => each[field]));
      const frames = counts.apis.map((each) => each.requestBytes.sum);
      assert.equal(total("bytesIn", counts.clients), sumOf(frames));
      assert.equal(total("bytesIn", counts.users.values()), sumOf(frames));
      const responses = sumOf(counts.apis.map((each) => each.responseBytes));
      assert.equal(total("bytesOut", counts.clients), responses);
      assert.deepEqual([...counts.users.keys()], ["User:ANONYMOUS"]);
      assert.deepEqual(
        new Set(counts.clients.map(({ clientId }) => clientId)),
        new Set(clients.map((_, n) => `client ${n}`)),
      );
    });
  });
}

describe("a node", () => {
  it("counts errors, rejected bytes, and fetch wait time", async () => {
    await using node = await Gofka.start();
    using client = new TestClient(node.bootstrapServers);
    await client.createTopic("small", 1, { "max.message.bytes": "100" });
    const [delivery] = await client.deliver("small", 0, ["x".repeat(200)]);
    assert.equal(delivery!.kind, "refused");
    const unknownMember = { groupId: "unknown", generationId: 1, memberId: "me" };
    const { errorCode } = await client.ask(heartbeatApi, unknownMember);
    await client.waitForRecords("small", 0, 0, 200);

    const counts = await node["node"].counts();
    const { bytesRejected, messagesIn, failedProduceRequests } = counts.topics.get("small")!;
    assert.ok(bytesRejected > 200);
    assert.deepEqual([messagesIn, failedProduceRequests], [0, 0]);
    const produced = apiOf(counts, PRODUCE, "PLAINTEXT");
    assert.ok(produced.errors(ErrorCode.MESSAGE_TOO_LARGE) > 0);
    assert.equal(apiOf(counts, HeartbeatRequest.apiKey, "PLAINTEXT").errors(errorCode), 1);

    const fetched = apiOf(counts, FETCH, "PLAINTEXT");
    const waitedUs = fetched.time("remoteUs").sum;
    assert.ok(waitedUs >= 200_000);
    assert.ok(fetched.time("totalUs").sum >= waitedUs + fetched.time("localUs").sum);
  });
});
