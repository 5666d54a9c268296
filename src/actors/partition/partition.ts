// The partition actor: one partition of one topic, and the only one who touches its log. It checks
// and appends what producers send, serves what consumers ask for, and tells watchers when there is
// more. Each message is answered in a file of its own kind:
//
//   opening.ts      from the directory to a log that serves
//   produce.ts      a batch: checked, stamped, appended      commit.ts   ... and acknowledged
//   fetch.ts        reading                                  watches.ts  parked fetches
//   offsets.ts      offsets by time and by epoch
//   maintenance.ts  retention, settings, DeleteRecords       closing.ts  close and remove
//   compaction.ts   compacting the log, beside all else
//
// Whatever changes the log passes the write queue, one at a time; reads run beside it.

import type { ActorKind, Handlers, Environment } from "../../runtime/actor.ts";
import { checkpointOf, close, remove } from "./closing.ts";
import { failPartition, flushDue, syncAnswered, waitsForSync } from "./commit.ts";
import { compact, tellCleanable } from "./compaction.ts";
import { leaderAt, replicate, truncate } from "./follower/replicate.ts";
import { transactionsDue } from "./leader/abandoned-transactions.ts";
import { endTransaction } from "./leader/end-transaction.ts";
import { fetch } from "./leader/fetch.ts";
import { isrAnswered, isrDue, replicaAt } from "./leader/in-sync-set.ts";
import { watchesDue } from "./leader/progress.ts";
import { replicaFetch, watchLog } from "./leader/replica-fetch.ts";
import {
  configure,
  deleteRecords,
  describeLog,
  describeProducers,
  namesSynced,
  producerExpiryDue,
  recoveryPointDue,
  segmentsSynced,
  retentionDue,
  unlinkDue,
} from "./maintenance.ts";
import type { PartitionReading, PartitionSettings } from "./messages.ts";
import { partitionKind, placePartition } from "./messages.ts";
import { listOffset, offsetForLeaderEpoch } from "./leader/offsets.ts";
import { holdOrRefuse, open, openDue } from "./opening.ts";
import { diskHangs, produce } from "./leader/produce.ts";
import { readingOf } from "./reading.ts";
import type { ArgsOf, PartitionOutbox, ReplyOf, Self } from "./state.ts";
import { PartitionState } from "./state.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";

type Nothing = Record<string, never>;

class Partition implements Handlers<Self> {
  private readonly p: PartitionState;

  constructor(settings: PartitionSettings, out: PartitionOutbox, environment: Environment) {
    this.p = new PartitionState(settings, out, environment);
    settings.gauge.partition = this;
    this.p.queue.enter(() => open(this.p));
  }

  /** Clients are answered by whoever leads. */
  private get serves(): boolean {
    return this.p.phase === "open" && this.p.leading !== undefined;
  }

  // ------------------------------------------------------------ clients' requests

  onProduce(args: ArgsOf<"produce">, replyTo: ReplyOf<"produce">): void {
    if (this.serves) produce(this.p, args, replyTo);
    else holdOrRefuse(this.p, "produce", replyTo, () => this.onProduce(args, replyTo));
  }

  onEndTransaction(args: ArgsOf<"endTransaction">, replyTo: ReplyOf<"endTransaction">): void {
    const again = (): void => this.onEndTransaction(args, replyTo);
    if (this.serves) endTransaction(this.p, args, replyTo);
    else holdOrRefuse(this.p, "endTransaction", replyTo, again);
  }

  onFetch(args: ArgsOf<"fetch">, replyTo: ReplyOf<"fetch">): void {
    if (this.serves) fetch(this.p, args, replyTo);
    else holdOrRefuse(this.p, "fetch", replyTo, () => this.onFetch(args, replyTo));
  }

  onListOffset(args: ArgsOf<"listOffset">, replyTo: ReplyOf<"listOffset">): void {
    if (this.serves) listOffset(this.p, args, replyTo);
    else holdOrRefuse(this.p, "listOffset", replyTo, () => this.onListOffset(args, replyTo));
  }

  onOffsetForLeaderEpoch(
    args: ArgsOf<"offsetForLeaderEpoch">,
    replyTo: ReplyOf<"offsetForLeaderEpoch">,
  ): void {
    const again = (): void => this.onOffsetForLeaderEpoch(args, replyTo);
    if (this.serves) offsetForLeaderEpoch(this.p, args, replyTo);
    else holdOrRefuse(this.p, "offsetForLeaderEpoch", replyTo, again);
  }

  onDeleteRecords(args: ArgsOf<"deleteRecords">, replyTo: ReplyOf<"deleteRecords">): void {
    if (this.serves) deleteRecords(this.p, args, replyTo);
    else holdOrRefuse(this.p, "deleteRecords", replyTo, () => this.onDeleteRecords(args, replyTo));
  }

  onDescribeProducers(args: Nothing, replyTo: ReplyOf<"describeProducers">): void {
    const again = (): void => this.onDescribeProducers(args, replyTo);
    if (this.p.phase === "open") describeProducers(this.p, replyTo);
    else holdOrRefuse(this.p, "describeProducers", replyTo, again);
  }

  onDescribeLog(args: Nothing, replyTo: ReplyOf<"describeLog">): void {
    if (this.p.phase === "open") describeLog(this.p, replyTo);
    else holdOrRefuse(this.p, "describeLog", replyTo, () => this.onDescribeLog(args, replyTo));
  }

  // ------------------------------------------------------------ parked fetches

