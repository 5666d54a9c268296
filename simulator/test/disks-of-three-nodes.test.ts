// Three nodes with two disks each, while one disk fails, fills up, hangs or comes back: the other replicas
// take over, and producers hardly notice. Time is virtual, so the bounds are exact.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../src/base/prng.ts";
import { Producer } from "../../clients/node/src/producer.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../protocol/src/kafka/messages/03-metadata.ts";
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from "../../protocol/src/kafka/messages/19-create-topics.ts";
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from "../../protocol/src/kafka/messages/55-describe-quorum.ts";
import type { ClusterConfig } from "../src/worlds/cluster/plan.ts";
import type { ClusterClient } from "../src/workload/cluster-clients.ts";
import { DiskByHand } from "../../test/support/disk-by-hand.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const metadata = { request: MetadataRequest, response: MetadataResponse };
const createTopics = { request: CreateTopicsRequest, response: CreateTopicsResponse };
const quorum = { request: DescribeQuorumRequest, response: DescribeQuorumResponse };
const TOPIC = "replicated";
const FIRST = "/data";
const SECOND = "/second";
const prng = new Prng(1, "copies");

class Stage {
  readonly cluster: SimCluster;
  readonly #client: ClusterClient;
  readonly #producer: Producer;
  readonly #partitions: number;
  #failed = 0;

  constructor(partitions: number, config: Partial<ClusterConfig> = {}) {
    this.#partitions = partitions;
    this.cluster = new SimCluster({
      nodes: 3,
      ...config,
      settings: { "log.dirs": `/data,${SECOND}`, ...config.settings },
    });
    this.#client = this.cluster.client(1);
    const configs = { "min.insync.replicas": "2" };
    const plan = { name: TOPIC, partitions, replicationFactor: 3, configs };
    let code: number | undefined;
    this.#client.admin.createTopics([plan], (outcome) => {
      code = outcome.ok ? outcome.value.topics[0]?.errorCode : -1;
    });
    this.cluster.until("the topic is created", () => code !== undefined);
    assert.equal(code, ErrorCode.NONE);
    this.partitions();
    this.#producer = new Producer(this.#client.cluster, { lingerMs: 1, attemptsMax: 1_000 });
    this.write();
  }

  partitions() {
    const answer = this.cluster.ask(this.#client, metadata, { topics: [{ name: TOPIC }] });
    return answer.topics[0]!.partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex);
  }

  /** Returns the metadata leader and one follower. */
  controllers(): { readonly leader: number; readonly follower: number } {
    const topics = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
    const answer = this.cluster.ask(this.#client, quorum, { topics });
    const leader = answer.topics[0]!.partitions[0]!.leaderId;
    return { leader, follower: (leader % 3) + 1 };
  }

  /**
   * Writes one record to each of the first partitions. Returns the time until all are acknowledged.
   */
  write(partitions = this.#partitions): number {
    const fromMs = this.cluster.nowMs;
    this.cluster.until("all records are acknowledged", this.begin(partitions).isDone);
    return this.cluster.nowMs - fromMs;
  }

  begin(partitions = this.#partitions): { isDone(): boolean } {
    for (let index = 0; index < partitions; index++) {
      const record = { value: new Uint8Array(100), timestampMs: 1_800_000_000_000 };
      this.#producer.send(TOPIC, index, record, (delivery) => {
        if (delivery.kind !== "ok") this.#failed += 1;
      });
    }
    return {
      isDone: () => {
        assert.equal(this.#failed, 0);
        return this.#producer.pending() === 0;
      },
    };
  }

  /** Stops the node cleanly and waits until it's down. */
  stop(nodeId: number): void {
    const node = this.cluster.node(nodeId);
    node.stop(5_000, () => {});
    this.cluster.until(`node ${nodeId} is down`, () => node.state === "down");
  }

  start(nodeId: number, logDirectories?: readonly string[]): void {
    const node = this.cluster.node(nodeId);
    if (logDirectories !== undefined) node.config = { ...node.config, logDirectories };
    node.start();
    this.cluster.until(`node ${nodeId} is up`, () => node.state === "up");
  }

  untilInSync(nodeId: number, withinMs?: number): void {
    const isInSync = (): boolean => this.countsOf(nodeId).inSync === this.#partitions;
    this.cluster.until(`node ${nodeId} is in sync`, isInSync, withinMs);
  }

  /** Returns the number of the topic's partitions in one of the node's directories. */
  countIn(nodeId: number, directory: string): number {
    const { disk } = this.cluster.node(nodeId);
    const indexes = Array.from({ length: this.#partitions }, (_, index) => index);
    return indexes.filter((index) => disk.hasDirectory(`${directory}/${TOPIC}-${index}`)).length;
  }

  /** Writes one more record to the first partition, and returns its offset. */
  nextOffset(): number {
    let offset: number | undefined;
    this.#producer.send(TOPIC, 0, { value: null, timestampMs: 1_800_000_000_000 }, (delivery) => {
      offset = delivery.kind === "ok" ? delivery.offset : -1;
    });
    this.cluster.until("the record is acknowledged", () => offset !== undefined);
    return offset!;
  }

  /** Counts the partitions in which the node is the leader, in sync, or offline. */
  countsOf(nodeId: number) {
    const all = this.partitions();
    return {
      leads: all.filter(({ leaderId }) => leaderId === nodeId).length,
      inSync: all.filter(({ isrNodes }) => isrNodes.includes(nodeId)).length,
      offline: all.filter(({ offlineReplicas }) => offlineReplicas.includes(nodeId)).length,
    };
  }
}

