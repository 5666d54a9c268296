// Measures a node's own REST API, which reaches the brokers through internal connections: the rate
// of produced records, the rate of a filtered scan, and the delay of health checks during that scan.
// With several nodes, most records cross the bulk lane. Prints a Markdown table.
//
//   node bench/internal-connection.ts [--nodes 1] [--records 500000]

import { parseArgs } from "node:util";
import { Kafka } from "../clients/node/src/index.ts";
import { pause } from "../protocol/src/base/timers.ts";
import { consoleUrlOf } from "../src/cli/cluster/node-process.ts";
import { Gofka } from "../src/library/index.ts";

const PARTITIONS = 6;
const SEND_AT_ONCE = 5_000;
const HEALTH_EVERY_MS = 10;
const { values } = parseArgs({
  options: {
    nodes: { type: "string", default: "1" },
    records: { type: "string", default: "500000" },
  },
});
const records = Number(values.records);

await using cluster = await Gofka.startCluster({
  nodes: Number(values.nodes),
  config: { "gofka.http.port": 0 },
});
const base = consoleUrlOf(cluster.directory, 1)!;
const topics = new URL("/v3/clusters/gofka/topics", base).href;
const order = (id: number) => ({ id, total: id % 500, customer: `customer-${id % 1000}` });

async function post(path: string, body: string): Promise<string> {
  const headers = { "content-type": "application/json" };
  return await (await fetch(topics + path, { method: "POST", headers, body })).text();
}

async function seconds(work: () => Promise<void>): Promise<number> {
  const fromMs = performance.now();
  await work();
  return (performance.now() - fromMs) / 1000;
}

async function produceOverHttp(count: number): Promise<void> {
  const lines = Array.from({ length: count }, (_, id) =>
    JSON.stringify({ value: { type: "JSON", data: order(id) } }),
  );
  const results = await post("/produced/records", lines.join("\n"));
  const accepted = results.split('"error_code":200').length - 1;
  if (accepted !== count) throw new Error(`${accepted} of ${count} records were accepted`);
}

async function fill(): Promise<void> {
  const producer = new Kafka({ brokers: cluster.bootstrapServers }).producer();
  for (let from = 0; from < records; from += SEND_AT_ONCE) {
    const messages = Array.from({ length: Math.min(SEND_AT_ONCE, records - from) }, (_, at) => ({
      key: `de-${from + at}`,
      value: JSON.stringify(order(from + at)),
    }));
    await producer.send({ topic: "scanned", messages });
  }
  await producer.disconnect();
}

async function scan(): Promise<void> {
  const filter = encodeURIComponent("value.total > 1000");
  const events = await (await fetch(`${topics}/scanned/records:search?filter=${filter}`)).text();
  if (!events.includes(`"scanned":${records},`)) throw new Error(events.slice(-500));
}

/** Returns the slowest health check while `work` runs, in milliseconds. */
async function slowestHealthCheck(work: Promise<unknown>): Promise<number> {
  const isDone = work.then(() => true);
  let slowestMs = 0;
  do {
    const check = async () => void (await (await fetch(new URL("/health/live", base))).text());
    slowestMs = Math.max(slowestMs, 1000 * (await seconds(check)));
  } while (!(await Promise.race([isDone, pause(HEALTH_EVERY_MS)])));
  return slowestMs;
}

for (const topic_name of ["produced", "scanned"]) {
  await post("", JSON.stringify({ topic_name, partitions_count: PARTITIONS }));
}
await fill();
// The first round of each warms up the code.
await produceOverHttp(records / 50);
const produceS = await seconds(() => produceOverHttp(records / 10));
await scan();
const scanning = seconds(scan);
const healthMs = await slowestHealthCheck(scanning);
const rate = (count: number, spanS: number) => Math.round(count / spanS).toLocaleString("en-US");
console.log(`| nodes | produced records/s | scanned records/s | slowest health check |
| --- | --- | --- | --- |
| ${values.nodes} | ${rate(records / 10, produceS)} | ${rate(records, await scanning)} | ${healthMs.toFixed(0)} ms |`);
