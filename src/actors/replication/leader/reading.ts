// Reading for followers: in turn, each as much as it has room for.
//
// A subscription is *due* while there may be something to read for it. One that has everything costs nothing:
// its partition is watched, and says when its log has grown. So a follower of ten thousand partitions costs
// what has changed in them.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { adopt, retain } from "../../../runtime/routine.ts";
import type { ReplicaFetchReply } from "../../partition/messages.ts";
import { endOfRun } from "../batch-run.ts";
import type { ArgsOf, ReplicatorOutbox, SayTurn } from "../events.ts";
import type { FollowerLink } from "./follower-link.ts";
import { Marks } from "./marks.ts";
import { messagesOf } from "./outgoing.ts";
import type { Subscription } from "./subscription.ts";
import type { Subscriptions } from "./subscriptions.ts";

export class Reading {
  readonly marks: Marks;
  readonly #out: ReplicatorOutbox;
  readonly #say: SayTurn;
  readonly #subscriptions: Subscriptions;
  /** Links that records go out to at the end of this run of turns. */
  #toSay: FollowerLink[] = [];

  constructor(out: ReplicatorOutbox, say: SayTurn, subscriptions: Subscriptions) {
    this.#out = out;
    this.#say = say;
    this.#subscriptions = subscriptions;
    this.marks = new Marks(out);
  }

  /** Reads for those that are due, as long as there is room. */
  go(link: FollowerLink): void {
    while (link.mayRead) {
      const subscription = link.due.first;
      if (subscription === undefined) return;
      link.due.delete(subscription);
      const maxBytes = link.roomFor(subscription);
      if (maxBytes > 0) this.#ask(subscription, maxBytes);
      else subscription.isHeld = true;
    }
  }

  #ask(subscription: Subscription, maxBytes: number): void {
    const { id, link, partition, leaderEpoch, nextOffset: offset, lastEpoch } = subscription;
    const { reader } = partition;
    if (reader?.readsFor(subscription, maxBytes) === true) {
      link.asked(subscription, reader.bytesAsked);
      return void reader.sharers.push(subscription);
    }
    partition.reader = subscription;
    link.asked(subscription, maxBytes);
    const args = { brokerId: link.nodeId, leaderEpoch, offset, lastEpoch, maxBytes };
    // No deadline: a read has no answer but its own, however slow the disk is.
    const options = { timeoutMs: Infinity, context: { id }, into: "read" } as const;
    this.#out.ask(partition.ref, "replicaFetch", args, options);
  }

  onRead({ outcome, context: { id } }: ArgsOf<"read">): void {
    const reader = this.#subscriptions.answered(id);
    const { sharers, partition } = reader;
    reader.sharers = [];
    if (partition.reader === reader) partition.reader = undefined;
    for (const { id: sharer } of sharers) this.#subscriptions.answered(sharer);
    const wanting = [reader, ...sharers].filter(({ isOver }) => !isOver);
    if (outcome.ok) this.#hold(outcome.value, wanting.length);
    for (const each of wanting) this.#wasRead(each, outcome);
    for (const { link } of [reader, ...sharers]) this.go(link);
  }

  /** The lane gives the buffer to this worker's disk each time that it has left. */
  #hold({ records, hasMoved }: ReplicaFetchReply, times: number): void {
    if (records.length === 0) return;
    if (hasMoved === true) this.#out.run(adopt(records));
    for (let time = 1; time < times; time++) this.#out.run(retain(records));
  }

  #wasRead(subscription: Subscription, outcome: Outcome<ReplicaFetchReply>): void {
    // It is being opened or removed, or its worker has died.
    if (!outcome.ok) {
      return this.#subscriptions.end(subscription, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    const reply = outcome.value;
    const { sub, partition, nextOffset, lastEpoch } = subscription;
    if (reply.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      const { logStartOffset, logEndOffset } = reply;
      const isBehind = nextOffset < logStartOffset;
      return this.#subscriptions.endWith(
        subscription,
        isBehind ? ["begins", sub, logStartOffset] : ["diverges", sub, lastEpoch, logEndOffset],
      );
    }
    if (reply.errorCode !== ErrorCode.NONE) {
      return this.#subscriptions.end(subscription, reply.errorCode);
    }
    if (reply.divergingEpoch !== null) {
      const { epoch, endOffset } = reply.divergingEpoch;
      return this.#subscriptions.endWith(subscription, ["diverges", sub, epoch, endOffset]);
    }
    partition.logEndOffset = reply.logEndOffset;
    partition.highWatermark = reply.highWatermark;
    partition.logStartOffset = reply.logStartOffset;
    if (!subscription.isConfirmed) this.#confirm(subscription);
    if (reply.records.length > 0) this.#push(subscription, reply.records);
    this.#note(subscription);
  }

  /** Its partition has more records, or another high watermark or log start. */
  hasNews(subscription: Subscription): void {
    this.#note(subscription);
    this.go(subscription.link);
  }

  #note(subscription: Subscription): void {
    const { bytesAsked, isHeld, hasMore, link } = subscription;
    if (!hasMore) return this.marks.note(subscription);
    // An answer is on its way, or the follower's.
    if (bytesAsked === 0 && !isHeld) link.due.add(subscription);
  }

  /** The logs have not parted: it has what it says. */
  #confirm(subscription: Subscription): void {
    subscription.isConfirmed = true;
    this.tellPosition(subscription);
    this.#subscriptions.partitions.watch(subscription.partition, subscription.leaderEpoch);
  }

  tellPosition(subscription: Subscription): void {
    const { link, leaderEpoch, endOffset, logStartOffset } = subscription;
    const { nodeId: brokerId, brokerEpoch } = link;
    const args = { brokerId, brokerEpoch, leaderEpoch, endOffset, logStartOffset };
    this.#out.tell(subscription.partition.ref, "replicaAt", args);
  }

  #push(subscription: Subscription, records: Uint8Array): void {
    const { link, sub, nextOffset: from, partition } = subscription;
    const { highWatermark, logStartOffset } = partition;
    const { endOffset: to, lastEpoch } = endOfRun(records);
    subscription.nextOffset = to;
    subscription.lastEpoch = lastEpoch;
    subscription.toldHighWatermark = highWatermark;
    subscription.toldLogStart = logStartOffset;
    link.sent(subscription, records.length);
    if (link.outgoing.push([sub, from, to, highWatermark, logStartOffset, records, 0]) > 1) return;
    this.#toSay.push(link);
    this.#say.ask();
  }

  /** What this run of turns has brought leaves in as few messages as it fits in. */
  say(): void {
    for (const link of this.#toSay) {
      const items = link.outgoing;
      link.outgoing = [];
      for (const message of messagesOf(items, link.messageBytesMax)) {
        this.#subscriptions.send(link, message);
      }
    }
    this.#toSay = [];
  }
}
