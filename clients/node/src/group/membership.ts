// The interface between a group consumer and its membership, for either protocol.
//
//   classic-membership.ts    join, sync, heartbeat, leave (KIP-62)
//   consumer-membership.ts   heartbeats only (KIP-848)

import type { ClientError } from "../client-error.ts";
import type { TopicPartition } from "./topic-partition.ts";

/** The ids that entitle a member to commit. */
export type Identity = {
  readonly memberId: string;
  /** Generation, or member epoch in the consumer protocol. -1 if not in the group. */
  readonly generationId: number;
  readonly groupInstanceId: string | null;
  /** Set for commits from outside the group, which are accepted while it has no members. */
  readonly isOutsider?: true;
};

export function mayCommit({ generationId, isOutsider }: Identity): boolean {
  return generationId >= 0 || isOutsider === true;
}

/**
 * `revoked` partitions are ours until we confirm. `lost` partitions may already have a new owner.
 */
export type ReleaseKind = "revoked" | "lost";

export type MembershipEvents = {
  /** The member keeps the partitions until `done` is called. */
  release(partitions: readonly TopicPartition[], kind: ReleaseKind, done: () => void): void;
  /** Reports the newly added partitions. The list may be empty. */
  granted(partitions: readonly TopicPartition[], done: () => void): void;
  /** A fatal error ended the membership. */
  failed(failure: ClientError): void;
};

/** Hooks for monitoring, called as coordinator responses arrive. */
export type MembershipObserver = {
  /** The assignment changed from `owned` to `assigned`, at some time after `askedAtMs`. */
  decided?(
    identity: Identity,
    owned: readonly TopicPartition[],
    assigned: readonly TopicPartition[],
    askedAtMs: number,
  ): void;
  /** The coordinator confirmed the membership, at some time after `askedAtMs`. */
  alive?(identity: Identity, askedAtMs: number): void;
  /** The member was removed from the group, or never got in. */
  expelled?(): void;
};

export interface Membership {
  readonly identity: Identity;
  /** True if the member is in the group and has fully applied its assignment. */
  readonly isSettled: boolean;
  /** Topics outside its own subscription whose metadata the member needs. */
  readonly watchedTopics: readonly string[];
  /** Triggers a rebalance. Classic protocol only. */
  rejoin?(reason: string): void;
  /** Checks that the member is still in the group. If it is, calls the observer's `alive`. */
  confirm?(): void;
  /** Called when the subscription or topic metadata may have changed. */
  refreshed(): void;
  /** Called when the coordinator rejects a commit made under the identity `by`. */
  commitRefused(errorCode: number, by: Identity): void;
  /** Leaves the group temporarily, because the application stopped polling. */
  suspend(): void;
  /** Joins or rejoins the group. */
  resume(): void;
  /**
   * Leaves the group after all partitions are revoked. Calls `done` whether or not the request
   * succeeds.
   */
  leave(done: () => void): void;
}
