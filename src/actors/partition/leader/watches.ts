// Standing watches: one of each front door for all its parked fetches, or two where isolation levels
// differ. A watcher is told once each time there is more to read than it was told last. What becomes
// visible during one run of the worker is told in one message: the first advance asks for a turn of its own
// (`watchesDue`), and by then others may have joined it.
//
// No wake-up is lost: a watch that arrives late is told at once, and what a watcher was told last is
// kept here, not guessed from what it may have read.
//
// Who reads what is committed is also told when there is more behind an open transaction. That is nothing to read,
// and nobody wakes for it: his next answer has the high watermark as it is.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Outbox, Protocol } from "../../../runtime/actor.ts";
import type { PartitionProtocol } from "../messages.ts";
import type { HighWatermark } from "../high-watermark.ts";

type WatchArgs = PartitionProtocol["watch"]["args"];
type Standing = Pick<WatchArgs, "watcher" | "readCommitted">;

type Watch = {
  readonly watcher: WatchArgs["watcher"];
  readonly readCommitted: boolean;
  toldEnd: number;
  toldHighWatermark: number;
  toldBytes: number;
};

type Out = Pick<Outbox<Protocol>, "tell">;

export class Watches {
  private readonly out: Out;
  private readonly partition: string;
  private readonly watches = new Map<string, Watch>();

  constructor(out: Out, partition: string) {
    this.out = out;
    this.partition = partition;
  }

  get size(): number {
    return this.watches.size;
  }

  /** One that stands already is moved to `afterOffset`. */
  add(
    { watcher, readCommitted, afterOffset }: WatchArgs,
    highWatermark: HighWatermark,
    lastStableOffset: number,
  ): void {
    const toldBytes = highWatermark.bytesAt(afterOffset);
    const told = { toldEnd: afterOffset, toldHighWatermark: afterOffset, toldBytes };
    const watch = { watcher, readCommitted, ...told };
    this.watches.set(keyOf(watch), watch);
    const end = readCommitted ? lastStableOffset : highWatermark.offset;
    // A crash of this worker has taken what the watcher has read: it had better ask.
    if (end < afterOffset) this.report(watch, end, 0);
    else this.tell(watch, highWatermark, lastStableOffset);
  }

  remove(watch: Standing): void {
    this.watches.delete(keyOf(watch));
  }

  /** Tells everybody who has not heard yet how far he may read. */
  tellAll(highWatermark: HighWatermark, lastStableOffset: number): void {
    for (const watch of this.watches.values()) this.tell(watch, highWatermark, lastStableOffset);
  }

  /** There is no more to read, but what watchers know of the partition is out of date. */
  logStartMoved(): void {
    for (const watch of this.watches.values()) this.report(watch, watch.toldEnd, 0);
  }

  /** The partition serves nobody any more. */
  endAll(errorCode: ErrorCode): void {
    for (const watch of this.watches.values()) this.refuse(watch, errorCode);
    this.watches.clear();
  }

  refuse(watch: Standing, errorCode: ErrorCode): void {
    this.report(watch, -1, 0, errorCode);
  }

  private tell(watch: Watch, highWatermark: HighWatermark, lastStableOffset: number): void {
    const end = watch.readCommitted ? lastStableOffset : highWatermark.offset;
    const isHigher = highWatermark.offset > watch.toldHighWatermark;
    watch.toldHighWatermark = highWatermark.offset;
    if (end <= watch.toldEnd) {
      if (isHigher) this.report(watch, watch.toldEnd, 0);
      return;
    }
    const bytesNow = highWatermark.bytesUpTo(end);
    const bytes = bytesNow - watch.toldBytes;
    watch.toldEnd = end;
    watch.toldBytes = bytesNow;
    this.report(watch, end, bytes);
  }

  private report(
    { watcher, readCommitted }: Standing,
    fetchableEnd: number,
    bytes: number,
    errorCode: ErrorCode = ErrorCode.NONE,
  ): void {
    const { partition } = this;
    const args = { partition, readCommitted, fetchableEnd, bytes, errorCode };
    this.out.tell(watcher, "partitionReadable", args);
  }
}

function keyOf({ watcher, readCommitted }: Standing): string {
  return `${watcher.key} ${readCommitted}`;
}
