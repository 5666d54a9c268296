// Runs random topologies and records through Kafka Streams' test driver and ours:
//
//   npm run -s diff:streams -- [--seeds 200] [--from 1] [--tables] [--whole]
//
// Needs Java 17 and Maven. A case that differs is shrunk first, unless you pass `--whole`.

import { parseArgs } from "node:util";
import { differenceOf } from "./compare.ts";
import { KafkaStreams } from "./java.ts";
import type { Case } from "./random-case.ts";
import { randomCase } from "./random-case.ts";
import type { RecordedCase } from "./recorded-cases.ts";
import { digestOf, writeRecorded } from "./recorded-cases.ts";
import { shrunk } from "./shrink.ts";
import { isSteady } from "./steadiness.ts";
import type { CaseOutput } from "./written.ts";
import { writtenByUs } from "./written.ts";

const AT_ONCE = 50;
const SHOWN_MAX = 10;
const LINE_MAX = 500;

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "200" },
    from: { type: "string", default: "1" },
    tables: { type: "boolean", default: false },
    whole: { type: "boolean", default: false },
    record: { type: "boolean", default: false },
  },
});
const [count, first] = [Number(values.seeds), Number(values.from)];
if (!Number.isSafeInteger(count) || !Number.isSafeInteger(first)) {
  throw new RangeError("--seeds and --from take whole numbers");
}

using java = new KafkaStreams();
const different: Case[] = [];
const unsteady: number[] = [];
const recorded: RecordedCase[] = [];
for (let seed = first; seed < first + count; seed += AT_ONCE) {
  const length = Math.min(AT_ONCE, first + count - seed);
  const cases = Array.from({ length }, (_, n) => randomCase(seed + n, values.tables));
  let at = 0;
  for await (const theirs of java.run(cases)) {
    const one = cases[at++]!;
    recorded.push({
      seed: one.seed,
      isOfTables: values.tables,
      case: digestOf(one),
      written: theirs,
    });
    const ours = writtenByUs(one);
    if (differenceOf(one, theirs, ours) !== undefined) different.push(one);
    else if (!isSteady(one, ours)) unsteady.push(one.seed);
  }
}
if (values.record) writeRecorded(recorded);
for (const one of different.slice(0, SHOWN_MAX)) await show(one);
if (different.length > SHOWN_MAX) {
  console.log(
    `more seeds: ${different
      .slice(SHOWN_MAX)
      .map(({ seed }) => seed)
      .join(" ")}`,
  );
}
if (unsteady.length > 0) {
  console.log(`different results after restarts or when optimized: seeds ${unsteady.join(" ")}`);
}
console.log(`${count} seeds, ${different.length + unsteady.length} differ`);
process.exitCode = different.length + unsteady.length === 0 ? 0 : 1;

async function show(given: Case): Promise<void> {
  const isFailure = writtenByUs(given).error !== undefined;
  const differs = async (one: Case): Promise<boolean> => {
    const ours = writtenByUs(one);
    if (isFailure !== (ours.error !== undefined)) return false;
    return differenceOf(one, await java.runOne(one), ours) !== undefined;
  };
  const one = values.whole ? given : await shrunk(given, differs);
  const [theirs, ours] = [await java.runOne(one), writtenByUs(one)];
  console.log(`seed ${one.seed}: ${differenceOf(one, theirs, ours)}`);
  for (const node of one.topology) console.log(`  ${JSON.stringify(node)}`);
  one.inputs.forEach((_, at) =>
    console.log(`  ${describeInput(one, at, theirs, ours).slice(0, LINE_MAX)}`),
  );
}

function describeInput({ inputs }: Case, at: number, theirs: CaseOutput, ours: CaseOutput): string {
  const { topic, key, value, ts } = inputs[at]!;
  const [kafka = "", own = ""] = [theirs.lines[at], ours.lines[at]];
  const came = kafka === own ? kafka || "-" : `\n      Kafka: ${kafka}\n      ours:  ${own}`;
  return `${topic} ${key}=${value}@${ts}   ${came}`;
}
