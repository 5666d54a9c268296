// Child processes for the scrape benchmark. One scrapes the node on demand, as Prometheus does. The
// other sends requests continuously and records their latency.

import type { ChildProcess } from "node:child_process";
import { fork } from "node:child_process";
import { once } from "node:events";
import { get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { TestClient } from "../../test/support/kafka-client.ts";

/** Short enough to catch every long turn, and long enough to leave the CPU mostly free. */
const ASK_EVERY_MS = 1;

export type Scraped = {
  readonly ms: number;
  readonly bytes: number;
  /** Null if the response was compressed, since it isn't parsed. */
  readonly collectedMs: number | null;
};

/** `where` is the metrics URL or the bootstrap address. */
export function begin(role: "scrape" | "ask", where: string): ChildProcess {
  return fork(import.meta.filename, [role, where], { execArgv: [] });
}

export async function answerOf<T>(child: ChildProcess, question = "now"): Promise<T> {
  child.send(question);
  const [answer] = (await once(child, "message")) as [T];
  return answer;
}

/** Prometheus requests the gzip encoding. */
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

/** Replies to each message from the parent with the highest latency since the previous one. */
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
