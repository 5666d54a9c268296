// A producer that commits records and offsets atomically. Uses callbacks instead of promises so
// that the simulator controls all scheduling; promising-transactional-producer.ts wraps it.
//
//   transaction-apis.ts   request versions for each protocol
//   retry.ts              retries
//   ../producer.ts        batching and sending records
//
// Any failure dooms the transaction: ending it then aborts it and reports the cause. A newer
// producer with the same transactional id fences this one permanently.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import { CoordinatorLink, CoordinatorType } from "../group/coordinator-link.ts";
import { toCommitByTopic } from "../group/group-offsets.ts";
import type { OffsetsInTransaction } from "../group/offsets-in-transaction.ts";
import { byTopic, keyOf } from "../group/topic-partition.ts";
import type { TopicPartition } from "../group/topic-partition.ts";
import type { DeliveryReport, OutgoingRecord, ProducerIdentity } from "../producer-batch.ts";
import type { ProducerOptions } from "../producer.ts";
import { Producer } from "../producer.ts";
import { nameOf } from "../record-input.ts";
import { RecordRouter } from "../record-router.ts";
import type { AttemptCallback } from "./retry.ts";
import { codeOf, insist } from "./retry.ts";
import * as apis from "./transaction-apis.ts";

export type TransactionalOptions = Omit<ProducerOptions, "acks" | "idempotent"> & {
  /** Must be unique among running producers and stay the same across restarts. */
  readonly transactionalId: string;
  /** After this time, the cluster aborts an open transaction and fences the producer. */
  readonly transactionTimeoutMs?: number;
};

type Done = (failure: ClientError | undefined) => void;
type Delivered = (delivery: DeliveryReport, index: number) => void;

const TRANSACTION_VERSION = "transaction.version";
const ABORTED = "TRANSACTION_ABORTED";

const fencing: ReadonlySet<number | undefined> = new Set([
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_PRODUCER_EPOCH,
]);

export class TransactionalProducer {
  readonly transactionalId: string;
  private readonly cluster: Cluster;
  private readonly timeoutMs: number;
  private readonly link: CoordinatorLink;
  /** Callers may write to it directly, between `expect` and `settle`. */
  readonly producer: Producer;
  private readonly router: RecordRouter;
  private readonly groupLinks = new Map<string, CoordinatorLink>();
  private identity: ProducerIdentity = { producerId: -1, producerEpoch: -1 };
  /** True if the next transaction needs a new epoch from the coordinator. */
  private mustRenew = true;
  /** True if InitProducerId accepts the current producer id and epoch (KIP-360, Kafka 2.5). */
  private isNamed = true;
  private fence: ClientError | undefined;
  /** `busy` means that a transaction is starting or ending. */
  private state: "idle" | "busy" | "open" = "idle";
  /** The first failure in this transaction. Once it's set, the transaction can only abort. */
  private failure: ClientError | undefined;
  /** True if each transaction has its own epoch and partitions are added implicitly (KIP-890). */
  private isBumping = false;
  /** True once the coordinator may know about the transaction. */
  private isBegun = false;
  /**
   * Partitions and groups in the transaction. The value is false while one is still being added.
   */
  private readonly added = new Map<string, boolean>();
  private toAdd: TopicPartition[] = [];
  private readonly read: OffsetsInTransaction[] = [];
  /** Number of records and offset commits not yet settled. */
  private inFlight = 0;
  private whenIdle: (() => void) | undefined;

  constructor(cluster: Cluster, options: TransactionalOptions) {
    const { transactionalId, transactionTimeoutMs = 60_000, ...producing } = options;
    this.cluster = cluster;
    this.transactionalId = transactionalId;
    this.timeoutMs = Math.trunc(transactionTimeoutMs);
    this.link = new CoordinatorLink(cluster, transactionalId, CoordinatorType.TRANSACTION);
    this.producer = new Producer(cluster, producing, {
      transactionalId,
      api: () => this.apis.produce,
      mayWriteTo: (topic, partition) => this.mayWriteTo({ topic, partition }),
    });
    this.router = new RecordRouter(cluster, this.producer, options.attemptsMax);
  }

