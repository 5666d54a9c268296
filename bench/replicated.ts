// Compares replicated topics on three local nodes of Gofka and of Kafka, with acks=all and
// `min.insync.replicas=2`. Measures throughput, CPU time, memory, latency at a steady rate and with
// one record in flight, and failover time after a node is killed.
//
//   npm run build && node bench/replicated.ts [--pairs 3] [--only gofka] [--mib 1024] [--seconds 10] [--rows 1k,rate]
//
// Throughput rows send a fixed amount of data, after half that amount as warm-up. On a busy
// machine, a timed run would send so little that JIT compilation dominates its CPU time per GiB.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { usageOf } from "./broker.ts";
import { clientOf } from "./cluster/first-topic.ts";
import type { Maker } from "./cluster/nodes.ts";
import { ThreeNodes } from "./cluster/nodes.ts";
import { spread } from "./figures.ts";
import type { LoadOptions } from "./load.ts";
import { load } from "./load.ts";
import { machine } from "./machine.ts";
import { shown } from "./report.ts";

const { values: given } = parseArgs({
  options: {
    pairs: { type: "string", default: "1" },
    only: { type: "string" },
    workers: { type: "string" },
    mib: { type: "string", default: "1024" },
    seconds: { type: "string", default: "10" },
    rows: { type: "string", default: "100b,1k,rate,one,kill" },
  },
});
const workers = given.workers === undefined ? undefined : Number(given.workers);
const duration = `${given.seconds}s`;
const rows = new Set(given.rows.split(","));
const PARTITIONS = 6;
const KILLED_PARTITIONS = 100;
const GIBIBYTE = 2 ** 30;
const measuredBytes = Number(given.mib) * 2 ** 20;

type Figures = Record<string, number>;

class Side {
  readonly figures: Figures = {};
  readonly #nodes: ThreeNodes;
  readonly #ports: readonly number[];
  readonly #client: ReturnType<typeof clientOf>;

  constructor(nodes: ThreeNodes) {
    this.#nodes = nodes;
    this.#ports = nodes.plans.map(({ port }) => port);
    this.#client = clientOf(this.#ports);
  }

  close(): void {
    this.#client.close();
  }

  async #create(name: string, partitions: number): Promise<void> {
    const configs = { "min.insync.replicas": "2" };
    await this.#client.createTopic({ name, partitions, replicationFactor: 3, configs });
    await sleep(1_000);
  }

  #cpuSeconds(): number {
    const each = this.#nodes.brokers.map((broker) => usageOf(broker!.pid).cpuSeconds);
    return each.reduce((sum, seconds) => sum + seconds, 0);
  }

  async #load(mode: string, topic: string, options: LoadOptions) {
    await this.#create(topic, PARTITIONS);
    const before = this.#cpuSeconds();
    const bootstrap = this.#ports.map((port) => `127.0.0.1:${port}`).join();
    const result = await load(mode, bootstrap, { topic, acks: "all", ...options });
    if (result.failed > 0) throw new Error(`${topic}: ${result.failed} records failed`);
    return { ...result, cpu: (this.#cpuSeconds() - before) / (result.totalBytes / GIBIBYTE) };
  }

  async throughput(row: string, recordBytes: number): Promise<void> {
    const records = Math.ceil(measuredBytes / recordBytes);
    const topic = `produce-${recordBytes}`;
    await this.#load("produce", `${topic}-warm`, { recordBytes, records: Math.ceil(records / 2) });
    const { mibPerSecond, cpu } = await this.#load("produce", topic, { recordBytes, records });
    this.figures[`${row}: MiB/s`] = mibPerSecond;
    this.figures[`${row}: CPU s per GiB`] = cpu;
    this.figures[`${row}: total memory, MiB`] = this.#nodes.pssMiB();
  }

  async latency(): Promise<void> {
    const steady = { recordBytes: 1024, rate: 20_000, linger: "1ms", duration, warmup: "2s" };
    const rate = await this.#load("rate", "rate", steady);
    this.figures["20,000 records/s of 1 KiB: p50 ms"] = rate.p50Ms;
    this.figures["20,000 records/s of 1 KiB: p99 ms"] = rate.p99Ms;
  }

  async oneInFlight(): Promise<void> {
    const one = await this.#load("end-to-end", "one", { recordBytes: 1024, records: 3_000 });
    this.figures["one in flight, end to end: p50 ms"] = one.p50Ms;
    this.figures["one in flight, end to end: p99 ms"] = one.p99Ms;
  }

  /** Kills a node other than the quorum leader. */
  async kill(): Promise<void> {
    await this.#create("many", KILLED_PARTITIONS);
    const producer = this.#client.producer();
    const toAll = async (): Promise<void> => {
      const all = Array.from({ length: KILLED_PARTITIONS }, (_, partition) => partition);
      await Promise.all(all.map((at) => producer.send("many", { value: "there", partition: at })));
    };
    await toAll();
    const victim = ((await this.#nodes.leader()) + 1) % this.#ports.length;
    const beganMs = performance.now();
    await this.#nodes.kill(victim);
    await toAll();
    this.figures[`kill -9, until ${KILLED_PARTITIONS} partitions ack: ms`] =
      performance.now() - beganMs;
  }
}

async function measure(maker: Maker, parent: string): Promise<Figures> {
  const directory = mkdtempSync(join(parent, `${maker}-`));
  const nodes = await ThreeNodes.plan(maker, directory, workers);
  await nodes.prepare();
  await nodes.startAll();
  const side = new Side(nodes);
  try {
    await nodes.whole();
    if (rows.has("100b")) await side.throughput("100 B", 100);
    if (rows.has("1k")) await side.throughput("1 KiB", 1024);
    if (rows.has("rate")) await side.latency();
    if (rows.has("one")) await side.oneInFlight();
    if (rows.has("kill")) await side.kill();
    return side.figures;
  } finally {
    side.close();
    await nodes.stop();
  }
}

const scratch = mkdtempSync(join(tmpdir(), "gofka-bench-replicated-"));
const measured: Record<Maker, Figures[]> = { gofka: [], kafka: [] };
const sides = (["gofka", "kafka"] as const).filter((side) => (given.only ?? side) === side);
try {
  console.log(JSON.stringify(machine()));
  for (let pair = 0; pair < Number(given.pairs); pair++) {
    for (const side of pair % 2 === 0 ? sides : sides.toReversed()) {
      const figures = await measure(side, scratch);
      measured[side].push(figures);
      console.log(`pair ${pair + 1}, ${side}: ${JSON.stringify(figures)}`);
    }
  }
  const names = Object.keys(measured[sides[0]!][0] ?? {});
  for (const name of names) {
    for (const side of sides) {
      const values = measured[side].map((figures) => figures[name]!);
      console.log(`${name.padEnd(52)} ${side}  ${shown(spread(values))}`);
    }
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
