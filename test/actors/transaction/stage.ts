// Runs a transaction coordinator and its actors over a real partition on an in-memory disk. The
// test acts as the transaction link and acknowledges markers.

import { transactionCoordinatorActor } from "../../../src/actors/transaction/coordinator.ts";
import type {
  PartitionOfTransaction,
  ProducerIdentity,
  TransactionCoordinatorProtocol,
} from "../../../src/actors/transaction/messages.ts";
import { transactionCoordinatorRef } from "../../../src/actors/transaction/messages.ts";
import { transactionActor } from "../../../src/actors/transaction/transaction.ts";
import type { TransactionSettings } from "../../../src/config/broker-config.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Disk } from "../../../src/runtime/ports.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import type { ActorHarness, PendingCall, ReceivedMessage } from "../../support/actor-harness.ts";
import { TOPIC_ID, withPartition } from "../coordinator/stage.ts";

type P = TransactionCoordinatorProtocol;

export const coordinator = transactionCoordinatorRef(TOPIC_ID, 0);

export const transactionConfig: TransactionSettings = {
  timeoutMaxMs: 900_000,
  idExpirationMs: 604_800_000,
  idExpirationCheckIntervalMs: 3_600_000,
  loadBufferBytes: 5_242_880,
  topicPartitionCount: 50,
  topicSegmentBytes: 104_857_600,
  topicMinInSync: 2,
  addPatienceMs: 100,
};

type Options = {
  readonly config?: Partial<TransactionSettings>;
  readonly disk?: Disk;
  readonly clusterVersion?: number;
  readonly leaderEpoch?: number;
};

export const p0: PartitionOfTransaction = { topicName: "money", index: 0 };
export const p1: PartitionOfTransaction = { topicName: "money", index: 1 };

export class TransactionStage {
  readonly disk: Disk;
  readonly harness: ActorHarness;
  readonly #options: Options;
  #freshIds = 1_000;
  /** Topics that this node's metadata doesn't have yet. */
  readonly unknownTopics = new Set<string>();

  constructor(options: Options = {}) {
    const { disk = memoryDisk(), config = {}, clusterVersion = 2, leaderEpoch = 0 } = options;
    this.disk = disk;
    this.#options = options;
    const kinds = [transactionCoordinatorActor, transactionActor];
    const puppets = [["transaction-link", "0"]] as const;
    this.harness = withPartition("__transaction_state", kinds, disk, false, puppets);
    this.harness.spawn(transactionCoordinatorActor, coordinator.key, {
      topicId: TOPIC_ID,
      index: 0,
      leaderEpoch,
      config: { ...transactionConfig, ...config },
      clusterVersion,
    });
    this.harness.advance(0);
  }

  /** Returns the next coordinator, in the next epoch, after a node failure. */
  restart(options: Options = {}): TransactionStage {
    const { leaderEpoch = 0 } = this.#options;
    return new TransactionStage({
      ...this.#options,
      leaderEpoch: leaderEpoch + 1,
      ...options,
      disk: this.disk,
    });
  }

  ask<K extends keyof P>(kind: K, args: P[K]["args"]): PendingCall<P[K]["reply"]> {
    const asked = this.harness.ask(coordinator, kind as never, args as never);
    this.#locate();
    this.harness.advance(0);
    return asked as PendingCall<P[K]["reply"]>;
  }

  /** Answers partition lookups for the broker actor. */
  #locate(): void {
    for (const { args } of this.harness.unanswered("locate")) {
      const { partitions } = args as { partitions: readonly PartitionOfTransaction[] };
      const places = partitions.map(({ topicName }) =>
        this.unknownTopics.has(topicName) ? null : { topicId: TOPIC_ID, leaderId: 1 },
      );
      this.harness.answer("locate", { places });
    }
  }

  /** Changes the cluster's transaction.version. */
  configure(clusterVersion: number): void {
    const config = { ...transactionConfig, ...this.#options.config };
    this.harness.tell(coordinator, "configure", { config, clusterVersion });
    this.harness.advance(0);
  }

  // ------------------------------------------------------------ producer requests

  /** Like the front door, retries with a fresh producer ID if one is needed. */
  init(
    transactionalId = "t",
    { producerId, producerEpoch }: ProducerIdentity = { producerId: -1, producerEpoch: -1 },
    timeoutMs = 60_000,
  ): ProducerIdentity & { readonly errorCode: ErrorCode } {
    const args = { transactionalId, producerId, producerEpoch, timeoutMs };
    const first = this.ask("initProducerId", { ...args, freshProducerId: -1 }).value;
    if (!("needsProducerId" in first)) return first;
    const freshProducerId = this.#freshIds++;
    const second = this.ask("initProducerId", { ...args, freshProducerId }).value;
    if ("needsProducerId" in second)
      throw new Error("the coordinator asked for a second producer ID");
    return second;
  }

  adding(
    producer: ProducerIdentity,
    partitions: readonly PartitionOfTransaction[] = [p0],
    { transactionalId = "t", verifyOnly = false, transactionVersion = 2, waitMs = 0 } = {},
  ): PendingCall<{ readonly errorCodes: readonly ErrorCode[] }> {
    const { producerId, producerEpoch } = producer;
    const id = { transactionalId, producerId, producerEpoch };
    const args = { ...id, partitions, verifyOnly, transactionVersion, waitMs };
    return this.ask("addPartitions", args);
  }

  add(...args: Parameters<TransactionStage["adding"]>): readonly ErrorCode[] {
    return this.adding(...args).value.errorCodes;
  }

  end(
    producer: ProducerIdentity,
    isCommit = true,
    { transactionalId = "t", transactionVersion = 2 } = {},
  ): ProducerIdentity & { readonly errorCode: ErrorCode } {
    const { producerId, producerEpoch } = producer;
    const args = { transactionalId, producerId, producerEpoch, isCommit, transactionVersion };
    const first = this.ask("endTransaction", { ...args, freshProducerId: -1 }).value;
    if (!("needsProducerId" in first)) return first;
    const freshProducerId = this.#freshIds++;
    const second = this.ask("endTransaction", { ...args, freshProducerId }).value;
    if ("needsProducerId" in second)
      throw new Error("the coordinator asked for a second producer ID");
    return second;
  }

  // ------------------------------------------------------------ markers

  /** The marker writes in flight. */
  get markers(): readonly ReceivedMessage[] {
    return this.harness.unanswered("writeMarkers");
  }

  /** Answers the oldest marker write for all its partitions. */
  mark(...errorCodes: readonly ErrorCode[]): void {
    const { partitions } = this.markers[0]!.args as { partitions: readonly unknown[] };
    const all = partitions.map((_, at) => errorCodes[at] ?? ErrorCode.NONE);
    this.harness.answer("writeMarkers", { errorCodes: all });
    this.harness.advance(0);
  }

  status(transactionalId = "t"): string | undefined {
    return this.ask("describeTransaction", { transactionalId }).value.state?.status;
  }
}
