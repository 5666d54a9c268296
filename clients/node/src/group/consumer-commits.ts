// Commits of a group consumer: how far it has read, in whose name that is said, and what it remembers of it.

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
  /** Asked before each commit; what it answers hears what came of it. */
  committing(offsets: readonly OffsetToCommit[]): CommitDone | undefined;
};

export class ConsumerCommits {
  readonly #groupId: string;
  readonly #around: Surroundings;

  constructor(groupId: string, around: Surroundings) {
    this.#groupId = groupId;
    this.#around = around;
  }

  /** These offsets, or where all owned partitions stand. */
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

  /** Whoever goes on there is to notice if the log was cut: with the epoch of the record before, where it is known. */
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
   * In whose name offsets of these partitions are committed, whenever that is tried: of a later generation only as
   * long as they have been ours without a break.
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
