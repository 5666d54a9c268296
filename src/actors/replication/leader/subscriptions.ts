// All subscriptions that this replicator serves: how each comes to be, and how it ends.

import { assert } from "../../../../protocol/src/base/assert.ts";
import type { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { FollowItem, LeaderMessage } from "../conversation.ts";
import { CHANNEL } from "../conversation.ts";
import type { ReplicatorOutbox } from "../events.ts";
import type { FollowerLink } from "./follower-link.ts";
import { LedPartitions } from "./led-partitions.ts";
import { Subscription } from "./subscription.ts";

export class Subscriptions {
  readonly partitions: LedPartitions;
  readonly #out: ReplicatorOutbox;
  readonly #byId = new Map<number, Subscription>();
  #ids = 0;

  constructor(out: ReplicatorOutbox) {
    this.#out = out;
    this.partitions = new LedPartitions(out);
  }

  /** Its link follows the partition anew, if it has before. */
  add(link: FollowerLink, item: FollowItem): Subscription {
    const [sub, topicId, index, leaderEpoch, endOffset, lastEpoch, logStartOffset] = item;
    const partition = this.partitions.get(topicId, index);
    const from = { leaderEpoch, endOffset, lastEpoch, logStartOffset };
    const subscription = new Subscription(++this.#ids, sub, link, partition, from);
    const doubled = link.subscriptions.get(sub);
    partition.followers.add(subscription);
    for (const other of partition.followers) {
      if (other !== subscription && other.link === link) this.forget(other);
    }
    if (doubled !== undefined) this.forget(doubled);
    this.#byId.set(subscription.id, subscription);
    link.subscriptions.set(sub, subscription);
    link.due.add(subscription);
    return subscription;
  }

  /** A read of it is answered; it may be over by then. */
  answered(id: number): Subscription {
    const subscription = this.#byId.get(id);
    assert(subscription !== undefined, `nothing was read for subscription ${id}`);
    subscription.link.answered(subscription);
    if (subscription.isOver) this.#byId.delete(id);
    return subscription;
  }

  forget(subscription: Subscription): void {
    if (subscription.isOver) return;
    subscription.isOver = true;
    subscription.link.remove(subscription);
    this.partitions.left(subscription.partition, subscription);
    if (subscription.bytesAsked === 0) this.#byId.delete(subscription.id);
  }

  /** The follower hears why, and may follow anew. */
  end(subscription: Subscription, errorCode: ErrorCode): void {
    this.endWith(subscription, ["ended", subscription.sub, errorCode]);
  }

  endWith(subscription: Subscription, message: LeaderMessage): void {
    this.forget(subscription);
    this.send(subscription.link, message);
  }

  send({ nodeId, workerIndex }: FollowerLink, message: LeaderMessage): void {
    const to = { nodeId, workerIndex, channel: CHANNEL } as const;
    this.#out.peer({ do: "send", lane: "bulk", ...to, message });
  }
}
