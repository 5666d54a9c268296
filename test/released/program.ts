// A runnable program written for the first version. It uses every export, option and member of that
// version, which programs.test.ts verifies.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Consumer } from "kafkajs";
import { Kafka, logLevel } from "kafkajs";
import { Gofka, StartRefused } from "../../src/library/index.ts";
import type {
  ChangedTopic,
  ClusterOptions,
  GofkaCluster,
  GofkaClusterNode,
  GofkaOptions,
  GroupMember,
  GroupPartition,
  GroupReport,
  GroupSummary,
  MemberView,
  QuorumView,
  Rebalance,
  RebalanceCause,
} from "../../src/library/index.ts";
import { Gofka as Tested, StartRefused as Refused } from "../../src/library/testing.ts";
import type { GofkaOptions as TestedOptions } from "../../src/library/testing.ts";

const dataDir = mkdtempSync(join(tmpdir(), "gofka-released-"));
const levels = ["trace", "debug", "info", "warn", "error", "fatal", "silent"] as const;

function check(condition: boolean, what: string): void {
  if (!condition) throw new Error(`${what} has changed`);
}

function shownSummary({ groupId, state, protocolType, groupType }: GroupSummary): string {
  return [groupId, state, protocolType, groupType].join();
}

function shownPartition(partition: GroupPartition): string {
  const { topic, committedOffset, metadata, logEndOffset, lag, memberId } = partition;
  check(memberId !== "", "the member of a partition");
  return [topic, partition.partition, committedOffset ?? 0, metadata, logEndOffset, lag].join();
}

function shownMember({ memberId, groupInstanceId, clientId, clientHost }: GroupMember): string {
  check(memberId.startsWith(clientId) && clientHost.startsWith("/"), "a member");
  return [groupInstanceId, clientId].join();
}

function shownRebalance(rebalance: Rebalance): string {
  const { atMs, generationId, memberId, clientId, groupInstanceId, reason } = rebalance;
  const cause: RebalanceCause = rebalance.cause;
  const changed = rebalance.changedTopics.map(
    ({ name, partitionsBefore, partitions }: ChangedTopic) => name + partitionsBefore + partitions,
  );
  check(atMs > 0 && generationId >= 0 && memberId !== clientId, "a rebalance");
  return [cause, groupInstanceId, reason, changed.length].join();
}

function shownReport(report: GroupReport): string {
  return [
    shownSummary(report),
    report.protocolName,
    ...report.members.map(shownMember),
    ...report.partitions.map(shownPartition),
    report.lag ?? 0,
    ...report.rebalances.slice(-1).map(shownRebalance),
  ].join("\n");
}

/** Resolves after reading. The caller disconnects the consumer. */
async function readInGroup({ bootstrapServers }: Gofka): Promise<Consumer> {
  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: "orders", messages: [{ value: "1" }, { value: "2" }] });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: "readers", maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await new Promise<void>((resolve, reject) => {
    const eachMessage = async (): Promise<void> => resolve();
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.commitOffsets([{ topic: "orders", partition: 0, offset: "2" }]);
  return consumer;
}

async function useNode(): Promise<void> {
  let threads = 0;
  process.on("worker", () => threads++);
  const options: GofkaOptions = {
    hosts: 1,
    port: 0,
    dataDir: join(dataDir, "node"),
    config: { "num.partitions": 1, "auto.create.topics.enable": true, "broker.rack": "a" },
    logLevel: "silent",
  };
  const node: Gofka = await Tested.start(options satisfies TestedOptions);
  check(node.bootstrapServers === `${node.host}:${node.port}`, "the address");
  check(threads === 1, "the number of threads");
  const consumer = await readInGroup(node);
  const groups: readonly GroupSummary[] = await node.groups();
  console.log(groups.map(shownSummary).join("\n"));
  const report = await node.group("readers");
  console.log(report === undefined ? "no report" : shownReport(report));
  check((await node.group("others")) === undefined, "a group that is not there");
  await consumer.disconnect();
  await node.stop();

  for (const level of levels.slice(3)) {
    await using quiet = await Gofka.start({ logLevel: level });
    check(quiet.port > 0, "the port");
  }
  const refused: unknown = await Gofka.start({ config: { "num.partition": 1 } }).catch(
    (error: unknown) => error,
  );
  check(refused instanceof StartRefused && refused instanceof Refused, "a refusal");
  check(refused instanceof Error && refused.name === "StartRefused", "its name");
}

function shownQuorum(view: QuorumView): string {
  const { clusterId, leaderId, term, highWatermark, members, aliveBrokers } = view;
  check(clusterId.length === 22 && term > 0 && highWatermark > 0, "the quorum");
  const shown = members.map(({ nodeId, isVoter, logEndOffset, lag }: MemberView) => {
    check(logEndOffset > 0 && lag !== undefined, "a member of the quorum");
    return [nodeId, isVoter].join();
  });
  return [leaderId, ...shown, ...aliveBrokers].join();
}

async function useCluster(): Promise<void> {
  const options: ClusterOptions = {
    nodes: 1,
    dataDir: join(dataDir, "cluster"),
    config: { "num.partitions": 1 },
    hosts: 1,
  };
  const cluster: GofkaCluster = await Gofka.startCluster(options);
  const plan = readFileSync(join(cluster.directory, "cluster.json"), "utf8");
  check((JSON.parse(plan) as ClusterOptions).hosts === 1, "what is kept of a cluster");
  const node: GofkaClusterNode = await cluster.controller(30_000);
  check(cluster.nodes[0] === node && cluster.directory === options.dataDir, "the node");
  check(cluster.bootstrapServers === node.bootstrapServers, "the cluster's address");
  check(/^127\.0\.0\.1:\d+$/.test(cluster.controllerServers), "the controllers' address");
  const view = await cluster.describe();
  console.log(node.nodeId, node.state, view === undefined ? "no view" : shownQuorum(view));
  node.pause();
  const paused = node.state;
  node.resume();
  await node.kill();
  console.log(paused, node.state, node.pid);
  await node.start();
  await node.stop();
  await cluster.stop();
}

await useNode();
await useCluster();
rmSync(dataDir, { recursive: true });
console.log("done");
