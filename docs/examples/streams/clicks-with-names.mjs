// Joins each click with the user's name: node clicks-with-names.mjs

import { Streams, StreamsBuilder, text } from "gofka/streams";
import { openCluster } from "./cluster.mjs";

const builder = new StreamsBuilder();
const people = builder.table("people", { key: text, value: text });
builder
  .stream("clicks", { key: text, value: text })
  .leftJoin(people, (page, name) => `${name ?? "A guest"} reads ${page}`, { value: text })
  .to("clicks-with-names");

const cluster = await openCluster({ people: 3, clicks: 3, "clicks-with-names": 1 });
await cluster.write("people", [
  { key: "p1", value: "Ann" },
  { key: "p2", value: "Bob" },
]);
await cluster.write("clicks", [
  { key: "p1", value: "/apples" },
  { key: "p2", value: "/pears" },
  { key: "p3", value: "/plums" },
]);
const app = new Streams(builder.build(), {
  applicationId: "clicks-with-names",
  brokers: cluster.brokers,
  commitIntervalMs: 100,
});
await app.start();
const clicks = await cluster.read("clicks-with-names", (seen) => seen.size === 3);
for (const [, click] of clicks) console.log(click);
await app.close();
await cluster.close();

// Ann reads /apples
// Bob reads /pears
// A guest reads /plums