  private get apis(): typeof apis.bumpingApis {
    return this.isBumping ? apis.bumpingApis : apis.firstApis;
  }

  /** True once another producer has taken over. No further transaction can start. */
  get isFenced(): boolean {
    return this.fence !== undefined;
  }

  /**
   * Starts a transaction, first ending any that an earlier producer with this id left open. Only
   * one can be open at a time.
   */
  begin(done: Done): void {
    if (this.fence !== undefined) return done(this.fence);
    if (this.state !== "idle") {
      throw new RangeError(
        "the producer already has an open transaction: commit or abort it first",
      );
    }
    this.state = "busy";
    this.failure = undefined;
    this.isBegun = false;
    this.added.clear();
    this.read.length = 0;
    const begun = (failure: ClientError | undefined): void => {
      this.state = failure === undefined ? "open" : "idle";
      if (failure !== undefined) return done(failure);
      this.mustRenew = false;
      this.isBumping = this.mayBump;
      this.producer.become(this.identity);
      done(undefined);
    };
    // Switching protocols needs a new epoch. Markers of the last transaction may still be in
    // flight, and would end a new one with the same epoch that the coordinator doesn't know about
    // yet.
    if (this.mustRenew || (this.mayBump && !this.isBumping)) this.renew(begun);
    else begun(undefined);
  }

  private get mayBump(): boolean {
    return this.cluster.featureLevel(TRANSACTION_VERSION) >= 2;
  }

  private renew(done: Done): void {
    const { transactionalId, timeoutMs: transactionTimeoutMs } = this;
    const body = (version: number): Draft<typeof apis.initProducerId.request> => {
      this.isNamed = version >= NAMED_FROM_VERSION;
      return { transactionalId, transactionTimeoutMs, ...(this.isNamed ? this.identity : {}) };
    };
    this.askCoordinator(
      (attempted) => {
        this.link.call(apis.initProducerId, body, (outcome) => {
          if (outcome.ok && outcome.value.errorCode === ErrorCode.NONE) this.become(outcome.value);
          attempted(codeOf(outcome, ({ errorCode }) => errorCode));
        });
      },
      (failure) => done(failure),
    );
  }

  private become({ producerId, producerEpoch }: ProducerIdentity): void {
    this.identity = { producerId, producerEpoch };
  }

  /** Without `partition`, chooses one by key or by sticky partitioning. */
  send(
    topic: string,
    partition: number | undefined,
    record: OutgoingRecord,
    delivered: Delivered,
  ): void {
    const refusal = this.refusal;
    if (refusal !== undefined)
      return delivered({ kind: "refused", code: refusal }, partition ?? -1);
    this.inFlight += 1;
    const onDelivered: Delivered = (delivery, index) => {
      if (delivery.kind !== "ok") {
        this.fail(new ClientError(delivery.kind, nameOf(delivery.code), `${topic}-${index}`));
      }
      delivered(delivery, index);
      this.settle(undefined, 1);
    };
    this.router.send(topic, record, onDelivered, partition);
  }

  /** Registers `count` records about to be written. Returns an error if they must not be. */
  expect(count: number): ClientError | undefined {
    const { refusal } = this;
    if (refusal !== undefined) return new ClientError("refused", refusal, this.transactionalId);
    this.inFlight += count;
    return undefined;
  }

  /** Records that `count` expected records have succeeded or failed. */
  settle(failure: ClientError | undefined, count: number): void {
    if (failure !== undefined) this.fail(failure);
    this.inFlight -= count;
    this.maybeIdle();
  }

  private get refusal(): string | undefined {
    return this.state === "open" ? this.failure?.code : "there is no open transaction";
  }

