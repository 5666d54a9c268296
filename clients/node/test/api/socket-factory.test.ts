// The `socketFactory` option, which lets a program open the client's connections itself.

import assert from "node:assert/strict";
import { connect } from "node:net";
import { describe, it } from "node:test";
import { Gofka } from "../../../../src/library/index.ts";
import { Kafka } from "../../src/index.ts";

describe("socketFactory", () => {
  it("opens the connections to the bootstrap and advertised addresses", async () => {
    const config = { "advertised.listeners": "PLAINTEXT://advertised.invalid:2" };
    await using node = await Gofka.start({ config, logLevel: "silent" });
    const asked = new Set<string>();
    const producer = new Kafka({
      brokers: "bootstrap.invalid:1",
      ssl: { servername: "kafka" },
      socketFactory: ({ host, port, ssl, onConnect }) => {
        asked.add(`${host}:${port} ${ssl?.servername}`);
        return connect(node.port, node.host, onConnect);
      },
    }).producer();
    const [sent] = await producer.send({ topic: "orders", messages: [{ value: "a" }] });
    await producer.disconnect();
    assert.equal(sent?.topicName, "orders");
    assert.deepEqual([...asked], ["bootstrap.invalid:1 kafka", "advertised.invalid:2 kafka"]);
  });

  it("reports a factory that throws", async () => {
    const socketFactory = () => assert.fail("no tunnel");
    const admin = new Kafka({ brokers: "bootstrap.invalid:1", socketFactory }).admin();
    await assert.rejects(admin.connect(), /the socket factory failed: .*no tunnel/);
  });
});
