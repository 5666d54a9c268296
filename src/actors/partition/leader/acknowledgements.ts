// When a producer is answered. Three points (`acks`):
//
//   0   the batch is written
//   1   it counts on the leader, by the topic's flush policy
//   -1  it lies below the high watermark: all that are in sync have it
//
// Without followers the last two are one.
//
// Whoever waits for others has its request in memory until it is answered. So followers are sent their batches from
// there (`recordsFrom`), and the log's file is read for those alone that are behind.
//
// Hot.

import type { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Environment, Outbox, Protocol, ReplyTo } from "../../../runtime/actor.ts";
import { baseOffsetOf } from "../../../../protocol/src/kafka/record-batch.ts";
import type { HighWatermark } from "../high-watermark.ts";
import type { ProduceReply } from "../messages.ts";
import { produceRefusal } from "../refusals.ts";

export type Waiting = {
  /** The offset after the batch's last record. */
  readonly end: number;
  readonly replyTo: ReplyTo<ProduceReply>;
  readonly reply: ProduceReply;
  /** Left out: it is there already, or was sent by another worker. */
  readonly records?: Uint8Array | undefined;
};

const REQUEST_BYTES_MAX = 64 * 1024 * 1024;

/** What the partitions of a worker may keep of requests, whoever has given up waiting for their answers. */
export class RequestMemory {
  static readonly #ofWorkers = new WeakMap<Environment, RequestMemory>();
  #bytesLeft = REQUEST_BYTES_MAX;

  static of(environment: Environment): RequestMemory {
    const known = this.#ofWorkers.get(environment) ?? new RequestMemory();
    this.#ofWorkers.set(environment, known);
    return known;
  }

  /** What was taken: all or nothing. */
  take(bytes: number): number {
    if (bytes > this.#bytesLeft) return 0;
    this.#bytesLeft -= bytes;
    return bytes;
  }

  giveBack(bytes: number): void {
    this.#bytesLeft += bytes;
  }
}

/** Followers that keep up ask for one of the last batches. */
const LOOKED_AT_MAX = 16;
/** Smaller ones are better read from the file, many at once, unless there is only one. */
const WORTH_A_MESSAGE_BYTES = 64 * 1024;

/** A batch above the high watermark; without `replyTo` nobody waits for it to get below. */
type Written = {
  end: number;
  /** 0 for a duplicate of a batch that is there already. */
  bytes: number;
  readonly replyTo: ReplyTo<ProduceReply> | undefined;
  readonly reply: ProduceReply | undefined;
  readonly records: Uint8Array | undefined;
  readonly requestBytes: number;
  /** To followers, who may not have taken all of it yet. */
  isSent: boolean;
};

export class Acknowledgements {
  /** In the order written. */
  #written: Written[] = [];
  /** `acks=1` where there are followers. */
  #ownCopy: Waiting[] = [];
  readonly #out: Pick<Outbox<Protocol>, "reply">;
  readonly #memory: RequestMemory;

  constructor(out: Pick<Outbox<Protocol>, "reply">, memory: RequestMemory) {
    this.#out = out;
    this.#memory = memory;
  }

  /** It is answered when it lies below the high watermark. */
  forAll({ end, replyTo, reply, records }: Waiting, bytes: number): void {
    // A batch keeps its whole request in memory.
    const requestBytes = records === undefined ? 0 : this.#memory.take(records.buffer.byteLength);
    const kept = requestBytes === 0 ? undefined : records;
    this.#written.push({ end, bytes, replyTo, reply, records: kept, requestBytes, isSent: false });
  }

  /**
   * The batch that begins there, if it is in memory, for followers that are all in sync: when its producer is answered
   * they have it.
   */
  recordsFrom(offset: number): Uint8Array | undefined {
    const written = this.#written;
    const last = written.length - 1;
    for (let at = last; at >= 0 && at > last - LOOKED_AT_MAX; at--) {
      const batch = written[at]!;
      const { records } = batch;
      if (records === undefined || baseOffsetOf(records) !== offset) continue;
      if (at < last && records.length < WORTH_A_MESSAGE_BYTES) return undefined;
      batch.isSent = true;
      return records;
    }
    return undefined;
  }

  /** `allHaveIt`: every follower does, so that nobody is being sent it any more. */
  #answer(
    { replyTo, requestBytes, isSent }: Written,
    reply: ProduceReply,
    allHaveIt: boolean,
  ): void {
    this.#memory.giveBack(requestBytes);
    if (replyTo === undefined) return;
    this.#out.reply(replyTo, isSent && !allHaveIt ? { ...reply, isBeingSent: true } : reply);
  }

  /** It is answered when it counts here. */
  forOwnCopy(batch: Waiting, bytes: number): void {
    this.#ownCopy.push(batch);
    this.forNobody(batch.end, bytes);
  }

  /** Nobody waits for it, and so it takes no more room than the one before. */
  forNobody(end: number, bytes: number): void {
    const last = this.#written.at(-1);
    if (last !== undefined && last.replyTo === undefined) {
      last.end = Math.max(last.end, end);
      last.bytes += bytes;
    } else this.#written.push({ end, bytes, ...forNobody });
  }

  /** What is here up to `end` counts. */
  ownCopyUpTo(end: number): void {
    for (let batch = this.#ownCopy[0]; batch !== undefined; batch = this.#ownCopy[0]) {
      if (batch.end > end) return;
      this.#ownCopy.shift();
      this.#out.reply(batch.replyTo, batch.reply);
    }
  }

  /** Everybody who is in sync has what lies before `end`. True when the high watermark has moved. */
  allUpTo(end: number, highWatermark: HighWatermark, areAllInSync: boolean): boolean {
    let moved = false;
    for (let batch = this.#written[0]; batch !== undefined; batch = this.#written[0]) {
      if (batch.end > end) {
        // Several batches may have become one, and so may all that the log had when we began to lead.
        if (!highWatermark.advance(end, batch.bytes)) return moved;
        batch.bytes = 0;
        return true;
      }
      this.#written.shift();
      moved = highWatermark.advance(batch.end, batch.bytes) || moved;
      if (batch.reply !== undefined) this.#answer(batch, batch.reply, areAllInSync);
    }
    return moved;
  }

  /** Whoever waits for others: there are too few of them. */
  refuseAll(errorCode: ErrorCode): void {
    const waiting = this.#written;
    this.#written = [];
    for (const batch of waiting) {
      this.forNobody(batch.end, batch.bytes);
      this.#answer(batch, produceRefusal(errorCode), false);
    }
  }

  /** Rejects every waiting producer. Their batches stay in the log, and may still become visible. */
  refuseWriters(errorCode: ErrorCode): void {
    for (const { replyTo } of this.#ownCopy) this.#out.reply(replyTo, produceRefusal(errorCode));
    this.#ownCopy = [];
    this.refuseAll(errorCode);
  }

  /** The same, when the partition stops leading. */
  refuseEverybody(errorCode: ErrorCode): void {
    this.refuseWriters(errorCode);
    this.#written = [];
  }
}

const forNobody = {
  replyTo: undefined,
  reply: undefined,
  records: undefined,
  requestBytes: 0,
  isSent: false,
} as const;
