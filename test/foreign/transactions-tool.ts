// Runs Apache's TransactionsCommand against Gofka and Kafka and compares the output, for a
// committed transaction, an open one, and one that an administrator aborts.
//
//   node test/foreign/transactions-tool.ts [--left gofka|kafka] [--show]

import { parseArgs } from "node:util";
import type { Broker } from "../../bench/broker.ts";
import { Client } from "../../clients/node/src/promises.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { server, tools } from "./apache-steps.ts";
import type { Which } from "./harness.ts";
import { Checks, startBroker } from "./harness.ts";
import type { Step } from "./side-by-side.ts";
import { compare } from "./side-by-side.ts";

const { values: given } = parseArgs({
  strict: false,
  options: {
    left: { type: "string", default: "gofka" },
    show: { type: "boolean", default: false },
  },
});
const TOPIC = "orders";

/** Masks times, durations and column widths, which differ between brokers. */
function alike(text: string): string {
  return text
    .replaceAll(/\b\d{13}\b/g, "TIME")
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .map((cells) => cells.join(" ").replace(/(?<=TIME )\d+(?=$| orders-0$)/, "DURATION"))
    .join("\n");
}

function step(name: string, words: readonly string[], expect?: RegExp): Step {
  return {
    name,
    main: `${tools}.TransactionsCommand`,
    words: (broker) => [...server(broker), ...words],
    normalise: alike,
    anyOrder: true,
    ...(expect !== undefined && { expect }),
  };
}

const ofPartition = ["--topic", TOPIC, "--partition", "0"];
const steps: readonly Step[] = [
  step("list", ["list"], /committed.*CompleteCommit/),
  step("list transactions older than an hour", ["list", "--duration-filter", "3600000"]),
  step("list by id pattern", ["list", "--transactional-id-pattern", "op.*"], /open.*Ongoing/),
  step("describe a committed transaction", ["describe", "--transactional-id", "committed"]),
  step("describe an open transaction", ["describe", "--transactional-id", "open"], /Ongoing/),
  step(
    "describe an unknown transactional id",
    ["describe", "--transactional-id", "absent"],
    /absent/,
  ),
  step("describe producers", ["describe-producers", ...ofPartition], /ProducerId/),
  step("find hanging transactions", ["find-hanging", "--broker-id", "1"]),
  step("abort at an offset where no transaction starts", [
    "abort",
    ...ofPartition,
    "--start-offset",
    "0",
  ]),
  step("abort the open transaction", ["abort", ...ofPartition, "--start-offset", "2"]),
  step("describe producers after the abort", ["describe-producers", ...ofPartition], /None/),
];

/** Commits one transaction and leaves another open. The client is never closed. */
async function prepare({ port }: Broker): Promise<void> {
  const bootstrap = [{ host: "127.0.0.1", port }];
  const client = new Client({ sockets: tcpSockets, clock: realClock }, { bootstrap });
  await client.createTopic({ name: TOPIC, partitions: 1 });
  const record = { value: "one coffee", partition: 0 };
  const committed = client.transactionalProducer({ transactionalId: "committed" });
  await committed.transaction((transaction) => void transaction.send(TOPIC, record));
  // Wait for the commit marker, so that the next record gets the same offset on both brokers.
  const reader = client.consumer([{ topic: TOPIC, partition: 0, offset: 0 }], {
    readCommitted: true,
  });
  for await (const _ of reader) break;
  const open = client.transactionalProducer({
    transactionalId: "open",
    transactionTimeoutMs: 600_000,
  });
  await new Promise<void>((isWritten, failed) => {
    const never = new Promise<void>(() => {});
    const transaction = open.transaction(async (each) => {
      await each.send(TOPIC, record);
      isWritten();
      await never;
    });
    transaction.catch(failed);
  });
}

const checks = new Checks();
const settings = { "node.id": "1" };
const left = await startBroker(given.left as Which, { settings });
const right = await startBroker("kafka");
try {
  for (const broker of [left, right]) await prepare(broker);
  for (const each of steps) await compare(checks, each, [left, right], given.show === true);
} finally {
  await left.stop();
  await right.stop();
}
checks.finish();
process.exit();
