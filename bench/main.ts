// The main benchmark: runs the same loads against Gofka and Kafka in alternating pairs. Compare the
// ratios and their ranges; absolute numbers don't carry over to other machines.
//
//   node bench/main.ts [--rows produce-100,start] [--pairs 5] [--seconds 3] [--minutes 25] [--json FILE]
//   node bench/main.ts --smoke        a few rows in two minutes, compared with bench/recorded.json

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { Broker } from "./broker.ts";
import { fallen, fallText } from "./compare.ts";
import { machine } from "./machine.ts";
import type { RecordedRow } from "./record.ts";
import { readRecorded, recordRow, writeRecorded } from "./record.ts";
import { rowReport, verdictText } from "./report.ts";
import type { Row } from "./row.ts";
import { rows } from "./rows.ts";
import { sideOf } from "./sides.ts";
import { runTable } from "./table.ts";

const { values: words } = parseArgs({
  options: {
    /** Row names. A trailing `*` matches by prefix, as in `produce-*`. */
    rows: { type: "string" },
    pairs: { type: "string" },
    seconds: { type: "string" },
    /** Seconds of warm-up load per broker, for the JIT compilers. */
    warm: { type: "string" },
    /** Time budget for the whole run. Slow rows get fewer pairs, but at least one. */
    minutes: { type: "string" },
    left: { type: "string", default: "gofka" },
    right: { type: "string", default: "kafka" },
    workers: { type: "string" },
    /** Pins the broker to core 0 and the client to core 1. */
    pin: { type: "boolean", default: false },
    json: { type: "string" },
    list: { type: "boolean", default: false },
    smoke: { type: "boolean", default: false },
  },
});

const table = { rows: "*", pairs: "5", seconds: "3", warm: "30", minutes: "0" };
const smoke = {
  rows: "produce-100,produce-1k,consume-1k,steady-1k,end-to-end,start",
  pairs: "2",
  seconds: "2",
  warm: "8",
  minutes: "1.2",
};
const given = { ...(words.smoke ? smoke : table), ...words };

const names = given.rows.split(",").flatMap((name) => {
  const found = Object.keys(rows).filter((key) =>
    name.endsWith("*") ? key.startsWith(name.slice(0, -1)) : key === name,
  );
  if (found.length === 0)
    throw new Error(`unknown row ${name}; rows: ${Object.keys(rows).join(", ")}`);
  return found;
});

async function main(): Promise<void> {
  const cores = availableParallelism();
  const scratch = mkdtempSync(join(tmpdir(), "gofka-bench-"));
  const options = {
    scratch,
    workers: given.workers === undefined ? undefined : Number(given.workers),
    cores: given.pin ? "0" : undefined,
  };
  const labels = [
    given.left,
    given.left === given.right ? `${given.right}'` : given.right,
  ] as const;
  const started: Broker[] = [];
  const labelsOf = (row: Row): readonly [string, string] =>
    row.kind === "process" && row.alone !== undefined ? [row.alone, ""] : labels;
  const recorded: Record<string, RecordedRow> = {};
  const at = new Date().toISOString();
  const seconds = Number(given.seconds);
  const record = { at, labels, machine: machine(), pinned: given.pin, seconds, rows: recorded };
  const pinning = given.pin ? "broker and client pinned to a core each" : "nothing pinned";
  console.log(`${cores} cores, ${pinning}; ${at}\n`);
  try {
    await runTable(
      names.map((name) => [name, rows[name]!]),
      {
        left: sideOf(given.left, labels[0], options, started),
        right: sideOf(given.right, labels[1], options, started),
        started,
        settings: {
          seconds,
          warmSeconds: Number(given.warm),
          clientCores: given.pin ? "1" : undefined,
        },
        pairs: Number(given.pairs),
        minutes: Number(given.minutes),
        done: (key, row, pairs) => {
          console.log(`[${key}] ${rowReport(row, pairs, labelsOf(row), cores)}\n`);
          recorded[key] = recordRow(row, pairs, cores);
          if (given.json !== undefined) writeRecorded(given.json, record);
        },
        failed: (key, row, error) => {
          process.exitCode = 1;
          console.log(`[${key}] ${row.name}: FAILED: ${String(error)}\n`);
        },
        log: (line) => console.log(`${line}\n`),
      },
    );
  } finally {
    for (const broker of started) await broker.kill();
    rmSync(scratch, { recursive: true, force: true });
  }
  summarize(recorded);
  if (given.smoke) compare(recorded);
}

function compare(recorded: Readonly<Record<string, RecordedRow>>): void {
  const file = join(import.meta.dirname, "recorded.json");
  if (!existsSync(file)) return console.log(`nothing to compare with: ${file} is missing`);
  const before = readRecorded(file);
  const falls = fallen(recorded, before.rows);
  for (const fall of falls) console.log(fallText(fall));
  if (falls.length === 0) console.log(`no ratio has regressed by more than 20% since ${before.at}`);
}

/** Lists the missed goals at the end, where they are easy to see. */
function summarize(recorded: Readonly<Record<string, RecordedRow>>): void {
  const all = Object.entries(recorded).flatMap(([key, { goals }]) =>
    goals.map((verdict) => ({ key, verdict })),
  );
  const missed = all.filter(({ verdict }) => !verdict.met);
  console.log(`${all.length - missed.length} of ${all.length} goals are met`);
  for (const { key, verdict } of missed) console.log(`    ${key}: ${verdictText(verdict)}`);
}

if (given.list) for (const name of names) console.log(`${name.padEnd(18)} ${rows[name]!.name}`);
else await main();
// Exit even if a failed row left handles open.
process.exit();
