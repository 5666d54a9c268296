// Counts words: node word-count.mjs

import { Streams, StreamsBuilder, text } from "gofka/streams";
import { openCluster } from "./cluster.mjs";

const builder = new StreamsBuilder();
builder
  .stream("lines", { key: text, value: text })
  .flatMapValues(({ value }) => value.toLowerCase().split(" "), { value: text })
  .groupBy(({ value }) => value, { key: text })
  .count({ store: "words" })
  .toStream()
  .mapValues(({ value }) => `${value} times`, { value: text })
  .to("word-counts");

const cluster = await openCluster({ lines: 3, "word-counts": 1 });
const app = new Streams(builder.build(), {
  applicationId: "word-count",
  brokers: cluster.brokers,
  commitIntervalMs: 100,
});
await app.start();
await cluster.write("lines", [{ value: "To be or not to be" }, { value: "To do or not to do" }]);
const counts = await cluster.read("word-counts", (words) => words.get("to") === "4 times" && words.size === 5);
for (const [word, count] of counts) console.log(`${word}: ${count}`);
await app.close();
await cluster.close();

// be: 2 times
// do: 2 times
// not: 2 times
// or: 2 times
// to: 4 times
