// Tracks which rows of a long table are in view, and which one the keyboard is on.

import { useLayoutEffect, useRef, useState } from "preact/hooks";

/** The same as `--row` in table.css. */
export const ROW_PX = 36;
const SPARE_ROWS = 4;
/** The distance in rows within which a row is looked for after the list has changed. */
const ANCHOR_RANGE = 500;

export function useViewport(
  count: number,
  keyAt: (index: number) => string | undefined,
  order: string,
) {
  const ref = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  const [wanted, setActive] = useState(0);
  const place = { order, top, key: keyAt(top), outline: `${count} ${keyAt(0)}` };
  const last = useRef(place);

  // If rows were added or removed above the view, scroll by as many, so the view stays in place.
  useLayoutEffect(() => {
    const before = last.current;
    last.current = place;
    if (order !== before.order) {
      ref.current!.scrollTop = 0;
      setActive(0);
    } else if (
      place.outline !== before.outline &&
      top === before.top &&
      top > 0 &&
      before.key !== undefined
    ) {
      const nearby = Array.from({ length: 2 * ANCHOR_RANGE }, (_, index) => index - ANCHOR_RANGE);
      const shift = nearby.find((each) => keyAt(top + each) === before.key) ?? 0;
      ref.current!.scrollTop += shift * ROW_PX;
      setTop(top + shift);
      setActive(wanted + shift);
    }
  });

  const rowsInView = Math.ceil((ref.current?.clientHeight || innerHeight) / ROW_PX);
  const first = Math.min(top, Math.max(0, count - rowsInView));
  return {
    ref,
    from: Math.max(0, first - SPARE_ROWS),
    to: Math.min(count, first + Math.ceil(innerHeight / ROW_PX) + SPARE_ROWS),
    active: Math.max(0, Math.min(wanted, count - 1)),
    /** The rows that Page Up and Page Down move by. */
    pageRows: Math.max(1, rowsInView - 2),
    onScroll: () => setTop(Math.floor(ref.current!.scrollTop / ROW_PX)),
    setActive,
    /** Makes a row the active one, and scrolls it into view below the header. */
    moveTo(index: number): void {
      const grid = ref.current!;
      const lowest = (index + 2) * ROW_PX - grid.clientHeight;
      grid.scrollTop = Math.min(index * ROW_PX, Math.max(grid.scrollTop, lowest));
      setTop(Math.floor(grid.scrollTop / ROW_PX));
      setActive(index);
    },
  };
}
