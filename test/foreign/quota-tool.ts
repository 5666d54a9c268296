// Runs `kafka-configs.sh --entity-type users|clients|ips` against Gofka and Kafka and compares the
// output.
//
//   node test/foreign/quota-tool.ts [--left gofka|kafka] [--show]

import { parseArgs } from "node:util";
import { server } from "./apache-steps.ts";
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

function step(name: string, words: readonly string[], expect?: RegExp): Step {
  return {
    name,
    main: "kafka.admin.ConfigCommand",
    words: (broker) => [...server(broker), ...words],
    anyOrder: true,
    // The order of the quotas within a line is unspecified.
    normalise: (text) =>
      text.replaceAll(/(?<=are ).*$/gm, (quotas) => quotas.split(", ").sort().join(", ")),
    ...(expect !== undefined && { expect }),
  };
}

const user = ["--entity-type", "users", "--entity-name", "ann"];
const client = ["--entity-type", "clients", "--entity-name", "till"];
const address = ["--entity-type", "ips", "--entity-name", "10.1.2.3"];
const add = (quotas: string) => ["--alter", "--add-config", quotas];
const rates = "producer_byte_rate=1048576,consumer_byte_rate=2097152";

const steps: readonly Step[] = [
  step("set user quotas", [...add(rates), ...user], /Completed updating/),
  step("set a client quota", [...add("request_percentage=150.5"), ...client], /Completed updating/),
  step(
    "set a quota for a user and client",
    [...add("controller_mutation_rate=2.5"), ...user, ...client],
    /Completed/,
  ),
  step("set the default user quotas", [
    ...add(rates),
    "--entity-type",
    "users",
    "--entity-default",
  ]),
  step("set an IP quota", [...add("connection_creation_rate=20"), ...address], /Completed/),
  step("describe the user", ["--describe", ...user], /producer_byte_rate=1048576/),
  step("describe all users", ["--describe", "--entity-type", "users"], /default/),
  step("describe all clients", ["--describe", "--entity-type", "clients"], /request_percentage/),
  step("describe IP quotas", ["--describe", "--entity-type", "ips"], /10\.1\.2\.3/),
  step(
    "describe users and clients",
    ["--describe", "--entity-type", "users", "--entity-type", "clients"],
    /controller_mutation_rate=2\.5/,
  ),
  step("set a rate of zero", [...add("producer_byte_rate=0"), ...user], /greater than 0/),
  step("delete a quota", ["--alter", "--delete-config", "consumer_byte_rate", ...user]),
  step("describe the remaining quotas", ["--describe", ...user], /producer_byte_rate/),
];

const checks = new Checks();
const left = await startBroker(given.left as Which);
const right = await startBroker("kafka");
try {
  for (const each of steps) await compare(checks, each, [left, right], given.show === true);
} finally {
  await left.stop();
  await right.stop();
}
checks.finish();
