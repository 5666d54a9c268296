// Has Kafka recover unusual logs (odd-batches.ts) as after a crash, and queries it for offsets by
// timestamp. --sample saves the logs and responses for test/storage/log/odd-logs.test.ts.
//
//   node test/oracle/odd-logs.ts [--seed N] [--logs 60] [--sample]      (needs Java and Maven's artifacts)

import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { gzipSync } from "node:zlib";
import { startKafka } from "../../bench/peer/kafka.ts";
import { Prng } from "../../src/base/prng.ts";
import { readResponseHeader } from "../../protocol/src/kafka/frame.ts";
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from "../../protocol/src/kafka/messages/02-list-offsets.ts";
import { Reader } from "../../protocol/src/kafka/wire.ts";
import { RawConnection } from "../foreign/raw-connection.ts";
import { TestClient } from "../support/kafka-client.ts";
import { oddBatches, times } from "./odd-batches.ts";

const TOPIC = "odd";
const VERSION = 7;
const MAX_TIMESTAMP = -3n;

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: String(Date.now() % 1_000_000) },
    logs: { type: "string", default: "60" },
    sample: { type: "boolean", default: false },
  },
});
const seed = Number(values.seed);
const count = Number(values.logs);

type Segment = { readonly baseOffset: number; readonly bytes: Uint8Array };

function fileName(baseOffset: number): string {
  return `${String(baseOffset).padStart(20, "0")}.log`;
}

/** One log in one or two segments. */
function drawSegments(index: number): Segment[] {
  const prng = new Prng(seed, `log ${index}`);
  const batches = oddBatches(prng, 1 + prng.below(25));
  const cut = prng.chance(0.4) ? prng.below(batches.length) : 0;
  const parts = cut === 0 ? [batches] : [batches.slice(0, cut), batches.slice(cut)];
  let baseOffset = 0;
  return parts.map((part) => {
    const segment = { baseOffset, bytes: Buffer.concat(part.map(({ bytes }) => bytes)) };
    baseOffset = part.at(-1)!.nextOffset;
    return segment;
  });
}

/** Retries until the partition has a leader. */
async function ask(connection: RawConnection, index: number, timestamp: bigint): Promise<string[]> {
  for (let attempts = 0; ; attempts++) {
    const { errorCode, offset, timestamp: found } = await askOnce(connection, index, timestamp);
    // `[timestamp, offset, timestamp found]`, in decimal.
    if (errorCode === 0) return [String(timestamp), String(offset), String(found)];
    if (attempts === 300) throw new Error(`ListOffsets of ${timestamp} in ${index}: ${errorCode}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

async function askOnce(connection: RawConnection, index: number, timestamp: bigint) {
  const partitions = [{ partitionIndex: index, currentLeaderEpoch: -1, timestamp }];
  const body = { replicaId: -1, isolationLevel: 0, topics: [{ name: TOPIC, partitions }] };
  connection.send(connection.frameOf(ListOffsetsRequest, VERSION, body));
  const received = await connection.receive(30_000);
  if (typeof received === "string") throw new Error(`ListOffsets: ${received}`);
  const reader = new Reader(received);
  readResponseHeader(reader, ListOffsetsRequest.apiKey, VERSION);
  const answer = ListOffsetsResponse.exactly(VERSION).decode(reader) as {
    topics: { partitions: { errorCode: number; offset: bigint; timestamp: bigint }[] }[];
  };
  return answer.topics[0]!.partitions[0]!;
}

const directory = mkdtempSync(join(tmpdir(), "odd-logs-"));
const settings = { "log.retention.ms": "-1", "log.index.interval.bytes": "100" };
let kafka = await startKafka({ directory, settings });
{
  using client = new TestClient(kafka.bootstrap);
  await client.createTopic(TOPIC, count);
}
await kafka.stop();

const data = join(directory, "data");
const logs = Array.from({ length: count }, (_, index) => drawSegments(index));
for (const [index, segments] of logs.entries()) {
  const partition = join(data, `${TOPIC}-${index}`);
  for (const name of readdirSync(partition)) {
    if (name !== "partition.metadata") rmSync(join(partition, name));
  }
  for (const { baseOffset, bytes } of segments) {
    writeFileSync(join(partition, fileName(baseOffset)), bytes);
  }
}
// Force Kafka to recover every log.
for (const name of readdirSync(data)) {
  if (name.endsWith("-checkpoint") || name === ".kafka_cleanshutdown") rmSync(join(data, name));
}
kafka = await startKafka({ directory, settings });
const connection = await RawConnection.open(kafka.bootstrap);
const lines: string[] = [];
for (const [index, segments] of logs.entries()) {
  const partition = join(data, `${TOPIC}-${index}`);
  const answers: string[][] = [];
  const asked = [MAX_TIMESTAMP, -1n, -2n, ...times.filter((time) => time >= 0n)];
  for (const timestamp of asked) answers.push(await ask(connection, index, timestamp));
  const encoded = segments.map(({ baseOffset, bytes }) => ({
    baseOffset,
    hex: Buffer.from(bytes).toString("hex"),
    keptBytes: readFileSync(join(partition, fileName(baseOffset))).byteLength,
  }));
  lines.push(JSON.stringify({ segments: encoded, answers }));
}
connection.end();
await kafka.stop();
rmSync(directory, { recursive: true });
const path = values.sample
  ? join(import.meta.dirname, "../storage/log/odd-logs.jsonl.gz")
  : join(tmpdir(), `odd-logs-${seed}.jsonl.gz`);
writeFileSync(path, gzipSync(`${lines.join("\n")}\n`, { level: 9 }));
console.log(`seed ${seed}: ${count} logs and Kafka's answers are in ${path}`);
