// Five different clients write to partitions with three replicas, and groups read them, while the
// leaders are killed and paused in turn. Every acknowledged record must be stored exactly once and
// in order, and the groups must resume where they left off.
//
//   node test/foreign/failover-clients.ts [--rounds 10] [--against gofka|kafka]

import assert from "node:assert/strict";
import { parseArgs } from "node:util";
import { Client } from "../../clients/node/src/promises.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../protocol/src/adapters/random.ts";
import { GroupReader } from "../support/failover/group-reader.ts";
import { ownWriter } from "../support/failover/own-writer.ts";
import type { FailingNode } from "../support/failover/story.ts";
import { FailoverStory, killed, paused } from "../support/failover/story.ts";
import { NODES, ThreeNodes } from "./cluster/three-nodes.ts";
import { until } from "./cluster/until.ts";
import { kafkajsReader, kcatReader } from "./failover/readers.ts";
import { franzGoWriter, kafkajsWriter, kcatWriter, pythonWriter } from "./failover/writers.ts";
import { Checks, whichBroker } from "./harness.ts";

const { values: given } = parseArgs({
  strict: false,
  options: { rounds: { type: "string", default: "10" } },
});
const rounds = Number(given.rounds);
const TOPIC = "led";
const READ_WITHIN_MS = 60_000;
const makes = [pythonWriter, franzGoWriter, kcatWriter, kafkajsWriter] as const;
const partitions = makes.length + 1;

function failingNode(cluster: ThreeNodes, at: number): FailingNode {
  return {
    nodeId: at + 1,
    bootstrapServers: `127.0.0.1:${cluster.ports[at]}`,
    kill: () => cluster.kill(at),
    start: async () => void (await cluster.start(at)),
    pause: () => void process.kill(cluster.node(at).pid, "SIGSTOP"),
    resume: () => void process.kill(cluster.node(at).pid, "SIGCONT"),
  };
}

const checks = new Checks();
const cluster = await ThreeNodes.start(whichBroker(), {
  settings: {
    "offsets.topic.replication.factor": "3",
    "broker.session.timeout.ms": "3000",
    "broker.heartbeat.interval.ms": "500",
  },
});
const bootstrap = cluster.ports.map((port) => ({ host: "127.0.0.1", port }));
const addresses = bootstrap.map(({ host, port }) => `${host}:${port}`).join();
const ports = { sockets: tcpSockets, clock: realClock, random: realRandom };
const client = new Client(ports, { bootstrap, requestTimeoutMs: 5_000 });
try {
  const configs = { "min.insync.replicas": "2" };
  await client.createTopic({ name: TOPIC, partitions, replicationFactor: NODES, configs });
  const writers = [
    ...makes.map((make, partition) => make(addresses, TOPIC, partition)),
    ownWriter(client, TOPIC, makes.length),
  ];
  const groups = (["classic", "consumer"] as const).map(
    (protocol) => new GroupReader(client, TOPIC, partitions, protocol),
  );
  const readers = [
    kcatReader(addresses, TOPIC, partitions),
    await kafkajsReader(addresses, TOPIC, partitions),
  ];
  const nodes = cluster.ports.map((_, at) => failingNode(cluster, at));
  const story = new FailoverStory(nodes, TOPIC, writers, groups);
  for (let round = 0; round < rounds; round++) {
    const fault = round % 3 === 2 ? paused : killed;
    const name = `round ${round + 1}: ${fault.name} of the leader of partition ${round % partitions}`;
    const isWell = await checks.check(name, async () => {
      await story.round(fault, round % partitions);
      const silences = writers.map(
        (writer) => `${writer.name} ${Math.round(writer.heard.silenceMs)}`,
      );
      return `longest stalls in ms: ${silences.join(", ")}`;
    });
    if (!isWell) break;
  }
  let counts: readonly number[] = [];
  await checks.check(
    "every record is stored once, in order, and read by Gofka's consumers",
    async () => {
      counts = await story.verify(client);
      return writers.map(({ name }, at) => `${name} ${counts[at]}`).join(", ");
    },
  );
  for (const reader of readers) {
    await checks.check(`the ${reader.name} group missed no records`, async () => {
      const isThrough = (): true | undefined =>
        reader.places.every((place, at) => place === counts[at]) || undefined;
      await until(`${reader.name} has read all records`, READ_WITHIN_MS, isThrough).catch(
        () => undefined,
      );
      assert.deepEqual(reader.wrong, []);
      assert.deepEqual(reader.places, counts);
    });
  }
  await Promise.all(readers.map((reader) => reader.end()));
} finally {
  client.close();
  await cluster.stopAll();
}
checks.finish();
process.exit();
