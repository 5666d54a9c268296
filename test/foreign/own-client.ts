// Runs the `gofka/client` tests against an external broker, which can be Apache Kafka.
//
//   node test/foreign/own-client.ts [--against gofka|kafka]

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { against, must } from "./harness.ts";

const tests = join(import.meta.dirname, "../../clients/node/test/api");
/** The test files whose results depend on the broker. */
const files = ["producer.test.ts", "consumer.test.ts", "events.test.ts"];
const WITHIN_MS = 300_000;

await against(
  async (checks, bootstrap) => {
    process.env["GOFKA_TEST_BROKER"] = bootstrap;
    for (const file of readdirSync(tests).filter((name) => files.includes(name))) {
      await checks.check(file, async () => {
        const words = ["--test", "--test-reporter=spec", join(tests, file)];
        const output = await must(process.execPath, words, { timeoutMs: WITHIN_MS });
        return /^ℹ pass \d+$/m.exec(output)?.[0].slice(2) ?? "";
      });
    }
  },
  { settings: { "auto.create.topics.enable": "false" } },
);