const PARTITIONS = 60;

describe("a failure of one of a node's two disks", () => {
  for (const [workers, who] of [
    [1, "follower"],
    [2, "leader"],
  ] as const) {
    it(`delays producers for less than a second (${workers} workers, metadata ${who})`, () => {
      const stage = new Stage(PARTITIONS, { workers });
      const { [who]: victim } = stage.controllers();
      stage.cluster.node(victim).disk.failsBelow = SECOND;
      // Only a few partitions detect the failure themselves.
      assert.ok(stage.write(4) < 1_000);
      stage.cluster.until("it is reported", () => stage.countsOf(victim).offline > 0, 1_000);
      const half = PARTITIONS / 2;
      const { inSync, offline } = stage.countsOf(victim);
      assert.deepEqual({ inSync, offline }, { inSync: half, offline: half });
      assert.ok(stage.write() < 1_000);
      // Without new records the failed replica isn't behind, but it must stay out of the in-sync
      // set.
      stage.cluster.pass(60_000);
      assert.equal(stage.countsOf(victim).inSync, half);
      assert.ok(stage.write() < 1_000);
      assert.equal(stage.cluster.node(victim).state, "up");
    });
  }
});

describe("a full disk", () => {
  const full = { below: SECOND, hasReserve: true };

  for (const who of ["leader", "follower"] as const) {
    it(`moves leaders within a second, and catches up once it has room (${who})`, () => {
      const stage = new Stage(PARTITIONS);
      const { [who]: victim } = stage.controllers();
      const { disk } = stage.cluster.node(victim);
      disk.fullBelow = full;
      assert.ok(stage.write() < 1_000);
      const half = PARTITIONS / 2;
      assert.equal(stage.countsOf(victim).inSync, half);
      stage.cluster.pass(60_000);
      assert.equal(stage.countsOf(victim).inSync, half);
      assert.ok(stage.write() < 1_000);
      disk.fullBelow = null;
      stage.cluster.until("it is back", () => stage.countsOf(victim).inSync === PARTITIONS, 10_000);
      assert.ok(stage.write() < 1_000);
    });
  }

  for (const who of ["leader", "follower"] as const) {
    it(`moves leaders within a second even if the metadata has no room (${who})`, () => {
      const stage = new Stage(12, { hasAside: true, settings: { "log.dirs": FIRST } });
      const { [who]: victim } = stage.controllers();
      const { disk } = stage.cluster.node(victim);
      disk.fullBelow = { below: FIRST, hasReserve: false };
      const waitedMs = stage.write();
      assert.ok(waitedMs < 1_000, `${waitedMs} ms`);
      disk.fullBelow = null;
      stage.cluster.pass(1_000);
      stage.untilInSync(victim, 20_000);
    });
  }

  it("keeps its leaders if all replicas are full, and accepts records once two of three have room", () => {
    const stage = new Stage(PARTITIONS);
    for (const nodeId of [1, 2, 3]) stage.cluster.node(nodeId).disk.fullBelow = full;
    const writing = stage.begin();
    stage.cluster.pass(2_000);
    const settled = stage.partitions();
    stage.cluster.pass(30_000);
    assert.deepEqual(stage.partitions(), settled);
    stage.cluster.node(1).disk.fullBelow = null;
    stage.cluster.pass(10_000);
    assert.equal(writing.isDone(), false);
    stage.cluster.node(2).disk.fullBelow = null;
    stage.cluster.until("two of three take records", () => writing.isDone(), 10_000);
  });
});

