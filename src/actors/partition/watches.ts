// Notifies front doors and replicators when a leader has more for them to read. Changes are
// batched: the first one schedules a `watchesDue` turn, which also reports everything that has
// changed by then.
//
// No wake-up is lost. A new watch is checked at once, and each watch remembers what it last
// reported.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, Outbox, Protocol } from "../../runtime/actor.ts";
import type { ReplicatorProtocol } from "../replication/messages.ts";
import type { ArgsOf, HighWatermark, Replica } from "./replica.ts";

type Out = Pick<Outbox<Protocol>, "tell">;

export class Watches {
  readonly consumers: ConsumerWatches;
  readonly replicators: ReplicatorWatches;
  private readonly replica: Replica;
  private isScheduled = false;

  constructor(replica: Replica) {
    const { out } = replica;
    this.replica = replica;
    this.consumers = new ConsumerWatches(out, out.self.key);
    this.replicators = new ReplicatorWatches(out, out.self.key);
  }

  watchLog({ watcher, leaderEpoch }: ArgsOf<"watchLog">): void {
    const { replica, replicators } = this;
    const error = replica.serveError || replica.leaderEpochError(leaderEpoch);
    if (error === ErrorCode.NONE && replica.fault === undefined) {
      replicators.add(watcher, leaderEpoch, offsetsOf(replica));
    } else replicators.reject(watcher, leaderEpoch, error || ErrorCode.KAFKA_STORAGE_ERROR);
  }

  /** Call this when the log end or the high watermark has moved. */
  schedule(): void {
    if (this.isScheduled || (this.consumers.size === 0 && this.replicators.size === 0)) return;
    this.isScheduled = true;
    const { out } = this.replica;
    out.tell(out.self, "watchesDue", {});
  }

  notifyAll(): void {
    const { replica } = this;
    this.isScheduled = false;
    this.consumers.notifyAll(replica.highWatermark, replica.lastStableOffset);
    if (replica.leadership === undefined) return;
    this.replicators.notifyAll(replica.leadership.leaderEpoch, offsetsOf(replica));
  }

  logStartMoved(): void {
    this.consumers.logStartMoved();
    if (this.replicators.size > 0) this.schedule();
  }

  endAll(errorCode: ErrorCode): void {
    this.consumers.endAll(errorCode);
    this.replicators.endAll(this.replica.leaderEpoch, errorCode);
  }
}

type WatchKey = ArgsOf<"unwatch">;

type ConsumerWatch = WatchKey & {
  notifiedEnd: number;
  notifiedHighWatermark: number;
  notifiedBytes: number;
};

/**
 * One watch per front door and isolation level, shared by all of its parked fetches.
 *
 * A `read_committed` watch is also notified when the high watermark moves behind an open
 * transaction. That wakes no fetch, but keeps the high watermark in the next response current.
 */
export class ConsumerWatches {
  private readonly out: Out;
  private readonly partition: string;
  private readonly watches = new Map<string, ConsumerWatch>();

  constructor(out: Out, partition: string) {
    this.out = out;
    this.partition = partition;
  }

  get size(): number {
    return this.watches.size;
  }

  /** Adds a watch, or moves an existing one to `afterOffset`. */
  add(
    { watcher, readCommitted, afterOffset }: ArgsOf<"watch">,
    highWatermark: HighWatermark,
    lastStableOffset: number,
  ): void {
    const watch = {
      watcher,
      readCommitted,
      notifiedEnd: afterOffset,
      notifiedHighWatermark: afterOffset,
      notifiedBytes: highWatermark.bytesAt(afterOffset),
    };
    this.watches.set(keyOf(watch), watch);
    const end = readCommitted ? lastStableOffset : highWatermark.offset;
    // A crash of this worker lost records that the watcher has read, so make it fetch again.
    if (end < afterOffset) this.send(watch, end, 0);
    else this.notify(watch, highWatermark, lastStableOffset);
  }

  remove(watch: WatchKey): void {
    this.watches.delete(keyOf(watch));
  }

  notifyAll(highWatermark: HighWatermark, lastStableOffset: number): void {
    for (const watch of this.watches.values()) this.notify(watch, highWatermark, lastStableOffset);
  }

