// Groups clicks less than 30 minutes apart into visits, including late ones: node visits.mjs

import { Streams, StreamsBuilder, session, text } from "gofka/streams";
import { openCluster } from "./cluster.mjs";

const builder = new StreamsBuilder();
builder
  .stream("page-views", { key: text, value: text })
  .groupByKey()
  .windowedBy(session("30m", { grace: "1h" }))
  .reduce((pages, page) => `${pages} ${page}`, { store: "visits" })
  .toStream()
  // When a session grows, the shorter one is deleted. Skip those deletes.
  .filter(({ value }) => value !== null)
  .map(({ key, value }) => ({ key: `${key.key} until minute ${key.end / 60_000}`, value }), {
    key: text,
    value: text,
  })
  .to("visits");

const cluster = await openCluster({ "page-views": 1, visits: 1 });
const at = (minutes) => ({ timestamp: String(minutes * 60_000) });
await cluster.write("page-views", [
  { key: "Ann", value: "/", ...at(0) },
  { key: "Ann", value: "/apples", ...at(50) },
  { key: "Ann", value: "/pears", ...at(25) }, // late: merges the two visits
  { key: "Ann", value: "/plums", ...at(120) },
]);
const app = new Streams(builder.build(), {
  applicationId: "visits",
  brokers: cluster.brokers,
  commitIntervalMs: 100,
  cacheBytesMax: 0,
});
await app.start();
const visits = await cluster.read("visits", (seen) => seen.size === 3);
for (const [visit, pages] of visits) console.log(`${visit}: ${pages}`);
await app.close();
await cluster.close();

// Ann until minute 0: /
// Ann until minute 120: /plums
// Ann until minute 50: / /apples /pears
