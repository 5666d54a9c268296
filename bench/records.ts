// Measures how fast filters scan a topic through a node's REST API, and how long another request
// takes meanwhile. The CPU time covers all of the node's threads.
//
//   node bench/records.ts [RECORDS] [PARTITIONS]

import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "../clients/node/src/index.ts";
import { Gofka } from "../src/library/index.ts";

const SEND_COUNT = 5_000;

const queries: readonly Readonly<Record<string, string>>[] = [
  { filter: 'value.total > 999.9 and key startsWith "de-"' },
  { filter: "value.total > 999.9" },
  { filter: "value.total > 999.9", order: "newest" },
  { filter: 'value.customer.email == "user4711@example.com"' },
  { filter: "value.items[*].count > 100" },
  { filter: 'headers.trace == "4f1c"' },
  { filter: "USER4711@" },
  { filter: String.raw`key matches "^de-\d*4711$"` },
  { filter: String.raw`value.customer.email matches "^user\d*4711@"` },
];

function orderOf(id: number) {
  const value = JSON.stringify({
    id,
    total: ((id * 7_919) % 100_000) / 100,
    state: id % 3 === 0 ? "paid" : "open",
    customer: { name: `Customer ${id}`, email: `user${id}@example.com` },
    items: [1, 2].map((count) => ({ sku: `SKU-${(id * count) % 1_000}`, count })),
  });
  const key = `${["de", "fr", "us"][id % 3]}-${id}`;
  return { key, value, headers: { trace: id.toString(16) } };
}

const [total = 2_000_000, numPartitions = 12] = process.argv.slice(2).map(Number);
await using node = await Gofka.start({ workers: 1, config: { "gofka.http.port": 0 } });
const clusterUrl = new URL("/v3/clusters/gofka", node.consoleUrl!).href;
const kafka = new Kafka({ brokers: node.bootstrapServers });
await using admin = kafka.admin();
await admin.createTopics({ topics: [{ topic: "orders", numPartitions }] });
await using producer = kafka.producer();
for (let id = 0; id < total; id += SEND_COUNT) {
  const length = Math.min(SEND_COUNT, total - id);
  const messages = Array.from({ length }, (_, at) => orderOf(id + at));
  await producer.send({ topic: "orders", messages });
}

async function timed(path: string): Promise<{ readonly text: string; readonly ms: number }> {
  const startMs = performance.now();
  const text = await (await fetch(clusterUrl + path)).text();
  return { text, ms: performance.now() - startMs };
}

/** Returns the duration of the slowest small request until `signal` aborts. */
async function slowestMs(signal: AbortSignal): Promise<number> {
  let slowest = 0;
  for (; !signal.aborted; await sleep(100)) {
    slowest = Math.max(slowest, (await timed("/filters:check?filter=a")).ms);
  }
  return slowest;
}

const lastPage = "/topics/orders/records?order=newest&limit=100";
await timed(lastPage);
const rows = [];
for (const query of queries) {
  const done = new AbortController();
  const [other, startCpu] = [slowestMs(done.signal), process.cpuUsage()];
  const parameters = new URLSearchParams({ ...query, limit: "10000" }).toString();
  const { text, ms } = await timed(`/topics/orders/records:search?${parameters}`);
  const { user, system } = process.cpuUsage(startCpu);
  done.abort();
  const { scanned, matched } = JSON.parse(text.slice(text.lastIndexOf("data: ") + 6)).progress;
  rows.push({
    query: Object.values(query).join(", "),
    matched,
    "records/s": Math.round((scanned * 1_000) / ms),
    "records/CPU s": Math.round((scanned * 1e6) / (user + system)),
    "other request, max ms": Math.round(await other),
  });
}
console.log(`${total} records of about ${orderOf(total).value.length} bytes`);
console.table(rows);
console.log(`last 100 records: ${Math.round((await timed(lastPage)).ms)} ms`);
