// Sends malformed requests and non-Kafka traffic. Each case either gets Kafka's error code or
// closes its own connection. The node must keep serving other clients and lose no data.
//
//   node test/foreign/bad-input.ts [--against gofka|kafka]

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import type { Broker } from "../../bench/broker.ts";
import { load } from "../../bench/load.ts";
import type { Verified } from "../../bench/load.ts";
import { MetadataRequest } from "../../protocol/src/kafka/messages/03-metadata.ts";
import { badBatches } from "./bad-batches.ts";
import type { Checks } from "./harness.ts";
import { against, freshName, whichBroker } from "./harness.ts";
import { isHealthy, RawConnection } from "./raw-connection.ts";

const bytes = (hex: string): Uint8Array => Uint8Array.from(Buffer.from(hex, "hex"));
const text = (value: string): Uint8Array => Uint8Array.from(Buffer.from(value));

/** Prefixes `body` with its correct length. */
function framed(body: Uint8Array): Uint8Array {
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.length);
  return Uint8Array.from(Buffer.concat([length, body]));
}

type WireCase = {
  readonly name: string;
  readonly send: Uint8Array;
  readonly expected: "closed" | "answer" | "either";
};

/** A Metadata request, version 1, up to its array of topics. */
const metadataHead = "000300010000000500027261";

const wireCases: readonly WireCase[] = [
  { name: "a frame of 2 GiB", send: bytes("7fffffff00120000"), expected: "closed" },
  { name: "a frame just above the limit", send: bytes("0640000100120000"), expected: "closed" },
  { name: "a frame of length -1", send: bytes("ffffffff"), expected: "closed" },
  { name: "a frame of length -2^31", send: bytes("80000000"), expected: "closed" },
  { name: "a frame of length 0", send: bytes("00000000"), expected: "closed" },
  { name: "a frame of length 3", send: bytes("00000003001200"), expected: "closed" },
  { name: "a truncated header", send: framed(bytes("0012000000")), expected: "closed" },
  {
    name: "garbage",
    send: Uint8Array.from(randomBytes(4_096)).fill(0xfe, 0, 1),
    expected: "closed",
  },
  {
    name: "HTTP",
    send: text("GET / HTTP/1.1\r\nHost: localhost:9092\r\nAccept: */*\r\n\r\n"),
    expected: "closed",
  },
  {
    name: "a TLS hello",
    send: Uint8Array.from(Buffer.concat([bytes("1603010200010001fc0303"), randomBytes(508)])),
    expected: "closed",
  },
  { name: "an unknown API", send: framed(bytes("03e700000000000100027261")), expected: "closed" },
  { name: "API -1", send: framed(bytes("ffff00000000000100027261")), expected: "closed" },
  {
    name: "an unknown version",
    send: framed(bytes("000303e70000000100027261")),
    expected: "closed",
  },
  {
    name: "an unknown version of ApiVersions",
    send: framed(bytes("001203e7000000010002726100")),
    expected: "answer",
  },
  {
    name: "a client id longer than the frame",
    send: framed(bytes("0003000100000005750072")),
    expected: "closed",
  },
  { name: "a truncated body", send: framed(bytes(`${metadataHead}0000`)), expected: "closed" },
  {
    name: "an array of length 2^31-1",
    send: framed(bytes(`${metadataHead}7fffffff`)),
    expected: "closed",
  },
  {
    // Kafka treats any negative length as null.
    name: "an array of length -2",
    send: framed(bytes(`${metadataHead}fffffffe`)),
    expected: "either",
  },
  {
    name: "a string of length -7",
    send: framed(bytes(`${metadataHead}00000001fff9`)),
    expected: "closed",
  },
  {
    name: "an unterminated varint",
    send: framed(bytes("000300090000000500027261ffffffffffffffffffff")),
    expected: "closed",
  },
  {
    name: "a compact array of length 2^32-1",
    send: framed(bytes("00030009000000050002726100ffffffff0f")),
    expected: "closed",
  },
];

