// Runs recorded Kafka Streams examples and lists those that differ, with the reason if it's
// intentional:
//
//   npm run -s streams:examples -- FILE [NAME ...] [--bootstrap-server HOST:PORT]
//
// They run on the cluster if you name one, and otherwise in the test driver.

import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import type { ExamplesFile } from "./example.ts";
import { ClusterRun, leftOut } from "./in-cluster.ts";
import { differencesOf } from "./run.ts";

const { values, positionals } = parseArgs({
  options: { "bootstrap-server": { type: "string" } },
  allowPositionals: true,
});
const [path, ...names] = positionals;
if (path === undefined) {
  console.error(
    "name a file of examples: npm run -s streams:examples -- clients/streams/test/examples/recorded.json",
  );
  process.exit(2);
}
const { defaults, examples } = JSON.parse(readFileSync(path, "utf8")) as ExamplesFile;
const brokers = values["bootstrap-server"];
const cluster = brokers === undefined ? undefined : new ClusterRun(brokers);
let equal = 0;
let onPurpose = 0;
let different = 0;
for (const example of examples) {
  if (names.length > 0 && !names.includes(example.name)) continue;
  if (cluster !== undefined && leftOut(example) !== undefined) continue;
  let differences: readonly string[];
  try {
    differences =
      (await cluster?.differencesOf(example, defaults)) ?? differencesOf(example, defaults);
  } catch (reason) {
    differences = [names.length > 0 && reason instanceof Error ? reason.stack! : String(reason)];
  }
  if (differences.length === 0) {
    equal += 1;
    continue;
  }
  if (example.quirk === undefined) different += 1;
  else onPurpose += 1;
  const why = example.quirk === undefined ? "differs" : `differs on purpose. ${example.quirk}`;
  console.log(`${example.name} ${why}`);
  for (const difference of differences) console.log(`  ${difference.replaceAll("\n", "\n  ")}`);
}
cluster?.close();
console.log(`${equal} equal, ${onPurpose} differ on purpose, ${different} differ`);
process.exitCode = different === 0 ? 0 : 1;
