// What a follower's replicator has asked for: a partition in one epoch, from one offset on. And what is known
// of that partition here, for all who follow it.

import type { Linked } from "../../../base/linked-list.ts";
import type { ActorRef } from "../../../runtime/actor.ts";
import type { PartitionProtocol } from "../../partition/messages.ts";
import type { FollowerLink } from "./follower-link.ts";

/** A partition of this node, on whichever worker, that somebody follows. */
export type LedPartition = {
  readonly ref: ActorRef<PartitionProtocol>;
  /** In which it is watched; -1: it is not. */
  watchedEpoch: number;
  /** As it has told last. */
  logEndOffset: number;
  highWatermark: number;
  logStartOffset: number;
  readonly followers: Set<Subscription>;
  /** Whose read is under way, the latest of them. */
  reader: Subscription | undefined;
};

export class Subscription implements Linked<Subscription> {
  before: Subscription | undefined = undefined;
  after: Subscription | undefined = undefined;
  /** In its link's list of those that are due. */
  isLinked = false;

  /** Of this replicator; `sub` is the follower's. */
  readonly id: number;
  readonly sub: number;
  readonly link: FollowerLink;
  readonly partition: LedPartition;
  readonly leaderEpoch: number;

  /** Up to where the follower has it. */
  endOffset: number;
  logStartOffset: number;
  /** From where it is read next, and the epoch of what was sent last. */
  nextOffset: number;
  lastEpoch: number;

  /** What a read under way may bring; 0: there is none. */
  bytesAsked = 0;
  /** Those who want the very same, and get it when the read is answered. */
  sharers: Subscription[] = [];
  /** Whoever answers a read of it finds it gone. */
  isOver = false;
  /** The logs have not parted: the follower has what it says. */
  isConfirmed = false;
  /** It has taken its part of the link's room, and goes on when its follower has dealt with some. */
  isHeld = false;
  bytesSent = 0;
  bytesTaken = 0;

  toldHighWatermark = -1;
  toldLogStart = -1;
  isMarkDue = false;

  constructor(
    id: number,
    sub: number,
    link: FollowerLink,
    partition: LedPartition,
    from: Pick<Subscription, "leaderEpoch" | "endOffset" | "lastEpoch" | "logStartOffset">,
  ) {
    this.id = id;
    this.sub = sub;
    this.link = link;
    this.partition = partition;
    this.leaderEpoch = from.leaderEpoch;
    this.endOffset = from.endOffset;
    this.nextOffset = from.endOffset;
    this.lastEpoch = from.lastEpoch;
    this.logStartOffset = from.logStartOffset;
  }

  get bytesInFlight(): number {
    return this.bytesSent - this.bytesTaken;
  }

  /** Whether what it reads is what the other would read: followers mostly go side by side. */
  readsFor(other: Subscription, maxBytes: number): boolean {
    return (
      this.isConfirmed &&
      other.isConfirmed &&
      this.nextOffset === other.nextOffset &&
      this.lastEpoch === other.lastEpoch &&
      this.leaderEpoch === other.leaderEpoch &&
      this.bytesAsked <= maxBytes
    );
  }

  get hasMore(): boolean {
    return !this.isConfirmed || this.nextOffset < this.partition.logEndOffset;
  }

  get knowsMarks(): boolean {
    const { highWatermark, logStartOffset } = this.partition;
    return this.toldHighWatermark === highWatermark && this.toldLogStart === logStartOffset;
  }
}
