// The leader's half: serves followers on other nodes. What they lack is read from the partitions of this node
// (reading.ts) and pushed, as long as they have room for it.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { FollowerMessage, FollowItem, HaveItem, Limits, Session } from "../conversation.ts";
import type { ArgsOf, ReplicatorOutbox, SayTurn } from "../events.ts";
import type { KnownBroker } from "../messages.ts";
import { FollowerLink } from "./follower-link.ts";
import { Reading } from "./reading.ts";
import { Subscriptions } from "./subscriptions.ts";

/** Of one stream; no node has as many partitions. */
const SUBSCRIPTIONS_MAX = 200_000;

export class LeaderHalf {
  readonly #out: ReplicatorOutbox;
  readonly #links = new Map<string, FollowerLink>();
  readonly #subscriptions: Subscriptions;
  readonly #reading: Reading;
  /** As the committed metadata has them. */
  #brokers: ReadonlyMap<number, KnownBroker> = new Map();

  constructor(out: ReplicatorOutbox, say: SayTurn) {
    this.#out = out;
    this.#subscriptions = new Subscriptions(out);
    this.#reading = new Reading(out, say, this.#subscriptions);
  }

  // ------------------------------------------------------------ streams

  opened(nodeId: number, workerIndex: number): void {
    this.closed(nodeId, workerIndex);
    this.#links.set(keyOf(nodeId, workerIndex), new FollowerLink(nodeId, workerIndex));
  }

  closed(nodeId: number, workerIndex: number): void {
    const key = keyOf(nodeId, workerIndex);
    const link = this.#links.get(key);
    if (link === undefined) return;
    this.#links.delete(key);
    this.#forgetAll(link);
  }

  /** Whether the lane asks for patience. */
  full(nodeId: number, workerIndex: number, isFull: boolean): void {
    const link = this.#links.get(keyOf(nodeId, workerIndex));
    if (link === undefined) return;
    link.isFull = isFull;
    this.#reading.go(link);
  }

  brokersKnown(brokers: ReadonlyMap<number, KnownBroker>): void {
    this.#brokers = brokers;
    for (const link of this.#links.values()) this.#recognize(link);
  }

  /**
   * KIP-903: whoever follows is known by its registration. Of one that is not committed here yet nothing is
   * read; one that has been replaced is served no more.
   */
  #recognize(link: FollowerLink): void {
    const registered = this.#brokers.get(link.nodeId)?.brokerEpoch ?? -1;
    link.isKnown = link.brokerEpoch === registered;
    if (link.brokerEpoch >= registered) return this.#reading.go(link);
    for (const each of [...link.subscriptions.values()]) {
      this.#subscriptions.end(each, ErrorCode.STALE_BROKER_EPOCH);
    }
  }

  #forgetAll(link: FollowerLink): void {
    link.outgoing = [];
    for (const each of [...link.subscriptions.values()]) this.#subscriptions.forget(each);
  }

  // ------------------------------------------------------------ what followers say

  heard(nodeId: number, workerIndex: number, message: FollowerMessage): void {
    const link = this.#links.get(keyOf(nodeId, workerIndex));
    if (link === undefined || !this.#isOfSession(link, message[1])) return;
    switch (message[0]) {
      case "follow":
        return this.#follow(link, message[2], message[3]);
      case "have":
        for (const item of message[2]) this.#have(link, item);
        break;
      case "leave":
        for (const sub of message[2]) {
          const subscription = link.subscriptions.get(sub);
          if (subscription !== undefined) this.#subscriptions.forget(subscription);
        }
    }
    this.#reading.go(link);
  }

  /** A later session ends what was followed before; of an earlier one nothing counts any more. */
  #isOfSession(link: FollowerLink, session: Session): boolean {
    const [epoch, stream] = session;
    const [knownEpoch, knownStream] = link.session ?? [-1, -1];
    if (epoch === knownEpoch && stream === knownStream) return true;
    if (epoch < knownEpoch || (epoch === knownEpoch && stream < knownStream)) return false;
    this.#forgetAll(link);
    link.session = session;
    return true;
  }

  #follow(link: FollowerLink, limits: Limits, items: readonly FollowItem[]): void {
    link.limits = limits;
    for (const item of items) {
      const subscription = this.#subscriptions.add(link, item);
      if (link.subscriptions.size <= SUBSCRIPTIONS_MAX) continue;
      this.#complain(link, "it follows more partitions than a node has", {});
      this.#subscriptions.end(subscription, ErrorCode.INVALID_REQUEST);
    }
    this.#recognize(link);
  }

  #have(link: FollowerLink, [sub, endOffset, logStartOffset, bytesTaken]: HaveItem): void {
    const subscription = link.subscriptions.get(sub);
    // It had ended when this was said.
    if (subscription === undefined) return;
    const isPossible =
      endOffset >= subscription.endOffset &&
      endOffset <= subscription.nextOffset &&
      bytesTaken >= subscription.bytesTaken &&
      bytesTaken <= subscription.bytesSent;
    if (!isPossible) {
      const { nextOffset: sentUpTo, partition } = subscription;
      const fields = { partition: partition.ref.key, endOffset, sentUpTo };
      this.#complain(link, "it says that it has what it was not sent", fields);
      return this.#subscriptions.end(subscription, ErrorCode.INVALID_REQUEST);
    }
    link.taken(subscription, bytesTaken);
    subscription.endOffset = endOffset;
    subscription.logStartOffset = logStartOffset;
    this.#reading.tellPosition(subscription);
    if (!subscription.isHeld) return;
    subscription.isHeld = false;
    link.due.add(subscription);
  }

  /** Once for a stream: whoever is wrong once is wrong often. */
  #complain(link: FollowerLink, why: string, fields: Readonly<Record<string, unknown>>): void {
    if (link.hasComplained) return;
    link.hasComplained = true;
    this.#out.log("error", "follower on another node is not served: invalid message", {
      peer: link.nodeId,
      why,
      ...fields,
    });
  }

  /** What it said makes no sense, so nobody can say what it has. */
  invalid(nodeId: number, workerIndex: number): void {
    const link = this.#links.get(keyOf(nodeId, workerIndex));
    if (link === undefined) return;
    this.#complain(link, "it cannot be read", {});
    for (const each of [...link.subscriptions.values()]) {
      this.#subscriptions.end(each, ErrorCode.INVALID_REQUEST);
    }
  }

  // ------------------------------------------------------------ what partitions say

  onRead(args: ArgsOf<"read">): void {
    this.#reading.onRead(args);
  }

  logGrown(args: ArgsOf<"logGrown">): void {
    for (const each of this.#subscriptions.partitions.grown(args)) {
      if (args.errorCode === ErrorCode.NONE) this.#reading.hasNews(each);
      else if (each.leaderEpoch <= args.leaderEpoch) this.#subscriptions.end(each, args.errorCode);
    }
  }

  workerStarted(workerIndex: number): void {
    for (const each of this.#subscriptions.partitions.on(workerIndex)) {
      this.#subscriptions.end(each, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
  }

  // ------------------------------------------------------------ saying

  say(): void {
    this.#reading.say();
  }

  marksDue(): void {
    this.#reading.marks.take((link, message) => this.#subscriptions.send(link, message));
  }
}

function keyOf(nodeId: number, workerIndex: number): string {
  return `${nodeId}/${workerIndex}`;
}
