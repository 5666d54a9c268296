// Tests consumer groups with kafkajs, node-rdkafka and Apache's VerifiableConsumer. The last two
// use both group protocols, and one group mixes the protocols. Two members share six partitions, a
// third joins, one is killed and one leaves (groups/scenario.ts).
//
//   node test/foreign/consumer-groups.ts [--against gofka|kafka] [--client WORD]

import { parseArgs } from "node:util";
import { groupScenario } from "./groups/scenario.ts";
import { readerKinds } from "./groups/readers.ts";
import { against, freshName } from "./harness.ts";
import { compileRdkafka } from "./rdkafka-library.ts";

const { values: given } = parseArgs({ strict: false, options: { client: { type: "string" } } });

await against(
  async (checks, bootstrap) => {
    const { VerifiableConsumer: classic } = readerKinds;
    const consumer = readerKinds["VerifiableConsumer, group.protocol=consumer"];
    const scenarios = {
      ...Object.fromEntries(Object.entries(readerKinds).map(([name, kind]) => [name, [kind]])),
      // The group switches protocols when the third member joins, and back when it leaves.
      "VerifiableConsumer, one of three members uses the consumer protocol": [
        classic!,
        classic!,
        consumer!,
      ],
    };
    for (const [name, kinds] of Object.entries(scenarios)) {
      if (typeof given.client === "string" && !name.includes(given.client)) continue;
      if (name.includes("rdkafka")) compileRdkafka();
      await checks.check(name, () => groupScenario(kinds, bootstrap, freshName("story")));
    }
  },
  {
    settings: {
      "group.initial.rebalance.delay.ms": "0",
      // Detect a killed member quickly with either protocol.
      "group.consumer.session.timeout.ms": "6000",
      "group.consumer.min.session.timeout.ms": "6000",
      "group.consumer.heartbeat.interval.ms": "1000",
      "group.consumer.min.heartbeat.interval.ms": "1000",
    },
  },
);
