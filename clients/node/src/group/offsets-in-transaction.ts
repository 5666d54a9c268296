// Offsets of a group consumer that a producer commits in its transaction (KIP-447).

import type { AssignedReader } from "./assigned-reader.ts";
import type { OffsetToCommit } from "./group-offsets.ts";
import type { Identity } from "./membership.ts";
import { mayCommit } from "./membership.ts";
import { keyOf } from "./topic-partition.ts";

export type OffsetsInTransaction = {
  readonly groupId: string;
  readonly offsets: readonly OffsetToCommit[];
  /** In whose name, whenever it is tried. Undefined: they are others' by now. */
  readonly identity: () => Identity | undefined;
  /** The transaction has been committed. */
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
    // Without a generation it would count as a commit from outside of the group, and be taken.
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