async function wire(checks: Checks, bootstrap: string): Promise<void> {
  const healthy = await RawConnection.open(bootstrap);
  for (const { name, send, expected } of wireCases) {
    await checks.check(name, async () => {
      const connection = await RawConnection.open(bootstrap);
      connection.send(send);
      const received = await connection.receive();
      connection.end();
      const kind = typeof received === "string" ? received : "answer";
      if (expected === "either") assert.notEqual(kind, "silence");
      else assert.equal(kind, expected);
      await isHealthy(healthy);
    });
  }
  await checks.check("answers a request that arrives one byte at a time", async () => {
    const connection = await RawConnection.open(bootstrap);
    const frame = connection.frameOf(MetadataRequest, 9, { topics: [] });
    for (const byte of frame) {
      connection.send(Uint8Array.of(byte));
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    assert.equal(typeof (await connection.receive()), "object");
    connection.end();
  });
  await checks.check("answers 1,000 pipelined requests in order", async () => {
    const connection = await RawConnection.open(bootstrap);
    const frames = Array.from({ length: 1_000 }, () =>
      connection.frameOf(MetadataRequest, 9, { topics: [] }),
    );
    connection.send(Uint8Array.from(Buffer.concat(frames)));
    for (let number = 1; number <= frames.length; number++) {
      const received = await connection.receive();
      assert.ok(typeof received !== "string", `${String(received)} after ${number - 1} responses`);
      assert.equal(Buffer.from(received).readInt32BE(0), number);
    }
    connection.end();
  });
  healthy.end();
}

/** A connection that stalls mid-frame is closed by the idle timeout and doesn't affect others. */
async function silence(checks: Checks, bootstrap: string): Promise<void> {
  await checks.check("closes a connection that stalls mid-frame", async () => {
    const connection = await RawConnection.open(bootstrap);
    connection.send(bytes("000003e800000009"));
    const other = await RawConnection.open(bootstrap);
    await isHealthy(other);
    assert.equal(await connection.receive(15_000), "closed");
    other.end();
  });
}

async function idleConnections(
  checks: Checks,
  bootstrap: string,
  broker: Broker | undefined,
): Promise<void> {
  await checks.check("5,000 idle connections", async () => {
    const before = broker?.usage().residentMiB ?? 0;
    const idle: RawConnection[] = [];
    for (let batch = 0; batch < 50; batch++) {
      const opening = Array.from({ length: 100 }, () => RawConnection.open(bootstrap));
      idle.push(...(await Promise.all(opening)));
    }
    const other = await RawConnection.open(bootstrap);
    const startedMs = performance.now();
    for (let question = 0; question < 100; question++) await isHealthy(other);
    const answerMs = (performance.now() - startedMs) / 100;
    const after = broker?.usage().residentMiB ?? 0;
    for (const connection of idle) connection.end();
    other.end();
    assert.ok(answerMs < 50, `a response took ${answerMs} ms`);
    assert.ok(after - before < 250, `memory grew by ${after - before} MiB`);
    return `${answerMs.toFixed(1)} ms per response, memory +${(after - before).toFixed(0)} MiB`;
  });
}

const settings = { "connections.max.idle.ms": "4000" };
const limits = whichBroker() === "gofka" ? settings : { ...settings, "num.network.threads": "2" };

await against(
  async (checks, bootstrap, broker) => {
    const topic = freshName("kept");
    await load("create", bootstrap, { topic });
    const verified = await load<Verified>("verify", bootstrap, { topic, records: 20_000 });
    assert.equal(verified.missing, 0);

    await wire(checks, bootstrap);
    await badBatches(checks, bootstrap);
    await silence(checks, bootstrap);
    await idleConnections(checks, bootstrap, broker);

    await checks.check("keeps the records that were written earlier", async () => {
      const consumed = await load("consume", bootstrap, { topic });
      assert.equal(consumed.records, 20_000);
    });
  },
  { settings: limits },
);
