// Records the verdicts of Kafka's StandardAuthorizer for random queries in verdicts.tsv. With
// `--check`, only reports how many differ from ours. Needs Java and Kafka's jars (bench/peer).
//
//   node test/security/kafka/record.ts [SCENARIOS [SEED]] [--check]

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { classPath } from "../../../bench/peer/kafka.ts";
import { Cases, verdicts } from "../cases.ts";

const [scenarios = 40, seed = 1] = process.argv.slice(2).filter(Number).map(Number);
const input = [...new Cases(seed).lines(scenarios)].map((line) => line.join("\t")).join("\n");
const quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=off";
const program = join(import.meta.dirname, "Verdicts.java");
const java = spawnSync("java", [quiet, "-cp", classPath(), program], {
  input: `${input}\n`,
  encoding: "utf8",
  stdio: ["pipe", "pipe", "inherit"],
  maxBuffer: 2 ** 30,
});
if (java.status !== 0) throw new Error("running Kafka's authorizer failed");
if (process.argv.includes("--check")) {
  const all = [...verdicts(java.stdout.trimEnd().split("\n"))];
  const different = all.filter(({ ours, kafkas }) => ours !== kafkas);
  for (const { line, ours } of different.slice(0, 10)) console.log(`${line}; ours: ${ours}`);
  console.log(`seed ${seed}: ${all.length} questions, ${different.length} answers differ`);
  process.exitCode = different.length === 0 ? 0 : 1;
} else writeFileSync(join(import.meta.dirname, "verdicts.tsv"), java.stdout);
