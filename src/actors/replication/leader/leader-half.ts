// The leader half of a replicator: serves followers on other nodes. This file tracks their streams
// and sessions, and dispatches their messages. subscriptions.ts reads and sends the records.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ArgsOf, ReplicatorOutbox, SendScheduler } from "../events.ts";
import type { KnownBroker } from "../messages.ts";
import type { FollowerMessage, Session } from "../wire.ts";
import { FollowerLink, Subscriptions } from "./subscriptions.ts";

export class LeaderHalf {
  readonly #links = new Map<string, FollowerLink>();
  readonly #subscriptions: Subscriptions;
  #brokers: ReadonlyMap<number, KnownBroker> = new Map();

  constructor(out: ReplicatorOutbox, scheduler: SendScheduler) {
    this.#subscriptions = new Subscriptions(out, scheduler);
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
    this.#subscriptions.removeAll(link);
  }

  /** Applies the stream's backpressure. */
  setFull(nodeId: number, workerIndex: number, isFull: boolean): void {
    const link = this.#links.get(keyOf(nodeId, workerIndex));
    if (link === undefined) return;
    link.setFull(isFull);
    this.#subscriptions.readDue(link);
  }

  brokersKnown(brokers: ReadonlyMap<number, KnownBroker>): void {
    this.#brokers = brokers;
    for (const link of this.#links.values()) this.#checkRegistration(link);
  }

  /**
   * Compares the follower's broker epoch with the committed metadata (KIP-903). A newer follower
   * waits until its registration arrives here. An older one is rejected.
   */
  #checkRegistration(link: FollowerLink): void {
    const registered = this.#brokers.get(link.nodeId)?.brokerEpoch ?? -1;
    link.setRegistered(link.brokerEpoch === registered);
    if (link.brokerEpoch >= registered) this.#subscriptions.readDue(link);
    else this.#subscriptions.endAll(link, ErrorCode.STALE_BROKER_EPOCH);
  }

  // ------------------------------------------------------------ messages from followers

  receive(nodeId: number, workerIndex: number, message: FollowerMessage): void {
    const link = this.#links.get(keyOf(nodeId, workerIndex));
    if (link === undefined || !this.#acceptSession(link, message[1])) return;
    switch (message[0]) {
      case "follow":
        link.setLimits(message[2]);
        for (const item of message[3]) this.#subscriptions.subscribe(link, item);
        return this.#checkRegistration(link);
      case "have":
        for (const item of message[2]) this.#subscriptions.acknowledge(link, item);
        break;
      case "leave":
        for (const sub of message[2]) this.#subscriptions.unsubscribe(link, sub);
    }
    this.#subscriptions.readDue(link);
  }

  /** Returns false for an older session. A newer one drops the link's subscriptions. */
  #acceptSession(link: FollowerLink, session: Session): boolean {
    const [epoch, stream] = session;
    const [knownEpoch, knownStream] = link.session ?? [-1, -1];
    if (epoch === knownEpoch && stream === knownStream) return true;
    if (epoch < knownEpoch || (epoch === knownEpoch && stream < knownStream)) return false;
    this.#subscriptions.removeAll(link);
    link.startSession(session);
    return true;
  }

  /**
   * Ends the link's subscriptions, because the follower's state is unknown after a malformed
   * message.
   */
  receiveMalformed(nodeId: number, workerIndex: number): void {
    const link = this.#links.get(keyOf(nodeId, workerIndex));
    if (link === undefined) return;
    this.#subscriptions.logInvalid(link, "the message is malformed", {});
    this.#subscriptions.endAll(link, ErrorCode.INVALID_REQUEST);
  }

  // ------------------------------------------------------------ events on this node

  onRead(args: ArgsOf<"read">): void {
    this.#subscriptions.onRead(args);
  }

  logGrown(args: ArgsOf<"logGrown">): void {
    this.#subscriptions.logGrown(args);
  }

  workerStarted(workerIndex: number): void {
    this.#subscriptions.endOnWorker(workerIndex);
  }

  sendPending(): void {
    this.#subscriptions.sendRecords();
  }

  marksDue(): void {
    this.#subscriptions.sendMarks();
  }
}

function keyOf(nodeId: number, workerIndex: number): string {
  return `${nodeId}/${workerIndex}`;
}
