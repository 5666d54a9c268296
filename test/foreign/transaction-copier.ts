// Runs Apache's TransactionalMessageCopier with random aborts while it and the broker are killed
// repeatedly. Every input record must be copied exactly once, in order.
//
//   node test/foreign/transaction-copier.ts [--against gofka|kafka] [--rounds 20] [--first 1]

import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { freePort } from "../../bench/broker.ts";
import { classPath } from "../../bench/peer/kafka.ts";
import { Prng } from "../../src/base/prng.ts";
import { Checks, freshName, must, scratch, startBroker, whichBroker } from "./harness.ts";
import { committedValues } from "./committed-values.ts";

const { values: given } = parseArgs({
  strict: false,
  options: {
    rounds: { type: "string", default: "20" },
    first: { type: "string", default: "1" },
  },
});
const PARTITIONS = 2;
const RECORDS = 5_000;
const KILLS = 3;
const ROUND_MS = 180_000;

const which = whichBroker();
const directory = mkdtempSync(join(scratch, "copied-"));
const port = await freePort();
const start = () => startBroker(which, { directory, port });
let broker = await start();
const { bootstrap } = broker;
const checks = new Checks();

async function create(topic: string, partitions: number): Promise<void> {
  const words = ["--bootstrap-server", bootstrap, "--create", "--topic", topic];
  const main = ["-cp", classPath(), "org.apache.kafka.tools.TopicCommand", ...words];
  await must("java", [...main, "--partitions", String(partitions)]);
}

/** Copies one partition, restarting the tool until it reaches the end. */
class Copier {
  readonly #words: readonly string[];
  #child: ChildProcess | undefined;
  attempts = 0;
  readonly finished: Promise<void>;

  constructor(input: string, partition: number, output: string) {
    const id = `${input}-${partition}`;
    this.#words = [
      ...["--broker-list", bootstrap, "--input-topic", input, "--output-topic", output],
      ...["--input-partition", String(partition), "--consumer-group", `${id}-group`],
      ...["--transactional-id", id, "--transaction-size", "100", "--enable-random-aborts"],
    ];
    this.finished = this.#insist();
  }

  async #insist(): Promise<void> {
    const untilMs = performance.now() + ROUND_MS;
    while (!(await this.#attempt())) {
      if (performance.now() > untilMs) throw new Error("the copy didn't finish in time");
    }
  }

  #attempt(): Promise<boolean> {
    this.attempts += 1;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const quiet = ["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];
    const main = ["-cp", classPath(), "org.apache.kafka.tools.TransactionalMessageCopier"];
    const child = spawn("java", [...quiet, ...main, ...this.#words], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    this.#child = child;
    let said = "";
    child.stdout.on("data", (chunk: Buffer) => (said += chunk.toString()));
    // The tool prints the remaining record count after each transaction.
    child.on("close", (code) =>
      resolve(code === 0 && /"remaining":"?0"?\D/.test(said.slice(-500))),
    );
    return promise;
  }

  kill(): void {
    this.#child?.kill("SIGKILL");
  }
}

async function round(seed: number): Promise<string> {
  const random = new Prng(seed, "kills");
  const [input, output] = [freshName("input"), freshName("output")];
  await create(input, PARTITIONS);
  await create(output, PARTITIONS);
  const values = (partition: number): string[] =>
    Array.from({ length: RECORDS }, (_, at) => `${partition} ${at}`);
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => partition);
  for (const partition of partitions) {
    const words = ["-b", bootstrap, "-P", "-t", input, "-p", String(partition)];
    await must("kcat", words, { input: `${values(partition).join("\n")}\n` });
  }
  const copiers = partitions.map((partition) => new Copier(input, partition, output));
  const killed: string[] = [];
  const copied = Promise.all(copiers.map(({ finished }) => finished));
  for (let kill = 0; kill < KILLS; kill++) {
    await Promise.race([copied, sleep(1_000 + random.below(2_000))]);
    if (random.below(2) === 0) {
      killed.push("copier");
      copiers[random.below(PARTITIONS)]!.kill();
    } else {
      killed.push("broker");
      await broker.kill();
      broker = await start();
    }
  }
  await copied;
  const found = await committedValues(bootstrap, output);
  for (const partition of partitions) {
    const own = found.filter((value) => value.startsWith(`${partition} `));
    assert.deepEqual(own, values(partition));
  }
  const attempts = copiers.reduce((sum, copier) => sum + copier.attempts, 0);
  return `killed: ${killed.join(", ")}; ${attempts} copiers`;
}

const first = Number(given.first);
for (let seed = first; seed < first + Number(given.rounds); seed++) {
  await checks.check(`${PARTITIONS * RECORDS} records, round ${seed}`, () => round(seed));
}
await broker.stop();
checks.finish();
