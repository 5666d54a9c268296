// Errors from `new Kafka()` and `connect()` must say what to fix.

import { strict as assert } from "node:assert";
import { createServer as createHttpServer } from "node:http";
import type { AddressInfo, Server } from "node:net";
import { createServer } from "node:net";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import type { KafkaOptions } from "../../src/index.ts";
import { ClientError, Kafka } from "../../src/index.ts";
import { Gofka } from "../../../../src/library/index.ts";

async function listening(t: TestContext, server: Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function refusal(options: KafkaOptions): Promise<ClientError> {
  const admin = new Kafka({ retry: { retries: 1 }, ...options }).admin();
  const error = await admin.connect().then(
    () => assert.fail("it has connected"),
    (reason: unknown) => reason,
  );
  assert.ok(error instanceof ClientError);
  return error;
}

describe("options", () => {
  for (const [options, problem] of [
    [{ brokers: ["localhost"] }, /write it like "localhost:9092"/],
    [{ brokers: "kafka://a:1/x" }, /write it like "a:1"/],
    [{ brokers: "localhost:99999" }, /it has to be from 1 to 65535/],
    [{ brokers: [] }, /name at least one/],
    [{ broker: "a:1" }, /no option broker; did you mean brokers\?/],
    [{ brokers: "a:1", sasl: { mechanism: "kerberos" } }, /mechanism has to be one of plain/],
    [{ brokers: "a:1", ssl: { cert: "x" } }, /set both cert and key/],
  ] as const) {
    it(`are rejected by the constructor: ${JSON.stringify(options)}`, () => {
      assert.throws(() => new Kafka(options as unknown as KafkaOptions), problem);
    });
  }
});

describe("connect", () => {
  it("reports that nothing is listening on the port", async (t) => {
    const server = createServer();
    const free = await listening(t, server);
    await new Promise((resolve) => server.close(resolve));
    const error = await refusal({ brokers: free });
    assert.equal(error.code, "ECONNREFUSED");
    assert.match(error.message, /nothing is listening at 127\.0\.0\.1:\d+ .*start the broker/);
  });

  it("detects an HTTP server and a port without TLS", async (t) => {
    const brokers = await listening(t, createHttpServer());
    assert.match((await refusal({ brokers })).message, /this is an HTTP server/);
    assert.match(
      (await refusal({ brokers, ssl: true })).message,
      /doesn't use TLS: remove the ssl option/,
    );
  });

  it("times out if the server never responds", async (t) => {
    const sockets = new Set<{ destroy(): void }>();
    const brokers = await listening(
      t,
      createServer((socket) => sockets.add(socket)),
    );
    t.after(() => sockets.forEach((socket) => socket.destroy()));
    const error = await refusal({ brokers, connectionTimeout: 50 });
    assert.match(error.message, /didn't respond within 50 ms/);
  });

  it("skips an unreachable bootstrap broker", async (t) => {
    const server = createServer();
    const free = await listening(t, server);
    await new Promise((resolve) => server.close(resolve));
    await using node = await Gofka.start();
    const admin = new Kafka({ brokers: async () => [free, node.bootstrapServers] }).admin();
    assert.equal(await admin.createTopics({ topics: [{ topic: "a" }] }), true);
    assert.equal(await admin.createTopics({ topics: [{ topic: "a" }] }), false);
    assert.deepEqual(await admin.listTopics(), ["a"]);
    await admin.disconnect();
  });
});
