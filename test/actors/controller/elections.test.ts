// Kills, stops, fences, restores and restarts brokers in random order while leaders write and
// change their ISRs. A model of the logs checks that no replica is elected that lacks acknowledged
// records.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { Prng } from "../../../src/base/prng.ts";
import { fencing, registrationRecords, unfencing } from "../../../src/actors/controller/brokers.ts";
import { planAlterPartition } from "../../../src/actors/controller/operations/alter-partition.ts";
import { planCreateTopics } from "../../../src/actors/controller/operations/create-topics.ts";
import { planElectLeaders } from "../../../src/actors/controller/operations/elect-leaders.ts";
import { planStopBroker } from "../../../src/actors/controller/operations/stop-broker.ts";
import type { PlanContext } from "../../../src/actors/controller/plan.ts";
import type { PartitionRegistration } from "../../../src/metadata/image.ts";
import { minInSyncOf } from "../../../src/metadata/replicas.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { execute, contextOf, killed, lostPower, cleanShutdown, withEpoch } from "./plan-context.ts";

const SEEDS = 200;
const STEPS = 120;
const BROKERS = [1, 2, 3, 4];
const MIN_IN_SYNC = 2;

type Proposal = Parameters<typeof planAlterPartition>[1];

/** The number of records that a broker's disk holds for one partition. */
type Log = { records: number };

/** A backup of a stopped broker: its broker epoch, and its record count per partition. */
type Copy = { readonly brokerEpoch: number; readonly records: readonly number[] };

class Cluster {
  readonly context: PlanContext;
  readonly #prng: Prng;
  readonly #isUncleanAllowed: boolean;
  /** Brokers whose processes are running, regardless of the metadata. */
  readonly #running = new Set(BROKERS);
  /** The disk state that each broker will find after an unclean shutdown. */
  readonly #ended = new Map<number, typeof killed | typeof lostPower>();
  readonly #copies = new Map<number, Copy>();
  /** By partition and broker. */
  readonly #logs: readonly ReadonlyMap<number, Log>[];
  readonly #acknowledged: number[];
  readonly #proposals: Proposal[] = [];
  readonly counts = { elections: 0, unclean: 0, acknowledged: 0, restored: 0 };

