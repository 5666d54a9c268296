// Standing watches on partitions, seen from the front door: one on a partition for all fetches of this
// worker that wait for it. A partition with nothing new then costs no message at all, neither a read nor a
// watch, however many clients ask, and however often; with news it costs one. A watch that is told while
// no fetch is parked is taken off, for a partition that is read all the time needs none.
//
// A watch ends with the partition's actor. One that is closed or removed says so; one whose worker has
// died cannot, so a watch on another worker counts for some seconds only and is then set again. Those of
// our own worker end when we do.

import { Slots } from "../../../base/slots.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Outbox } from "../../../runtime/actor.ts";
import type { FetchReply } from "../../partition/messages.ts";
import { placePartition } from "../../partition/messages.ts";
import type { FrontDoorProtocol } from "../messages.ts";
import type { FetchPartition, FetchSource } from "./fetch-partition.ts";
import type { FetchSet } from "./fetch-set.ts";
import { noRecords } from "./read-waves.ts";

type Readable = FrontDoorProtocol["partitionReadable"]["args"];
type Out = Pick<Outbox<FrontDoorProtocol>, "tell" | "self" | "workerIndex" | "workerCount">;

/** How long records may stay unnoticed after another worker has died, at worst. */
const REMOTE_TRUST_MS = 5000;

type Waiting = { readonly partition: FetchPartition; readonly set: FetchSet };

export type PartitionWatch = {
  readonly source: FetchSource;
  /** Up to where the partition has told us, or was asked not to. */
  toldEnd: number;
  /** Until when it counts without being set again (monotonic). */
  trustedUntilMs: number;
  /** What the partition says to everybody who stands at `toldEnd`, once somebody has heard of it. */
  answerAtEnd: FetchReply | undefined;
  /** Those who are to hear of more, and with which set. All have seen as much as `toldEnd`, or more. */
  readonly waiting: Slots<Waiting>;
};

export class FetchWatches {
  readonly #out: Out;
  readonly #watches = new Map<string, PartitionWatch>();

  constructor(out: Out) {
    this.#out = out;
  }

  get size(): number {
    return this.#watches.size;
  }

  /** What a read would bring, if that is nothing and we would have heard of more. */
  answerAtEnd({ source, position }: FetchPartition, nowMs: number): FetchReply | undefined {
    const watch = this.#watches.get(keyOf(source!.ref.key, source!.readCommitted));
    const isAtEnd = watch?.toldEnd === position.fetchOffset && nowMs < watch.trustedUntilMs;
    return isAtEnd ? watch.answerAtEnd : undefined;
  }

  /** The partition has said so, to one who had read up to `visibleEnd` then. */
  noteAnswer({ source, fetchableEnd }: FetchPartition, reply: FetchReply): void {
    const watch = this.#watches.get(keyOf(source!.ref.key, source!.readCommitted));
    if (fetchableEnd < 0 || watch?.toldEnd !== fetchableEnd || watch.answerAtEnd !== undefined)
      return;
    watch.answerAtEnd = reply.records.length === 0 ? reply : { ...reply, records: noRecords };
  }

  /** From now on the set hears when more can be read of it than up to its `visibleEnd`. */
  join(partition: FetchPartition, set: FetchSet, nowMs: number): void {
    partition.leaveWatch();
    const { fetchableEnd } = partition;
    const watch = this.#watchOn(partition.source!);
    if (fetchableEnd < watch.toldEnd || nowMs >= watch.trustedUntilMs) {
      this.#set(watch, Math.min(fetchableEnd, watch.toldEnd), nowMs);
    }
    partition.watchSlot = watch.waiting.put({ partition, set });
    partition.watch = watch;
  }

  /** Sets watches on other workers again that have stood for long. */
  renew(set: FetchSet, nowMs: number): void {
    if (nowMs < set.watchedUntilMs) return;
    set.watchedUntilMs = nowMs + REMOTE_TRUST_MS;
    for (const partition of set.partitions.values()) {
      if (!set.isDue(partition)) this.join(partition, set, nowMs);
    }
  }

  onReadable({ partition, readCommitted, fetchableEnd, bytes, errorCode }: Readable): void {
    const key = keyOf(partition, readCommitted);
    const watch = this.#watches.get(key);
    // One that was taken off a moment ago may still be heard of.
    if (watch === undefined) return;
    if (errorCode !== ErrorCode.NONE) {
      // The partition has dropped the watch by itself; reading it will tell the clients why.
      this.#watches.delete(key);
      for (const { partition: each, set } of watch.waiting.all()) {
        set.due.add(each);
        set.parked?.answerNow();
      }
      return;
    }
    // It may have been told before the watch was set anew, further on.
    watch.toldEnd = Math.max(watch.toldEnd, fetchableEnd);
    watch.answerAtEnd = undefined;
    for (const { partition: each, set } of watch.waiting.all()) {
      const { parked } = set;
      if (parked === undefined) {
        // The next fetch looks at it, or is told again when it parks.
        set.due.add(each);
        each.leaveWatch();
      } else if (fetchableEnd > each.fetchableEnd) {
        set.due.add(each);
        each.fetchableEnd = fetchableEnd;
        parked.readable(Math.min(bytes, each.position.maxBytes));
      } else if (bytes === 0) {
        // The log begins elsewhere, or has more behind an open transaction: the answer is to tell that.
        set.due.add(each);
      }
    }
    if (watch.waiting.size > 0) return;
    this.#watches.delete(key);
    this.#out.tell(watch.source.ref, "unwatch", { watcher: this.#out.self, readCommitted });
  }

  #watchOn(source: FetchSource): PartitionWatch {
    const key = keyOf(source.ref.key, source.readCommitted);
    let watch = this.#watches.get(key);
    if (watch === undefined) {
      const unset = { toldEnd: Infinity, trustedUntilMs: -Infinity, answerAtEnd: undefined };
      watch = { source, ...unset, waiting: new Slots() };
      this.#watches.set(key, watch);
    }
    return watch;
  }

  /** Never moves it forwards: those who wait may not have heard yet of what they would then not be told. */
  #set(watch: PartitionWatch, afterOffset: number, nowMs: number): void {
    const { ref, readCommitted } = watch.source;
    const { self: watcher, workerIndex, workerCount } = this.#out;
    const isOurs = placePartition(ref.key, workerCount) === workerIndex;
    watch.toldEnd = afterOffset;
    watch.answerAtEnd = undefined;
    watch.trustedUntilMs = isOurs ? Infinity : nowMs + REMOTE_TRUST_MS;
    this.#out.tell(ref, "watch", { watcher, readCommitted, afterOffset });
  }
}

function keyOf(partition: string, readCommitted: boolean): string {
  return readCommitted ? `${partition} committed` : partition;
}
