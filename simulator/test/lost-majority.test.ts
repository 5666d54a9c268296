// Two of three voters lose their disks at once, and the third is recovered on its simulated disk.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { RecoveryPlan } from "../../src/actors/raft-node/recovery.ts";
import { planRecovery } from "../../src/actors/raft-node/recovery.ts";
import { Producer } from "../../clients/node/src/producer.ts";
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from "../../protocol/src/kafka/messages/02-list-offsets.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../protocol/src/kafka/messages/03-metadata.ts";
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from "../../protocol/src/kafka/messages/55-describe-quorum.ts";
import { SimDisk } from "../src/twins/disk.ts";
import { driverOver } from "../../test/support/run-routine.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const metadata = { request: MetadataRequest, response: MetadataResponse };
const quorum = { request: DescribeQuorumRequest, response: DescribeQuorumResponse };
const offsets = { request: ListOffsetsRequest, response: ListOffsetsResponse };
const TOPIC = "orders";
const PARTITIONS = 3;
const NOW_MS = 1_800_000_000_000;

class Stage {
  readonly cluster: SimCluster;

  constructor(seed = 1, nodes = 3) {
    this.cluster = new SimCluster({ nodes }, seed);
    this.create(TOPIC, nodes);
    this.write(10);
  }

  create(name: string, replicationFactor: number, nodeId = 1): void {
    const configs = { "min.insync.replicas": "2" };
    const plan = { name, partitions: PARTITIONS, replicationFactor, configs };
    let code: number | undefined;
    this.cluster.client(nodeId).admin.createTopics([plan], (outcome) => {
      code = outcome.ok ? outcome.value.topics[0]?.errorCode : -1;
    });
    this.cluster.until("the topic is created", () => code !== undefined);
    assert.equal(code, 0);
  }

  /** Writes `count` records to each partition. */
  write(count: number, nodeId = 1): void {
    const client = this.cluster.client(nodeId);
    const producer = new Producer(client.cluster, { lingerMs: 1, attemptsMax: 1_000 });
    for (let at = 0; at < count * PARTITIONS; at++) {
      const record = { value: new Uint8Array(10), timestampMs: NOW_MS };
      producer.send(TOPIC, at % PARTITIONS, record, ({ kind }) => assert.equal(kind, "ok"));
    }
    this.cluster.until("all records are acknowledged", () => producer.pending() === 0);
    client.life.end();
  }

  wipe(...nodeIds: number[]): void {
    const { scheduler } = this.cluster.world;
    for (const nodeId of nodeIds) {
      const disk = new SimDisk(scheduler.stream(`new disk ${nodeId} ${scheduler.nowMs()}`));
      this.cluster.node(nodeId).loseDisk(disk);
    }
  }

  start(...nodeIds: number[]): void {
    for (const nodeId of nodeIds) this.cluster.node(nodeId).start();
  }

  /** Runs routines on the disk of a node, for at most `operationsMax` operations. */
  driver(operationsMax = Infinity, nodeId = 1) {
    const due: (() => void)[] = [];
    const port = this.cluster.node(nodeId).disk.port((_, run) => void due.push(run));
    let left = operationsMax;
    return driverOver(port, () => {
      const next = left-- > 0 ? due.shift() : undefined;
      next?.();
      return next !== undefined;
    });
  }

  plan(lost: readonly number[]) {
    const survivor = { dataDirectory: "/data", metadataLogDirectory: "/data", lost };
    return planRecovery(survivor, NOW_MS);
  }

  recover(lost = [2, 3], nodeId = 1): RecoveryPlan {
    const driver = this.driver(Infinity, nodeId);
    const plan = driver.run(this.plan(lost));
    driver.run(plan.carryOut(NOW_MS));
    return plan;
  }