describe("a disk that hangs", () => {
  const cases = [
    { below: SECOND, workers: 1 },
    { below: SECOND, workers: 2, hasAside: true },
    { below: FIRST, workers: 1, hasAside: true },
    { below: FIRST, workers: 2, hasAside: true, settings: { "log.dirs": FIRST } },
    { below: SECOND, workers: 1, syncsAlone: true, settings: { "gofka.flush.policy": "group" } },
  ];
  for (const { below, syncsAlone = false, ...config } of cases) {
    for (const who of ["leader", "follower"] as const) {
      const about = JSON.stringify({ below, syncsAlone, ...config });
      it(`delays producers for less than five seconds (metadata ${who}, ${about})`, () => {
        const stage = new Stage(12, config);
        const { [who]: victim } = stage.controllers();
        const { disk } = stage.cluster.node(victim);
        disk.standsStill = { below, syncsAlone };
        const waitedMs = stage.write();
        assert.ok(waitedMs < 5_000, `${waitedMs} ms`);
        stage.cluster.pass(20_000);
        assert.ok(stage.write() < 1_000);
        disk.standsStill = null;
        stage.untilInSync(victim, 20_000);
        assert.equal(stage.nextOffset(), 3);
      });
    }
  }

  for (const below of [FIRST, SECOND]) {
    it(`moves no leader when it repeatedly stalls for a second (${below})`, () => {
      const stage = new Stage(12, { hasAside: true });
      const before = stage.partitions();
      for (let stalls = 0; stalls < 12; stalls++) {
        const { disk } = stage.cluster.node((stalls % 3) + 1);
        disk.standsStill = { below, syncsAlone: false };
        const writing = stage.begin();
        stage.cluster.pass(1_000);
        disk.standsStill = null;
        stage.cluster.until("all records are acknowledged", () => writing.isDone(), 500);
      }
      assert.deepEqual(stage.partitions(), before);
    });
  }

  it("doesn't block topic creation when it's on the controller", () => {
    const stage = new Stage(12, { hasAside: true });
    const { leader: victim, follower } = stage.controllers();
    stage.cluster.node(victim).disk.standsStill = { below: FIRST, syncsAlone: false };
    const client = stage.cluster.client(follower);
    client.admin.createTopics([{ name: "first", partitions: 6, replicationFactor: 3 }], () => {});
    stage.cluster.pass(5_000);
    const fromMs = stage.cluster.nowMs;
    stage.cluster.createTopic(client, "second", 1);
    assert.ok(stage.cluster.nowMs - fromMs < 1_000);
  });

  it("doesn't hold up the node's other disk when a new topic waits for it", () => {
    const stage = new Stage(12, { hasAside: true });
    const { follower: victim, leader } = stage.controllers();
    stage.cluster.node(victim).disk.standsStill = { below: SECOND, syncsAlone: false };
    const plan = { name: "new", partitions: 6, replicationFactor: 3 };
    stage.cluster.client(leader).admin.createTopics([plan], () => {});
    stage.cluster.pass(100);
    const waitedMs = stage.write();
    assert.ok(waitedMs < 5_000, `${waitedMs} ms`);
    stage.cluster.pass(5_000);
    assert.ok(stage.write() < 1_000);
  });
});

describe("a directory that is deleted under a running node", () => {
  it("is detected within a second, even without writes", () => {
    const stage = new Stage(12);
    stage.cluster.node(2).disk.replaceDirectory(SECOND, null, prng);
    stage.cluster.pass(1_000);
    const { inSync, offline } = stage.countsOf(2);
    assert.deepEqual({ inSync, offline }, { inSync: 6, offline: 6 });
    assert.ok(stage.write() < 1_000);
  });
});

describe("a replacement for one of two disks", () => {
  it("is refilled, and its replicas are assigned to it", () => {
    const stage = new Stage(12);
    stage.stop(2);
    const { disk } = stage.cluster.node(2);
    disk.replaceDirectory(SECOND, null, prng);
    stage.start(2);
    stage.untilInSync(2);
    assert.deepEqual([stage.countIn(2, FIRST), stage.countIn(2, SECOND)], [6, 6]);
    assert.equal(stage.countsOf(2).offline, 0);
    disk.failsBelow = SECOND;
    assert.ok(stage.write() < 1_000);
    stage.cluster.until("it is reported", () => stage.countsOf(2).offline === 6, 1_000);
    assert.equal(stage.countsOf(2).inSync, 6);
  });
});

describe("a directory that is removed from log.dirs", () => {
  it("has its replicas copied to the other directory, and its old copies set aside when it returns", () => {
    const stage = new Stage(12);
    stage.stop(2);
    stage.start(2, [FIRST]);
    stage.untilInSync(2);
    stage.write();
    stage.stop(2);
    stage.start(2, [FIRST, SECOND]);
    stage.untilInSync(2);
    assert.deepEqual([stage.countIn(2, FIRST), stage.countIn(2, SECOND)], [12, 0]);
    assert.equal(stage.nextOffset(), 2);
  });
});

