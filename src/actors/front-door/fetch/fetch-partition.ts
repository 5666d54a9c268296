// One partition of a fetch request or of a fetch session: where the client stands, what it was told
// last, and how it hears of more.

import type { Linked } from "../../../base/linked-list.ts";
import type { ActorRef } from "../../../runtime/actor.ts";
import type { PartitionProtocol } from "../../partition/messages.ts";
import type { PartitionWatch } from "./fetch-watches.ts";

/** How a request names a topic: by name below Fetch 13, by id from then on. */
export type TopicKey = { readonly name: string | null; readonly topicId: string };

/** What a request says of one partition. */
export type FetchPosition = {
  readonly fetchOffset: number;
  readonly currentLeaderEpoch: number;
  readonly lastFetchedEpoch: number;
  readonly maxBytes: number;
};

/** Whom to ask: a partition, as readers of one isolation level see it. */
export type FetchSource = {
  readonly ref: ActorRef<PartitionProtocol>;
  readonly readCommitted: boolean;
};

export class FetchPartition implements Linked<FetchPartition> {
  readonly topic: TopicKey;
  readonly index: number;
  position: FetchPosition;

  /** What the topic was called when it was found last; undefined: it never was. */
  foundName: string | undefined;

  // What the client was told last (CachedPartition of Kafka); -1: tell it again.
  toldHighWatermark = -1;
  toldLogStartOffset = -1;

  /** Known when the topic was found. */
  source: FetchSource | undefined;
  /** Where reading ended last time it was looked; -1 when that is not known. */
  fetchableEnd = -1;
  /** By which its set hears that there is more to read, and its slot among those who do. */
  watch: PartitionWatch | undefined;
  watchSlot = -1;

  // Its place among those of its set that are due.
  before: FetchPartition | undefined;
  after: FetchPartition | undefined;
  isLinked = false;

  constructor(topic: TopicKey, index: number, position: FetchPosition) {
    this.topic = topic;
    this.index = index;
    this.position = position;
  }

  leaveWatch(): void {
    this.watch?.waiting.takeOut(this.watchSlot);
    this.watch = undefined;
  }
}

/** Tells partitions of one request or session apart. */
export function fetchPartitionKey(topic: TopicKey, index: number): string {
  return `${topic.name ?? topic.topicId}/${index}`;
}

/** In the order in which they are to be read. */
export type FetchPartitions = Map<string, FetchPartition>;
