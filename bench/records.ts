// Measures how fast filters scan a topic through the REST API, and how long they hold up other
// requests. The CPU time includes the node, which runs in this process.
//
//   node bench/records.ts [RECORDS]

import { monitorEventLoopDelay } from "node:perf_hooks";
import { serveNode } from "../test/rest/served-api.ts";

const PARTITIONS = 12;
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

const total = Number(process.argv[2] ?? 2_000_000);
const api = await serveNode({ workers: 1 });
await api.call("POST", "/topics", { topic_name: "orders", partitions_count: PARTITIONS });
const producer = api.kafka.producer();
for (let id = 0; id < total; id += SEND_COUNT) {
  const length = Math.min(SEND_COUNT, total - id);
  const messages = Array.from({ length }, (_, at) => orderOf(id + at));
  await producer.send({ topic: "orders", messages });
}
await producer.disconnect();

const rows = [];
for (const query of queries) {
  const delay = monitorEventLoopDelay({ resolution: 1 });
  delay.enable();
  const [startMs, startCpu] = [performance.now(), process.cpuUsage()];
  const parameters = new URLSearchParams({ ...query, limit: "10000" }).toString();
  const response = await fetch(`${api.clusterUrl}/topics/orders/records:search?${parameters}`);
  const last = (await response.text()).trim().split("\n\n").at(-1)!;
  const { scanned, matched } = JSON.parse(last.slice("data: ".length)).progress;
  const { user, system } = process.cpuUsage(startCpu);
  delay.disable();
  rows.push({
    query: Object.values(query).join(", "),
    matched,
    "records/s": Math.round((scanned * 1_000) / (performance.now() - startMs)),
    "records/CPU s": Math.round((scanned * 1e6) / (user + system)),
    "p99 delay ms": Math.round(delay.percentile(99) / 1e6),
  });
}
console.log(`${total} records of about ${orderOf(total).value.length} bytes`);
console.table(rows);
await api.close();