  private mayWriteTo(partition: TopicPartition): boolean {
    this.isBegun = true;
    if (this.isBumping) return true;
    const key = keyOf(partition);
    const isAdded = this.added.get(key);
    if (isAdded !== undefined) return isAdded;
    this.added.set(key, false);
    this.toAdd.push(partition);
    // Defer, so that partitions written to in the same turn share one request.
    if (this.toAdd.length === 1) this.cluster.ports.clock.soon(() => this.addPartitions());
    return false;
  }

  private addPartitions(): void {
    const partitions = this.toAdd;
    this.toAdd = [];
    const body = {
      v3AndBelowTransactionalId: this.transactionalId,
      v3AndBelowProducerId: this.identity.producerId,
      v3AndBelowProducerEpoch: this.identity.producerEpoch,
      v3AndBelowTopics: byTopic(partitions).map(({ topic: name, partitions: indexes }) => ({
        name,
        partitions: indexes,
      })),
    };
    this.askCoordinator(
      (attempted) =>
        this.link.call(apis.addPartitions, body, (outcome) =>
          attempted(
            codeOf(outcome, ({ resultsByTopicV3AndBelow: results }) =>
              worstOf(
                results.flatMap(({ resultsByPartition }) =>
                  resultsByPartition.map(({ partitionErrorCode }) => partitionErrorCode),
                ),
              ),
            ),
          ),
        ),
      (failure) => {
        if (failure !== undefined) return this.fail(failure);
        for (const partition of partitions) this.added.set(keyOf(partition), true);
        this.producer.flush();
      },
    );
  }

  /** Adds a group's offsets to the transaction. */
  commitOffsets(read: OffsetsInTransaction, done: Done): void {
    const refusal = this.refusal;
    if (refusal !== undefined) {
      return done(new ClientError("refused", refusal, this.transactionalId));
    }
    if (read.offsets.length === 0) return done(undefined);
    this.inFlight += 1;
    this.isBegun = true;
    this.read.push(read);
    const settled: Done = (failure) => {
      if (failure !== undefined) this.fail(failure);
      done(failure);
      this.settle(undefined, 1);
    };
    this.addGroup(read.groupId, (failure) => {
      if (failure !== undefined) settled(failure);
      else this.sendOffsets(read, settled);
    });
  }

  private addGroup(groupId: string, done: Done): void {
    const key = `group ${groupId}`;
    if (this.isBumping || this.added.has(key)) return done(undefined);
    const body = { transactionalId: this.transactionalId, ...this.identity, groupId };
    this.askCoordinator(
      (attempted) =>
        this.link.call(apis.addOffsets, body, (outcome) =>
          attempted(codeOf(outcome, ({ errorCode }) => errorCode)),
        ),
      (failure) => {
        if (failure === undefined) this.added.set(key, true);
        done(failure);
      },
    );
  }

  private sendOffsets({ groupId, identity, offsets }: OffsetsInTransaction, done: Done): void {
    const link = this.groupLinks.get(groupId) ?? new CoordinatorLink(this.cluster, groupId);
    this.groupLinks.set(groupId, link);
    const topics = toCommitByTopic(offsets).map(({ topic, partitions }) => ({
      name: topic,
      partitions,
    }));
    const ask = (attempted: AttemptCallback): void => {
      const by = identity();
      if (by === undefined) return attempted(ErrorCode.UNKNOWN_MEMBER_ID);
      const body = (version: number): Draft<typeof apis.bumpingApis.commitOffsets.request> => ({
        transactionalId: this.transactionalId,
        groupId,
        ...this.identity,
        topics,
        ...(version >= MEMBERS_FROM_VERSION ? by : {}),
      });
      link.call(this.apis.commitOffsets, body, (outcome) => {
        const code = codeOf(outcome, (answer) =>
          worstOf(
            answer.topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
          ),
        );
        // Retry if the member has joined a newer generation in the meantime.
        const isOld = identity()?.generationId !== by.generationId;
        attempted(code === ErrorCode.ILLEGAL_GENERATION && isOld ? undefined : code);
      });
    };
    insist(this.cluster, link, `offsets of group ${groupId}`, ask, done);
  }

