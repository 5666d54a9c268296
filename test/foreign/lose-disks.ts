// Injects disk faults into three nodes under load, one at a time: restoring a backup, and
// replacing, filling, freezing or failing a disk. Every record acknowledged with acks=all must be
// stored exactly once and in order, and two groups must resume from their offsets. Prints how long
// producers stalled for each kind of fault.
//
//   sudo node test/foreign/lose-disks.ts [--rounds 60] [--minutes 60] [--only full]
//
// The nodes and the client use their default timeouts. Each node has two data directories on small,
// dedicated file systems, so this requires root and loop devices.

import { execFile } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs, promisify } from "node:util";
import { Client } from "../../clients/node/src/promises.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../protocol/src/adapters/random.ts";
import { GroupReader } from "../support/failover/group-reader.ts";
import { ownWriter } from "../support/failover/own-writer.ts";
import type { FailingNode, Fault } from "../support/failover/story.ts";
import { FailoverStory } from "../support/failover/story.ts";
import { NODES, ThreeNodes } from "./cluster/three-nodes.ts";
import { SmallDisk } from "./disks/small-disk.ts";
import { Checks, scratch } from "./harness.ts";

const { values: given } = parseArgs({
  strict: false,
  options: {
    rounds: { type: "string", default: "60" },
    minutes: { type: "string", default: "60" },
    only: { type: "string", default: "" },
  },
});
const rounds = Number(given.rounds);
const untilMs = performance.now() + Number(given.minutes) * 60_000;

const MAIN = join(import.meta.dirname, "../../src/main.ts");
const TOPIC = "led";
const PARTITIONS = 6;
const DISK_MEGABYTES = 192;
const LOG_CHARACTERS = 20_000;
const FROZEN_MS = 12_000;

type DiskNode = FailingNode & { readonly disks: readonly SmallDisk[]; stop(): Promise<void> };

const disks = Array.from({ length: NODES }, (_, at) =>
  ["a", "b"].map((name) => new SmallDisk(scratch, `disk-${at + 1}-${name}`, DISK_MEGABYTES)),
);
const cluster = await ThreeNodes.start("gofka", {
  settings: { "offsets.topic.replication.factor": "3" },
  own: (at) => ({ "log.dirs": disks[at]!.map(({ data }) => data).join() }),
}).catch((error: unknown) => {
  for (const disk of disks.flat()) disk.remove();
  throw error;
});

const nodes = cluster.ports.map((port, at): DiskNode => {
  const isUp = (): boolean => cluster.nodes[at] !== undefined;
  return {
    nodeId: at + 1,
    bootstrapServers: `127.0.0.1:${port}`,
    disks: disks[at]!,
    // A node whose first disk failed may have exited already.
    kill: async () => void (isUp() && (await cluster.kill(at).catch(() => undefined))),
    stop: async () => void (isUp() && (await cluster.stop(at).catch(() => undefined))),
    start: async () => void (await cluster.start(at)),
    pause: () => {},
    resume: () => {},
  };
});

let round = 0;
/** Alternates between the two disks. The first holds the metadata log. */
const diskOf = (node: DiskNode): SmallDisk => node.disks[round % 2]!;

const allFaults: readonly Fault<DiskNode>[] = [
  {
    name: "one node's backup restored, the others running",
    begin: async (node) => {
      await backUp(node);
      await node.kill();
      for (const disk of node.disks) disk.restore();
      await node.start();
    },
    end: async () => {},
  },
  {
    name: "one node's backup restored, all nodes down",
    begin: async (node) => {
      await backUp(node);
      await Promise.all(nodes.map((each) => (round % 2 === 0 ? each.stop() : each.kill())));
      for (const disk of node.disks) disk.restore();
      await Promise.all(nodes.map((each) => each.start()));
    },
    end: async () => {},
  },
  {
    name: "one of two disks replaced",
    begin: async (node) => {
      await node.kill();
      diskOf(node).empty();
    },
    end: (node) => node.start(),
  },
  {
    name: "both disks replaced",
    begin: async (node) => {
      await node.kill();
      for (const disk of node.disks) disk.empty();
    },
    end: (node) => node.start(),
  },
  {
    name: "disk full",
    begin: async (node) => diskOf(node).fill(),
    end: async (node) => diskOf(node).makeRoom(),
  },
  {
    name: "disk frozen",
    begin: async (node) => {
      const disk = diskOf(node);
      disk.freeze();
      void sleep(FROZEN_MS).then(() => disk.thaw());
    },
    end: async (node) => diskOf(node).thaw(),
  },
  {
    name: "disk failed",
    begin: async (node) => diskOf(node).fail(),
    end: async (node) => {
      await node.kill();
      diskOf(node).repair();
      await node.start();
    },
  },
];
const faults = allFaults.filter(({ name }) => name.includes(String(given.only)));