describe("a node restored from an older copy", () => {
  /**
   * Node 3 misses ten records and node 1 loses them. Only node 2 has them and knows that node 3 is
   * behind.
   */
  function restored(): Stage {
    const stage = new Stage(3);
    stage.stop(1);
    const backup = stage.cluster.node(1).disk.copy(prng);
    stage.start(1);
    stage.untilInSync(1);
    stage.cluster.node(3).kill();
    for (let records = 0; records < 10; records++) stage.write();
    stage.cluster.createTopic(stage.cluster.client(2), "late", 1);
    for (const nodeId of [1, 2]) stage.cluster.node(nodeId).kill();
    const { disk } = stage.cluster.node(1);
    for (const directory of [FIRST, SECOND]) disk.replaceDirectory(directory, backup, prng);
    return stage;
  }

  it("elects no controller with a node that is behind, however late the third node starts", () => {
    const stage = restored();
    for (const nodeId of [1, 3]) stage.cluster.node(nodeId).start();
    stage.cluster.pass(40_000);
    stage.start(2);
    assert.equal(stage.nextOffset(), 11);
    const late = stage.cluster.ask(stage.cluster.client(2), metadata, {
      topics: [{ name: "late" }],
    });
    assert.equal(late.topics[0]!.errorCode, ErrorCode.NONE);
    for (const nodeId of [1, 2, 3]) stage.untilInSync(nodeId);
  });

  it("votes like any other node once it has caught up", () => {
    const stage = restored();
    for (const nodeId of [1, 2, 3]) stage.cluster.node(nodeId).start();
    stage.cluster.pass(10_000);
    for (const nodeId of [1, 2, 3]) stage.cluster.node(nodeId).kill();
    stage.cluster.node(1).start();
    stage.start(3);
    assert.equal(stage.nextOffset(), 11);
  });

  it("starts together with copies of the other nodes", () => {
    const stage = new Stage(3);
    for (const nodeId of [1, 2, 3]) stage.stop(nodeId);
    for (const node of stage.cluster.world.nodes) {
      const backup = node.disk.copy(prng);
      for (const directory of [FIRST, SECOND]) node.disk.replaceDirectory(directory, backup, prng);
      node.start();
    }
    assert.equal(stage.nextOffset(), 1);
  });
});

describe("a partition's folder that is deleted while its node is stopped", () => {
  it("isn't elected as an empty log in place of replicas that have the records", () => {
    const stage = new Stage(1, { settings: { "log.dirs": FIRST } });
    // Node 2 leaves the in-sync set below min.insync.replicas, so it stays eligible.
    for (const nodeId of [1, 2]) stage.stop(nodeId);
    stage.cluster.node(3).kill();
    const disk = new DiskByHand(stage.cluster.node(2).disk.port((_, run) => run()));
    const folder = `${FIRST}/${TOPIC}-0`;
    disk.do("rename", { from: folder, to: "/deleted" });
    stage.cluster.node(1).start();
    stage.start(2);
    stage.cluster.pass(10_000);
    stage.start(3);
    assert.equal(stage.nextOffset(), 1);
  });

  it("doesn't keep its node from starting while another one is the controller", () => {
    const stage = new Stage(1, { settings: { "log.dirs": FIRST } });
    const { leader, follower: victim } = stage.controllers();
    const assignments = [{ partitionIndex: 0, brokerIds: [leader, victim] }];
    const configs = [{ name: "min.insync.replicas", value: "2" }];
    const topics = [
      { name: "pair", numPartitions: -1, replicationFactor: -1, assignments, configs },
    ];
    stage.cluster.ask(stage.cluster.client(victim), createTopics, { topics });
    stage.stop(victim);
    const disk = new DiskByHand(stage.cluster.node(victim).disk.port((_, run) => run()));
    disk.do("rename", { from: `${FIRST}/pair-0`, to: "/deleted" });
    stage.start(victim);
  });
});

describe("a power cut of all nodes, after which the last leader is restored from a backup", () => {
  for (const kind of ["the stopped node", "a snapshot of the running node"]) {
    it(`loses nothing that was synced (${kind})`, () => {
      const settings = {
        "log.dirs": FIRST,
        "gofka.flush.policy": "group",
        "leader.imbalance.check.interval.seconds": "1",
      };
      const stage = new Stage(1, { settings });
      const { leaderId } = stage.partitions()[0]!;
      const node = stage.cluster.node(leaderId);
      const isStopped = kind === "the stopped node";
      if (isStopped) stage.stop(leaderId);
      const backup = node.disk.copy(prng);
      if (isStopped) stage.start(leaderId);
      stage.untilInSync(leaderId);
      stage.cluster.until("it leads", () => stage.partitions()[0]!.leaderId === leaderId);
      for (let records = 0; records < 10; records++) stage.write();
      for (const each of stage.cluster.world.nodes) each.powerCut();
      node.disk.replaceDirectory(FIRST, backup, prng);
      stage.cluster.pass(1_000);
      for (const each of stage.cluster.world.nodes) each.start();
      assert.equal(stage.nextOffset(), 11);
    });
  }
});
