// A partition actor and a real durability actor on an in-memory disk. All other actors are puppets.

import { strict as assert } from "node:assert";
import { durabilityActor } from "../../../src/actors/durability/durability.ts";
import type {
  FetchArgs,
  FetchReply,
  LeaderRole,
  PartitionSettings,
  ProduceReply,
} from "../../../src/actors/partition/messages.ts";
import { partitionRef } from "../../../src/actors/partition/messages.ts";
import { partitionActor } from "../../../src/actors/partition/partition.ts";
import { resolveBrokerSettings } from "../../../src/config/broker-config.ts";
import type { TopicSettings } from "../../../src/config/topic-config.ts";
import { resolveTopicSettings } from "../../../src/config/topic-config.ts";
import { recordBatchJobs } from "../../../protocol/src/kafka/record-batch/jobs.ts";
import type { BatchOptions, RecordDraft } from "../../../protocol/src/kafka/record-batch.ts";
import { baseOffsetOf, batchSizeOf, buildBatch } from "../../../protocol/src/kafka/record-batch.ts";
import { jobRunner } from "../../../src/runtime/jobs.ts";
import type { Disk, Job, Jobs } from "../../../src/runtime/ports.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { Lease } from "../../../src/base/lease.ts";
import { unpooled } from "../../../src/base/lease.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import type { PendingCall } from "../../support/actor-harness.ts";
import { ActorHarness } from "../../support/actor-harness.ts";

export const TOPIC_ID = "TTTTTTTTTTTTTTTTTTTTTA";
export const DIRECTORY = "/data/orders-0";
export const LOG_FILE = `${DIRECTORY}/00000000000000000000.log`;
export const partition = partitionRef(TOPIC_ID, 0);

const broker = resolveBrokerSettings({ "node.id": "1", "log.dirs": "/data" });
assert.ok("settings" in broker);
const brokerSettings = broker.settings;

export function topicConfig(
  overrides: Readonly<Record<string, string>> = {},
  replicationFactor = 1,
): TopicSettings {
  return resolveTopicSettings(brokerSettings, overrides, replicationFactor);
}

/** A job pool that runs its jobs only when the test releases them. */
export class HeldJobs implements Jobs {
  private readonly runJob = jobRunner(recordBatchJobs);
  readonly waiting: { job: Job; done: (outcome: Outcome<Uint8Array>) => void }[] = [];

  run(job: Job, done: (outcome: Outcome<Uint8Array>) => void): void {
    this.waiting.push({ job, done });
  }

  release(): void {
    for (const { job, done } of this.waiting.splice(0)) done(this.runJob(job));
  }
}

export type StageOptions = {
  readonly config?: Readonly<Record<string, string>>;
  readonly disk?: Disk;
  readonly settings?: Partial<PartitionSettings>;
  /** Runs before the partition is spawned. */
  readonly prepare?: (harness: ActorHarness) => void;
};

const utf8 = new TextEncoder();
export const NOW_MS = 1_700_000_000_000;

export function record(value: string, more: Partial<RecordDraft> = {}): RecordDraft {
  return { key: utf8.encode("k"), value: utf8.encode(value), timestampMs: NOW_MS, ...more };
}

export function batchOf(values: readonly string[], options: BatchOptions = {}): Lease {
  const records = values.map((value) => record(value));
  return unpooled(buildBatch(records, options));
}

/** Returns a leader role with node 1 as the only replica. */
export function leader(leaderEpoch: number): LeaderRole {
  return {
    leads: true,
    leaderEpoch,
    partitionEpoch: leaderEpoch,
    replicas: [1],
    isr: [1],
    minInSync: 1,
  };
}

/** Fetch arguments of a consumer that doesn't use leader epochs. */
export const plainFetch = {
  maxBytes: 1_000_000,
  wholeFirstBatch: true,
  currentLeaderEpoch: -1,
  lastFetchedEpoch: -1,
  readCommitted: false,
};

/** Settings of a new partition, without the topic-specific ones. */
export const newPartition = {
  nodeId: 1,
  index: 0,
  logDirectory: "/data",
  offline: null,
  role: leader(0),
  hasCopies: false,
  replicaLagTimeMaxMs: 30_000,
  imageOffset: 0,
  cleanStart: false,
  recoveryPoint: 0,
  logStartOffset: 0,
  highWatermark: 0,
  firstDirtyOffset: 0,
  retentionChecks: { firstMs: 30_000, intervalMs: 300_000 },
  producerIdExpirationCheckIntervalMs: 600_000,
  transactionMaxTimeoutMs: 900_000,
  checkpointIntervalMs: 60_000,
  gauge: { partition: undefined },
};

export class Stage {
  readonly disk: Disk;
  readonly jobs = new HeldJobs();
  readonly harness: ActorHarness;

  constructor({ config = {}, disk = memoryDisk(), settings = {}, prepare }: StageOptions = {}) {
    this.disk = disk;
    disk.submit({ operation: "makeDirectory", args: { path: "/data" } }, () => {});
    this.harness = new ActorHarness({
      kinds: [durabilityActor, partitionActor],
      puppets: [
        ["broker", "0"],
        ["transaction-link", "0"],
        ["front-door", "0", "1", "2", "3"],
      ],
      disk,
      jobs: this.jobs,
    });
    prepare?.(this.harness);
    this.harness.spawn(durabilityActor, "0", { logDirectories: ["/data"] });
    this.harness.spawn(partitionActor, partition.key, {
      ...newPartition,
      topicId: TOPIC_ID,
      topicName: "orders",
      role: leader(3),
      imageOffset: 7,
      config: topicConfig(config),
      ...settings,
    });
  }

  /** Restarts the partition as if its worker had died. Unsynced bytes survive. */
  restart(settings: Partial<PartitionSettings> = {}, config: StageOptions["config"] = {}): Stage {
    return new Stage({ config, disk: this.disk, settings });
  }

  produce(batch: Uint8Array, { acks = -1, version = 13 } = {}): PendingCall<ProduceReply> {
    return this.harness.ask(partition, "produce", {
      batch: unpooled(batch),
      acks,
      produceVersion: version,
    });
  }

  /** Produces a batch, asserts success, and returns the base offset. */
  produced(values: readonly string[], options: BatchOptions = {}): number {
    const { errorCode, baseOffset } = this.produce(batchOf(values, options)).value;
    assert.equal(errorCode, 0);
    return baseOffset;
  }

  askFetch(fetchOffset: number, more: Partial<FetchArgs> = {}): PendingCall<FetchReply> {
    return this.harness.ask(partition, "fetch", { ...plainFetch, fetchOffset, ...more });
  }

  fetch(fetchOffset: number, more: Partial<FetchArgs> = {}): FetchReply {
    return this.askFetch(fetchOffset, more).value;
  }

  listOffset(timestamp: number, more: { version?: number; currentLeaderEpoch?: number } = {}) {
    const args = { timestamp, readCommitted: false, currentLeaderEpoch: -1, version: 11, ...more };
    return this.harness.ask(partition, "listOffset", args).value;
  }

  configure(config: Readonly<Record<string, string>>, leaderEpoch = 3): void {
    this.harness.tell(partition, "configure", {
      config: topicConfig(config),
      role: leader(leaderEpoch),
    });
  }

  /** Base offsets of the batches in a fetch reply. */
  static batches({ records }: Pick<FetchReply, "records">): number[] {
    const offsets: number[] = [];
    for (let at = 0; at < records.length; at += batchSizeOf(records, at)) {
      offsets.push(baseOffsetOf(records, at));
    }
    return offsets;
  }
}
