// Runs a cluster for days of virtual time, so that hourly and daily tasks fire many times. Records
// expire, a topic is compacted, an inactive group's offsets expire, and a node dies every six
// hours. Disk contents must stay correct and bounded.

import { GroupOffsets } from "../../../../clients/node/src/group/group-offsets.ts";
import { CoordinatorLink } from "../../../../clients/node/src/group/coordinator-link.ts";
import { Fetcher } from "../../../../clients/node/src/fetcher.ts";
import { readFetched } from "../../../../clients/node/src/fetched-records.ts";
import { Producer } from "../../../../clients/node/src/producer.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { checkEqualReplicas } from "../../checkers/equal-replicas.ts";
import { drawCluster } from "./plan.ts";
import { ClusterWorld } from "./world.ts";
import { forbidNondeterminism } from "../../core/determinism-guard.ts";
import type { Violation } from "../../core/verdict.ts";
import type { ClusterClient } from "../../workload/cluster-clients.ts";
import { commitStandalone } from "../../workload/groups/standalone-commit.ts";

const HOUR_MS = 3_600_000;
const WITHIN_MS = 600_000;
const NODES = 3;
const EXPIRING = "expiring";
const COMPACTED = "compacted";
const KEYS = 5;
const RECORDS_AN_HOUR = 30;
/**
 * Covers two hours of retention, half-hour segments, and the records written before the next check.
 */
const EXPIRING_RECORDS_MAX = 4 * RECORDS_AN_HOUR;
/** Covers each key's latest record, plus the records written since the last compaction pass. */
const COMPACTED_RECORDS_MAX = 3 * RECORDS_AN_HOUR;

const settings = {
  "broker.session.timeout.ms": "1800000",
  "broker.heartbeat.interval.ms": "300000",
  "log.cleaner.backoff.ms": "300000",
  "log.retention.check.interval.ms": "300000",
  "offsets.retention.minutes": "180",
  "offsets.retention.check.interval.ms": "600000",
  "producer.id.expiration.ms": String(2 * HOUR_MS),
  "offsets.topic.replication.factor": "3",
  "offsets.topic.num.partitions": "1",
};
const shared = { "min.insync.replicas": "2", "segment.ms": String(HOUR_MS / 2) };
const topics = [
  { name: EXPIRING, configs: { ...shared, "retention.ms": String(2 * HOUR_MS) } },
  {
    name: COMPACTED,
    configs: { ...shared, "cleanup.policy": "compact", "min.cleanable.dirty.ratio": "0.01" },
  },
];

export type LongRunResult = {
  readonly violation: Violation | undefined;
  readonly hours: number;
  readonly events: number;
  readonly records: number;
  readonly deaths: number;
  /** Number of hours in which the expiring topic lost its first segment. */
  readonly expired: number;
  /** Number of hours in which the compacted topic shrank. */
  readonly compacted: number;
};

export function runForHours(hours: number, seed = 1): LongRunResult {
  const allow = forbidNondeterminism();
  try {
    return new LongRun(seed).live(hours);
  } finally {
    allow();
  }
}

class LongRun {
  readonly #world: ClusterWorld;
  readonly #client: ClusterClient;
  readonly #producer: Producer;
  readonly #latest = new Map<string, string>();
  #records = 0;
  #expired = 0;
  #compacted = 0;

  constructor(seed: number) {
    const plan = drawCluster(seed, {
      nodes: NODES,
      workers: 1,
      latencyMs: 0.2,
      stragglersPerMille: 0,
      syncMs: 1,
      electionMs: new Array(NODES).fill(60_000),
      ticking: new Array(NODES).fill(1),
      settings,
      means: {},
    });
    this.#world = new ClusterWorld(plan);
    this.#client = this.#world.clients.newClient(1);
    this.#producer = new Producer(this.#client.cluster, { lingerMs: 1, attemptsMax: 1_000 });
  }

