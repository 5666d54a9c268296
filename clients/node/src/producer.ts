// The producer core: collects records into batches, with one queue per partition, and retries them
// in order. With idempotence the broker drops duplicates. Without it, `unknown` means that a record
// may have been written once, twice or not at all. A transactional producer (transactions/)
// controls which identity the batches use and when they may be sent.

import { BatchMemory } from "./batch-memory.ts";
import {
  ProduceRequest,
  ProduceResponse,
} from "../../../protocol/src/kafka/messages/00-produce.ts";
import type { Cluster } from "./cluster.ts";
import { IdentityRequest } from "./identity-request.ts";
import type { Content } from "../../../protocol/src/kafka/record-batch.ts";
import { recordsAt } from "../../../protocol/src/kafka/record-batch.ts";
import type { PartitionQueue } from "./producer-queue.ts";
import { emptyQueue, identify, isSame, openBatch } from "./producer-queue.ts";
import type {
  DeliveryReport,
  DeliveryCallback,
  OutgoingRecord,
  ProducerIdentity,
} from "./producer-batch.ts";
import type { Verdict } from "./produce-verdict.ts";
import {
  hasLost,
  isForgotten,
  isOutOfOrder,
  isTooLarge,
  leaderHintOf,
  verdictOf,
} from "./produce-verdict.ts";
import { ClientBatch, sizeOfRecord } from "./producer-batch.ts";

export type ProducerOptions = {
  /** -1 (all), 0 or 1. */
  readonly acks?: number;
  /** Default: true if `acks` is -1. */
  readonly idempotent?: boolean;
  readonly lingerMs?: number;
  readonly batchBytesMax?: number;
  readonly inFlightMax?: number;
  /** Maximum number of attempts per batch. */
  readonly attemptsMax?: number;
  /** A batch isn't retried once it's this old and its partition has been failing for as long. */
  readonly retryWithinMs?: number;
  readonly compression?: "none" | "gzip" | "snappy" | "lz4" | "zstd";
};

/** Lets a transaction control how and when its batches are sent. */
export type TransactionOfBatches = {
  readonly transactionalId: string;
  /** Returns the Produce API, limited to the versions that fit the transaction protocol. */
  readonly api: () => typeof produceApi;
  /**
   * Returns false to hold back a partition's batches. The transaction calls `flush` once that may
   * have changed.
   */
  readonly mayWriteTo: (topic: string, index: number) => boolean;
};

const produceApi = { request: ProduceRequest, response: ProduceResponse };
const PRODUCE_TIMEOUT_MS = 30_000;

export class Producer {
  private readonly cluster: Cluster;
  private readonly options: Required<ProducerOptions>;
  private readonly transaction: TransactionOfBatches | undefined;
  private readonly partitions = new Map<string, PartitionQueue>();
  private readonly memory = new BatchMemory();
  /** The newest identity. A partition keeps its older one for as long as that works. */
  private identity: ProducerIdentity | undefined;
  private readonly identities: IdentityRequest;
  /** Size of all records not yet settled. */
  bufferedBytes = 0;
  /** Called when `bufferedBytes` decreases. */
  freed: (() => void) | undefined;
  /** Called with the error whenever a batch has failed and will be sent again. */
  retried: ((code: string) => void) | undefined;
  /** Lets the owner hold back batches. The owner calls `flush` once sending is allowed again. */
  maySend: (() => boolean) | undefined;
  /** Error code set by `abandon`. Nothing is sent while it's set. */
  private refusal: string | undefined;

  constructor(cluster: Cluster, options: ProducerOptions = {}, transaction?: TransactionOfBatches) {
    this.cluster = cluster;
    this.transaction = transaction;
    this.options = {
      acks: -1,
      idempotent: (options.acks ?? -1) === -1,
      lingerMs: 0,
      batchBytesMax: 1_000_000,
      inFlightMax: 5,
      attemptsMax: 10,
      retryWithinMs: Infinity,
      compression: "none",
      ...options,
    };
    this.identities = new IdentityRequest(cluster, this.options, {
      given: (identity) => this.takeIdentity(identity),
      again: () => this.pumpAll(),
      refused: (code) => this.identityRefused(code),
    });
  }

