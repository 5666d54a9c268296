// The partition actor: this node's replica of one partition, and the only code that touches its
// log. This file wires the parts together and routes each message to one of them.
//
// Each part is a class that owns its state, and only uses parts above it in this list:
//
//   replica.ts       the log, role, high watermark and health; leadership.ts tracks followers
//   flusher.ts       syncs, flush policies, the recovery point
//   watches.ts       wake-ups for parked fetches and replicators
//   leader.ts        acknowledgements, advancing the high watermark, proposals for the in-sync set
//   retention.ts     retention and DeleteRecords
//   compaction.ts    compaction passes
//   follower.ts      appending the leader's batches, truncation
//   transactions.ts  verifying transactions, aborting abandoned ones
//   produce.ts       appending producers' batches and markers; check-batch.ts validates them
//   fetch.ts         fetches and offset lookups
//   lifecycle.ts     opening, role changes, failure, closing
//
// Two callbacks go the other way, both set up in the constructor: the disk has failed, and more is
// stored.

import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorKind, Environment, Handlers } from "../../runtime/actor.ts";
import { Compactor } from "./compaction.ts";
import { Reader } from "./fetch.ts";
import { Flusher } from "./flusher.ts";
import { Follower } from "./follower.ts";
import { Leader } from "./leader.ts";
import { Lifecycle } from "./lifecycle.ts";
import type { PartitionReading, PartitionSettings } from "./messages.ts";
import { errorReplies, partitionKind, placePartition } from "./messages.ts";
import { Appender } from "./produce.ts";
import type { ArgsOf, PartitionOutbox, ReplyOf, Self } from "./replica.ts";
import { Replica } from "./replica.ts";
import { Retention } from "./retention.ts";
import { Transactions } from "./transactions.ts";
import { Watches } from "./watches.ts";

type Nothing = Record<string, never>;

/** As in Kafka, a transaction is late once it has been open this long past the maximum timeout. */
const LATE_TRANSACTION_MS = 5 * 60_000;

const notOpen: PartitionReading = {
  isOpen: false,
  logStartOffset: 0,
  logEndOffset: 0,
  highWatermark: 0,
  lastStableOffset: 0,
  sizeBytes: 0,
  segments: 0,
  producerIds: 0,
  followerLag: 0,
  hasLateTransaction: false,
  isUncleanable: false,
};

class Partition implements Handlers<Self> {
  private readonly replica: Replica;
  private readonly flusher: Flusher;
  private readonly watches: Watches;
  private readonly leader: Leader;
  private readonly retention: Retention;
  private readonly compactor: Compactor;
  private readonly follower: Follower;
  private readonly transactions: Transactions;
  private readonly appender: Appender;
  private readonly reader: Reader;
  private readonly lifecycle: Lifecycle;

  constructor(settings: PartitionSettings, out: PartitionOutbox, environment: Environment) {
    const replica = new Replica(settings, out, environment, (fault, during) =>
      this.lifecycle.failed(fault, during),
    );
    const flusher = new Flusher(replica, (storedEnd) => {
      if (replica.leadership === undefined) this.follower.replyUpTo(storedEnd);
      else this.leader.advanceHighWatermark(replica.leadership, storedEnd);
    });
    this.replica = replica;
    this.flusher = flusher;
    this.watches = new Watches(replica);
    this.leader = new Leader(replica, flusher, this.watches);
    this.retention = new Retention(replica, flusher, this.watches, this.leader);
    this.compactor = new Compactor(replica, flusher, this.retention);
    this.follower = new Follower(replica, flusher, this.retention);
    this.transactions = new Transactions(replica);
    const { watches, leader, retention, compactor, follower, transactions } = this;
    this.appender = new Appender(replica, flusher, leader, follower, transactions);
    this.reader = new Reader(replica, flusher, leader);
    const parts = {
      replica,
      flusher,
      watches,
      leader,
      retention,
      compactor,
      follower,
      transactions,
    };
    this.lifecycle = new Lifecycle(parts);
    settings.gauge.partition = this;
    this.lifecycle.open();
  }

  private get isServing(): boolean {
    return this.replica.phase === "open" && this.replica.leadership !== undefined;
  }

  /** Holds a call until the partition has started, or rejects it if that wouldn't help. */
  private holdOrReject<K extends keyof typeof errorReplies>(
    kind: K,
    replyTo: ReplyOf<K>,
    retry: () => void,
  ): void {
    if (this.lifecycle.canHold) this.lifecycle.hold(retry);
    else this.replica.out.reply(replyTo as never, errorReplies[kind](this.replica.serveError));
  }

  // ------------------------------------------------------------ client requests

  onProduce(args: ArgsOf<"produce">, replyTo: ReplyOf<"produce">): void {
    if (this.isServing) this.appender.produce(args, replyTo);
    else this.holdOrReject("produce", replyTo, () => this.onProduce(args, replyTo));
  }

