// A `gofka/client` consumer reads from the replica in its rack, falls back to the leader when that
// replica is killed, and detects log truncation after an unclean election. On Gofka, the leader
// serves all reads.
//
//   node test/foreign/client-replicas.ts [--against gofka|kafka]

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "../../clients/node/src/index.ts";
import { ThreeNodes } from "./cluster/three-nodes.ts";
import { Checks, whichBroker } from "./harness.ts";

const WITHIN_MS = 60_000;
/** Node indexes. A node's id is its index plus one. */
const [LEADER, FOLLOWER] = [1, 2];

const which = whichBroker();
const checks = new Checks();
const cluster = await ThreeNodes.start(which, {
  settings: {
    "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
    "unclean.leader.election.enable": "true",
    "broker.session.timeout.ms": "3000",
    "broker.heartbeat.interval.ms": "500",
  },
  own: (at) => ({ "broker.rack": `rack-${at + 1}` }),
});
const warnings: string[] = [];
const nothing = (): void => {};
const kafka = new Kafka({
  brokers: cluster.ports.map((port) => `127.0.0.1:${port}`),
  requestTimeout: 5_000,
  logger: { debug: nothing, info: nothing, error: nothing, warn: (text) => warnings.push(text) },
});

/** Uses a new producer each time: a leader that lost records also lost their producer's state. */
async function send(...values: string[]): Promise<void> {
  await using producer = kafka.producer();
  await producer.send({ topic: "seen", messages: values.map((value) => ({ value })) });
}

async function until(condition: () => boolean, what: () => string): Promise<void> {
  for (const untilMs = performance.now() + WITHIN_MS; !condition(); await sleep(50)) {
    assert.ok(performance.now() < untilMs, what());
  }
}

try {
  {
    await using admin = kafka.admin();
    const replicas = [LEADER + 1, FOLLOWER + 1];
    const replicaAssignment = [{ partition: 0, replicas }];
    await admin.createTopics({ topics: [{ topic: "seen", replicaAssignment }] });
  }
  await using consumer = kafka.consumer({ groupId: "watchers", rackId: `rack-${FOLLOWER + 1}` });
  const fetches = new Map<string, number>();
  consumer.on(consumer.events.REQUEST, ({ payload: { apiName, broker } }) => {
    if (apiName === "Fetch") fetches.set(broker, (fetches.get(broker) ?? 0) + 1);
  });
  const fetchesAt = (at: number): number => fetches.get(`127.0.0.1:${cluster.ports[at]}`) ?? 0;
  const read: string[] = [];
  consumer.assign([{ topic: "seen", partition: 0, offset: 0 }]);
  await consumer.run({
    autoCommit: false,
    eachMessage: ({ message }) => void read.push(`${message.offset}${String(message.value)}`),
  });
  const isRead = (...values: string[]) =>
    until(
      () => values.every((value) => read.includes(value)),
      () => `expected ${values.join()}, read ${read.join()}; ${warnings.join("; ")}`,
    );

  await checks.check("reads from the replica that the leader picks", async () => {
    await send("a", "b");
    await isRead("0a", "1b");
    const reader = which === "kafka" ? FOLLOWER : LEADER;
    await until(
      () => fetchesAt(reader) > 5,
      () => JSON.stringify([...fetches]),
    );
    return `${fetchesAt(LEADER)} fetches at the leader, ${fetchesAt(FOLLOWER)} at the follower`;
  });
  await checks.check("falls back to the leader when that replica is killed", async () => {
    await cluster.kill(FOLLOWER);
    await send("c", "d");
    await isRead("2c", "3d");
    assert.deepEqual([read.length, warnings], [4, []]);
  });
  await checks.check(
    "rewinds when the new leader lacks records that were already read",
    async () => {
      await cluster.kill(LEADER);
      await cluster.start(FOLLOWER);
      await send("C", "D", "E");
      await isRead("2C", "3D", "4E");
      assert.equal(read.length, 7, read.join());
      assert.match(warnings.join(), /seen-0 .* offset 4: continuing at offset 2$/);
      return warnings.join();
    },
  );
} finally {
  await cluster.stopAll();
}
checks.finish();
process.exit();
