// Compares transactions on Gofka and Kafka in alternating pairs, using the same client: commit
// latency and throughput. Also measures the cost of read_committed and startup with many
// transactional ids, for Gofka only.
//
//   node bench/transactions.ts [--rows commit-1,ids] [--pairs 5] [--seconds 5] [--page-cache]

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { ErrorCode } from "../protocol/src/kafka/error-codes.ts";
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from "../protocol/src/kafka/messages/44-incremental-alter-configs.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../protocol/src/kafka/messages/22-init-producer-id.ts";
import type { Broker } from "./broker.ts";
import { orLess, timesOrLess } from "./goals.ts";
import type { Goal } from "./goals.ts";
import { startGofka } from "./gofka.ts";
import { LoadConnection } from "./groups/connection.ts";
import type { LoadOptions, LoadResult } from "./load.ts";
import { load } from "./load.ts";
import { startKafka } from "./peer/kafka.ts";
import type { Pair } from "./report.ts";
import { rowReport } from "./report.ts";
import type { Common, Measurement } from "./row.ts";

const { values: given } = parseArgs({
  options: {
    rows: { type: "string" },
    pairs: { type: "string", default: "5" },
    seconds: { type: "string", default: "5" },
    /**
     * Turns off syncing on both sides, as in Kafka's default. Includes the transaction state topic.
     */
    "page-cache": { type: "boolean", default: false },
  },
});
const isSynced = !given["page-cache"];
const CPU = "broker CPU us per transaction";

type Transactions = LoadResult & { readonly transactions: number };
type Row = Common & { readonly measure: (broker: Broker) => Promise<Measurement> };

let topics = 0;

async function transactions(broker: Broker, partitions: number, options: LoadOptions) {
  const topic = `transactions-${++topics}`;
  const policy = `gofka.flush.policy=${isSynced ? "group" : "os"}`;
  const configs = broker.name === "gofka" ? policy : "";
  await load("create", broker.bootstrap, { topic, partitions, configs });
  const times = { duration: `${given.seconds}s`, warmup: "1s", linger: "0s" };
  const all = { topic, partitions, ...times, ...options };
  const before = broker.usage().cpuSeconds;
  const result = await load<Transactions>("transactions", broker.bootstrap, all);
  const share = Number(given.seconds) / (Number(given.seconds) + 1);
  const cpuUs = (broker.usage().cpuSeconds - before) * share * 1e6;
  return { ...result, cpuUs: cpuUs / result.transactions };
}

function commitRow(partitions: number): Row {
  return {
    name: `commit of a transaction over ${partitions} ${partitions === 1 ? "partition" : "partitions"}`,
    unit: "ms, p50",
    better: "less",
    method: "one producer, one record per partition; timed from EndTransaction",
    goals: [timesOrLess(0.7), timesOrLess(0.7, "p99")],
    measure: async (broker) => {
      const result = await transactions(broker, partitions, { records: partitions });
      return { value: result.p50Ms, notes: { p99: result.p99Ms, [CPU]: result.cpuUs } };
    },
  };
}

const tenProducers: Row = {
  name: "transactions of 100 records, ten producers",
  unit: "transactions/s",
  better: "more",
  method: "franz-go, 100 B, 6 partitions",
  goals: [{ measure: "ratio", atLeast: 1.3 } satisfies Goal, timesOrLess(0.8, CPU)],
  measure: async (broker) => {
    const result = await transactions(broker, 6, { clients: 10, records: 100 });
    const value = result.transactions / result.seconds;
    return { value, notes: { [CPU]: result.cpuUs, "p50 of a commit, ms": result.p50Ms } };
  },
};

const rows: Readonly<Record<string, Row>> = {
  "commit-1": commitRow(1),
  "commit-10": commitRow(10),
  "ten-producers": tenProducers,
};

const scratch = mkdtempSync(join(tmpdir(), "gofka-bench-transactions-"));

function gofka(dataDirectory = mkdtempSync(join(scratch, "gofka-"))): Promise<Broker> {
  return startGofka({ compiled: true, dataDirectory });
}

function kafka(): Promise<Broker> {
  const settings = isSynced ? { "log.flush.interval.messages": "1" } : {};
  return startKafka({ directory: mkdtempSync(join(scratch, "kafka-")), settings });
}

const alterConfigs = {
  request: IncrementalAlterConfigsRequest,
  response: IncrementalAlterConfigsResponse,
  version: 1,
};

/**
 * Turns off syncing for `__transaction_state`, which must exist. By default it syncs regardless of
 * other topics.
 */
async function leaveDecisionsInPageCache({ bootstrap }: Broker): Promise<void> {
  const connection = await LoadConnection.open(bootstrap);
  const configs = [{ name: "gofka.flush.policy", configOperation: 0, value: "os" }];
  const resource = { resourceType: 2, resourceName: "__transaction_state", configs };
  const body = { resources: [resource], validateOnly: false };
  const { responses } = await connection.ask(alterConfigs, body);
  connection.close();
  const refused = responses.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (refused !== undefined)
    throw new Error(`failed to set the flush policy: ${refused.errorMessage}`);
}

