// Tests quotas with kcat (librdkafka). Eight clients share one quota, on connections spread across
// the workers. Their throughput over 30 seconds must be within 5% of the limit.
//
//   node test/foreign/quotas.ts --workers 4 [--against kafka]

import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { against, freshName, must } from "./harness.ts";
import { java } from "./side-by-side.ts";

const CLIENTS = 8;
const LIMIT = 4_000_000;
const RECORD = "x".repeat(999);
/** Time for the clients to use up the initial burst allowance, which is ten seconds of quota. */
const FIRST_MS = 8_000;
const MEASURED_MS = 30_000;

type Kcat = ChildProcess & { readonly stdin: NodeJS.WritableStream };

async function limit(bootstrap: string, quota: string): Promise<void> {
  const words = ["--alter", "--add-config", `${quota}=${LIMIT}`];
  const entity = ["--entity-type", "clients", "--entity-name", quota];
  const main = "kafka.admin.ConfigCommand";
  const { code, stderr } = await java(main, ["--bootstrap-server", bootstrap, ...words, ...entity]);
  assert.equal(code, 0, stderr);
}

function kcat(bootstrap: string, words: readonly string[]): Kcat {
  return spawn("kcat", ["-b", bootstrap, ...words]) as Kcat;
}

/** Writes lines as fast as kcat accepts them. */
function feed({ stdin }: Kcat): void {
  const lines = `${RECORD}\n`.repeat(100);
  stdin.on("error", () => undefined);
  const more = (): void => {
    while (stdin.writable && stdin.write(lines)) {}
  };
  stdin.on("drain", more);
  more();
}

async function bytesWritten(bootstrap: string, topic: string): Promise<number> {
  const partitions = Array.from({ length: CLIENTS }, (_, at) => ["-t", `${topic}:${at}:-1`]);
  const said = await must("kcat", ["-b", bootstrap, "-Q", ...partitions.flat()]);
  const ends = [...said.matchAll(/offset (\d+)/g)].map(([, end]) => Number(end));
  assert.equal(ends.length, CLIENTS, said);
  return ends.reduce((sum, end) => sum + end, 0) * RECORD.length;
}

/** Measures the throughput as a percentage of the limit. */
async function measure(count: () => Promise<number> | number): Promise<string> {
  await sleep(FIRST_MS);
  const beforeMs = performance.now();
  const before = await count();
  await sleep(MEASURED_MS);
  const bytes = (await count()) - before;
  const share = (1000 * bytes) / (performance.now() - beforeMs) / LIMIT;
  assert.ok(Math.abs(share - 1) < 0.05, `${(100 * share).toFixed(1)} % of the limit`);
  return `${(100 * share).toFixed(1)} % of the limit`;
}

await against(async (checks, bootstrap) => {
  const topic = freshName("quotas");
  const words = ["--create", "--topic", topic, "--partitions", String(CLIENTS)];
  await java("org.apache.kafka.tools.TopicCommand", ["--bootstrap-server", bootstrap, ...words]);
  await limit(bootstrap, "producer_byte_rate");
  await limit(bootstrap, "consumer_byte_rate");
  const partitions = [...Array(CLIENTS).keys()].map(String);

  await checks.check("producers are throttled to their quota", async () => {
    // With many large requests in flight, the first burst would dominate the 30 seconds.
    const small = ["-X", "batch.num.messages=100", "-X", "max.in.flight=1"];
    const id = ["-X", "client.id=producer_byte_rate", ...small];
    const producers = partitions.map((at) => kcat(bootstrap, ["-P", "-t", topic, "-p", at, ...id]));
    for (const each of producers) feed(each);
    try {
      return await measure(() => bytesWritten(bootstrap, topic));
    } finally {
      for (const each of producers) each.kill("SIGKILL");
    }
  });

  await checks.check("consumers are throttled to their quota", async () => {
    const id = ["-X", "client.id=consumer_byte_rate", "-X", "fetch.message.max.bytes=200000"];
    let bytes = 0;
    const consumers = partitions.map((at) => {
      const from = ["-C", "-q", "-t", topic, "-p", at, "-o", "beginning"];
      const consumer = kcat(bootstrap, [...from, ...id]);
      consumer.stdout!.on("data", (chunk: Buffer) => (bytes += chunk.length));
      return consumer;
    });
    try {
      return await measure(() => bytes);
    } finally {
      for (const each of consumers) each.kill("SIGKILL");
    }
  });
});
