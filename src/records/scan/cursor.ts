// A cursor holds the offset at which each partition continues, so the server keeps no state:
//
//   f~3fa2b1c0~1z.0..a4
//
// The parts are the direction, the start of the topic's id, and the offsets in base 36 by partition.

import { RecordsError } from "../records-error.ts";

/** Offsets by partition. */
export type Positions = ReadonlyMap<number, number>;

export type CursorScope = {
  readonly topic: string;
  readonly topicId: string | null;
  readonly isBackward: boolean;
};

const ID_LENGTH = 8;

function prefixOf({ topicId, isBackward }: CursorScope): readonly [string, string] {
  return [isBackward ? "b" : "f", (topicId ?? "").slice(0, ID_LENGTH)];
}

export function cursorOf(scope: CursorScope, positions: Positions): string {
  const offsets: string[] = [];
  for (const [partition, offset] of positions) offsets[partition] = offset.toString(36);
  return [...prefixOf(scope), offsets.join(".")].join("~");
}

export function positionsIn(scope: CursorScope, cursor: string | undefined): Positions {
  if (cursor === undefined) return new Map();
  const [, direction, id, list = ""] = /^([bf])~([\w-]*)~([\da-z.]*)$/.exec(cursor) ?? [];
  const entries = list
    .split(".")
    .flatMap((text, partition) => (text === "" ? [] : [[partition, parseInt(text, 36)] as const]));
  const [ownDirection, ownId] = prefixOf(scope);
  if (direction !== ownDirection || entries.some(([, offset]) => !Number.isSafeInteger(offset))) {
    throw new RecordsError("invalid", "invalid cursor; send it with the query that returned it");
  }
  if (id !== ownId) throw replaced(scope.topic);
  return new Map(entries);
}

export function replaced(topic: string): RecordsError {
  const advice = "start again without a cursor";
  return new RecordsError("replaced", `topic "${topic}" was deleted and created again; ${advice}`);
}
