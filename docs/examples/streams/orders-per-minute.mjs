// Reports each minute's sales when the minute ends: node orders-per-minute.mjs

import { Streams, StreamsBuilder, int64, text, tumbling } from "gofka/streams";
import { openCluster } from "./cluster.mjs";

const builder = new StreamsBuilder();
builder
  .stream("orders", { key: text, value: text })
  .mapValues(({ value }) => Number(value), { value: int64 })
  .groupByKey()
  .windowedBy(tumbling("1m", { grace: "10s" }))
  .reduce((sum, amount) => sum + amount, { store: "sold", emit: "close" })
  .toStream()
  .map(({ key, value }) => ({ key: `${key.key} in minute ${key.start / 60_000}`, value: String(value) }), {
    key: text,
    value: text,
  })
  .to("orders-per-minute");

const cluster = await openCluster({ orders: 1, "orders-per-minute": 1 });
const at = (seconds) => ({ timestamp: String(seconds * 1000) });
await cluster.write("orders", [
  { key: "apples", value: "3", ...at(5) },
  { key: "apples", value: "4", ...at(50) },
  { key: "pears", value: "1", ...at(62) },
  { key: "apples", value: "2", ...at(58) }, // late, but within the 10-second grace period
  { key: "apples", value: "1", ...at(200) },
]);
const app = new Streams(builder.build(), {
  applicationId: "orders-per-minute",
  brokers: cluster.brokers,
  commitIntervalMs: 100,
});
await app.start();
const sold = await cluster.read("orders-per-minute", (sums) => sums.size === 2);
for (const [window, amount] of sold) console.log(`${amount} ${window}`);
await app.close();
await cluster.close();

// 9 apples in minute 0
// 1 pears in minute 1