/** Stops the node, copies its disks, and runs it again until the copy is stale. */
async function backUp(node: DiskNode): Promise<void> {
  await node.stop();
  for (const disk of node.disks) disk.backUp();
  await node.start();
  await story.leaderOf(0);
  const before = story.counts();
  while (story.counts().some((count, at) => count < before[at]! + 100)) await sleep(20);
}

/** Waits for a healthy cluster, as an operator would before touching the next node. */
async function waitUntilHealthy(): Promise<void> {
  const servers = nodes.map(({ bootstrapServers }) => bootstrapServers).join();
  const words = ["cluster", "wait", "--brokers", "3", "--healthy", "--timeout", "400"];
  await promisify(execFile)(process.execPath, [MAIN, ...words, "--bootstrap-server", servers]);
}

function figures(values: readonly number[]): string {
  const sorted = values.toSorted((a, b) => a - b);
  const [median = 0, longest = 0] = [sorted[sorted.length >> 1], sorted.at(-1)];
  return `${sorted.length} rounds, writers waited ${Math.round(median)} ms (median), ${Math.round(longest)} ms (longest)`;
}

/** Kills the nodes and unmounts their disks. Also runs when the script is interrupted. */
async function leave(): Promise<void> {
  story.abandon();
  client.close();
  for (const disk of disks.flat()) disk.thaw();
  await Promise.all(nodes.map((node) => node.kill()));
  for (const disk of disks.flat()) disk.remove();
  rmSync(scratch, { recursive: true, force: true });
}
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.once(signal, () => void leave().then(() => process.exit(1)));
}

const checks = new Checks();
const bootstrap = cluster.ports.map((port) => ({ host: "127.0.0.1", port }));
const ports = { sockets: tcpSockets, clock: realClock, random: realRandom };
const client = new Client(ports, { bootstrap });
const configs = { "min.insync.replicas": "2" };
await client.createTopic({
  name: TOPIC,
  partitions: PARTITIONS,
  replicationFactor: NODES,
  configs,
});
const indexes = Array.from({ length: PARTITIONS }, (_, partition) => partition);
const story = new FailoverStory(
  nodes,
  TOPIC,
  indexes.map((partition) => ownWriter(client, TOPIC, partition)),
  (["classic", "consumer"] as const).map(
    (protocol) => new GroupReader(client, TOPIC, PARTITIONS, protocol),
  ),
);
let isThrough = false;
try {
  await checks.check("the cluster survives disk faults", async () => {
    for (; round < rounds && performance.now() < untilMs; round++) {
      const fault = faults[round % faults.length]!;
      await waitUntilHealthy();
      await story.round(fault, round % PARTITIONS);
      const lastMs = Math.round(story.silencesMs[fault.name]!.at(-1)!);
      console.log(`      round ${round + 1}: ${fault.name}: ${lastMs} ms`);
    }
    isThrough = true;
    return `${round} rounds`;
  });
  for (const [fault, silencesMs] of Object.entries(story.silencesMs)) {
    console.log(`      ${fault}: ${figures(silencesMs)}`);
  }
  if (!isThrough) {
    for (const node of cluster.running) console.log(node.output().slice(-LOG_CHARACTERS));
  } else
    await checks.check(
      "every acknowledged record is stored once, in order, and consumed",
      async () => {
        await story.verify(client);
        const { acknowledged, lost, duplicated } = story.tally;
        return `${acknowledged} acknowledged, ${lost} lost, ${duplicated} duplicated`;
      },
    );
} finally {
  await leave();
}
checks.finish();
process.exit();