  /** Calls `delivered` once, with the result. */
  send(
    topic: string,
    index: number,
    { key = null, value, headers, timestampMs }: OutgoingRecord,
    delivered: (delivery: DeliveryReport) => void,
  ): void {
    const onDelivery: DeliveryCallback = (delivery) => delivered(delivery);
    this.write(this.queueOf(topic, index), key, value, headers, timestampMs, onDelivery);
  }

  /**
   * Like `send`, without a record object. Consecutive records with the same callback share one
   * call.
   */
  write(
    partition: PartitionQueue,
    key: Content,
    value: Content,
    headers: OutgoingRecord["headers"],
    timestampMs: number,
    onDelivery: DeliveryCallback,
  ): void {
    const batchBytesMax = Math.min(this.options.batchBytesMax, partition.bytesMax);
    const size = sizeOfRecord(key, value, headers);
    let batch = openBatch(partition);
    if (batch === undefined || batch.bytes + size > batchBytesMax) {
      if (batch !== undefined) this.pump(partition);
      const nowMs = this.cluster.ports.clock.monotonicMs();
      batch = new ClientBatch(this.memory.take(partition.usualBytes), nowMs);
      partition.queued.push(batch);
    }
    const before = batch.bytes;
    batch.write(key, value, headers, timestampMs, onDelivery);
    this.bufferedBytes += batch.bytes - before;
    if (batch.bytes >= batchBytesMax) return this.pump(partition);
    if (partition.lingers) return;
    partition.lingers = true;
    const { clock } = this.cluster.ports;
    const leave = (): void => {
      partition.lingers = false;
      partition.lingerTimer = undefined;
      this.pump(partition);
    };
    if (this.options.lingerMs > 0)
      partition.lingerTimer = clock.startTimer(this.options.lingerMs, leave);
    else clock.soon(leave);
  }

  /** True if the partition has a batch that still accepts records. */
  hasOpenBatch(topic: string, index: number): boolean {
    const partition = this.partitions.get(`${topic}-${index}`);
    return partition !== undefined && openBatch(partition) !== undefined;
  }

  /** Like `hasOpenBatch`, without the lookup. */
  isOpen(partition: PartitionQueue): boolean {
    return openBatch(partition) !== undefined;
  }

  /** Sends queued batches without waiting for `lingerMs`. */
  flush(): void {
    this.pumpAll();
  }

  /** Cancels the linger timers, which would keep the process alive. Flush or abandon first. */
  stopLingering(): void {
    for (const partition of this.partitions.values()) {
      if (partition.lingerTimer === undefined) continue;
      this.cluster.ports.clock.stopTimer(partition.lingerTimer);
      partition.lingerTimer = undefined;
      partition.lingers = false;
    }
  }

  /** Switches to this identity. Partitions that already use it keep their sequence numbers. */
  become(identity: ProducerIdentity): void {
    this.identity = identity;
    this.refusal = undefined;
    for (const partition of this.partitions.values()) {
      if (!isSame(partition.identity, identity)) identify(partition, identity);
    }
  }

  /** True if a failed batch left a gap in some partition's sequence numbers. */
  get hasGaps(): boolean {
    return [...this.partitions.values()].some(({ identity }) => identity === undefined);
  }

  /** Fails all queued batches and stops retrying, until the next call to `become`. */
  abandon(code: string): void {
    this.refusal = code;
    this.pumpAll();
  }

  /** Batches not yet settled. */
  pending(): number {
    let count = 0;
    for (const { queued, inFlight } of this.partitions.values())
      count += queued.length + inFlight.length;
    return count;
  }

