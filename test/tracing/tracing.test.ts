// Request tracing: the spans that a collector receives, how they join a producer's trace, and that
// a failing collector only costs spans.

import assert from "node:assert/strict";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, it } from "node:test";
import { Kafka, logLevel } from "kafkajs";
import { traceParentIn } from "../../src/actors/front-door/tracing.ts";
import { Gofka } from "../../src/library/index.ts";
import type { Span } from "../../src/runtime/ports.ts";
import { exportBounds, Exporter, otlpOf } from "../../src/tracing/exporter.ts";

type Responder = (request: IncomingMessage, response: ServerResponse) => void;

async function collector(answer: Responder) {
  const bodies: string[] = [];
  const server = createServer((request, response) => {
    let body = "";
    request.setEncoding("utf8").on("data", (text: string) => (body += text));
    request.on("end", () => {
      bodies.push(body);
      answer(request, response);
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const close = async () => {
    server.closeAllConnections();
    server.close();
    await once(server, "close");
  };
  return { bodies, endpoint, [Symbol.asyncDispose]: close };
}

const span = (name: string): Span => ({
  ...{ traceId: "a".repeat(32), spanId: "b".repeat(16), parentId: null, name },
  ...{ startMs: 1_800_000_000_000.25, durationMs: 1.5, links: [], error: null },
  attributes: { text: 'a"b\n', whole: 7, part: 0.5 },
});

async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resolve) => setImmediate(resolve));
}

describe("request spans", () => {
  it("reach the collector with their wait times, as part of the producer's trace", async () => {
    await using collecting = await collector((_, response) => response.end("{}"));
    const config = {
      "gofka.tracing.endpoint": collecting.endpoint,
      "gofka.tracing.ratio": 0,
      "gofka.flush.policy": "group",
    };
    await using node = await Gofka.start({ config, logLevel: "silent" });
    const kafka = new Kafka({
      clientId: "shop",
      brokers: [node.bootstrapServers],
      logLevel: logLevel.NOTHING,
    });
    const producer = kafka.producer();
    await producer.connect();
    const [traceId, spanId] = ["0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"];
    const send = async (flags: string) => {
      const headers = { traceparent: `00-${traceId}-${spanId}-${flags}` };
      await producer.send({ topic: "orders", messages: [{ value: "1", headers }, { value: "2" }] });
    };
    await send("00");
    await send("01");
    await until(() => collecting.bodies.length > 0);
    await producer.disconnect();
    const [body] = collecting.bodies.map((text) => JSON.parse(text));
    const [only, ...others] = body.resourceSpans[0].scopeSpans[0].spans;
    assert.equal(others.length, 0, "no span for an unsampled producer trace");
    assert.deepEqual(
      [only.traceId, only.parentSpanId, only.name],
      [traceId, spanId, "Produce orders"],
    );
    const attributes = Object.fromEntries(
      only.attributes.map((each: { key: string; value: object }) => [
        each.key,
        Object.values(each.value)[0],
      ]),
    );
    assert.equal(attributes["messaging.system"], "kafka");
    assert.equal(attributes["messaging.operation.type"], "send");
    assert.equal(attributes["messaging.client.id"], "shop");
    assert.equal(attributes["messaging.destination.partition.id"], "0");
    assert.deepEqual(
      [attributes["messaging.batch.message_count"], attributes["messaging.kafka.offset"]],
      ["2", "2"],
    );
    assert.ok(Number(attributes["gofka.wait.append"]) > 0);
    assert.ok(BigInt(only.endTimeUnixNano) > BigInt(only.startTimeUnixNano));
  });

  it("require a valid endpoint and valid headers", async () => {
    const config = { "gofka.tracing.endpoint": "collector:4318" };
    await assert.rejects(Gofka.start({ config, logLevel: "silent" }), /URL such as http/);
    const headers = { "gofka.tracing.headers": "no equals sign" };
    await assert.rejects(Gofka.start({ config: headers, logLevel: "silent" }), /NAME=VALUE/);
  });
});

describe("a collector", () => {
  const bounds = { ...exportBounds, waitingMax: 10, batchMax: 4, everyMs: 1, withinMs: 50 };
  const exporterTo = (endpoint: string) => {
    const logged: string[] = [];
    const write = (_: string, event: string, fields: object): void =>
      void logged.push(`${event} ${JSON.stringify(fields)}`);
    const settings = { endpoint, ratio: 1, headers: [["x-tenant", "7"]] } as const;
    return { exporter: new Exporter(settings, 1, { write }, bounds), logged };
  };

  it("receives spans in batches, with the configured headers", async () => {
    const tenants: unknown[] = [];
    await using collecting = await collector(({ headers, url }, response) => {
      tenants.push([headers["x-tenant"], url]);
      response.end("{}");
    });
    const { exporter } = exporterTo(collecting.endpoint);
    for (let i = 0; i < 10; i++) exporter.take(span(`${i}`));
    await until(() => collecting.bodies.length === 3);
    const names = collecting.bodies.flatMap((body) => body.match(/(?<="name":")\d/g) ?? []);
    assert.equal(names.join(""), "0123456789");
    assert.deepEqual(tenants[0], ["7", "/v1/traces"]);
  });

  it("that never responds causes dropped spans and a single warning", async () => {
    await using collecting = await collector(() => {});
    const { exporter, logged } = exporterTo(collecting.endpoint);
    for (let i = 0; i < 1_000; i++) exporter.take(span(`${i}`));
    await until(() => collecting.bodies.length === 3);
    assert.deepEqual(logged.slice(1), []);
    assert.match(logged[0]!, /dropping spans.*request timed out/);
  });

  it("that fails or disconnects is logged, and is used again once it recovers", async () => {
    let status = 503;
    await using collecting = await collector((_, response) => response.writeHead(status).end());
    const { exporter, logged } = exporterTo(collecting.endpoint);
    exporter.take(span("lost"));
    await until(() => logged.length === 1);
    assert.match(logged[0]!, /HTTP status 503/);
    status = 200;
    exporter.take(span("kept"));
    await until(() => logged.length === 2);
    assert.match(logged[1]!, /spans were dropped.*"spans":1/);
    await using rude = await collector(({ socket }) => socket.destroy());
    const cutOff = exporterTo(rude.endpoint);
    cutOff.exporter.take(span("lost"));
    await until(() => cutOff.logged.length === 1);
    assert.match(cutOff.logged[0]!, /dropping spans.*(hang up|ECONNRESET)/);
  });
});

it("parses traceparent strictly and ignores invalid values", () => {
  const [trace, id] = ["1".repeat(32), "2".repeat(16)];
  assert.deepEqual(traceParentIn(`00-${trace}-${id}-01`), {
    traceId: trace,
    spanId: id,
    isSampled: true,
  });
  assert.equal(traceParentIn(`01-${trace}-${id}-02-more`)?.isSampled, false);
  const bad = [
    "",
    "00",
    `ff-${trace}-${id}-01`,
    `00-${"0".repeat(32)}-${id}-01`,
    `00-${trace}-${id}-1`,
  ];
  for (const text of [...bad, `00-${trace.toUpperCase()}A-${id}-01`, `00-${trace}-${id}-01x`]) {
    assert.equal(traceParentIn(text), undefined, text);
  }
});

it("encodes times in nanoseconds and escapes any text", () => {
  const { resourceSpans } = JSON.parse(otlpOf([span("a")], 3));
  const [made] = resourceSpans[0].scopeSpans[0].spans;
  assert.deepEqual(
    [made.startTimeUnixNano, made.endTimeUnixNano],
    ["1800000000000250000", "1800000000001750000"],
  );
  assert.deepEqual(made.attributes, [
    { key: "text", value: { stringValue: 'a"b\n' } },
    { key: "whole", value: { intValue: "7" } },
    { key: "part", value: { doubleValue: 0.5 } },
  ]);
});
