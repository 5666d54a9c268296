// Tests exactly-once stream processing with real processes. Several run the same application, and
// every few seconds one is killed, paused or stopped. Each word must be counted exactly once.
//
//   node test/foreign/streams-kills.ts [--against kafka] [--minutes 20] [--processes 3]

import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Client } from "../../clients/node/src/promises.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { against, scratch } from "./harness.ts";

const { values } = parseArgs({
  strict: false,
  allowPositionals: true,
  options: {
    minutes: { type: "string", default: "1" },
    processes: { type: "string", default: "3" },
  },
});
const spanMs = Number(values.minutes) * 60_000;
const TROUBLE_EVERY_MS = 4_000;
const COUNTED_WITHIN_MS = 120_000;
const WORDS = 50;

class Instance {
  readonly #words: readonly string[];
  #process: ChildProcess;

  constructor(brokers: string, place: number) {
    const program = join(import.meta.dirname, "streams", "counting.ts");
    this.#words = [program, brokers, join(scratch, `state-${place}`)];
    this.#process = this.#start();
  }

  #start(): ChildProcess {
    return spawn(process.execPath, this.#words, { stdio: ["ignore", "ignore", "inherit"] });
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const { exitCode, signalCode } = this.#process;
    if (exitCode !== null || signalCode !== null) return;
    const ended = new Promise((resolve) => this.#process.once("exit", resolve));
    this.#process.kill(signal);
    await ended;
  }

  /** Kills, pauses or stops the process at random, then gets it running again. */
  async trouble(): Promise<string> {
    const kind = ["killed", "frozen", "stopped"][Math.floor(Math.random() * 3)]!;
    if (kind === "frozen") {
      this.#process.kill("SIGSTOP");
      await pause(Math.random() * 12_000);
      this.#process.kill("SIGCONT");
      return kind;
    }
    await this.#end(kind === "killed" ? "SIGKILL" : "SIGTERM");
    this.#process = this.#start();
    return kind;
  }

  async stop(): Promise<void> {
    await this.#end("SIGTERM");
  }
}

/** Returns all committed values in the topic. */
async function readAll(client: Client, topic: string): Promise<string[]> {
  const texts: string[] = [];
  for (let partition = 0; partition < (await client.partitionCount(topic)); partition++) {
    const until = await client.offsetAt(topic, partition, -1);
    const place = { topic, partition, offset: 0, until };
    for await (const { value } of client.consumer([place], { readCommitted: true })) {
      texts.push(Buffer.from(value!).toString());
    }
  }
  return texts;
}

await against(async (checks, bootstrap) => {
  const [host = "", port] = bootstrap.split(":");
  const ports = { sockets: tcpSockets, clock: realClock };
  const client = new Client(ports, { bootstrap: [{ host, port: Number(port) }] });
  await client.createTopic({ name: "words", partitions: 4 });
  await client.createTopic({ name: "counts", partitions: 2 });
  const instances = Array.from({ length: Number(values.processes) }, (_, place) => {
    return new Instance(bootstrap, place);
  });
  const wanted = new Map<string, number>();
  const troubles = new Map<string, number>();
  await checks.check(
    `counts each word once while processes fail for ${spanMs / 60_000} min`,
    async () => {
      const producer = client.producer();
      const untilMs = realClock.monotonicMs() + spanMs;
      const trouble = async (): Promise<void> => {
        while (realClock.monotonicMs() < untilMs) {
          await pause(TROUBLE_EVERY_MS * 2 * Math.random());
          const kind = await instances[Math.floor(Math.random() * instances.length)]!.trouble();
          troubles.set(kind, (troubles.get(kind) ?? 0) + 1);
        }
      };
      const troubled = trouble();
      for (let count = 0; realClock.monotonicMs() < untilMs; count++) {
        const word = `word${count % WORDS}`;
        await producer.send("words", { key: String(count), value: `${word}#${count}` });
        wanted.set(word, (wanted.get(word) ?? 0) + 1);
      }
      await troubled;
      await mustBeCounted(client, wanted);
    },
  );
  const total = [...wanted.values()].reduce((sum, each) => sum + each, 0);
  console.log(
    `${total} words, ${[...troubles].map(([kind, count]) => `${count} ${kind}`).join(", ")}`,
  );
  await Promise.all(instances.map((instance) => instance.stop()));
  client.close();
});

async function mustBeCounted(client: Client, wanted: ReadonlyMap<string, number>): Promise<void> {
  const untilMs = realClock.monotonicMs() + COUNTED_WITHIN_MS;
  for (;;) {
    const last = new Map<string, number>();
    for (const entry of await readAll(client, "counts")) {
      const [word = "", count] = entry.split("=");
      const before = last.get(word) ?? 0;
      if (Number(count) !== before + 1) throw new Error(`${entry} comes after ${before}`);
      last.set(word, Number(count));
    }
    const missing = [...wanted].filter(([word, count]) => last.get(word) !== count);
    if (missing.length === 0) return;
    if (realClock.monotonicMs() > untilMs) {
      const [word, count] = missing[0]!;
      throw new Error(
        `${missing.length} words have the wrong count: ${word} ${last.get(word)} of ${count}`,
      );
    }
    await pause(1_000);
  }
}
