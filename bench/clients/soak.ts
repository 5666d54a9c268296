// Checks `gofka/client` for memory leaks. Runs a producer and a consumer at a steady rate in
// separate processes, prints their memory after garbage collection every 30 seconds, and reports
// the growth per hour at the end.
//
//   node bench/clients/soak.ts [--minutes 60] [--rate 20000]

import type { ChildProcess } from "node:child_process";
import { fork } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Kafka } from "../../clients/node/src/index.ts";
import { startGofka } from "../gofka.ts";

const { values: given } = parseArgs({
  options: {
    minutes: { type: "string", default: "60" },
    /** Messages per second. */
    rate: { type: "string", default: "20000" },
    /** Set only for child processes. */
    role: { type: "string" },
    brokers: { type: "string", default: "" },
  },
});

type Memory = { readonly heapMiB: number; readonly residentMiB: number; readonly messages: number };

const TOPIC = "soak";
const EVERY_MS = 10;
const SAMPLE_INTERVAL_MS = 30_000;
/** Share of the run that is ignored while code is compiled and buffers grow to their final size. */
const SETTLED_AFTER = 1 / 2;

// ---------------------------------------------------------------- child process

async function work(role: string): Promise<void> {
  const { brokers } = given;
  const kafka = new Kafka({ brokers });
  let messages = 0;
  process.on("message", () => {
    globalThis.gc?.();
    const { heapUsed, rss } = process.memoryUsage();
    const memory: Memory = { heapMiB: heapUsed / 2 ** 20, residentMiB: rss / 2 ** 20, messages };
    process.send?.(memory);
  });
  process.on("disconnect", () => process.exit());
  if (role === "consume") {
    const consumer = kafka.consumer({ groupId: "soak" });
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    return await consumer.run({ eachMessage: () => void (messages += 1) });
  }
  const producer = kafka.producer();
  const count = (Number(given.rate) * EVERY_MS) / 1000;
  for (let number = 0; ;) {
    const batch = Array.from({ length: count }, () => ({
      key: `key ${number % 1000}`,
      value: `message ${number++} `.padEnd(200, "."),
      headers: { source: "soak" },
    }));
    void producer.send({ topic: TOPIC, messages: batch }).then(() => (messages += count));
    await sleep(EVERY_MS);
  }
}

// ---------------------------------------------------------------- parent process

function start(role: string, brokers: string): ChildProcess {
  const words = ["--role", role, "--brokers", brokers, "--rate", given.rate];
  return fork(import.meta.filename, words, { execArgv: ["--expose-gc"] });
}

async function memoryOf(child: ChildProcess): Promise<Memory> {
  const reply = new Promise<Memory>((resolve, reject) => {
    child.once("message", (memory) => resolve(memory as Memory));
    child.once("exit", (code) => reject(new Error(`a client exited with ${code}`)));
  });
  child.send("memory");
  return await reply.finally(() => child.removeAllListeners("exit"));
}

type Point = { readonly hours: number; readonly value: number };

/** Returns the slope of the least-squares line. */
function slopeOf(points: readonly Point[]): number {
  const mean = (of: (point: Point) => number): number =>
    points.reduce((sum, point) => sum + of(point), 0) / points.length;
  const [hours, value] = [mean((point) => point.hours), mean((point) => point.value)];
  const above = mean((point) => (point.hours - hours) * (point.value - value));
  return above / mean((point) => (point.hours - hours) ** 2);
}

async function monitor(): Promise<void> {
  const broker = await startGofka({ settings: { "log.retention.check.interval.ms": "5000" } });
  const configs = { "segment.bytes": 16 * 2 ** 20, "retention.bytes": 64 * 2 ** 20 };
  const configEntries = Object.entries(configs).map(([name, value]) => ({
    name,
    value: `${value}`,
  }));
  {
    await using admin = new Kafka({ brokers: broker.bootstrap }).admin();
    await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: 3, configEntries }] });
  }
  const children = ["produce", "consume"].map((role) => start(role, broker.bootstrap));
  const samples: { readonly hours: number; readonly both: readonly Memory[] }[] = [];
  const startedMs = performance.now();
  const hoursMax = Number(given.minutes) / 60;
  try {
    for (let hours = 0; hours < hoursMax;) {
      await sleep(SAMPLE_INTERVAL_MS);
      hours = (performance.now() - startedMs) / 3_600_000;
      const both = await Promise.all(children.map(memoryOf));
      samples.push({ hours, both });
      const texts = both.map(({ heapMiB, residentMiB, messages }) => {
        return `heap ${heapMiB.toFixed(1)}, resident ${residentMiB.toFixed(0)} MiB, ${messages} messages`;
      });
      console.log(`${(hours * 60).toFixed(1)} min  producer: ${texts[0]}  consumer: ${texts[1]}`);
    }
  } finally {
    for (const child of children) child.disconnect();
    await broker.stop();
  }
  const settled = samples.filter(({ hours }) => hours > hoursMax * SETTLED_AFTER);
  for (const [at, name] of ["producer", "consumer"].entries()) {
    const growth = (of: (memory: Memory) => number): string =>
      slopeOf(settled.map(({ hours, both }) => ({ hours, value: of(both[at]!) }))).toFixed(1);
    const [heap, resident] = [growth((each) => each.heapMiB), growth((each) => each.residentMiB)];
    console.log(`${name}: heap ${heap} MiB per hour, resident ${resident} MiB per hour`);
  }
}

await (given.role === undefined ? monitor() : work(given.role));
