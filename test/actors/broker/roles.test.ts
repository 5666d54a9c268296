import { strict as assert } from "node:assert";
import { test } from "node:test";
import { brokerRef } from "../../../src/actors/broker/messages.ts";
import { PartitionRows } from "../../../src/actors/meter/rows.ts";
import type { PartitionSettings, Role } from "../../../src/actors/partition/messages.ts";
import { isUnderReplicated } from "../../../src/metrics/names/partitions.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { partition, Stage, topic } from "./stage.ts";

const ORDERS = "OOOOOOOOOOOOOOOOOOOOOA";
const OFFSETS = "GGGGGGGGGGGGGGGGGGGGGA";
const TRANSACTIONS = "TTTTTTTTTTTTTTTTTTTTTA";
const replicas = [1, 2, 3];

function settingsOf(it: Stage, topicId: string): PartitionSettings {
  return it.harness.spawned("partition", `${topicId}-0`) as PartitionSettings;
}

function leads(topicId: string, leader: number): MetadataRecord {
  const value = {
    topicId,
    partitionId: 0,
    leader,
    isr: null,
    replicas: null,
    removingReplicas: null,
    addingReplicas: null,
    leaderRecoveryState: -1,
    directories: null,
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  };
  return { kind: "PartitionChangeRecord", value };
}

function broker(brokerId: number, brokerEpoch: number): MetadataRecord {
  const endPoint = (name: string, port: number) => ({
    ...{ name, port },
    host: `host-${brokerId}`,
    securityProtocol: 0,
  });
  const value = {
    brokerId,
    isMigratingZkBroker: false,
    incarnationId: `IIIIIIIIIIIIIIIIIIIII${brokerId}`,
    brokerEpoch,
    endPoints: [endPoint("PLAINTEXT", 9092), endPoint("NODES", 9095)],
    features: [],
    rack: null,
    fenced: false,
    inControlledShutdown: false,
    logDirs: [],
    cordonedLogDirs: null,
  };
  return { kind: "RegisterBrokerRecord", value };
}

test("sends a partition its role, and again on every change", () => {
  const it = new Stage();
  const orders = partition(ORDERS, 0, { replicas, isr: [1, 2], leader: 1 });
  it.replaceImage(topic(ORDERS, "orders"), orders);
  it.answerAll();
  const role = { leads: true, leaderEpoch: 0, partitionEpoch: 0, replicas, isr: [1, 2] };
  assert.deepEqual(settingsOf(it, ORDERS).role, { ...role, minInSync: 1 });
  it.change(leads(ORDERS, 2));
  const lastRole = (): Role => it.harness.take("configure").at(-1)!.args["role"] as Role;
  assert.deepEqual(lastRole(), { leads: false, leaderEpoch: 1, leaderId: 2, isInSync: true });
  it.answerAll();
  it.change(leads(ORDERS, -1));
  assert.deepEqual(lastRole(), { leads: false, leaderEpoch: 2, leaderId: -1, isInSync: true });
});

test("caps min.insync.replicas at the replication factor", () => {
  const it = new Stage(undefined, undefined, { "min.insync.replicas": "5" });
  it.replaceImage(topic(ORDERS, "orders"), partition(ORDERS, 0, { replicas, isr: replicas }));
  const { role } = settingsOf(it, ORDERS);
  assert.ok(role.leads);
  assert.equal(role.minInSync, 3);
});

test("uses the auto flush policy for ordinary topics, and group for internal ones", () => {
  const it = new Stage();
  const image = [ORDERS, OFFSETS].map((id) => partition(id, 0, { replicas, isr: replicas }));
  it.replaceImage(topic(ORDERS, "orders"), topic(OFFSETS, "__consumer_offsets"), ...image);
  assert.equal(settingsOf(it, ORDERS).config.flushPolicy, "auto");
  assert.equal(settingsOf(it, OFFSETS).config.flushPolicy, "group");
});

test("an internal topic uses its own flush policy and ignores the node's", () => {
  const policy = (own: string | undefined, isr = replicas): unknown => {
    const it = new Stage(undefined, undefined, { "gofka.flush.policy": "os" });
    const name = "__transaction_state";
    const value = { resourceType: 2, resourceName: name, name: "gofka.flush.policy", value: own! };
    const configs = own === undefined ? [] : [{ kind: "ConfigRecord", value } as const];
    const image = partition(TRANSACTIONS, 0, { replicas: isr, isr });
    it.replaceImage(topic(TRANSACTIONS, name), image, ...configs);
    return settingsOf(it, TRANSACTIONS).config.flushPolicy;
  };
  assert.equal(policy(undefined), "group");
  assert.equal(policy("os"), "os");
  assert.equal(policy("auto"), "auto");
  assert.equal(policy("auto", [1]), "group");
  assert.equal(policy("whenever"), "group", "an invalid value is treated as unset");
});

test("runs a group coordinator only while its partition leads", () => {
  const it = new Stage();
  const key = `${OFFSETS}-0`;
  const offsets = partition(OFFSETS, 0, { replicas, isr: replicas, leader: 2 });
  it.replaceImage(topic(OFFSETS, "__consumer_offsets"), offsets);
  it.answerAll();
  const coordinated = (): boolean => it.harness.spawned("group-coordinator", key) !== undefined;
  assert.equal(coordinated(), false);
  it.change(leads(OFFSETS, 1));
  it.answerAll();
  assert.equal(coordinated(), true);

  it.harness.take();
  it.change(leads(OFFSETS, 3));
  const heard = it.harness.take().map(({ who, message }) => `${who} ${message}`);
  assert.deepEqual(heard, [`partition ${key} configure`, `group-coordinator ${key} resign`]);
});