  queueOf(topic: string, index: number): PartitionQueue {
    const key = `${topic}-${index}`;
    let partition = this.partitions.get(key);
    if (partition === undefined) {
      partition = emptyQueue(topic, index, this.identity);
      this.partitions.set(key, partition);
    }
    return partition;
  }

  /** The reason that sending has stopped, or undefined. */
  private get stopReason(): string | undefined {
    return this.cluster.isClosed ? "the client is closed" : this.refusal;
  }

  private pump(partition: PartitionQueue): void {
    if (partition.pumping) return;
    // Settling a batch calls the application and the transaction, which may send, abort or pump again.
    partition.pumping = true;
    if (this.options.idempotent && this.stopReason === undefined) this.takeBack(partition);
    while (this.stopReason === undefined && this.mayLeave(partition)) {
      const batch = partition.queued.shift();
      if (batch === undefined) break;
      if (batch.bytes > partition.bytesMax && batch.recordCount > 1) {
        this.split(partition, batch);
        continue;
      }
      const stale = batch.sealed !== undefined && batch.identity !== partition.identity;
      // Resending under a new identity could duplicate a batch that was written under the old one.
      if (stale && batch.maybeTaken) {
        this.deliver(batch, { kind: "retry", maybeTaken: true, code: "identity lost" });
        continue;
      }
      if (stale) batch.sealed = undefined;
      this.sendBatch(partition, batch);
    }
    if (this.stopReason !== undefined) this.giveUp(partition, this.stopReason);
    partition.pumping = false;
    const { identity, queued } = partition;
    const isOwn = this.options.idempotent && this.transaction === undefined;
    if (isOwn && identity === undefined && queued.length > 0) this.identities.ask();
  }

  /**
   * Requeues the batches still in flight to a former leader, so that the new leader gets them
   * first. A leader accepts any sequence number from an unknown producer, so later batches could
   * overtake them.
   */
  private takeBack(partition: PartitionQueue): void {
    const { topic, index, inFlight } = partition;
    const [first] = inFlight;
    if (first === undefined) return;
    const leaderEpoch = this.cluster.partition(topic, index)?.leaderEpoch ?? -1;
    // Batches are sent in order, so checking the first one covers the common case.
    if (first.leaderEpoch >= leaderEpoch) return;
    const former = inFlight.filter((batch) => {
      return !batch.failed && batch.leaderEpoch >= 0 && batch.leaderEpoch < leaderEpoch;
    });
    for (const batch of former) {
      this.settle(partition, batch, { kind: "retry", maybeTaken: true, code: "another leads" });
    }
  }

  private mayLeave({
    topic,
    index,
    queued,
    retrying,
    inFlight,
    identity,
    isKnown,
  }: PartitionQueue): boolean {
    if (queued.length === 0) return false;
    if (retrying || inFlight.length >= this.options.inFlightMax) return false;
    if (!this.options.idempotent) return this.maySend?.() ?? true;
    // Wait for batches with an old identity. If one needed a retry, it would land after the new
    // ones.
    if (identity === undefined || inFlight.some((batch) => batch.identity !== identity))
      return false;
    // Send one batch at a time until the leader knows us. It accepts any sequence number from an
    // unknown producer, so it could reject the first batch and write the second.
    if (!isKnown && inFlight.length > 0 && this.transaction === undefined) return false;
    return this.transaction?.mayWriteTo(topic, index) ?? this.maySend?.() ?? true;
  }

  /** Fails all queued batches, including any that the callbacks add. */
  private giveUp(partition: PartitionQueue, code: string): void {
    const { queued } = partition;
    for (let batch = queued.shift(); batch !== undefined; batch = queued.shift()) {
      if (batch.sealed !== undefined) partition.identity = undefined;
      this.deliver(batch, { kind: "retry", maybeTaken: false, code });
    }
  }

  private pumpAll(): void {
    for (const partition of this.partitions.values()) this.pump(partition);
  }