  constructor(seed: number) {
    this.#prng = new Prng(seed);
    this.#isUncleanAllowed = this.#prng.chance(0.2);
    this.context = contextOf({ "min.insync.replicas": String(MIN_IN_SYNC) }, BROKERS);
    const assignments = [[1, 2, 3], [2, 3, 4], [3, 1], [4]].map((brokerIds, index) => ({
      index,
      brokerIds,
    }));
    const configs = [
      { name: "unclean.leader.election.enable", value: String(this.#isUncleanAllowed) },
    ];
    const topics = assignments.map(({ brokerIds }, at) => ({
      name: `t${at}`,
      partitionCount: -1,
      replicationFactor: -1,
      assignments: [{ index: 0, brokerIds }],
      configs,
    }));
    execute(this.context.image, planCreateTopics(this.context, topics));
    this.#logs = topics.map(() => new Map(BROKERS.map((id) => [id, { records: 0 }])));
    this.#acknowledged = topics.map(() => 0);
  }

  partition(at: number): PartitionRegistration {
    return this.context.image.topicByName(`t${at}`)!.partitions[0]!;
  }

  step(): void {
    const brokerId = this.#prng.pick(BROKERS);
    const at = this.#prng.below(this.#logs.length);
    this.#write(at);
    if (this.#prng.chance(0.5)) this.#catchUp(this.#prng.below(this.#logs.length));
    const events = [
      () => this.#shrink(at),
      () => this.#replay(),
      () => this.#restart(brokerId),
      () => this.#elect(),
      () => this.#kill(brokerId),
      () => this.#cutPower(brokerId),
      () => this.#stop(brokerId),
      () => this.#fence(brokerId),
      () => this.#start(brokerId),
      () => this.#unfence(brokerId),
      () => this.#unfence(brokerId),
      () => this.#start(brokerId),
    ];
    this.#prng.pick(events)();
  }

  #apply(records: readonly MetadataRecord[], startedUncleanly?: number): void {
    const before = this.#logs.map((_, at) => this.partition(at));
    execute(this.context.image, { records, results: null });
    for (const [at, old] of before.entries()) this.#check(at, old, startedUncleanly);
  }

  #check(at: number, old: PartitionRegistration, startedUncleanly: number | undefined): void {
    const now = this.partition(at);
    const label = JSON.stringify({ at, old, now, acknowledged: this.#acknowledged[at] });
    const elr = now.eligibleLeaderReplicas ?? [];
    assert.ok(now.leader === -1 || now.isr.includes(now.leader), `a leader is in sync: ${label}`);
    assert.ok(!elr.some((id) => now.isr.includes(id)), `no replica is in both sets: ${label}`);
    assert.ok(
      now.leaderEpoch >= old.leaderEpoch && now.partitionEpoch >= old.partitionEpoch,
      label,
    );
    assert.ok(now === old || now.partitionEpoch > old.partitionEpoch, label);
    assert.ok(now.leader === old.leader || now.leaderEpoch > old.leaderEpoch, label);
    const joined = now.isr.filter((id) => id !== now.leader && !old.isr.includes(id));
    const logs = this.#logs[at]!;
    const isComplete = joined.every((id) => logs.get(id)!.records >= this.#acknowledged[at]!);
    assert.ok(isComplete, `a replica that joins the ISR has every acknowledged record: ${label}`);
    if (now.leader === old.leader || now.leader === -1) return;
    this.counts.elections += 1;
    const log = logs.get(now.leader)!;
    const others = [...old.isr, ...(old.eligibleLeaderReplicas ?? [])];
    const isLastLeft = others.every((id) => id === startedUncleanly);
    const isLastKnown =
      isLastLeft && [old.leader, ...(old.lastKnownElr ?? [])].includes(now.leader);
    const isUnclean = old.leaderRecoveryState === 0 && now.leaderRecoveryState === 1;
    if (log.records >= this.#acknowledged[at]!) return;
    // A second unclean election in a row is visible only in the ISR.
    const mayLack = isUnclean || now.leaderRecoveryState === 1;
    assert.ok(mayLack && (isLastKnown || this.#isUncleanAllowed), `records are lost: ${label}`);
    this.counts.unclean += 1;
    this.#acknowledged[at] = log.records;
  }

  /**
   * Writes with acks=all if the leader is running. Replicas proposed for the ISR must acknowledge
   * too.
   */
  #write(at: number): void {
    const { isr, leader } = this.partition(at);
    if (!this.#running.has(leader)) return;
    const logs = this.#logs[at]!;
    const leaders = logs.get(leader)!;
    leaders.records += 1;
    const awaited = [...isr, ...this.#proposed(at)];
    for (const id of awaited.filter((member) => this.#running.has(member))) {
      logs.get(id)!.records = leaders.records;
    }
    const isHeld = awaited.every((id) => this.#running.has(id));
    const isEnough = isr.length >= minInSyncOf(this.partition(at), MIN_IN_SYNC);
    if (!isHeld || !isEnough) return;
    this.#acknowledged[at] = leaders.records;
    this.counts.acknowledged += 1;
  }

  /** The ISR members of proposals that are in flight and may still be accepted. */
  #proposed(at: number): readonly number[] {
    const { partitionEpoch } = this.partition(at);
    const { topicId } = this.context.image.topicByName(`t${at}`)!;
    return this.#proposals
      .flatMap(({ partitions }) => partitions)
      .filter((each) => each.topicId === topicId && each.partitionEpoch === partitionEpoch)
      .flatMap(({ newIsr }) => newIsr.map(({ brokerId }) => brokerId));
  }

  #propose(at: number, isr: readonly number[]): void {
    const { image } = this.context;
    const { leader, leaderEpoch, partitionEpoch } = this.partition(at);
    const { topicId } = image.topicByName(`t${at}`)!;
    const epochOf = (id: number): number => image.brokers().get(id)!.brokerEpoch;
    const newIsr = isr.map((id) => ({ brokerId: id, brokerEpoch: epochOf(id) }));
    const partitions = [{ topicId, index: 0, leaderEpoch, partitionEpoch, newIsr }];
    const proposal = { brokerId: leader, brokerEpoch: epochOf(leader), partitions };
    this.#proposals.push(proposal);
    // Some proposals stay in flight for a long time.
    if (this.#prng.chance(0.6)) this.#apply(planAlterPartition(this.context, proposal).records);
  }

  /** A follower fetches what it lacks, and truncates what the leader doesn't have. */
  #catchUp(at: number): void {
    const { isr, leader, replicas } = this.partition(at);
    if (!this.#running.has(leader)) return;
    const logs = this.#logs[at]!;
    const joining = replicas.find((id) => !isr.includes(id) && this.#running.has(id));
    if (joining === undefined) return;
    logs.get(joining)!.records = logs.get(leader)!.records;
    this.#propose(at, [...isr, joining]);
  }

  #shrink(at: number): void {
    const { isr, leader } = this.partition(at);
    if (!this.#running.has(leader)) return;
    this.#propose(at, [leader, ...isr.filter((id) => id !== leader && this.#prng.chance(0.5))]);
  }

  #replay(): void {
    if (this.#proposals.length === 0) return;
    this.#apply(
      planAlterPartition(this.context, this.#prng.pick(this.#proposals.slice(-4))).records,
    );
  }

  #elect(): void {
    const asked = { electionType: 0, topics: null };
    this.#apply(planElectLeaders(this.context, asked).records);
  }

  /** The controller isn't notified. */
  #kill(brokerId: number): void {
    if (this.#running.delete(brokerId)) this.#ended.set(brokerId, killed);
  }

  /** The broker may have been killed already. */
  #cutPower(brokerId: number): void {
    this.#kill(brokerId);
    if (this.#ended.has(brokerId)) this.#ended.set(brokerId, lostPower);
  }

  #stop(brokerId: number): void {
    const { brokerEpoch } = this.context.image.brokers().get(brokerId)!;
    if (!this.#running.has(brokerId)) return;
    this.#apply(planStopBroker(this.context, { brokerId, brokerEpoch }).records);
    this.#running.delete(brokerId);
    if (this.#prng.chance(0.7)) return;
    const records = this.#logs.map((logs) => logs.get(brokerId)!.records);
    this.#copies.set(brokerId, { brokerEpoch, records });
  }

  /** Sometimes restores a backup. Returns the broker epoch that the broker finds on its disk. */
  #restoreOrKeep(brokerId: number, latest: number): number {
    const copy = this.#copies.get(brokerId);
    if (copy === undefined || copy.brokerEpoch === latest || this.#prng.chance(0.8)) return latest;
    this.counts.restored += 1;
    this.#ended.delete(brokerId);
    for (const [at, logs] of this.#logs.entries()) logs.get(brokerId)!.records = copy.records[at]!;
    return copy.brokerEpoch;
  }

  /** The broker may still be running, unaware that it's fenced. */
  #fence(brokerId: number): void {
    const broker = this.context.image.brokers().get(brokerId)!;
    if (!broker.fenced) this.#apply(fencing(this.context, broker));
  }

  #start(brokerId: number): void {
    if (this.#running.has(brokerId)) return;
    this.#running.add(brokerId);
    const old = this.context.image.brokers().get(brokerId)!;
    const broker = { ...old, fenced: true, inControlledShutdown: false };
    const brokerEpoch = this.#restoreOrKeep(brokerId, old.brokerEpoch);
    const found = this.#ended.get(brokerId) ?? cleanShutdown;
    this.#ended.delete(brokerId);
    // Unsynced records are lost, possibly all of them.
    for (const logs of found.hasAllWritten ? [] : this.#logs) {
      const log = logs.get(brokerId)!;
      if (this.#prng.chance(0.5)) log.records = this.#prng.below(log.records + 1);
    }
    const records = registrationRecords(this.context, broker, withEpoch(found, brokerEpoch));
    const isComplete = found.hasAllWritten && brokerEpoch === old.brokerEpoch;
    this.#apply(records, isComplete ? undefined : brokerId);
  }

  /** Restarts so quickly that the controller sees the stop and the start together. */
  #restart(brokerId: number): void {
    if (this.#prng.chance(0.5)) this.#kill(brokerId);
    else this.#cutPower(brokerId);
    this.#start(brokerId);
    this.#unfence(brokerId);
    if (this.#prng.chance(0.5)) this.#replay();
  }

  #unfence(brokerId: number): void {
    const broker = this.context.image.brokers().get(brokerId)!;
    if (!this.#running.has(brokerId) || !broker.fenced || broker.inControlledShutdown) return;
    this.#apply(unfencing(this.context, broker));
  }
}

describe("elections", () => {
  test("never lose acknowledged records unless the election is unclean", () => {
    const all = { elections: 0, unclean: 0, acknowledged: 0, restored: 0 };
    for (let seed = 1; seed <= SEEDS; seed++) {
      const cluster = new Cluster(seed);
      for (let step = 0; step < STEPS; step++) {
        try {
          cluster.step();
        } catch (error) {
          throw new Error(`seed ${seed}, step ${step}`, { cause: error });
        }
      }
      for (const key of ["elections", "unclean", "acknowledged", "restored"] as const) {
        all[key] += cluster.counts[key];
      }
    }
    const label = JSON.stringify(all);
    assert.ok(all.elections > 2_000 && all.unclean > 50 && all.acknowledged > 2_000, label);
    assert.ok(all.restored > 100, label);
  });
});