test("replaces a transaction coordinator in each new leader epoch", () => {
  const it = new Stage();
  const key = `${TRANSACTIONS}-0`;
  const state = partition(TRANSACTIONS, 0, { replicas, isr: replicas, leaderEpoch: 4 });
  it.replaceImage(topic(TRANSACTIONS, "__transaction_state"), state);
  it.answerAll();
  const epoch = (): unknown =>
    (it.harness.spawned("transaction-coordinator", key) as { leaderEpoch: number }).leaderEpoch;
  assert.equal(epoch(), 4);
  const moves = it.harness.take("coordinatorsMoved").map(({ args }) => args);
  assert.deepEqual(moves, [{ topicId: TRANSACTIONS, leaders: [1] }]);

  it.change(leads(TRANSACTIONS, 1));
  it.answerAll({ resign: {} });
  assert.equal(it.harness.take("resign").length, 1);
  assert.equal(epoch(), 5);
  it.change(leads(TRANSACTIONS, 2));
  it.answerAll({ resign: {} });
  assert.equal(it.harness.take("resign").length, 1);
  assert.deepEqual(it.harness.take("coordinatorsMoved").at(-1)!.args["leaders"], [2]);
});

test("returns the leaders of partitions, and null for unknown ones", () => {
  const it = new Stage();
  const asked = (): unknown => {
    const partitions = [0, 1].map((index) => ({ topicName: "orders", index }));
    return it.harness.ask(brokerRef(0), "locate", { partitions }).value.places;
  };
  // No metadata has arrived yet.
  const noLeader = { topicId: "", leaderId: -1 };
  assert.deepEqual(asked(), [noLeader, noLeader]);
  it.replaceImage(topic(ORDERS, "orders"), partition(ORDERS, 0, { replicas, leader: 3 }));
  it.answerAll();
  assert.deepEqual(asked(), [{ topicId: ORDERS, leaderId: 3 }, null]);
});

test("reports a failed replica to the controller until it replies, unless it's the only replica", () => {
  const it = new Stage();
  const topics = [topic(ORDERS, "orders"), topic(OFFSETS, "single")];
  const image = [partition(ORDERS, 0, { replicas, isr: replicas }), partition(OFFSETS, 0)];
  it.replaceImage(broker(1, 5), ...topics, ...image);
  it.answerAll();
  for (const id of [ORDERS, OFFSETS]) {
    it.harness.tell(brokerRef(0), "replicaFailed", { key: `${id}-0` });
  }
  const asked = (): unknown[] => it.harness.unanswered("failReplica").map(({ args }) => args);
  const expected = { brokerId: 1, brokerEpoch: 5, topicId: ORDERS, index: 0 };
  assert.deepEqual(asked(), [expected]);
  it.harness.answer("failReplica", { errorCode: ErrorCode.NOT_CONTROLLER });
  it.harness.advance(500);
  assert.deepEqual(asked(), [expected]);
  it.harness.answer("failReplica", { errorCode: ErrorCode.NONE });
  it.harness.advance(5_000);
  assert.deepEqual(asked(), []);
});

test("sends broker changes to the replicator and the transaction link before the partitions", () => {
  const it = new Stage(undefined, undefined, {
    listeners: "PLAINTEXT://:9092,NODES://:9095",
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,NODES:PLAINTEXT",
    "inter.broker.listener.name": "NODES",
  });
  it.replaceImage(broker(1, 5));
  it.answerAll();
  assert.equal(it.heard("brokersKnown").length, 0, "there are no other brokers");
  it.change(broker(2, 7));
  it.answerAll();
  const heard = it.harness.take("brokersKnown");
  const brokersByActor = new Map(heard.map(({ who, args }) => [who, args["brokers"]]));
  const known = (nodeId: number, brokerEpoch: number) => ({
    nodeId,
    host: `host-${nodeId}`,
    port: 9095,
    incarnationId: `IIIIIIIIIIIIIIIIIIIII${nodeId}`,
    brokerEpoch,
  });
  const both = [known(1, 5), known(2, 7)];
  assert.deepEqual(
    [...brokersByActor],
    [
      ["replicator 0", both],
      ["transaction-link 0", both],
    ],
  );
  it.change(topic(ORDERS, "orders"));
  it.answerAll();
  assert.equal(it.heard("brokersKnown").length, 0, "the brokers haven't changed");
});

test("doesn't report a replica that is still being added as behind", () => {
  const it = new Stage();
  const own = partition(ORDERS, 0, { replicas: [1, 2, 3], addingReplicas: [3], isr: [1, 2] });
  const getting = { replicas: [2, 3, 1], addingReplicas: [1], isr: [2, 3], leader: 2 };
  it.replaceImage(topic(ORDERS, "orders"), own, partition(ORDERS, 1, getting));
  it.answerAll();
  const { behind, replicas: all } = it.harness.ask(brokerRef(0), "health", {}).value;
  assert.deepEqual([behind, all], [0, 2]);
  const rows = new PartitionRows([it.harness.ask(brokerRef(0), "readPartitions", {}).value]);
  assert.equal(rows.length, 2);
  for (const index of [0, 1]) {
    assert.equal(isUnderReplicated(rows.at(index)), false);
    assert.equal(rows.at(index).replicas, 3);
  }
});