async function inPairs(chosen: readonly Row[]): Promise<void> {
  const [left, right] = [await gofka(), await kafka()];
  try {
    // Warm up both JIT compilers.
    for (const broker of [left, right]) await tenProducers.measure(broker);
    if (!isSynced) await leaveDecisionsInPageCache(left);
    for (const row of chosen) {
      const pairs: Pair[] = [];
      for (let i = 0; i < Number(given.pairs); i++) {
        const first = await row.measure(left);
        pairs.push({ left: first, right: await row.measure(right) });
      }
      console.log(`${rowReport(row, pairs, ["gofka", "kafka"], availableParallelism())}\n`);
    }
  } finally {
    await left.stop();
    await right.stop();
  }
}

/**
 * Compares the CPU time of read_committed and read_uncommitted on a log with 1% aborted
 * transactions.
 */
async function committedOnly(): Promise<void> {
  const broker = await gofka();
  const topic = "one-in-a-hundred";
  await load("create", broker.bootstrap, { topic, configs: "gofka.flush.policy=os" });
  const fill = { clients: 4, records: 10_000, aborted: 1, recordBytes: 1_024, linger: "1ms" };
  await load("transactions", broker.bootstrap, { topic, partitions: 6, duration: "10s", ...fill });
  const read = async (committed: boolean): Promise<number> => {
    const before = broker.usage().cpuSeconds;
    const { mibPerSecond, seconds } = await load("consume", broker.bootstrap, { topic, committed });
    return (broker.usage().cpuSeconds - before) / ((mibPerSecond * seconds) / 1_024);
  };
  await read(true);
  const pairs: Pair[] = [];
  for (let i = 0; i < Number(given.pairs); i++) {
    pairs.push({ left: { value: await read(true) }, right: { value: await read(false) } });
  }
  await broker.stop();
  const row: Common = {
    name: "reading a log with 1 % aborted transactions",
    unit: "s of broker CPU per GiB",
    better: "less",
    goals: [timesOrLess(1.05)],
  };
  console.log(`${rowReport(row, pairs, ["committed", "all"], availableParallelism())}\n`);
}

const IDS = 100_000;
const initProducerId = {
  request: InitProducerIdRequest,
  response: InitProducerIdResponse,
  version: 4,
};

/** Initializes a producer id, retrying until the coordinator has loaded. */
async function beginAs(connection: LoadConnection, transactionalId: string): Promise<void> {
  for (;;) {
    const body = {
      transactionalId,
      transactionTimeoutMs: 60_000,
      producerId: -1,
      producerEpoch: -1,
    };
    const { errorCode } = await connection.ask(initProducerId, body);
    if (errorCode === ErrorCode.NONE) return;
    await sleep(5);
  }
}

function processMemory(pid: number): number {
  return Number(/^Rss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))![1]);
}

/** Kills the node, so that it has to recover its transactional ids from the log. */
async function ids(): Promise<void> {
  const [directory, bare] = [1, 2].map(() => mkdtempSync(join(scratch, "gofka-")));
  const first = await gofka(directory);
  await load("create", first.bootstrap, { topic: "any" });
  const connections = await Promise.all(
    Array.from({ length: 100 }, () => LoadConnection.open(first.bootstrap)),
  );
  await load("transactions", first.bootstrap, { topic: "any", duration: "1s" });
  await Promise.all(
    connections.map(async (connection, i) => {
      for (let n = i; n < IDS; n += connections.length) await beginAs(connection, `id-${n}`);
      connection.close();
    }),
  );
  await first.kill();
  const empty = await gofka(bare);
  await load("create", empty.bootstrap, { topic: "any" });
  await load("transactions", empty.bootstrap, { topic: "any", duration: "1s" });
  await empty.kill();
  const startOf = async (dataDirectory: string) => {
    const startedMs = performance.now();
    const broker = await gofka(dataDirectory);
    const connection = await LoadConnection.open(broker.bootstrap);
    // Enough ids to reach every partition of the state topic.
    for (let n = 0; n < 300; n++) await beginAs(connection, `id-${n}`);
    const ms = performance.now() - startedMs;
    connection.close();
    const kib = processMemory(broker.pid);
    await broker.kill();
    return { ms, kib };
  };
  const pairs: Pair[] = [];
  for (let i = 0; i < Number(given.pairs); i++) {
    const [many, none] = [await startOf(directory!), await startOf(bare!)];
    const notes = { "KiB each": (many.kib - none.kib) / IDS };
    pairs.push({ left: { value: many.ms - none.ms, notes } });
  }
  const row: Common = {
    name: `extra startup time with ${IDS.toLocaleString("en")} transactional ids`,
    unit: "ms",
    better: "less",
    goals: [orLess(2_000), orLess(2, "KiB each")],
  };
  console.log(`${rowReport(row, pairs, ["gofka", ""], availableParallelism())}\n`);
}

const alone: Readonly<Record<string, () => Promise<void>>> = {
  "read-committed": committedOnly,
  ids,
};
const names = given.rows?.split(",") ?? [...Object.keys(rows), ...Object.keys(alone)];
try {
  const unknown = names.filter((name) => rows[name] === undefined && alone[name] === undefined);
  if (unknown.length > 0) throw new Error(`unknown row ${unknown.join()}`);
  const chosen = names.map((name) => rows[name]).filter((row) => row !== undefined);
  if (chosen.length > 0) await inPairs(chosen);
  for (const name of names) await alone[name]?.();
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
