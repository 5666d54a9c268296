// Runs Kafka Streams' word count with exactly_once_v2 while the application and the node are killed
// repeatedly. Every intermediate count is written, so a word sent n times must appear as 1, 2, ...
// n. A gap means a lost record, and a repeat means a record was counted twice.
//
//   node test/foreign/kafka-streams.ts [--against gofka|kafka] [--kills 10]

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { freePort } from "../../bench/broker.ts";
import { classPath } from "../../bench/peer/kafka.ts";
import { Client } from "../../clients/node/src/promises.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { Checks, must, scratch, startBroker, whichBroker } from "./harness.ts";

const { values: given } = parseArgs({
  strict: false,
  options: { kills: { type: "string", default: "10" } },
});
const PARTITIONS = 3;
const WITHIN_MS = 120_000;
const LOOK_EVERY_MS = 500;
const words = ["to", "be", "or", "not", "that", "is", "the", "question"];

const which = whichBroker();
const checks = new Checks();
const directory = mkdtempSync(join(scratch, "streams-node-"));
const stateDirectory = mkdtempSync(join(scratch, "streams-state-"));
const port = await freePort();
let broker = await startBroker(which, { directory, port });

const source = join(import.meta.dirname, "kafka-streams/WordCount.java");
await must("javac", ["-cp", classPath(), "-d", scratch, source]);

/** Starts the application. Resolves once it's in the RUNNING state. */
async function startApplication(): Promise<ChildProcess> {
  const jvm = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"];
  const main = ["-cp", `${classPath()}:${scratch}`, "WordCount", broker.bootstrap, stateDirectory];
  const child = spawn("java", [...jvm, ...main], { stdio: ["ignore", "pipe", "ignore"] });
  const isRunning = new Promise<void>((resolve, reject) => {
    createInterface({ input: child.stdout }).on("line", (line) => {
      if (line === "RUNNING") resolve();
    });
    child.once("exit", (code) => reject(new Error(`the application exited with ${code}`)));
  });
  const tooLate = sleep(WITHIN_MS, undefined, { ref: false }).then(() => {
    throw new Error("the application didn't reach RUNNING in time");
  });
  await Promise.race([isRunning, tooLate]);
  return child;
}

async function killApplication(child: ChildProcess): Promise<void> {
  const ended = once(child, "exit");
  child.kill("SIGKILL");
  await ended;
}

const bootstrap = [{ host: "127.0.0.1", port }];
const client = new Client({ sockets: tcpSockets, clock: realClock }, { bootstrap });
for (const name of ["lines", "counts"]) await client.createTopic({ name, partitions: PARTITIONS });

const written = new Map<string, number>();
let isOver = false;
/**
 * Produces throughout all the kills. The producer is idempotent, and a fatal error ends the run.
 */
async function write(): Promise<void> {
  const producer = client.producer({ attemptsMax: 10_000 });
  for (let n = 0; !isOver; n++) {
    const line = [words[n % words.length]!, words[(n * 5 + 1) % words.length]!];
    await producer.send("lines", { value: line.join(" "), partition: n % PARTITIONS });
    for (const word of line) written.set(word, (written.get(word) ?? 0) + 1);
    await sleep(5);
  }
}

/** Returns each word's committed counts, in log order. */
async function counted(): Promise<Map<string, number[]>> {
  const places = Array.from({ length: PARTITIONS }, async (_, partition) => {
    const until = await client.offsetAt("counts", partition, -1);
    return { topic: "counts", partition, offset: 0, until };
  });
  const counts = new Map<string, number[]>();
  const text = new TextDecoder();
  const reader = client.consumer(await Promise.all(places), { readCommitted: true });
  for await (const { key, value } of reader) {
    const word = text.decode(key!);
    counts.set(word, [...(counts.get(word) ?? []), Number(text.decode(value!))]);
  }
  return counts;
}

const writing = write();
let application = await startApplication();
process.once("exit", () => application.kill("SIGKILL"));
for (let kill = 1; kill <= Number(given.kills); kill++) {
  const isNode = kill % 2 === 0;
  const passed = await checks.check(
    `kill ${kill}: the ${isNode ? "node" : "application"}`,
    async () => {
      await sleep(500 + ((kill * 617) % 3_000));
      if (isNode) {
        await broker.kill();
        broker = await startBroker(which, { directory, port });
        return;
      }
      await killApplication(application);
      application = await startApplication();
    },
  );
  if (!passed) break;
}
isOver = true;
await writing;

await checks.check("every word is counted exactly once, in order", async () => {
  const total = [...written.values()].reduce((sum, count) => sum + count, 0);
  const untilMs = performance.now() + WITHIN_MS;
  for (;;) {
    const counts = await counted();
    const isWhole = [...written].every(([word, count]) => (counts.get(word)?.length ?? 0) >= count);
    if (!isWhole && performance.now() < untilMs) {
      await sleep(LOOK_EVERY_MS);
      continue;
    }
    for (const [word, count] of written) {
      const expected = Array.from({ length: count }, (_, i) => i + 1);
      assert.deepEqual(counts.get(word), expected, `counts of "${word}"`);
    }
    return `${total} words`;
  }
});
await killApplication(application);
client.close();
await broker.stop();
checks.finish();
