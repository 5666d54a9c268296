// A partition of this worker that follows, and the node it follows.

import type { ActorRef } from "../../../runtime/actor.ts";
import type { FollowerReply, PartitionProtocol } from "../../partition/messages.ts";
import { partitionRef } from "../../partition/messages.ts";
import type { FollowArgs } from "../messages.ts";
import type { Source } from "./source.ts";

/** It has been asked for nothing at present. */
export const NO_SUB = 0;

export class Followed {
  readonly id: number;
  readonly ref: ActorRef<PartitionProtocol>;
  readonly topicId: string;
  readonly index: number;
  readonly leaderEpoch: number;
  readonly source: Source;

  /** Where its log stands, as the partition has told last. All before it counts. */
  endOffset: number;
  lastEpoch: number;
  logStartOffset = 0;

  /** The number under which it is followed at present. */
  sub = NO_SUB;
  /** Where the next records have to begin. */
  nextOffset = 0;
  bytesTaken = 0;
  /** Of a batch that is larger than a message. */
  pieces: Uint8Array[] = [];
  /** Calls to the partition that it has not answered yet: only then is it known where its log ends. */
  unanswered = 0;
  /** What the next message to its leader has of it. */
  isFollowDue = false;
  isHaveDue = false;

  /** Since the last records that were appended. */
  failures = 0;
  isPausing = false;
  isOver = false;

  constructor(id: number, source: Source, args: FollowArgs) {
    this.id = id;
    this.source = source;
    this.ref = partitionRef(args.topicId, args.index);
    this.topicId = args.topicId;
    this.index = args.index;
    this.leaderEpoch = args.leaderEpoch;
    this.endOffset = args.endOffset;
    this.lastEpoch = args.lastEpoch;
  }

  standsAt({ endOffset, lastEpoch, logStartOffset }: FollowerReply): void {
    // It does not follow any more, and says so itself.
    if (endOffset < 0) return;
    this.endOffset = endOffset;
    this.lastEpoch = lastEpoch;
    this.logStartOffset = logStartOffset;
  }
}
