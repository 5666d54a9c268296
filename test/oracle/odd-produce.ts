// Sends unusual batches (odd-batches.ts) to Kafka and to Gofka, using topics with and without
// timestamp limits. Both must accept the same batches, return the same errors, and store the same
// bytes.
//
//   node test/oracle/odd-produce.ts [--seed N] [--batches 400]      (needs Java and Maven's artifacts)

import { rmSync } from "node:fs";
import { parseArgs } from "node:util";
import { startKafka } from "../../bench/peer/kafka.ts";
import { Prng } from "../../src/base/prng.ts";
import { Gofka } from "../../src/library/index.ts";
import {
  baseOffsetOf,
  batchSizeOf,
  isTransactional,
  producerIdOf,
  stampBaseOffset,
  stampLeaderEpoch,
} from "../../protocol/src/kafka/record-batch.ts";
import { TestClient } from "../support/kafka-client.ts";
import { oddBatches } from "./odd-batches.ts";

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: String(Date.now() % 1_000_000) },
    batches: { type: "string", default: "400" },
  },
});

const topics = {
  bounded: {},
  unbounded: { "message.timestamp.after.max.ms": "9223372036854775807" },
  stamped: { "message.timestamp.type": "LogAppendTime" },
  compacted: {
    "cleanup.policy": "compact",
    "min.compaction.lag.ms": "9223372036854775807",
    "message.timestamp.after.max.ms": "9223372036854775807",
  },
};

/** Gofka deliberately rejects producer ids above 2^53. Transactions aren't compared here. */
function isComparable(batch: Uint8Array): boolean {
  return Number.isSafeInteger(producerIdOf(batch)) && !isTransactional(batch);
}

/**
 * Masks what differs between brokers: leader epochs and, with LogAppendTime, timestamps and
 * checksums.
 */
function comparable(batches: Uint8Array, isStamped: boolean): string[] {
  const shown: string[] = [];
  for (let at = 0; at < batches.byteLength;) {
    const batch = batches.slice(at, at + batchSizeOf(batches, at));
    stampLeaderEpoch(batch, 0, 0);
    shown.push(isStamped ? String(baseOffsetOf(batch)) : Buffer.from(batch).toString("hex"));
    at += batch.byteLength;
  }
  return shown;
}

const prng = new Prng(Number(values.seed), "odd produce");
const batches = oddBatches(prng, Number(values.batches))
  .map(({ bytes }) => bytes)
  .filter(isComparable);
for (const batch of batches) stampBaseOffset(batch, 0, 0);

const kafka = await startKafka();
await using node = await Gofka.start({ logLevel: "error" });
using theirs = new TestClient(kafka.bootstrap);
using ours = new TestClient(node.bootstrapServers);
let differ = 0;
for (const [topic, configs] of Object.entries(topics)) {
  const kept = { ...configs, "retention.ms": "-1" };
  await theirs.createTopic(topic, 1, kept);
  await ours.createTopic(topic, 1, kept);
  const verdicts = new Map<string, number>();
  for (const [index, batch] of batches.entries()) {
    const [expected, found] = await Promise.all([
      theirs.produceRaw(topic, 0, batch.slice()),
      ours.produceRaw(topic, 0, batch.slice()),
    ]);
    verdicts.set(expected, (verdicts.get(expected) ?? 0) + 1);
    if (expected === found) continue;
    differ += 1;
    console.log(`${topic}, batch ${index}: Kafka ${expected}, here ${found}`);
    console.log(`  ${Buffer.from(batch).toString("hex")}`);
  }
  const isStamped = topic === "stamped";
  const [expected, found] = await Promise.all(
    [theirs, ours].map(async (client) =>
      comparable((await client.content(topic)).bytes, isStamped),
    ),
  );
  const apart = expected!.findIndex((batch, index) => batch !== found![index]);
  const isSame = apart < 0 && expected!.length === found!.length;
  if (!isSame) {
    differ += 1;
    console.log(`${topic}, stored batch ${apart}:\n  ${expected![apart]}\n  ${found![apart]}`);
  }
  console.log(`${topic}: ${JSON.stringify([...verdicts])}, stored ${isSame ? "alike" : "apart"}`);
}
await kafka.stop();
rmSync(kafka.dataDirectory, { recursive: true });
console.log(`seed ${values.seed}: ${differ} differ`);
process.exitCode = differ === 0 ? 0 : 1;
