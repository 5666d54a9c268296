// Reports the two best sellers of each hour when the hour ends: node best-sellers.mjs

import { Streams, StreamsBuilder, int64, json, text, timeWindowed, tumbling } from "gofka/streams";
import { openCluster } from "./cluster.mjs";

const builder = new StreamsBuilder();
const sold = builder
  .stream("sold", { key: text, value: int64 })
  .groupByKey()
  .windowedBy(tumbling("1h"))
  .reduce((sum, count) => sum + count);

const byCount = (one, other) => other.count - one.count;
sold
  // Group all products of an hour. The key stays windowed, so that suppress knows when it closes.
  .groupBy(({ key, value: count }) => ({ key: { ...key, key: "best" }, value: { product: key.key, count } }), {
    key: timeWindowed(text, "1h"),
    value: json(),
  })
  .aggregate(
    {
      initial: () => [],
      add: (all, { value }) => [...all, value].sort(byCount),
      remove: (all, { value }) => all.filter(({ product }) => product !== value.product),
    },
    { value: json() },
  )
  .suppress({ until: "close" })
  .toStream()
  .map(({ key, value }) => {
    const best = value.slice(0, 2).map(({ product, count }) => `${count} ${product}`);
    return { key: new Date(key.start).toISOString(), value: best.join(", ") };
  }, { key: text, value: text })
  .to("best-sellers");

const cluster = await openCluster({ sold: 1, "best-sellers": 1 });
const at = (time) => Date.parse(`2026-01-01T${time}Z`);
const sale = (time, product, count) => ({ key: product, value: int64.serialize(count), timestamp: at(time) });
await cluster.write("sold", [
  sale("09:10", "apples", 3),
  sale("09:20", "pears", 4),
  sale("09:30", "plums", 1),
  sale("09:40", "apples", 2),
  sale("10:05", "plums", 6),
]);
const app = new Streams(builder.build(), {
  applicationId: "best-sellers",
  brokers: cluster.brokers,
  commitIntervalMs: 100,
});
await app.start();
const hours = await cluster.read("best-sellers", (seen) => seen.size === 1);
for (const [hour, best] of hours) console.log(`${hour} ${best}`);
await app.close();
await cluster.close();

// 2026-01-01T09:00:00.000Z 5 apples, 4 pears
