// Offsets of a group consumer that a producer commits in its transaction (KIP-447).

import type { AssignedReader } from "./assigned-reader.ts";
import type { OffsetToCommit } from "./group-offsets.ts";
import type { Identity } from "./membership.ts";
import { mayCommit } from "./membership.ts";
import { keyOf } from "./topic-partition.ts";

export type OffsetsInTransaction = {
  readonly groupId: string;
  readonly offsets: readonly OffsetToCommit[];
  /**
   * Returns the identity for each commit attempt, or undefined if the member is no longer in the
   * group.
   */
  readonly identity: () => Identity | undefined;
  /** Called once the transaction has committed. */
  readonly committed: () => void;
};

export function offsetsInTransaction(
  groupId: string,
  offsets: readonly OffsetToCommit[],
  identityNow: () => Identity,
  reader: AssignedReader,
): OffsetsInTransaction {
  const identity = (): Identity | undefined => {
    const now = identityNow();
    // Without a generation, the coordinator would accept this as a commit from outside the group.
    return mayCommit(now) ? now : undefined;
  };
  const committed = (): void => {
    for (const each of offsets) {
      const partition = reader.partitions.get(keyOf(each));
      if (partition !== undefined) partition.committed = each.offset;
    }
  };
  return { groupId, offsets, identity, committed };
}
