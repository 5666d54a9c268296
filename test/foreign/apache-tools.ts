// Runs Apache Kafka's command-line tools against Gofka and Kafka 4.3.1 and requires the same
// output. `--left kafka` compares Kafka with itself, to validate the steps.
//
//   node test/foreign/apache-tools.ts [--left gofka|kafka] [--only WORD] [--show]

import { parseArgs } from "node:util";
import type { Broker } from "../../bench/broker.ts";
import type { Which } from "./harness.ts";
import { Checks, startBroker } from "./harness.ts";
import { server, steps, tools } from "./apache-steps.ts";
import { consoleSteps } from "./console-steps.ts";
import { servedApis } from "./served-apis.ts";
import { compare, java } from "./side-by-side.ts";

const { values: given } = parseArgs({
  strict: false,
  options: {
    left: { type: "string", default: "gofka" },
    only: { type: "string" },
    show: { type: "boolean", default: false },
  },
});

/** Supported APIs must advertise the same version ranges as Kafka. Others may be missing. */
async function apiVersions(checks: Checks, brokers: readonly [Broker, Broker]): Promise<void> {
  await checks.check("BrokerApiVersionsCommand", async () => {
    const tables = [];
    for (const broker of brokers) {
      const { stdout } = await java(`${tools}.BrokerApiVersionsCommand`, server(broker));
      tables.push(
        new Map([...stdout.matchAll(/(\w+)\((\d+)\): (.+?),?$/gm)].map((m) => [m[1], m[3]])),
      );
    }
    const [left, right] = tables as [Map<string, string>, Map<string, string>];
    const wrong = [...right.keys()].filter(
      (api) => servedApis.includes(api) && left.get(api) !== right.get(api),
    );
    if (right.size < servedApis.length || wrong.length > 0) {
      const shown = wrong.map((api) => `${api}: ${left.get(api)}, real Kafka ${right.get(api)}`);
      throw new Error(shown.join("\n"));
    }
    const extra = [...left].filter(
      ([api, range]) =>
        !servedApis.includes(api) && range !== "UNSUPPORTED" && brokers[0].name === "gofka",
    );
    if (extra.length > 0)
      throw new Error(`advertised but missing from served-apis.ts: ${extra.join(" ")}`);
    return `${servedApis.length} supported APIs match`;
  });
}

// With eligible leader replicas enabled, Kafka's controller sets a cluster-wide
// min.insync.replicas, which shows up in every topic's configs.
const withoutElr = ["eligible.leader.replicas.version=0"];
const checks = new Checks();
const settings = { "node.id": "1" };
const left = await startBroker(given.left as Which, { settings, features: withoutElr });
const right = await startBroker("kafka", { features: withoutElr });
const brokers = [left, right] as const;
try {
  for (const step of [...steps, ...consoleSteps]) {
    if (typeof given.only === "string" && !step.name.includes(given.only)) continue;
    await compare(checks, step, brokers, given.show === true);
  }
  await apiVersions(checks, brokers);
} finally {
  await left.stop();
  await right.stop();
}
checks.finish();
