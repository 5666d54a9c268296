// Membership for manually assigned partitions, which are never rebalanced. Offsets are committed
// from outside the group, which the coordinator accepts only while the group has no members.

import type { Identity, Membership, MembershipEvents } from "./membership.ts";
import type { TopicPartition } from "./topic-partition.ts";

export class FixedMembership implements Membership {
  readonly identity: Identity = {
    memberId: "",
    generationId: -1,
    groupInstanceId: null,
    isOutsider: true,
  };
  readonly watchedTopics: readonly string[] = [];
  isSettled = false;
  readonly #partitions: readonly TopicPartition[];
  readonly #events: MembershipEvents;
  #isGranted = false;

  constructor(partitions: readonly TopicPartition[], events: MembershipEvents) {
    this.#partitions = partitions;
    this.#events = events;
  }

  resume(): void {
    if (this.#isGranted) return;
    this.#isGranted = true;
    this.#events.granted(this.#partitions, () => (this.isSettled = true));
  }

  refreshed(): void {}

  commitRefused(): void {}

  suspend(): void {}

  leave(done: () => void): void {
    done();
  }
}