  onEndTransaction(args: ArgsOf<"endTransaction">, replyTo: ReplyOf<"endTransaction">): void {
    if (this.isServing) this.appender.endTransaction(args, replyTo);
    else this.holdOrReject("endTransaction", replyTo, () => this.onEndTransaction(args, replyTo));
  }

  onFetch(args: ArgsOf<"fetch">, replyTo: ReplyOf<"fetch">): void {
    if (this.isServing) this.reader.fetch(args, replyTo);
    else this.holdOrReject("fetch", replyTo, () => this.onFetch(args, replyTo));
  }

  onListOffset(args: ArgsOf<"listOffset">, replyTo: ReplyOf<"listOffset">): void {
    if (this.isServing) this.reader.listOffset(args, replyTo);
    else this.holdOrReject("listOffset", replyTo, () => this.onListOffset(args, replyTo));
  }

  onOffsetForLeaderEpoch(
    args: ArgsOf<"offsetForLeaderEpoch">,
    replyTo: ReplyOf<"offsetForLeaderEpoch">,
  ): void {
    if (this.isServing) return this.reader.offsetForLeaderEpoch(args, replyTo);
    const retry = (): void => this.onOffsetForLeaderEpoch(args, replyTo);
    this.holdOrReject("offsetForLeaderEpoch", replyTo, retry);
  }

  onDeleteRecords(args: ArgsOf<"deleteRecords">, replyTo: ReplyOf<"deleteRecords">): void {
    if (this.isServing) this.retention.deleteRecords(args, replyTo);
    else this.holdOrReject("deleteRecords", replyTo, () => this.onDeleteRecords(args, replyTo));
  }

  onDescribeProducers(args: Nothing, replyTo: ReplyOf<"describeProducers">): void {
    const { phase, log, out, environment } = this.replica;
    if (phase !== "open") {
      const retry = (): void => this.onDescribeProducers(args, replyTo);
      return this.holdOrReject("describeProducers", replyTo, retry);
    }
    const producers = log.producers.describe(environment.wallMs());
    out.reply(replyTo, { errorCode: ErrorCode.NONE, producers });
  }

  onDescribeLog(args: Nothing, replyTo: ReplyOf<"describeLog">): void {
    const { phase, log, out, settings } = this.replica;
    if (phase !== "open") {
      return this.holdOrReject("describeLog", replyTo, () => this.onDescribeLog(args, replyTo));
    }
    const { logDirectory } = settings;
    const { sizeBytes } = log;
    out.reply(replyTo, { errorCode: ErrorCode.NONE, logDirectory, sizeBytes, offsetLag: 0 });
  }

  // ------------------------------------------------------------ parked fetches

  onWatch(args: ArgsOf<"watch">): void {
    const { replica, lifecycle } = this;
    const { consumers } = this.watches;
    if (this.isServing && replica.fault === undefined) {
      consumers.add(args, replica.highWatermark, replica.lastStableOffset);
    } else if (lifecycle.canHold) lifecycle.hold(() => this.onWatch(args));
    else consumers.reject(args, replica.phase === "open" ? replica.writeError : replica.serveError);
  }

  /** Ignores the limit on held requests, because it has to cancel a watch that was held. */
  onUnwatch(args: ArgsOf<"unwatch">): void {
    if (this.lifecycle.isStarting) this.lifecycle.hold(() => this.onUnwatch(args));
    else this.watches.consumers.remove(args);
  }

  // ------------------------------------------------------------ replication

  onReplicate(args: ArgsOf<"replicate">, replyTo: ReplyOf<"replicate">): void {
    this.follower.replicate(args, replyTo);
  }

  onTruncate(args: ArgsOf<"truncate">, replyTo: ReplyOf<"truncate">): void {
    this.follower.truncate(args, replyTo);
  }

  onLeaderAt(args: ArgsOf<"leaderAt">): void {
    this.follower.leaderAt(args);
  }

  onReplicaFetch(args: ArgsOf<"replicaFetch">, replyTo: ReplyOf<"replicaFetch">): void {
    if (this.isServing) this.reader.replicaFetch(args, replyTo);
    else this.holdOrReject("replicaFetch", replyTo, () => this.onReplicaFetch(args, replyTo));
  }

  onReplicaAt(args: ArgsOf<"replicaAt">): void {
    this.leader.followerReported(args);
  }

  onWatchLog(args: ArgsOf<"watchLog">): void {
    this.watches.watchLog(args);
  }

  onUnwatchLog({ watcher }: ArgsOf<"unwatchLog">): void {
    this.watches.replicators.remove(watcher);
  }

  // ------------------------------------------------------------ this worker's broker