  /**
   * Commits or aborts, which ends the transaction either way. A failed commit reports `refused` if
   * the transaction was aborted, or `unknown` if the outcome isn't known.
   */
  end(isCommit: boolean, done: Done): void {
    if (this.state !== "open") throw new RangeError("there is no open transaction to end");
    this.state = "busy";
    if (isCommit) this.producer.flush();
    else this.producer.abandon(ABORTED);
    this.whenIdle = () => this.endIdle(isCommit && this.failure === undefined, isCommit, done);
    this.maybeIdle();
  }

  private endIdle(isCommit: boolean, wasCommit: boolean, done: Done): void {
    const over = (failure: ClientError | undefined): void => {
      this.state = "idle";
      const reported = this.fence ?? this.failure ?? failure;
      if (isCommit && reported === undefined) for (const { committed } of this.read) committed();
      done(wasCommit ? reported : this.fence);
    };
    if (!this.isBegun) return over(undefined);
    const { transactionalId, apis: protocol } = this;
    const body = { transactionalId, ...this.identity, committed: isCommit };
    this.askCoordinator(
      (attempted) =>
        this.link.call(protocol.end, body, (outcome) => {
          if (outcome.ok && outcome.value.errorCode === ErrorCode.NONE) {
            if (this.isBumping) this.become(outcome.value);
            // Abandoned batches may have left sequence gaps. Without KIP-360, renewing would fence
            // a newer producer with this id, so renew only if there really are gaps.
            else this.mustRenew = !isCommit && (this.isNamed || this.producer.hasGaps);
          }
          attempted(codeOf(outcome, ({ errorCode }) => errorCode));
        }),
      (failure, code) => {
        if (failure === undefined) return over(undefined);
        // Renewing the epoch makes the coordinator end this transaction before the next one.
        this.mustRenew = true;
        if (isCommit && code === ErrorCode.TRANSACTION_ABORTABLE) {
          this.failure = failure;
          return this.endIdle(false, wasCommit, done);
        }
        over(failure);
      },
    );
  }

  private askCoordinator(
    ask: (attempted: AttemptCallback) => void,
    done: (failure: ClientError | undefined, code: number | undefined) => void,
  ): void {
    insist(this.cluster, this.link, this.transactionalId, ask, (failure, code) => {
      if (!fencing.has(code)) return done(failure, code);
      const about = `another producer has taken over transactional id ${this.transactionalId}, or the transaction timed out`;
      this.fence = new ClientError("refused", "PRODUCER_FENCED", about);
      done(this.fence, code);
    });
  }

  private fail(failure: ClientError): void {
    if (this.failure !== undefined) return;
    this.failure = failure;
    this.producer.abandon(failure.code);
  }

  private maybeIdle(): void {
    if (this.inFlight > 0 || this.whenIdle === undefined) return;
    const run = this.whenIdle;
    this.whenIdle = undefined;
    run();
  }

  /**
   * The coordinator ends an open transaction when it times out or the next producer with this id
   * starts.
   */
  close(): void {
    this.link.close();
    for (const link of this.groupLinks.values()) link.close();
  }
}

const MEMBERS_FROM_VERSION = 3;
const NAMED_FROM_VERSION = 3;

function worstOf(codes: readonly number[]): number {
  const errors = codes.filter((code) => code !== ErrorCode.NONE);
  // OPERATION_NOT_ATTEMPTED only means that another partition failed.
  return (
    errors.find((code) => code !== ErrorCode.OPERATION_NOT_ATTEMPTED) ?? errors[0] ?? ErrorCode.NONE
  );
}
