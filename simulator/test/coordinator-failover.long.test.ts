// Groups and transactions on three nodes while a disk of one node fails, fills up or hangs: coordinators move
// with their partitions, and requests that were waiting there don't wait for a timeout. Time is virtual.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { GroupConsumer } from "../../clients/node/src/group/group-consumer.ts";
import { TransactionalProducer } from "../../clients/node/src/transactions/transactional-producer.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import type { SimNode } from "../src/worlds/sim-node.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const TOPIC = "orders";
const QUIET = "quiet";
const FIRST = "/data";
const SECOND = "/second";
/** Enough that each disk of each node has coordinators of both kinds. */
const CLIENTS = 12;
const PAUSE_MS = 100;
const record = { value: new Uint8Array(10), timestampMs: 1_800_000_000_000 };

/** A client that repeats one step, and tracks the longest time between two successes. */
class Progress {
  readonly #cluster: SimCluster;
  #lastMs: number | undefined;
  #longestMs = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  get hasBegun(): boolean {
    return this.#lastMs !== undefined;
  }

  get longestMs(): number {
    return Math.max(this.#longestMs, this.#cluster.nowMs - (this.#lastMs ?? 0));
  }

  note(): void {
    if (this.hasBegun) this.#longestMs = this.longestMs;
    this.#lastMs = this.#cluster.nowMs;
  }

  reset(): void {
    this.#longestMs = 0;
  }
}

class Stage {
  readonly cluster: SimCluster;
  readonly #progress = new Map<string, Progress>();

  constructor(workers: number) {
    const settings = {
      "log.dirs": `${FIRST},${SECOND}`,
      "min.insync.replicas": "2",
      "group.initial.rebalance.delay.ms": "0",
      "offsets.topic.replication.factor": "3",
      "offsets.topic.num.partitions": String(CLIENTS),
      "transaction.state.log.replication.factor": "3",
      "transaction.state.log.num.partitions": String(CLIENTS),
    };
    this.cluster = new SimCluster({ nodes: 3, workers, settings });
    this.cluster.createTopic(this.cluster.client(1), QUIET, 1);
    let code: number | undefined;
    const plan = { name: TOPIC, partitions: CLIENTS, replicationFactor: 3 };
    this.cluster.client(1).admin.createTopics([plan], (outcome) => {
      code = outcome.ok ? outcome.value.topics[0]?.errorCode : -1;
    });
    this.cluster.until("the topic is created", () => code === ErrorCode.NONE);
    for (let at = 0; at < CLIENTS; at++) {
      this.#commitOffsets(at);
      this.#commitTransactions(at);
    }
    const all = [...this.#progress.values()];
    this.cluster.until("all clients work", () => all.every(({ hasBegun }) => hasBegun), 10_000);
    this.cluster.pass(300);
    for (const progress of all) progress.reset();
  }

  /** Clients that have waited for longer than `boundMs`, with their longest wait. */
  slowerThan(boundMs: number): string[] {
    return [...this.#progress]
      .filter(([, { longestMs }]) => longestMs > boundMs)
      .map(([name, { longestMs }]) => `${name}: ${Math.round(longestMs)} ms`);
  }

  #watch(name: string): Progress {
    const progress = new Progress(this.cluster);
    this.#progress.set(name, progress);
    return progress;
  }

  #commitOffsets(at: number): void {
    const { cluster, life } = this.cluster.client((at % 3) + 1);
    const groupId = `group-${at}`;
    const progress = this.#watch(groupId);
    const protocol = at % 2 === 0 ? "classic" : "consumer";
    const consumer = new GroupConsumer(cluster, { groupId, protocol, autoCommit: false });
    consumer.subscribe([QUIET]);
    const offsets = [{ topic: QUIET, partition: 0, offset: 0 }];
    const step = (): void =>
      consumer.poll(PAUSE_MS, () =>
        consumer.commit(offsets, { persistent: true }, (failure) => {
          if (failure === undefined) progress.note();
          life.after(PAUSE_MS, "step", step);
        }),
      );
    step();
  }

  /** Each transaction has a record and an offset, so both kinds of markers are written. */
  #commitTransactions(at: number): void {
    const { cluster, life } = this.cluster.client((at % 3) + 1);
    const transactionalId = `transaction-${at}`;
    const progress = this.#watch(transactionalId);
    const producer = new TransactionalProducer(cluster, { transactionalId, attemptsMax: 1_000 });
    const read = {
      groupId: `read-${at}`,
      offsets: [{ topic: TOPIC, partition: at, offset: 0 }],
      identity: () => ({ memberId: "", generationId: -1, groupInstanceId: null }),
      committed: () => {},
    };
    const step = (): void =>
      producer.begin((failure) => {
        assert.ifError(failure);
        producer.send(TOPIC, at, record, ({ kind }) => assert.equal(kind, "ok"));
        producer.commitOffsets(read, assert.ifError);
        producer.end(true, (failed) => {
          assert.ifError(failed);
          progress.note();
          life.after(PAUSE_MS, "step", step);
        });
      });
    step();
  }
}

type Fault = {
  readonly what: string;
  readonly boundMs: number;
  readonly begin: (disk: SimNode["disk"]) => void;
};

const faults: readonly Fault[] = [
  { what: "fails", boundMs: 1_000, begin: (disk) => (disk.failsBelow = SECOND) },
  {
    what: "is full",
    boundMs: 1_000,
    begin: (disk) => (disk.fullBelow = { below: SECOND, hasReserve: true }),
  },
  {
    what: "hangs",
    boundMs: 5_000,
    begin: (disk) => (disk.standsStill = { below: SECOND, syncsAlone: false }),
  },
  // The node ends, and markers for its partitions go to the new leaders. A client's backoff doubles, so a group
  // that misses its new coordinator just before one second tries again at 1.8 s.
  {
    what: "holds the metadata and fails",
    boundMs: 2_000,
    begin: (disk) => (disk.failsBelow = FIRST),
  },
  // The node can't learn that its coordinators have been replaced.
  {
    what: "holds the metadata and hangs",
    boundMs: 5_000,
    begin: (disk) => (disk.standsStill = { below: FIRST, syncsAlone: false }),
  },
];

for (const { what, boundMs, begin } of faults) {
  describe(`a disk that ${what}`, () => {
    for (const [nodeId, workers] of [
      [1, 1],
      [2, 2],
    ] as const) {
      it(`delays no group or transaction for more than ${boundMs} ms (node ${nodeId})`, () => {
        const stage = new Stage(workers);
        begin(stage.cluster.node(nodeId).disk);
        stage.cluster.pass(boundMs + 1_000);
        assert.deepEqual(stage.slowerThan(boundMs), []);
      });
    }
  });
}