  onOpened(args: Nothing, replyTo: ReplyOf<"opened">): void {
    const { phase, log, out, fault } = this.replica;
    if (phase === "open") out.reply(replyTo, success({ logEndOffset: log.logEndOffset }));
    else if (phase === "failed") out.reply(replyTo, fault!);
    else this.holdOrReject("opened", replyTo, () => this.onOpened(args, replyTo));
  }

  onConfigure(args: ArgsOf<"configure">): void {
    this.lifecycle.configure(args);
  }

  onTakeOffline({ detail }: ArgsOf<"takeOffline">): void {
    if (this.replica.phase !== "open") return;
    this.replica.fail(failure("EIO", detail), "data directory went offline");
  }

  onDiskHangs({ hangs }: ArgsOf<"diskHangs">): void {
    this.appender.setDiskHung(hangs);
  }

  onCheckpoint(_: Nothing, replyTo: ReplyOf<"checkpoint">): void {
    this.replica.out.reply(replyTo, this.lifecycle.checkpoint());
  }

  onCleanable(_: Nothing, replyTo: ReplyOf<"cleanable">): void {
    this.compactor.reportCleanable(replyTo);
  }

  onCompact(args: ArgsOf<"compact">, replyTo: ReplyOf<"compact">): void {
    this.compactor.compact(args, replyTo);
  }

  onClose(_: Nothing, replyTo: ReplyOf<"close">): void {
    this.lifecycle.close(replyTo);
  }

  onRemove(_: Nothing, replyTo: ReplyOf<"remove">): void {
    this.lifecycle.remove(replyTo);
  }

  // ------------------------------------------------------------ metrics

  onRead(_: Nothing, replyTo: ReplyOf<"read">): void {
    this.replica.out.reply(replyTo, this.reading());
  }

  /** Keep this cheap: one scrape may call it for 10,000 partitions. */
  reading(): PartitionReading {
    const { replica } = this;
    if (replica.phase !== "open") return notOpen;
    const { log, leadership, environment, settings } = replica;
    const highWatermark = replica.highWatermark.offset;
    const oldest = log.producers.transactions.firstOpen;
    const lateMs = settings.transactionMaxTimeoutMs + LATE_TRANSACTION_MS;
    return {
      isOpen: true,
      logStartOffset: log.logStartOffset,
      logEndOffset: log.logEndOffset,
      highWatermark,
      lastStableOffset: leadership === undefined ? highWatermark : replica.lastStableOffset,
      sizeBytes: log.sizeBytes,
      segments: log.segmentCount,
      producerIds: log.producers.size,
      followerLag: leadership?.maxLag(log.logEndOffset) ?? 0,
      hasLateTransaction: oldest !== undefined && environment.wallMs() - oldest.seenAtMs > lateMs,
      isUncleanable: this.compactor.isUncleanable,
    };
  }

  diskProgress(): number | undefined {
    const { flusher } = this;
    const { fault, phase, log, queue } = this.replica;
    if (fault !== undefined) return undefined;
    if (phase === "open" && flusher.waitsForSync && flusher.durableEnd < log.logEndOffset) {
      return flusher.durableEnd;
    }
    return queue.isBusy ? -1 - queue.finished : undefined;
  }

  // ------------------------------------------------------------ timers and replies

  onOpenDue(): void {
    this.lifecycle.reopen();
  }

  onSyncAnswered(event: ArgsOf<"syncAnswered">): void {
    this.flusher.syncAnswered(event);
  }

  onNamesSynced(event: ArgsOf<"namesSynced">): void {
    if (this.flusher.namesSynced(event)) this.retention.namesSynced();
  }

  onSegmentsSynced(): void {
    this.flusher.segmentsSynced();
  }

  onFlushDue(): void {
    this.flusher.flushDue();
  }

  onRecoveryPointDue(): void {
    this.flusher.recoveryPointDue();
  }

  onWatchesDue(): void {
    this.watches.notifyAll();
  }

  onRetentionDue(): void {
    this.retention.checkDue();
  }

  onUnlinkDue(): void {
    this.retention.unlinkDue();
  }

  onProducerExpiryDue(): void {
    this.retention.expireProducers();
  }

  onTransactionsDue(): void {
    this.transactions.checkOverdue();
  }

  onIsrDue(): void {
    this.leader.checkIsr();
  }

  onIsrAnswered(event: ArgsOf<"isrAnswered">): void {
    this.leader.isrAnswered(event);
  }
}

export const partitionActor: ActorKind<Self, PartitionSettings> = {
  kind: partitionKind,
  create: (settings, out, environment) => new Partition(settings, out, environment),
  placeOn: placePartition,
  // Front doors bound client data: they reserve memory before they read a request.
  mailbox: { messagesMax: 1_000_000, bytesMax: Number.MAX_SAFE_INTEGER },
};
