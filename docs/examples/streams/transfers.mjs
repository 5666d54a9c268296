// Moves money between accounts exactly once, across a restart: node transfers.mjs

import { Streams, StreamsBuilder, int64, json, text } from "gofka/streams";
import { openCluster } from "./cluster.mjs";

const builder = new StreamsBuilder();
builder
  .stream("transfers", { key: text, value: json() })
  .flatMap(
    ({ value: { from, to, cents } }) => [
      { key: from, value: -cents },
      { key: to, value: cents },
    ],
    { key: text, value: int64 },
  )
  .groupByKey({ name: "postings" })
  .reduce((balance, cents) => balance + cents, { store: "balances" })
  .toStream()
  .mapValues(({ value }) => String(value), { value: text })
  .to("balances");

const cluster = await openCluster({ transfers: 3, balances: 1 });
const accounts = ["Ann", "Bob", "Eve"];
const transfers = Array.from({ length: 300 }, (_, n) => ({
  key: String(n),
  value: JSON.stringify({ from: accounts[n % 3], to: accounts[(n + 1) % 3], cents: n }),
}));

const expected = new Map(accounts.map((account) => [account, 0]));
for (const { value } of transfers) {
  const { from, to, cents } = JSON.parse(value);
  expected.set(from, expected.get(from) - cents);
  expected.set(to, expected.get(to) + cents);
}

/** Runs the application until `isDone`. Each run resumes where the previous one stopped. */
async function work(isDone) {
  const app = new Streams(builder.build(), {
    applicationId: "transfers",
    brokers: cluster.brokers,
    guarantee: "exactly-once",
  });
  await app.start();
  const balances = await cluster.read("balances", isDone);
  await app.close();
  return balances;
}

await cluster.write("transfers", transfers.slice(0, 150));
await work((balances) => balances.size === accounts.length);
await cluster.write("transfers", transfers.slice(150));
const balances = await work((now) => accounts.every((account) => now.get(account) === `${expected.get(account)}`));
for (const [account, cents] of balances) console.log(`${account}: ${cents}`);
await cluster.close();

// Ann: 200
// Bob: -100
// Eve: -100