  live(hours: number): LongRunResult {
    const { nodes, scheduler, verdict } = this.#world;
    for (const node of nodes) node.start();
    this.#until("all nodes start", () => nodes.every(({ state }) => state === "up"));
    this.#makeTopics();
    this.#commit("gone");
    for (let hour = 1; hour <= hours && verdict.violation === undefined; hour++) {
      const before = { first: this.#firstOf(EXPIRING), bytes: this.#bytesOf(COMPACTED) };
      this.#write(hour);
      this.#commit("living");
      if (hour % 6 === 0) this.#oneDies(hour / 6);
      scheduler.runFor(HOUR_MS);
      if (this.#firstOf(EXPIRING) > before.first) this.#expired += 1;
      if (this.#bytesOf(COMPACTED) < before.bytes + this.#writtenBytes) this.#compacted += 1;
      if (hour % 6 === 0) this.#look(hour);
    }
    this.#replicasAreEqual();
    return {
      violation: verdict.violation,
      hours,
      events: scheduler.eventsHandled,
      records: this.#records,
      deaths: nodes.reduce((sum, { deaths }) => sum + deaths, 0),
      expired: this.#expired,
      compacted: this.#compacted,
    };
  }

  #until(what: string, condition: () => boolean): void {
    const { scheduler, verdict } = this.#world;
    if (verdict.violation !== undefined) return;
    const held = scheduler.runUntil(condition, WITHIN_MS);
    verdict.hold(held, what, () => `not within ${WITHIN_MS} ms, after ${scheduler.nowMs()} ms`);
  }

  #makeTopics(): void {
    let made = false;
    const all = topics.map((topic) => ({ ...topic, partitions: 1, replicationFactor: NODES }));
    this.#client.admin.createTopics(all, (outcome) => {
      made = outcome.ok && outcome.value.topics.every(({ errorCode }) => errorCode === 0);
    });
    this.#until("topics are created", () => made);
  }

  #writtenBytes = 0;

  #write(hour: number): void {
    const encoder = new TextEncoder();
    const timestampMs = this.#world.nodes[0]!.wall.at(this.#world.scheduler.nowMs());
    const before = this.#bytesOf(COMPACTED);
    let left = 0;
    const answered = (): void => void (left -= 1);
    for (let at = 0; at < RECORDS_AN_HOUR; at++) {
      const key = `key ${at % KEYS}`;
      const text = `hour ${hour}, record ${at}`;
      this.#latest.set(key, text);
      const record = { key: encoder.encode(key), value: encoder.encode(text), timestampMs };
      left += topics.length;
      for (const { name } of topics) this.#producer.send(name, 0, record, answered);
    }
    this.#records += left;
    this.#until("records are acknowledged", () => left === 0);
    this.#writtenBytes = this.#bytesOf(COMPACTED) - before;
  }

  #oneDies(turn: number): void {
    const { nodes } = this.#world;
    const victim = nodes[turn % NODES]!;
    if (turn % 2 === 0) victim.kill();
    else victim.powerCut();
    victim.restartSoon();
    this.#until("a node comes back", () => victim.state === "up");
  }

  // Checks

  #files(topic: string): readonly (readonly [string, Uint8Array])[] {
    const files = this.#world.nodes[0]!.disk.contentsOf(`/data/${topic}-0`);
    return files.filter(([name]) => name.endsWith(".log"));
  }

  #firstOf(topic: string): number {
    return Number.parseInt(this.#files(topic)[0]?.[0] ?? "0", 10);
  }

  #bytesOf(topic: string): number {
    return this.#files(topic).reduce((sum, [, { length }]) => sum + length, 0);
  }

  #look(hour: number): void {
    const { verdict } = this.#world;
    const expiring = this.#read(EXPIRING);
    verdict.hold(expiring.length <= EXPIRING_RECORDS_MAX, "records expire", () => {
      return `${expiring.length} records remain after ${hour} h`;
    });
    const compacted = this.#read(COMPACTED);
    verdict.hold(compacted.length <= COMPACTED_RECORDS_MAX, "a topic is compacted", () => {
      return `${compacted.length} records remain after ${hour} h`;
    });
    const latest = new Map(compacted);
    for (const [key, value] of this.#latest) {
      verdict.hold(latest.get(key) === value, "compaction keeps each key's latest value", () => {
        return `${key} has ${latest.get(key)}, expected ${value}`;
      });
    }
    const living = this.#committed("living");
    verdict.hold(living, "a group that commits keeps its offsets", () => `after ${hour} h`);
    const gone = this.#committed("gone");
    verdict.hold(!gone, "an inactive group's offsets expire", () => `after ${hour} h`);
  }

  #read(topic: string): (readonly [string, string])[] {
    const { cluster, life } = this.#world.clients.newClient(2);
    const decoder = new TextDecoder();
    const found: (readonly [string, string])[] = [];
    let isOver = false;
    const fetcher = new Fetcher(cluster, { maxWaitMs: 100 }, (fetched) => {
      const { fetchOffset, errorCode, records, highWatermark, logStartOffset } = fetched;
      if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) return fetchOffset + 1;
      if (errorCode !== ErrorCode.NONE) return Math.max(fetchOffset, logStartOffset);
      const { records: views, nextOffset } = readFetched(records, fetchOffset);
      for (const { key, value } of views)
        found.push([decoder.decode(key!), decoder.decode(value!)]);
      isOver = nextOffset >= highWatermark;
      return isOver ? undefined : nextOffset;
    });
    const start = this.#firstOf(topic);
    cluster.refresh([topic], () => fetcher.assign(topic, 0, start));
    this.#until("a topic is read", () => isOver);
    life.end();
    return found;
  }

  #replicasAreEqual(): void {
    const { verdict, nodes } = this.#world;
    if (verdict.violation !== undefined) return;
    const disks = new Map(nodes.map(({ disk }, at) => [at + 1, disk]));
    checkEqualReplicas(verdict, `${EXPIRING}-0`, disks, Infinity);
  }

  // Groups

  #commit(groupId: string): void {
    const { cluster, life } = this.#world.clients.newClient(1);
    const link = new CoordinatorLink(cluster, groupId);
    let isDone = false;
    const commit = (): void =>
      commitStandalone(cluster, link, { groupId, topic: EXPIRING, offset: 1 }, (isAcked) => {
        isDone = isAcked;
        if (!isAcked) life.after(1_000, "commit again", commit);
      });
    cluster.refresh([EXPIRING], commit);
    this.#until("a group commits", () => isDone);
    life.end();
  }

  #committed(groupId: string): boolean {
    const { cluster, life } = this.#world.clients.newClient(2);
    const offsets = new GroupOffsets(cluster, new CoordinatorLink(cluster, groupId), groupId);
    let has: boolean | undefined;
    const ask = (): void =>
      offsets.committed([{ topic: EXPIRING, partition: 0 }], undefined, (outcome) => {
        if (outcome.ok) has = outcome.value.size > 0;
        else life.after(1_000, "ask again", ask);
      });
    cluster.refresh([EXPIRING], ask);
    this.#until("a coordinator responds", () => has !== undefined);
    life.end();
    return has === true;
  }
}
