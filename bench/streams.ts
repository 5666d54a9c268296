// Compares gofka/streams with Kafka Streams in alternating pairs, on the same broker and cores:
// throughput, CPU time, memory, time to the first result, and restore time.
//
//   node bench/streams.ts [--rows map,word-count,windowed-count,restore] [--pairs 3] [--records 1000000] [--broker kafka]

import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { Client } from "../clients/node/src/promises.ts";
import { tcpSockets } from "../src/net/sockets.ts";
import { realClock } from "../protocol/src/adapters/clock.ts";
import type { Broker } from "./broker.ts";
import { startGofka } from "./gofka.ts";
import { startKafka } from "./peer/kafka.ts";
import { fanOut, inputsOf } from "./streams/inputs.ts";
import type { SideName, Timed } from "./streams/run.ts";
import { compiled, run, sides } from "./streams/run.ts";
import type { Workload } from "./streams/workloads.ts";

const { values: given } = parseArgs({
  options: {
    rows: { type: "string", default: "map,word-count,windowed-count,restore" },
    pairs: { type: "string", default: "3" },
    records: { type: "string", default: "1000000" },
    broker: { type: "string", default: "gofka" },
    /** Directory for CPU profiles of gofka/streams. */
    profiles: { type: "string" },
    sides: { type: "string", default: "gofka,kafka" },
    /** Cores for the applications, in taskset syntax. */
    cores: { type: "string" },
  },
});
const FILL_AT_ONCE = 5_000;

type Figures = Readonly<Record<string, number>>;
type Row = { readonly workload: Workload; readonly share: number };

/** `share` scales the `--records` option for that row. */
const rows: Readonly<Record<string, Row>> = {
  map: { workload: "map", share: 1 },
  "word-count": { workload: "word-count", share: 0.3 },
  "windowed-count": { workload: "windowed-count", share: 1 },
  restore: { workload: "table", share: 0.1 },
};

/** Goals as ratios to Kafka Streams: a minimum for records/s, a maximum for the rest. */
const goals: Readonly<Record<string, number>> = {
  "records/s": 0.7,
  "CPU us per record": 1.2,
  "ms to the first result": 0.3,
  "peak MiB": 0.4,
};

async function fill(client: Client, workload: Workload, records: number): Promise<void> {
  for (const name of ["input", "output"]) await client.createTopic({ name, partitions: 1 });
  const producer = client.producer({ lingerMs: 5 });
  const inputs = inputsOf(workload);
  for (let at = 0; at < records; at += FILL_AT_ONCE) {
    const batch = inputs(at, Math.min(FILL_AT_ONCE, records - at));
    await Promise.all(batch.map((input) => producer.send("input", input)));
  }
}

/** Returns the time at which a consumer receives the next output record. */
async function firstResult(client: Client): Promise<number> {
  const offset = await client.offsetAt("output", 0, -1);
  const consumer = client.consumer([{ topic: "output", partition: 0, offset }]);
  for await (const _ of consumer) break;
  return performance.now();
}

const figuresOf = ({ workMs, cpuSeconds, peakMiB }: Timed, records: number): Figures => ({
  "records/s": (records / workMs) * 1_000,
  "CPU us per record": (cpuSeconds / records) * 1e6,
  "peak MiB": peakMiB,
});

let applications = 0;
const started = new Set<ChildProcess>();

async function measure(
  command: Parameters<typeof run>[0],
  row: Row,
  { client, broker, records }: { client: Client; broker: Broker; records: number },
): Promise<Figures> {
  const stateDirectory = mkdtempSync(join(tmpdir(), "bench-streams-"));
  const { workload } = row;
  const counted = records * fanOut(workload);
  const application = {
    ...{ workload, stateDirectory, bootstrap: broker.bootstrap, cores: given.cores },
    applicationId: `bench-${++applications}`,
  };
  try {
    const beganMs = performance.now();
    const first = workload === "map" ? firstResult(client) : undefined;
    const timed = await run(command, { ...application, records: counted }, started);
    const figures = figuresOf(timed, counted);
    if (first !== undefined)
      return { ...figures, "ms to the first result": (await first) - beganMs };
    if (workload !== "table") return figures;
    rmSync(stateDirectory, { recursive: true });
    const start = (): Promise<Timed> => run(command, { ...application, records: 0 }, started);
    const { restoreMs, runningMs, cpuSeconds } = await start();
    // If the application doesn't report its restore time, subtract a second start with nothing to
    // restore.
    return {
      ...figures,
      "ms to restore": restoreMs ?? runningMs - (await start()).runningMs,
      "CPU ms of that start": cpuSeconds * 1_000,
    };
  } finally {
    rmSync(stateDirectory, { recursive: true, force: true });
  }
}

function median(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[values.length >>> 1] ?? NaN;
}

function report(name: string, found: Readonly<Record<SideName, readonly Figures[]>>): void {
  process.stdout.write(`\n${name}\n`);
  for (const figure of Object.keys((found.gofka[0] ?? found.kafka[0])!)) {
    const [ours, theirs] = sides.map((side) => median(found[side].map((each) => each[figure]!)));
    const goal = goals[figure];
    const wanted =
      goal === undefined ? "" : ` (goal: ${figure === "records/s" ? ">=" : "<="} ${goal})`;
    const times = `${(ours! / theirs!).toFixed(2)}x${wanted}`;
    const digits = ours! < 100 ? 2 : 0;
    const cells = [ours!.toFixed(digits), theirs!.toFixed(digits)].map((text) => text.padStart(10));
    process.stdout.write(`  ${figure.padEnd(24)}${cells.join("")}  ${times}\n`);
  }
}

async function runRow(name: string, commands: Awaited<ReturnType<typeof compiled>>): Promise<void> {
  const row = rows[name];
  if (row === undefined) throw new Error(`${name}: choose from ${Object.keys(rows).join(", ")}`);
  const settings = { "group.initial.rebalance.delay.ms": "0" };
  const isKafka = given.broker === "kafka";
  const broker = await (isKafka ? startKafka() : startGofka({ compiled: true, settings }));
  const { port } = broker;
  const ports = { sockets: tcpSockets, clock: realClock };
  const client = new Client(ports, { bootstrap: [{ host: "127.0.0.1", port }] });
  try {
    const records = Math.round(Number(given.records) * row.share);
    await fill(client, row.workload, records);
    const found: Record<SideName, Figures[]> = { gofka: [], kafka: [] };
    for (let pair = 0; pair < Number(given.pairs); pair++) {
      const asked = sides.filter((side) => given.sides.split(",").includes(side));
      const order = pair % 2 === 0 ? asked : asked.toReversed();
      for (const side of order) {
        found[side].push(await measure(commands[side], row, { client, broker, records }));
      }
    }
    report(`${name}: ${records} records, gofka/streams and Kafka Streams`, found);
  } finally {
    client.close();
    await broker.stop();
    rmSync(broker.dataDirectory, { recursive: true, force: true });
  }
}

try {
  const commands = await compiled(given.profiles);
  for (const name of given.rows.split(",")) await runRow(name, commands);
} finally {
  for (const child of started) child.kill("SIGKILL");
}