  /** There's nothing new to read, but the watchers' cached log start offset is stale. */
  logStartMoved(): void {
    for (const watch of this.watches.values()) this.send(watch, watch.notifiedEnd, 0);
  }

  endAll(errorCode: ErrorCode): void {
    for (const watch of this.watches.values()) this.reject(watch, errorCode);
    this.watches.clear();
  }

  reject(watch: WatchKey, errorCode: ErrorCode): void {
    this.send(watch, -1, 0, errorCode);
  }

  private notify(
    watch: ConsumerWatch,
    highWatermark: HighWatermark,
    lastStableOffset: number,
  ): void {
    const end = watch.readCommitted ? lastStableOffset : highWatermark.offset;
    const isHigher = highWatermark.offset > watch.notifiedHighWatermark;
    watch.notifiedHighWatermark = highWatermark.offset;
    if (end <= watch.notifiedEnd) {
      if (isHigher) this.send(watch, watch.notifiedEnd, 0);
      return;
    }
    const bytesNow = highWatermark.bytesUpTo(end);
    const bytes = bytesNow - watch.notifiedBytes;
    watch.notifiedEnd = end;
    watch.notifiedBytes = bytesNow;
    this.send(watch, end, bytes);
  }

  private send(
    { watcher, readCommitted }: WatchKey,
    fetchableEnd: number,
    bytes: number,
    errorCode: ErrorCode = ErrorCode.NONE,
  ): void {
    const { partition } = this;
    const args = { partition, readCommitted, fetchableEnd, bytes, errorCode };
    this.out.tell(watcher, "partitionReadable", args);
  }
}

function keyOf({ watcher, readCommitted }: WatchKey): string {
  return `${watcher.key} ${readCommitted}`;
}

type LogOffsets = {
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly logStartOffset: number;
};

export function offsetsOf({ log, highWatermark }: Replica): LogOffsets {
  const { logEndOffset, logStartOffset } = log;
  return { logEndOffset, highWatermark: highWatermark.offset, logStartOffset };
}

type Replicator = ActorRef<ReplicatorProtocol>;
type ReplicatorWatch = { readonly watcher: Replicator; notified: LogOffsets };

/** One watch per replicator that sends this log to followers. Most partitions have none. */
class ReplicatorWatches {
  private readonly out: Out;
  private readonly partition: string;
  private watches: readonly ReplicatorWatch[] = [];

  constructor(out: Out, partition: string) {
    this.out = out;
    this.partition = partition;
  }

  get size(): number {
    return this.watches.length;
  }

  /** Notifies the watcher at once, even if it was already watching. */
  add(watcher: Replicator, leaderEpoch: number, offsets: LogOffsets): void {
    this.remove(watcher);
    this.watches = [...this.watches, { watcher, notified: offsets }];
    this.send(watcher, leaderEpoch, offsets);
  }

  remove({ key }: Replicator): void {
    this.watches = this.watches.filter(({ watcher }) => watcher.key !== key);
  }

  notifyAll(leaderEpoch: number, offsets: LogOffsets): void {
    for (const watch of this.watches) {
      const { notified } = watch;
      const isUnchanged =
        notified.logEndOffset === offsets.logEndOffset &&
        notified.highWatermark === offsets.highWatermark &&
        notified.logStartOffset === offsets.logStartOffset;
      if (isUnchanged) continue;
      watch.notified = offsets;
      this.send(watch.watcher, leaderEpoch, offsets);
    }
  }

  endAll(leaderEpoch: number, errorCode: ErrorCode): void {
    for (const { watcher } of this.watches) this.reject(watcher, leaderEpoch, errorCode);
    this.watches = [];
  }

  reject(watcher: Replicator, leaderEpoch: number, errorCode: ErrorCode): void {
    const unknown = { logEndOffset: -1, highWatermark: -1, logStartOffset: -1 };
    this.send(watcher, leaderEpoch, unknown, errorCode);
  }

  private send(
    watcher: Replicator,
    leaderEpoch: number,
    offsets: LogOffsets,
    errorCode: ErrorCode = ErrorCode.NONE,
  ): void {
    const args = { partition: this.partition, leaderEpoch, ...offsets, errorCode };
    this.out.tell(watcher, "logGrown", args);
  }
}