  /** Waits until every node votes and is in sync. Returns the number of records in each partition. */
  recordsOnceWell(): readonly number[] {
    const { cluster } = this;
    const { nodes } = cluster.world;
    cluster.until("all nodes are up", () => nodes.every(({ state }) => state === "up"));
    cluster.pass(20_000);
    const client = cluster.client(1);
    const log = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
    const voters = cluster.ask(client, quorum, { topics: log }).topics[0]!.partitions[0]!;
    const voting = voters.currentVoters.filter(({ logEndOffset }) => logEndOffset > 0);
    assert.equal(voting.length, nodes.length);
    const [topic] = cluster.ask(client, metadata, { topics: [{ name: TOPIC }] }).topics;
    assert.equal(topic!.partitions.length, PARTITIONS);
    return topic!.partitions.map(({ partitionIndex, leaderId, isrNodes }) => {
      assert.equal(isrNodes.length, nodes.length);
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex, timestamp: -1n }] }];
      const answer = cluster.ask(cluster.client(leaderId), offsets, { replicaId: -1, topics });
      return answer.topics[0]!.partitions[0]!.offset;
    });
  }
}

describe("two of three voters that start with empty disks", () => {
  it("don't form their own cluster after contact with the survivor", () => {
    const stage = new Stage();
    stage.wipe(2, 3);
    stage.cluster.pass(5_000);
    stage.start(2);
    stage.cluster.pass(3_000);
    stage.start(3);
    stage.cluster.pass(30_000);
    const states = stage.cluster.world.nodes.map(({ state }) => state);
    assert.deepEqual(states, ["up", "starting", "starting"]);
    // With the last disk gone too, there is nothing left to protect.
    stage.wipe(1);
    stage.start(1);
    const { nodes } = stage.cluster.world;
    stage.cluster.until("a new cluster forms", () => nodes.every(({ state }) => state === "up"));
  });

  for (const seed of [1, 2, 3]) {
    it(`don't replace the survivor's metadata with that of an empty cluster (seed ${seed})`, () => {
      const stage = new Stage(seed);
      stage.cluster.node(1).kill();
      stage.wipe(2, 3);
      // Several elections give the empty cluster the later term.
      for (let starts = 0; starts < 4; starts++) {
        for (const nodeId of [2, 3]) stage.cluster.node(nodeId).kill();
        stage.start(2, 3);
        stage.cluster.pass(10_000);
      }
      stage.start(1);
      stage.cluster.pass(30_000);
      stage.cluster.node(1).kill();
      stage.wipe(2, 3);
      stage.recover();
      stage.start(1, 2, 3);
      assert.deepEqual(stage.recordsOnceWell(), [10, 10, 10]);
    });
  }
});

