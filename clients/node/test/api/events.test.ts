// Events emitted by producers and admin clients.

import { strict as assert } from "node:assert";
import { after, before, describe, it } from "node:test";
import type { RequestReport } from "../../src/index.ts";
import { Kafka } from "../../src/index.ts";
import type { TestedBroker } from "./broker.ts";
import { testedBroker } from "./broker.ts";

let node: TestedBroker;
before(async () => void (node = await testedBroker()));
after(async () => await node.stop());

describe("events", () => {
  it("report connects, disconnects and requests of an admin client and a producer", async () => {
    const kafka = new Kafka({ brokers: node.bootstrapServers });
    const received: string[] = [];
    const requests: RequestReport[] = [];
    const [admin, producer] = [kafka.admin(), kafka.producer()];
    admin.on(admin.events.CONNECT, ({ type }) => received.push(type));
    admin.on(admin.events.DISCONNECT, ({ type }) => received.push(type));
    admin.on(admin.events.REQUEST, ({ payload }) => requests.push(payload));
    await admin.connect();
    await admin.createTopics({ topics: [{ topic: "events", numPartitions: 1 }] });
    producer.on(producer.events.CONNECT, ({ type }) => received.push(type));
    const forget = producer.on("producer.network.request", ({ payload }) => requests.push(payload));
    await producer.connect();
    await producer.send({ topic: "events", messages: [{ value: "a" }] });
    forget();
    const before = requests.length;
    await producer.send({ topic: "events", messages: [{ value: "b" }] });
    assert.equal(requests.length, before);
    await producer.disconnect();
    await admin.deleteTopics({ topics: ["events"] });
    await admin.disconnect();
    assert.deepEqual(received, ["admin.connect", "producer.connect", "admin.disconnect"]);
    const names = new Set(requests.map(({ apiName }) => apiName));
    for (const name of ["ApiVersions", "Metadata", "CreateTopics", "Produce", "DeleteTopics"]) {
      assert.ok(names.has(name), name);
    }
    for (const { broker, duration, size } of requests) {
      assert.ok(duration >= 0 && size > 0);
      assert.match(broker, /^[^:]+:\d+$/);
    }
  });

  it("reject an unknown event name immediately", () => {
    const producer = new Kafka({ brokers: node.bootstrapServers }).producer();
    const wrong = "producer.connected" as "producer.connect";
    assert.throws(() => producer.on(wrong, () => {}), /unknown event .*producer\.connect/);
  });
});
