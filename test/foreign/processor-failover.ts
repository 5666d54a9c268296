// Copies records with the client's processors on three nodes while nodes are killed and group
// members join and leave. Every record must be copied exactly once.
//
//   node test/foreign/processor-failover.ts [--kills 10] [--against gofka|kafka]

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Client } from "../../clients/node/src/promises.ts";
import type { Processor } from "../../clients/node/src/transactions/processor.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../protocol/src/adapters/random.ts";
import { NODES, ThreeNodes } from "./cluster/three-nodes.ts";
import { Checks, whichBroker } from "./harness.ts";

const { values: given } = parseArgs({
  strict: false,
  options: { kills: { type: "string", default: "10" } },
});
const PARTITIONS = 6;
const MEMBERS = 3;
const BEFORE_KILL_MS = 3_000;
/** Pause between records. */
const WRITE_MS = 5;
const SILENT_MS = 20_000;

const checks = new Checks();
const cluster = await ThreeNodes.start(whichBroker(), {
  settings: {
    "offsets.topic.replication.factor": "3",
    "transaction.state.log.replication.factor": "3",
    "transaction.state.log.min.isr": "2",
    "broker.session.timeout.ms": "3000",
    "broker.heartbeat.interval.ms": "500",
    "group.initial.rebalance.delay.ms": "0",
  },
});
const bootstrap = cluster.ports.map((port) => ({ host: "127.0.0.1", port }));
const client = new Client(
  { sockets: tcpSockets, clock: realClock, random: realRandom },
  { bootstrap, requestTimeoutMs: 5_000 },
);

let members = 0;
const failures: unknown[] = [];
function join(): Processor {
  members += 1;
  const processor = client.processor(
    {
      ...{ groupId: "copiers", topics: ["in"], transactionalId: `copier-${members}` },
      ...{ offsetReset: "earliest", sessionTimeoutMs: 6_000, heartbeatIntervalMs: 500 },
      ...{ maxPollRecords: 50, attemptsMax: 1_000 },
    },
    ({ value }, transaction) => void transaction.send("out", { value }),
  );
  processor.run().catch((failure: unknown) => failures.push(failure));
  return processor;
}

try {
  for (const name of ["in", "out"]) {
    const configs = { "min.insync.replicas": "2" };
    await client.createTopic({ name, partitions: PARTITIONS, replicationFactor: NODES, configs });
  }
  const processors = Array.from({ length: MEMBERS }, join);
  const producer = client.producer({ attemptsMax: 1_000 });
  let written = 0;
  let isWriting = true;
  const writing = (async () => {
    while (isWriting) {
      await producer.send("in", { key: String(written), value: String(written) });
      written += 1;
      await sleep(WRITE_MS);
    }
  })();

  for (let kill = 0; kill < Number(given.kills); kill++) {
    await checks.check(`kill ${kill + 1}: node ${(kill % NODES) + 1}`, async () => {
      await sleep(BEFORE_KILL_MS);
      await cluster.kill(kill % NODES);
      if (kill % 3 === 1) {
        processors.push(join());
        await processors.shift()!.close();
      }
      await cluster.start(kill % NODES);
      assert.deepEqual(failures, []);
      return `${written} records`;
    });
  }
  isWriting = false;
  await writing;

  await checks.check("every record is copied exactly once", async () => {
    const copies: number[] = [];
    const places = Array.from({ length: PARTITIONS }, (_, partition) => ({
      ...{ topic: "out", partition, offset: 0 },
    }));
    const consumer = client.consumer(places, { readCommitted: true });
    let timer = setTimeout(() => consumer.close(), SILENT_MS);
    for await (const { value } of consumer) {
      copies.push(Number(new TextDecoder().decode(value!)));
      clearTimeout(timer);
      timer = setTimeout(() => consumer.close(), SILENT_MS);
    }
    clearTimeout(timer);
    const expected = Array.from({ length: written }, (_, at) => at);
    assert.deepEqual(
      copies.toSorted((a, b) => a - b),
      expected,
    );
    return `${written} records, ${members} members`;
  });
  for (const processor of processors) await processor.close();
  assert.deepEqual(failures, []);
} finally {
  client.close();
  await cluster.stopAll();
}
checks.finish();
process.exit();
