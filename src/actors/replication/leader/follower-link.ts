// One stream on which a follower's replicator is served: who is due, how much may still be sent, and what goes
// out in the next message.
//
// What was sent and not dealt with has a bound, so that a follower on a slow disk needs bounded memory. No
// partition may have more of it than half of what is left: however many stand still, room remains for the
// others (dynamic thresholds, Choudhury and Hahne 1998).

import { LinkedList } from "../../../base/linked-list.ts";
import type { Limits, RecordsItem, Session } from "../conversation.ts";
import type { Subscription } from "./subscription.ts";

/** With less room than this part of all nobody is read: the reads would be many and small. */
const ROOM_PART_MIN = 1 / 512;

export class FollowerLink {
  readonly nodeId: number;
  readonly workerIndex: number;
  session: Session | undefined;
  #limits: Limits = [0, 0, 0];
  /** By the follower's number. */
  readonly subscriptions = new Map<number, Subscription>();
  readonly due = new LinkedList<Subscription>();
  #bytesInFlight = 0;
  /** What reads under way may bring. */
  #bytesAsked = 0;
  /** The lane asks for patience. */
  isFull = false;
  /** The committed metadata has the follower's run of its node. */
  isKnown = false;
  hasComplained = false;
  outgoing: RecordsItem[] = [];

  constructor(nodeId: number, workerIndex: number) {
    this.nodeId = nodeId;
    this.workerIndex = workerIndex;
  }

  get brokerEpoch(): number {
    return this.session?.[0] ?? -1;
  }

  get messageBytesMax(): number {
    return this.#limits[1];
  }

  set limits(limits: Limits) {
    this.#limits = limits;
  }

  /** Of one partition, at present; at least 1 for one that has nothing in flight. */
  roomFor(subscription: Subscription): number {
    const [partitionBytes] = this.#limits;
    const { bytesInFlight } = subscription;
    const part = Math.floor(this.#room / 2) - bytesInFlight;
    return Math.min(Math.max(partitionBytes, 1), Math.max(part, bytesInFlight === 0 ? 1 : 0));
  }

  get mayRead(): boolean {
    const isEmpty = this.#bytesInFlight + this.#bytesAsked === 0;
    const hasRoom = isEmpty || this.#room > this.#limits[2] * ROOM_PART_MIN;
    return this.isKnown && !this.isFull && hasRoom;
  }

  get #room(): number {
    return this.#limits[2] - this.#bytesInFlight - this.#bytesAsked;
  }

  asked(subscription: Subscription, bytes: number): void {
    subscription.bytesAsked = bytes;
    this.#bytesAsked += bytes;
  }

  answered(subscription: Subscription): void {
    this.#bytesAsked -= subscription.bytesAsked;
    subscription.bytesAsked = 0;
  }

  sent(subscription: Subscription, bytes: number): void {
    subscription.bytesSent += bytes;
    this.#bytesInFlight += bytes;
  }

  taken(subscription: Subscription, bytesTaken: number): void {
    this.#bytesInFlight -= bytesTaken - subscription.bytesTaken;
    subscription.bytesTaken = bytesTaken;
  }

  remove(subscription: Subscription): void {
    this.taken(subscription, subscription.bytesSent);
    this.subscriptions.delete(subscription.sub);
    this.due.delete(subscription);
  }
}
