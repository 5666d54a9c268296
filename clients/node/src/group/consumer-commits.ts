// A group consumer's commits: chooses the offsets and the member identity, and records the result.

import type { ClientError } from "../client-error.ts";
import type { AssignedPartition } from "./assigned-partition.ts";
import type { AssignedReader } from "./assigned-reader.ts";
import type { GroupOffsets, OffsetToCommit } from "./group-offsets.ts";
import type { Identity, Membership } from "./membership.ts";
import type { OffsetsInTransaction } from "./offsets-in-transaction.ts";
import { offsetsInTransaction } from "./offsets-in-transaction.ts";
import type { TopicPartition } from "./topic-partition.ts";
import { keyOf } from "./topic-partition.ts";

export type CommitDone = (failure: ClientError | undefined) => void;

type Surroundings = {
  readonly reader: AssignedReader;
  readonly offsets: GroupOffsets;
  readonly membership: Membership;
  /** Called before each commit. The returned callback receives the result. */
  committing(offsets: readonly OffsetToCommit[]): CommitDone | undefined;
};

export class ConsumerCommits {
  readonly #groupId: string;
  readonly #around: Surroundings;

  constructor(groupId: string, around: Surroundings) {
    this.#groupId = groupId;
    this.#around = around;
  }

  /** Commits the given offsets, or by default the positions of all owned partitions. */
  commit(
    offsets: readonly OffsetToCommit[] | undefined,
    persistent: boolean,
    done: CommitDone,
  ): void {
    const { membership } = this.#around;
    const chosen = this.#chosen(offsets);
    const held = chosen.map((each) => this.#partition(each));
    const how = {
      persistent,
      identity: this.#identityFor(chosen),
      refused: (errorCode: number, by: Identity) => membership.commitRefused(errorCode, by),
    };
    const observed = chosen.length === 0 ? undefined : this.#around.committing(chosen);
    this.#around.offsets.commit(chosen, how, (failure) => {
      observed?.(failure);
      chosen.forEach(({ offset }, index) => {
        const partition = held[index];
        if (failure === undefined && partition !== undefined) partition.committed = offset;
      });
      done(failure);
    });
  }

  forTransaction(offsets: readonly OffsetToCommit[] | undefined): OffsetsInTransaction {
    const chosen = this.#chosen(offsets);
    const identity = this.#identityFor(chosen);
    return offsetsInTransaction(this.#groupId, chosen, identity, this.#around.reader);
  }

  /** Adds the leader epoch where it's known, so that the next reader can detect log truncation. */
  #chosen(offsets: readonly OffsetToCommit[] | undefined): readonly OffsetToCommit[] {
    return (
      offsets?.map((each) => {
        const held = this.#partition(each);
        const isKnown = each.leaderEpoch === undefined && held?.position === each.offset;
        return isKnown ? { ...each, leaderEpoch: held.leaderEpoch } : each;
      }) ?? this.#around.reader.uncommitted()
    );
  }

  /**
   * Returns the identity to use for each commit attempt. A newer generation is used only if we have
   * owned these partitions without interruption.
   */
  #identityFor(partitions: readonly TopicPartition[]): () => Identity {
    const { membership, reader } = this.#around;
    const { identity } = membership;
    const held = partitions.map((each) => this.#partition(each));
    const areStillHeld = (): boolean =>
      held.every((each) => each !== undefined && reader.isHeld(each));
    return () => (areStillHeld() ? membership.identity : identity);
  }

  #partition(partition: TopicPartition): AssignedPartition | undefined {
    return this.#around.reader.partitions.get(keyOf(partition));
  }
}