describe("recovery from a lost majority", () => {
  for (const seed of [1, 2, 3, 4]) {
    it(`keeps every record, and new disks get the votes (seed ${seed})`, () => {
      const stage = new Stage(seed);
      stage.wipe(2, 3);
      stage.cluster.pass(5_000);
      let isStopped = false;
      stage.cluster.node(1).stop(5_000, () => (isStopped = true));
      stage.cluster.until("the survivor has stopped", () => isStopped);
      assert.deepEqual(stage.recover().partitions, {
        whole: ["orders-0", "orders-1", "orders-2"],
        behind: [],
        gone: [],
      });
      stage.start(1, 2, 3);
      assert.deepEqual(stage.recordsOnceWell(), [10, 10, 10]);
      stage.cluster.node(1).kill();
      stage.write(5, 2);
      stage.start(1);
      assert.deepEqual(stage.recordsOnceWell(), [15, 15, 15]);
    });
  }

  it("lists partitions that were behind or have no replica left", () => {
    const stage = new Stage();
    stage.create("single", 1);
    let isStopped = false;
    stage.cluster.node(1).stop(5_000, () => (isStopped = true));
    stage.cluster.until("the survivor has stopped", () => isStopped);
    stage.write(5, 2);
    stage.wipe(2, 3);
    const { behind, gone } = stage.recover().partitions;
    assert.deepEqual(behind, ["orders-0", "orders-1", "orders-2"]);
    assert.equal(gone.length, 2);
    stage.start(1, 2, 3);
    assert.deepEqual(stage.recordsOnceWell(), [10, 10, 10]);
  });

  it("brings a cluster back from the backup of one node", () => {
    const stage = new Stage();
    const node = stage.cluster.node(1);
    const backup = node.disk.copy(stage.cluster.world.scheduler.stream("backup"));
    stage.write(5);
    stage.wipe(2, 3);
    node.loseDisk(backup);
    stage.recover();
    stage.start(1, 2, 3);
    assert.deepEqual(stage.recordsOnceWell(), [10, 10, 10]);
  });

  it("ends with one quorum if the lost nodes turn up with their old disks", () => {
    const stage = new Stage();
    stage.cluster.node(1).kill();
    stage.create("later", 2, 2);
    for (const nodeId of [2, 3]) stage.cluster.node(nodeId).kill();
    stage.recover();
    stage.start(1);
    stage.cluster.until("the survivor is up", () => stage.cluster.node(1).state === "up");
    stage.create("recovered", 1);
    stage.cluster.cutOff(1, 10_000);
    stage.start(2, 3);
    stage.cluster.pass(20_000);
    assert.deepEqual(stage.recordsOnceWell(), [10, 10, 10]);
    for (const nodeId of [1, 2, 3]) {
      const { topics } = stage.cluster.ask(stage.cluster.client(nodeId), metadata, {
        topics: null,
      });
      assert.deepEqual(new Set(topics.map(({ name }) => name)), new Set(["orders", "recovered"]));
    }
  });

  it("keeps two survivors apart that were both recovered", () => {
    const stage = new Stage(1, 5);
    stage.wipe(3, 4, 5);
    for (const nodeId of [1, 2]) stage.cluster.node(nodeId).kill();
    for (const nodeId of [1, 2]) stage.recover([3, 4, 5], nodeId);
    stage.start(1, 2);
    stage.cluster.pass(30_000);
    const { length } = stage.cluster.world.nodes.filter(
      ({ state, deaths }) => state === "up" && deaths === 1,
    );
    assert.equal(length, 2);
    stage.wipe(2);
    stage.start(2, 3, 4, 5);
    assert.deepEqual(stage.recordsOnceWell(), [10, 10, 10]);
  });

  it("lets the second survivor of five follow the recovered one", () => {
    const stage = new Stage(1, 5);
    stage.wipe(3, 4, 5);
    stage.cluster.node(1).kill();
    stage.recover([3, 4, 5]);
    stage.start(1, 3, 4, 5);
    assert.deepEqual(stage.recordsOnceWell(), [10, 10, 10]);
  });

  it("can be retried after a power cut at any step", () => {
    for (let operations = 0, isDone = false; !isDone; operations += 2) {
      const stage = new Stage();
      stage.cluster.pass(60_000);
      stage.wipe(2, 3);
      const node = stage.cluster.node(1);
      let isStopped = false;
      node.stop(5_000, () => (isStopped = true));
      stage.cluster.until("the survivor has stopped", () => isStopped);
      const plan = stage.driver().run(stage.plan([2, 3]));
      isDone = stage.driver(operations).try(plan.carryOut(NOW_MS)) !== undefined;
      node.disk.kill();
      node.disk.powerCut();
      const again = stage.driver().try(stage.plan([2, 3]))!;
      if (again.ok) stage.driver().run(again.value.carryOut(NOW_MS));
      else assert.match(again.detail, /no recovery is needed/);
      stage.start(1, 2, 3);
      assert.deepEqual(stage.recordsOnceWell(), [10, 10, 10]);
    }
  });

  it("is rejected while a majority remains, and for nodes that can't be lost", () => {
    const stage = new Stage();
    stage.cluster.node(1).kill();
    const refusal = (lost: readonly number[]): string => {
      const plan = stage.driver().try(stage.plan(lost))!;
      return plan.ok ? "" : plan.detail;
    };
    assert.match(refusal([3]), /remaining voters \(1, 2\) are a majority/);
    assert.match(refusal([1, 2]), /belongs to node 1/);
    assert.match(refusal([2, 7]), /no node 7/);
  });
});
