// Measures a metrics scrape of a node with many partitions: its duration, client latency during it,
// and CPU time per thread. The "no scrape" column is the baseline.
//
//   node bench/scrape.ts [PARTITIONS] [SCRAPES]

import { fork } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { Producer } from "../clients/node/src/producer.ts";
import { Gofka } from "../src/library/index.ts";
import { TestClient } from "../test/support/kafka-client.ts";
import { Figures } from "./scrape/figures.ts";
import type { Scraped } from "./scrape/outsiders.ts";
import { answerOf, begin } from "./scrape/outsiders.ts";

const PER_TOPIC = 10;
/** The node caches its metrics for a second, so wait longer than that. */
const PAUSE_MS = 1_100;
/** Length of a baseline measurement, about as long as a scrape. */
const REST_MS = 100;

/** Writes one record to each partition. */
async function writeToAll(producer: Producer, partitions: number): Promise<void> {
  const value = Buffer.from("a record");
  const written = Array.from({ length: partitions }, (_, at) => {
    const topic = `topic-${Math.floor(at / PER_TOPIC)}`;
    const record = { value, timestampMs: Date.now() };
    return new Promise((resolve) => producer.send(topic, at % PER_TOPIC, record, resolve));
  });
  await Promise.all(written);
}

async function measure(partitions: number, scrapes: number): Promise<void> {
  const node = await Gofka.start({ workers: 1, config: { "gofka.http.port": 0 } });
  const client = new TestClient(node.bootstrapServers);
  for (let at = 0; at < partitions / PER_TOPIC; at++) {
    await client.createTopic(`topic-${at}`, PER_TOPIC);
  }
  const producer = new Producer(client.cluster, {});
  const scraper = begin("scrape", `http://127.0.0.1:${node["node"].http!.port}/metrics`);
  const asker = begin("ask", node.bootstrapServers);
  const figures = new Figures(asker);
  let bytes = 0;
  const scrapeAs = async (column: string, encoding = "identity"): Promise<void> => {
    await sleep(PAUSE_MS);
    await figures.watch(column, async () => {
      const scraped = await answerOf<Scraped>(scraper, encoding);
      figures.note(column, "scrape time", scraped.ms);
      if (scraped.collectedMs !== null)
        figures.note(column, "collection time", scraped.collectedMs);
      bytes = scraped.bytes;
    });
  };
  for (let n = 0; n < scrapes; n++) {
    await sleep(PAUSE_MS);
    await figures.watch("no scrape", () => sleep(REST_MS));
  }
  await scrapeAs("first");
  for (const [suffix, encoding] of [
    [", gzip", "gzip"],
    ["", "identity"],
  ] as const) {
    for (let n = 0; n < scrapes; n++) await scrapeAs(`idle${suffix}`, encoding);
    for (let n = 0; n < scrapes; n++) {
      await writeToAll(producer, partitions);
      await scrapeAs(`written${suffix}`, encoding);
    }
  }
  console.log(`${partitions} partitions, ${(bytes / 2 ** 20).toFixed(1)} MiB`);
  figures.print();
  figures.close();
  for (const child of [scraper, asker]) child.kill();
  client.close();
  await node.stop();
}

const [, , partitions = "10000", scrapes = "12", isProbed] = process.argv;
if (isProbed === "probed") await measure(Number(partitions), Number(scrapes));
else {
  const probe = new URL("scrape/longest-turn.ts", import.meta.url).href;
  fork(import.meta.filename, [partitions, scrapes, "probed"], { execArgv: ["--import", probe] });
}