  onWatch(args: ArgsOf<"watch">): void {
    const { p } = this;
    if (this.serves && p.fault === undefined) {
      return p.watches.add(args, p.highWatermark, p.lastStableOffset);
    }
    if (p.isUndecided && !p.heldIsFull) p.held.push(() => this.onWatch(args));
    else p.watches.refuse(args, p.phase === "open" ? p.writeError : p.serveError);
  }

  /** Held beyond the bound, too: there is one for each watch that was held. */
  onUnwatch(args: ArgsOf<"unwatch">): void {
    const { p } = this;
    if (p.isUndecided) p.held.push(() => this.onUnwatch(args));
    else p.watches.remove(args);
  }

  onWatchesDue(): void {
    watchesDue(this.p);
  }

  // ------------------------------------------------------------ replicators

  onReplicate(args: ArgsOf<"replicate">, replyTo: ReplyOf<"replicate">): void {
    replicate(this.p, args, replyTo);
  }

  onTruncate(args: ArgsOf<"truncate">, replyTo: ReplyOf<"truncate">): void {
    truncate(this.p, args, replyTo);
  }

  onLeaderAt(args: ArgsOf<"leaderAt">): void {
    leaderAt(this.p, args);
  }

  onReplicaFetch(args: ArgsOf<"replicaFetch">, replyTo: ReplyOf<"replicaFetch">): void {
    if (this.serves) replicaFetch(this.p, args, replyTo);
    else holdOrRefuse(this.p, "replicaFetch", replyTo, () => this.onReplicaFetch(args, replyTo));
  }

  onReplicaAt(args: ArgsOf<"replicaAt">): void {
    replicaAt(this.p, args);
  }

  onWatchLog(args: ArgsOf<"watchLog">): void {
    watchLog(this.p, args);
  }

  onUnwatchLog({ watcher }: ArgsOf<"unwatchLog">): void {
    this.p.logWatches.remove(watcher);
  }

  onIsrDue(): void {
    isrDue(this.p);
  }

  onIsrAnswered(event: ArgsOf<"isrAnswered">): void {
    isrAnswered(this.p, event);
  }

  // ------------------------------------------------------------ the broker of this worker

  onOpened(args: Nothing, replyTo: ReplyOf<"opened">): void {
    const { p } = this;
    if (p.phase === "open") p.out.reply(replyTo, success({ logEndOffset: p.log.logEndOffset }));
    else if (p.phase === "failed") p.out.reply(replyTo, p.fault!);
    else holdOrRefuse(p, "opened", replyTo, () => this.onOpened(args, replyTo));
  }

  onConfigure(args: ArgsOf<"configure">): void {
    configure(this.p, args);
  }

  onTakeOffline({ detail }: ArgsOf<"takeOffline">): void {
    const { p } = this;
    if (p.phase === "open") failPartition(p, failure("EIO", detail), "data directory went offline");
  }

  onDiskHangs({ hangs }: ArgsOf<"diskHangs">): void {
    diskHangs(this.p, hangs);
  }

  diskProgress(): number | undefined {
    const { p } = this;
    if (p.fault !== undefined) return undefined;
    const awaitsSync = p.phase === "open" && waitsForSync(p) && p.durableEnd < p.log.logEndOffset;
    if (awaitsSync) return p.durableEnd;
    return p.queue.isBusy ? -1 - p.queue.finished : undefined;
  }

  onCheckpoint(_: Nothing, replyTo: ReplyOf<"checkpoint">): void {
    this.p.out.reply(replyTo, checkpointOf(this.p));
  }

  reading(): PartitionReading {
    return readingOf(this.p);
  }

  onRead(_: Nothing, replyTo: ReplyOf<"read">): void {
    this.p.out.reply(replyTo, this.reading());
  }

  onCleanable(_: Nothing, replyTo: ReplyOf<"cleanable">): void {
    tellCleanable(this.p, replyTo);
  }

  onCompact(args: ArgsOf<"compact">, replyTo: ReplyOf<"compact">): void {
    compact(this.p, args, replyTo);
  }

  onClose(args: Nothing, replyTo: ReplyOf<"close">): void {
    this.p.out.stopTimer("open");
    if (this.p.phase === "opening") this.p.held.push(() => this.onClose(args, replyTo));
    else close(this.p, replyTo);
  }

  onRemove(args: Nothing, replyTo: ReplyOf<"remove">): void {
    if (this.p.phase === "opening") this.p.held.push(() => this.onRemove(args, replyTo));
    else remove(this.p, replyTo);
  }

  // ------------------------------------------------------------ its own events

  onOpenDue(): void {
    openDue(this.p);
  }

  onSyncAnswered(args: ArgsOf<"syncAnswered">): void {
    syncAnswered(this.p, args);
  }

  onFlushDue(): void {
    flushDue(this.p);
  }

  onRetentionDue(): void {
    retentionDue(this.p);
  }

  onUnlinkDue(): void {
    unlinkDue(this.p);
  }

  onRecoveryPointDue(): void {
    recoveryPointDue(this.p);
  }

  onNamesSynced(event: ArgsOf<"namesSynced">): void {
    namesSynced(this.p, event);
  }

  onSegmentsSynced(): void {
    segmentsSynced(this.p);
  }

  onProducerExpiryDue(): void {
    producerExpiryDue(this.p);
  }

  onTransactionsDue(): void {
    transactionsDue(this.p);
  }
}

export const partitionActor: ActorKind<Self, PartitionSettings> = {
  kind: partitionKind,
  create: (settings, out, environment) => new Partition(settings, out, environment),
  placeOn: placePartition,
  // Client data is bounded by the front doors, which reserve room before they read it.
  mailbox: { messagesMax: 1_000_000, bytesMax: Number.MAX_SAFE_INTEGER },
};
