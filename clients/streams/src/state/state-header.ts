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