  /** Gives the new identity to partitions that have none. */
  private takeIdentity(identity: ProducerIdentity): void {
    this.identity = identity;
    for (const partition of this.partitions.values()) {
      if (partition.identity === undefined) identify(partition, identity);
    }
    this.pumpAll();
  }

  private identityRefused(code: string): void {
    for (const partition of this.partitions.values()) {
      if (partition.identity === undefined) this.giveUp(partition, code);
    }
  }

  private sendBatch(partition: PartitionQueue, batch: ClientBatch): void {
    const { topic, index } = partition;
    const info = this.cluster.topic(topic);
    const leader = info?.partitions.get(index);
    partition.inFlight.push(batch);
    batch.attempts += 1;
    batch.leaderEpoch = leader?.leaderEpoch ?? -1;
    if (info === undefined || leader === undefined) {
      return this.cluster.refresh([topic], () =>
        this.settle(partition, batch, { kind: "retry", maybeTaken: false, code: "no leader" }),
      );
    }
    if (batch.sealed === undefined) {
      batch.seal(this.options.compression, partition.identity, {
        baseSequence: partition.nextSequence,
        transactional: this.transaction !== undefined,
      });
      partition.nextSequence = (partition.nextSequence + batch.recordCount) % 2 ** 31;
      // Leave room for a slightly larger batch, because outgrowing the buffer forces a copy.
      const { usualBytes } = partition;
      const ownBytes = batch.bytes + (batch.bytes >> 3);
      partition.usualBytes = Math.max(ownBytes, usualBytes - (usualBytes >> 3));
    }
    const records = batch.sealed ?? null;
    const attempt = batch.attempts;
    const { acks } = this.options;
    const body = {
      transactionalId: this.transaction?.transactionalId ?? null,
      acks,
      timeoutMs: PRODUCE_TIMEOUT_MS,
      topicData: [{ name: topic, topicId: info.topicId, partitionData: [{ index, records }] }],
    };
    this.cluster.callBroker(
      leader.leaderId,
      this.transaction?.api() ?? produceApi,
      body,
      (outcome) => {
        // Ignore a stale response: the batch was requeued, and may be in flight to another leader.
        if (batch.attempts !== attempt || batch.failed) return;
        const verdict = verdictOf(outcome, acks);
        const hint = verdict.kind === "retry" ? leaderHintOf(outcome) : undefined;
        if (hint !== undefined) this.cluster.applyLeaderHint(topic, index, hint);
        this.settle(partition, batch, verdict);
      },
      { answered: acks !== 0 },
    );
  }

  private settle(partition: PartitionQueue, batch: ClientBatch, verdict: Verdict): void {
    // Each batch is settled once.
    if (!partition.inFlight.includes(batch)) return;
    const isStopped = this.stopReason !== undefined;
    if (isTooLarge(verdict) && batch.recordCount > 1 && !isStopped) {
      partition.bytesMax = batch.bytes >> 1;
      batch.failed = true;
      partition.retrying = true;
      return this.maybeRetry(partition);
    }
    const isFirst = partition.inFlight[0] === batch;
    // All earlier batches were acknowledged, so a sequence gap means the log was truncated. None of
    // the later batches can be in it.
    const isLogTruncated = isFirst && isOutOfOrder(verdict);
    partition.isKnown = verdict.kind === "taken";
    if (isLogTruncated) {
      partition.identity = undefined;
      for (const each of [...partition.inFlight, ...partition.queued]) each.maybeTaken = false;
    }
    // A transaction that has lost records must fail.
    const isLost =
      this.transaction !== undefined &&
      (isLogTruncated || (isFirst && isForgotten(verdict) && hasLost(partition, verdict)));
    if (isFirst && isForgotten(verdict)) this.restartSequences(partition);
    if (verdict.kind === "retry" && !isLost) {
      batch.maybeTaken ||= verdict.maybeTaken;
      if (this.isPatient(partition, batch) && !isStopped) {
        batch.failed = true;
        partition.retrying = true;
        this.retried?.(verdict.code);
        return this.maybeRetry(partition);
      }
    }
    if (verdict.kind === "taken") {
      partition.failingSinceMs = Infinity;
      if (verdict.baseOffset >= 0) {
        partition.acknowledgedTo = verdict.baseOffset + batch.recordCount;
      }
    }
    partition.inFlight.splice(partition.inFlight.indexOf(batch), 1);
    this.deliver(batch, verdict);
    // The leader would reject every batch after a sequence gap, so start over with a new identity.
    if (verdict.kind !== "taken") partition.identity = undefined;
    if (partition.retrying) this.maybeRetry(partition);
    else this.pump(partition);
  }

