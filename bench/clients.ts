// Compares `gofka/client` with kafkajs and @platformatic/kafka on one broker: messages per second
// and CPU time per million messages, at 100 B and 1 KiB. The clients take turns, so background load
// affects them equally. The other two are installed in bench/codec/peers on first use.
//
//   npm run bench:clients -- [--rounds 5] [--seconds 5] [--only consume-100] [--clients gofka,kafkajs]
//                            [--against kafka] [--profile DIRECTORY]

import { spawn } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { Kafka } from "../clients/node/src/index.ts";
import type { ClientName, Role } from "./clients/clients.ts";
import { clientNames } from "./clients/clients.ts";
import type { Work, WorkResult } from "./clients/work.ts";
import { installPeers } from "./codec/platformatic-library.ts";
import { spread } from "./figures.ts";
import { startGofka } from "./gofka.ts";
import { startKafka } from "./peer/kafka.ts";
import { shown } from "./report.ts";

const { values: given } = parseArgs({
  options: {
    rounds: { type: "string", default: "5" },
    /** Measurement time per client. The warm-up adds a fifth. */
    seconds: { type: "string", default: "5" },
    only: { type: "string", default: "" },
    clients: { type: "string", default: clientNames.join() },
    against: { type: "string", default: "gofka" },
    /** Directory for a CPU profile of each client. */
    profile: { type: "string" },
  },
});

const WITHIN_MS = 300_000;
const sizes = [
  { valueBytes: 100, together: 1000, toRead: 4_000_000 },
  { valueBytes: 1024, together: 200, toRead: 1_000_000 },
];
const goals = { rate: 1.5, cpu: 0.7 };

function run(work: Work): Promise<WorkResult> {
  const file = join(import.meta.dirname, "clients/work.ts");
  const { profile } = given;
  const profiling = profile === undefined ? [] : ["--cpu-prof", "--cpu-prof-dir", profile];
  // kafkajs sets timers with negative delays.
  const quiet = "--disable-warning=TimeoutNegativeWarning";
  const child = spawn(process.execPath, [quiet, ...profiling, file, JSON.stringify(work)], {
    stdio: ["ignore", "pipe", "inherit"],
    timeout: WITHIN_MS,
  });
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => (output += String(chunk)));
  return new Promise((resolve, reject) => {
    child.on("close", (code) => {
      if (code === 0) resolve(JSON.parse(output) as WorkResult);
      else reject(new Error(`${work.client} did not finish: ${output}`));
    });
  });
}

type Results = ReadonlyMap<ClientName, readonly WorkResult[]>;
const rateOf = ({ messages, seconds }: WorkResult): number => messages / seconds;
const costOf = ({ messages, cpuSeconds }: WorkResult): number => (cpuSeconds / messages) * 1e6;

function print(results: Results): void {
  const medians = (of: (each: WorkResult) => number) =>
    [...results.values()].map((all) => spread(all.map(of)).median);
  for (const [name, all] of results) {
    const resident = spread(all.map(({ residentMiB }) => residentMiB)).median.toFixed(0);
    const rate = `${shown(spread(all.map(rateOf)))}/s`;
    const cost = `${shown(spread(all.map(costOf)))} s of CPU`;
    console.log(
      `  ${name.padEnd(13)} ${rate.padStart(36)} ${cost.padStart(32)} ${resident.padStart(5)} MiB`,
    );
  }
  if (results.size === 1) return;
  const [rate = 0, ...rates] = medians(rateOf);
  const [cost = 0, ...costs] = medians(costOf);
  const faster = rate / Math.max(...rates);
  const cheaper = cost / Math.min(...costs);
  const isMet = faster >= goals.rate && cheaper <= goals.cpu;
  console.log(
    `  ${faster.toFixed(2)} x the best other rate (goal ${goals.rate}), ${cheaper.toFixed(2)} x the best other CPU time (goal ${goals.cpu}): ${isMet ? "met" : "NOT MET"}`,
  );
}

installPeers();
/** Match Kafka's default, so the disk isn't the bottleneck. */
const settings = { "gofka.flush.policy": "os" };
const broker = await (given.against === "kafka"
  ? startKafka()
  : startGofka({ compiled: true, settings }));
const brokers = broker.bootstrap;
const seconds = Number(given.seconds);
const configEntries = [
  { name: "file.delete.delay.ms", value: "100" },
  { name: "segment.bytes", value: String(64 * 1024 * 1024) },
];
const admin = new Kafka({ brokers }).admin();

async function withTopic<T>(topic: string, work: () => Promise<T>): Promise<T> {
  await admin.createTopics({ topics: [{ topic, numPartitions: 3, configEntries }] });
  try {
    return await work();
  } finally {
    await admin.deleteTopics({ topics: [topic] });
  }
}

async function measure(turn: (client: ClientName) => Promise<WorkResult>): Promise<void> {
  const wanted = clientNames.filter((name) => given.clients.split(",").includes(name));
  const results = new Map<ClientName, WorkResult[]>(wanted.map((name) => [name, []]));
  for (let round = 0; round < Number(given.rounds); round++) {
    for (const client of wanted) results.get(client)!.push(await turn(client));
  }
  print(results);
}

const isWanted = (role: Role, valueBytes: number): boolean => {
  const wanted = `${role}-${valueBytes}`.startsWith(given.only);
  if (wanted) console.log(`${role} ${valueBytes} B: messages per second, CPU time per million`);
  return wanted;
};

try {
  for (const { valueBytes, together, toRead } of sizes) {
    const load = { brokers, seconds, together, atOnce: 10, valueBytes, count: Infinity };
    if (isWanted("produce", valueBytes)) {
      await measure((client) => {
        const topic = `sent-by-${client}`;
        return withTopic(topic, () => run({ ...load, client, role: "produce", topic }));
      });
    }
    if (isWanted("consume", valueBytes)) {
      const topic = "to-be-read";
      await withTopic(topic, async () => {
        const all = { ...load, topic, count: toRead };
        await run({ ...all, seconds: Infinity, client: "gofka", role: "produce" });
        await measure((client) => run({ ...all, client, role: "consume" }));
      });
    }
  }
} finally {
  await admin.disconnect();
  await broker.stop();
}
