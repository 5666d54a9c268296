// Ranges that are read through overlays: what was written there takes the place of what lies below.

import type { StoredRows, Written } from "./back-end.ts";
import type { Overlay } from "./overlay.ts";
import type { TextRange } from "./sorted-map.ts";

export type Entry = readonly [key: string, written: Written];

const FIRST_PAGE_ROWS = 32;
const PAGE_ROWS = 512;

/** Page by page, so that a large store can be read while it is being written to. */
export function* storedIn(rows: StoredRows, range: TextRange): Iterable<Entry> {
  let rest = range;
  let countMax = FIRST_PAGE_ROWS;
  for (;;) {
    const page = rows.range(rest, countMax);
    yield* page;
    const last = page.at(-1);
    if (last === undefined || page.length < countMax) return;
    rest = range.isDescending ? { ...rest, to: last[0] } : { ...rest, from: `${last[0]}\0` };
    countMax = PAGE_ROWS;
  }
}

/** As it is now, whatever is written while it is read. Deleted rows are entries, too. */
export function* overlaid(
  overlay: Overlay,
  lower: Iterable<Entry>,
  range: TextRange,
): Iterable<Entry> {
  const { goneBelow } = overlay;
  const writes = overlay.writesIn(range);
  let at = 0;
  for (const entry of lower) {
    const [key] = entry;
    let isReplaced = false;
    for (let write = writes[at]; write !== undefined; write = writes[at]) {
      if (range.isDescending ? write[0] < key : write[0] > key) break;
      isReplaced = write[0] === key;
      yield write;
      at += 1;
    }
    if (!isReplaced && key >= goneBelow) yield entry;
  }
  for (; at < writes.length; at++) yield writes[at]!;
}
