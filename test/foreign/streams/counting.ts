// A process that counts words until it is killed: `node counting.ts BROKERS STATE-DIRECTORY`.

import { Streams, StreamsBuilder, text } from "../../../clients/streams/src/index.ts";

const [, , brokers = "", stateDirectory = ""] = process.argv;
const builder = new StreamsBuilder();
builder
  .stream("words", { key: text, value: text })
  .groupBy(({ value }) => value.split("#")[0]!, { key: text, name: "by-word" })
  .count({ store: "counts" })
  .toStream()
  .mapValues(({ key, value }) => `${key}=${value}`, { value: text })
  .to("counts");
const app = new Streams(builder.build(), {
  applicationId: "counting",
  brokers,
  stateDirectory,
  guarantee: "exactly-once",
  cacheBytesMax: 0,
  sessionTimeoutMs: 6_000,
  transactionTimeoutMs: 5_000,
  onError: "restart",
});
process.once("SIGTERM", () => void app.close());
await app.start();
await app.finished();
