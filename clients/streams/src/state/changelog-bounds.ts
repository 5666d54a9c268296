// From where a store is restored, given what its state and its changelog know of each other.

import { StreamsError } from "../streams-error.ts";
import type { StoreMark } from "./state-header.ts";

export type ChangelogBounds = {
  readonly startOffset: number;
  /** Behind its last record. */
  readonly endOffset: number;
  /** Left out by brokers that have none. */
  readonly topicId?: string | undefined;
};

/** Kafka's default of `delete.retention.ms`: a compacted changelog tells of a row that was deleted for so long only. */
export const DELETES_TOLD_MS = 86_400_000;

/**
 * Undefined: from the start, and without the rows that are there. `isOld`: they may have been deleted, and the changelog may
 * not tell that any more. Throws where the changelog has lost records.
 */
export function continuation(
  store: string,
  { nextOffset, topicId }: Partial<StoreMark>,
  changelog: ChangelogBounds,
  isOld: boolean,
): number | undefined {
  // What was deleted from the front may have been the end of rows that are still here.
  if (nextOffset === undefined || nextOffset < changelog.startOffset) return undefined;
  const isOther =
    topicId !== undefined && changelog.topicId !== undefined && topicId !== changelog.topicId;
  if (!isOther && nextOffset <= changelog.endOffset) {
    // The end of a transaction has an offset, too.
    const lacksRecords = nextOffset + 1 < changelog.endOffset;
    return isOld && lacksRecords ? undefined : nextOffset;
  }
  const what = isOther
    ? "is another topic than the one that its local state was written with"
    : `ends at offset ${changelog.endOffset}, and its local state has it up to ${nextOffset}`;
  throw new StreamsError(
    `the changelog of the store ${store} ${what}: it was deleted, or has lost records. To go on with what it has now, remove the local state of this task; to compute the store from its inputs again, reset the application`,
  );
}
