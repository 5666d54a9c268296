// A node that leads partitions which follow here: the stream on which it is spoken with, and what it is to be
// told in the next messages.

import type { FollowerMessage, Limits, Session } from "../conversation.ts";
import { inMessages } from "../conversation.ts";
import type { Followed } from "./followed.ts";
import { NO_SUB } from "./followed.ts";

export class Source {
  readonly nodeId: number;
  readonly followed = new Set<Followed>();
  /** The worker that serves us there; undefined: there is no stream. */
  workerIndex: number | undefined;
  session: Session | undefined;
  hasComplained = false;
  /** Received, and not dealt with by the partitions. */
  bytesPending = 0;

  #follows: Followed[] = [];
  #haves: Followed[] = [];
  #leaves: number[] = [];

  constructor(nodeId: number) {
    this.nodeId = nodeId;
  }

  /** Nothing that was meant for the stream before is said on this one. */
  begin(workerIndex: number | undefined, session: Session | undefined): void {
    this.workerIndex = workerIndex;
    this.session = session;
    this.hasComplained = false;
    this.#leaves = [];
    this.#takeFollows();
    this.#takeHaves();
  }

  follow(followed: Followed): void {
    if (!followed.isFollowDue) this.#follows.push(followed);
    followed.isFollowDue = true;
  }

  have(followed: Followed): void {
    if (!followed.isHaveDue) this.#haves.push(followed);
    followed.isHaveDue = true;
  }

  leave(sub: number): void {
    this.#leaves.push(sub);
  }

  /** All that there is to be said. What has ended meanwhile is left out. */
  *takeMessages(limits: Limits): Generator<FollowerMessage> {
    const { session } = this;
    const leaves = this.#leaves;
    this.#leaves = [];
    const haves = this.#takeHaves().filter(isFollowedStill);
    const follows = this.#takeFollows().filter(isFollowedStill);
    if (session === undefined) return;
    for (const some of inMessages(leaves)) yield ["leave", session, some];
    for (const some of inMessages(haves)) yield ["have", session, some.map(haveOf)];
    for (const some of inMessages(follows)) yield ["follow", session, limits, some.map(followOf)];
  }

  #takeFollows(): readonly Followed[] {
    const follows = this.#follows;
    this.#follows = [];
    for (const each of follows) each.isFollowDue = false;
    return follows;
  }

  #takeHaves(): readonly Followed[] {
    const haves = this.#haves;
    this.#haves = [];
    for (const each of haves) each.isHaveDue = false;
    return haves;
  }
}

function isFollowedStill({ sub }: Followed): boolean {
  return sub !== NO_SUB;
}

function haveOf(followed: Followed) {
  const { sub, endOffset, logStartOffset, bytesTaken } = followed;
  return [sub, endOffset, logStartOffset, bytesTaken] as const;
}

function followOf(followed: Followed) {
  const { sub, topicId, index, leaderEpoch, endOffset, lastEpoch, logStartOffset } = followed;
  return [sub, topicId, index, leaderEpoch, endOffset, lastEpoch, logStartOffset] as const;
}