  /**
   * Splits a batch that is too large for the topic, and puts the pieces at the front of the queue.
   */
  private split(partition: PartitionQueue, batch: ClientBatch): void {
    const { compression } = this.options;
    const pieces = batch.split(partition.bytesMax, compression, this.transaction !== undefined);
    this.bufferedBytes -= batch.bytes - recordsAt;
    for (const piece of pieces) this.bufferedBytes += piece.bytes - recordsAt;
    partition.queued.unshift(...pieces);
  }

  /** The leader has forgotten the producer. A transaction keeps its identity; others get a new one. */
  private restartSequences(partition: PartitionQueue): void {
    if (this.transaction === undefined) partition.identity = undefined;
    else if (this.identity !== undefined) identify(partition, { ...this.identity });
  }

  /** Records a failed attempt, and returns true if the batch may be retried. */
  private isPatient(partition: PartitionQueue, { attempts, sinceMs }: ClientBatch): boolean {
    const { attemptsMax, retryWithinMs } = this.options;
    const nowMs = this.cluster.ports.clock.monotonicMs();
    partition.failingSinceMs = Math.min(partition.failingSinceMs, nowMs);
    const isLate = nowMs - Math.max(sinceMs, partition.failingSinceMs) >= retryWithinMs;
    return attempts < attemptsMax && !isLate;
  }

  /** Once every in-flight batch has returned, requeues the failed ones in their original order. */
  private maybeRetry(partition: PartitionQueue): void {
    if (partition.inFlight.some(({ failed }) => !failed)) return;
    const again = partition.inFlight.splice(0);
    for (const batch of again) batch.failed = false;
    partition.queued.unshift(...again);
    const goOn = (): void => {
      partition.retrying = false;
      this.pump(partition);
    };
    const { topic, index, bytesMax } = partition;
    // A batch that was too large only needs splitting, so skip the backoff.
    if (again.some((batch) => batch.bytes > bytesMax && batch.recordCount > 1)) return goOn();
    const triedEpoch = Math.max(-1, ...again.map(({ leaderEpoch }) => leaderEpoch));
    if (this.cluster.hasLaterLeader(topic, index, triedEpoch)) return goOn();
    const attempt = Math.max(1, ...again.map(({ attempts }) => attempts));
    this.cluster.backOff(attempt, () => this.cluster.refresh([topic], goOn));
  }

  private deliver(batch: ClientBatch, verdict: Verdict): void {
    this.bufferedBytes -= batch.bytes - recordsAt;
    if (verdict.kind === "taken") {
      batch.deliver({ kind: "ok", offset: Math.max(-1, verdict.baseOffset) });
      // The broker has received the only attempt, so the socket no longer needs this memory.
      const isFree = batch.attempts === 1 && this.options.acks !== 0;
      if (isFree && this.cluster.ports.forgetsWritten === true) this.memory.give(batch.memory);
    } else {
      const isUnknown = batch.maybeTaken || verdict.maybeTaken;
      batch.deliver({ kind: isUnknown ? "unknown" : "refused", code: verdict.code });
    }
    this.freed?.();
  }
}
