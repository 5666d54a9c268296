// What a back end keeps beside the rows of a task: for each store how far its changelog is in them.

import { StreamsError } from "../streams-error.ts";
import type { StoreDefinition } from "./store-definition.ts";

export type StoreMark = {
  /** Behind the last record of the changelog that is in the rows. */
  readonly nextOffset?: number | undefined;
  /** Of the changelog: another topic of the same name has another. */
  readonly topicId?: string | undefined;
  /** As the store's layout names them. */
  readonly rowOrder?: string | undefined;
  readonly keyFormat?: string | undefined;
  /** The latest timestamp that was ever put. */
  readonly latestMs: number;
};

const FORMAT = 1;

export function headerText(marks: ReadonlyMap<string, StoreMark>): string {
  return JSON.stringify({ format: FORMAT, stores: Object.fromEntries(marks) });
}

/** Of a later release, or not ours: nothing is known then, and the stores are restored from their changelogs. */
export function readHeader(text: string | undefined): Map<string, StoreMark> {
  if (text === undefined) return new Map();
  const header = parsed(text);
  if (header?.format !== FORMAT) return new Map();
  return new Map(Object.entries(header.stores));
}

/**
 * Undefined: the rows are in another order than the store's, and have to be restored. Throws where its changelog, too, is
 * that of another kind of store.
 */
export function readableMark(
  { name, layout }: StoreDefinition,
  mark: StoreMark | undefined,
): StoreMark | undefined {
  if (mark === undefined || mark.nextOffset === undefined) return undefined;
  if (mark.keyFormat !== layout?.keyFormat) {
    throw new StreamsError(
      `the store ${name} was one of another kind: its rows had ${mark.keyFormat ?? "nothing"} beside their keys, and now have ${layout?.keyFormat ?? "nothing"}. Give it another name, or reset the application`,
    );
  }
  return mark.rowOrder === layout?.rowOrder ? mark : undefined;
}

function parsed(text: string): { format: number; stores: Record<string, StoreMark> } | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

// From where a store is restored, given what its state and its changelog know of each other.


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
