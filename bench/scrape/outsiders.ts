// Processes beside a node that is scraped: one scrapes it whenever it is told to, as Prometheus does, the other is a client
// that asks all the time and notes how long it has to wait.

import type { ChildProcess } from "node:child_process";
import { fork } from "node:child_process";
import { once } from "node:events";
import { get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { TestClient } from "../../test/support/kafka-client.ts";

/** So often a client asks: it is to see every turn that is long, and to leave the processor to others. */
const ASK_EVERY_MS = 1;

export type Scraped = {
  readonly ms: number;
  readonly bytes: number;
  /** Null: it was compressed, and nobody has looked. */
  readonly collectedMs: number | null;
};

/** `where`: what it is to ask. */
export function begin(role: "scrape" | "ask", where: string): ChildProcess {
  return fork(import.meta.filename, [role, where], { execArgv: [] });
}

export async function answerOf<T>(child: ChildProcess, question = "now"): Promise<T> {
  child.send(question);
  const [answer] = (await once(child, "message")) as [T];
  return answer;
}

/** `encoding`: gzip is what Prometheus asks for. */
function scrape(url: string, encoding: string): Promise<Scraped> {
  const begunMs = performance.now();
  return new Promise((resolve, reject) => {
    const request = get(url, { headers: { "accept-encoding": encoding } }, (response) => {
      let bytes = 0;
      let head = "";
      response.on("data", (chunk: Buffer) => {
        bytes += chunk.length;
        if (head.length < 2 ** 16) head += chunk.toString("latin1");
      });
      response.on("end", () => {
        const [, seconds] = /^gofka_collect_duration_seconds (.*)$/m.exec(head) ?? [];
        const collectedMs = seconds === undefined ? null : 1000 * Number(seconds);
        resolve({ ms: performance.now() - begunMs, bytes, collectedMs });
      });
    });
    request.on("error", reject);
  });
}

function scrapeWhenAsked(url: string): void {
  process.on("message", (encoding: string) => {
    void scrape(url, encoding).then((scraped) => process.send!(scraped));
  });
}

/** Tells how long it has waited at most since it was asked last. */
async function askAllTheTime(brokers: string): Promise<void> {
  const client = new TestClient(brokers);
  let mostMs = 0;
  process.on("message", () => {
    process.send!(mostMs);
    mostMs = 0;
  });
  for (;;) {
    const sentMs = performance.now();
    await client.metadata(["topic-0"]);
    mostMs = Math.max(mostMs, performance.now() - sentMs);
    await sleep(ASK_EVERY_MS);
  }
}

if (process.argv[1] === import.meta.filename) {
  const [, , role, where] = process.argv;
  process.on("disconnect", () => process.exit());
  if (role === "scrape") scrapeWhenAsked(where!);
  else await askAllTheTime(where!);
}
