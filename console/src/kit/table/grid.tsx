// The scrolling part of a table. Only the rows in view are in the page. The grid is one tab stop:
// arrows move the active row, and Tab continues to that row's links and buttons.

import { useId, useLayoutEffect, useMemo } from "preact/hooks";
import { Icon } from "../icon.tsx";
import { useWidth } from "../sizes.ts";
import type { Column } from "./columns.ts";
import { fitColumns, sortName } from "./columns.ts";
import { ROW_PX, useViewport } from "./viewport.ts";

/** The selected rows by their keys. */
export type Selection<Row> = {
  readonly rows: ReadonlyMap<string, Row>;
  readonly set: (rows: ReadonlyMap<string, Row>) => void;
};

export type GridProps<Row> = {
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly count: number;
  /** Returns undefined for a row that isn't loaded yet. */
  readonly rowAt: (index: number) => Row | undefined;
  readonly rowKey: (row: Row) => string | number;
  readonly sort: string;
  readonly onSort: (sort: string) => void;
  /** The grid returns to its first row when this changes. */
  readonly order: string;
  readonly onView?: ((from: number, to: number) => void) | undefined;
  readonly onOpen?: ((row: Row) => void) | undefined;
  readonly openKey?: string | null | undefined;
  readonly selection?: Selection<Row> | undefined;
  readonly maxRows?: number | undefined;
};

const CONTROLS = "a, button, input, select";

/** Gives a cell whose text is cut off a tooltip. */
function revealCell({ target }: MouseEvent): void {
  const cell = (target as Element).closest<HTMLElement>("[role=gridcell]");
  if (cell === null) return;
  if (cell.scrollWidth > cell.clientWidth) cell.title = cell.textContent;
  else cell.removeAttribute("title");
}

function toggle<Row>({ selection, rowKey }: GridProps<Row>, row: Row | undefined): void {
  if (selection === undefined || row === undefined) return;
  const [rows, key] = [new Map(selection.rows), String(rowKey(row))];
  if (!rows.delete(key)) rows.set(key, row);
  selection.set(rows);
}

function onKey<Row>(
  event: KeyboardEvent,
  props: GridProps<Row>,
  view: ReturnType<typeof useViewport>,
): void {
  const { active, pageRows } = view;
  const isOnGrid = event.target === event.currentTarget;
  if (!isOnGrid && (event.target as Element).closest("dialog, select, input:not([type=checkbox])"))
    return;
  const steps = {
    ArrowDown: 1,
    ArrowUp: -1,
    PageDown: pageRows,
    PageUp: -pageRows,
    Home: -Infinity,
    End: Infinity,
  };
  const step = steps[event.key as keyof typeof steps] as number | undefined;
  const row = props.rowAt(active);
  if (step !== undefined) {
    const index = Math.max(0, Math.min(props.count - 1, active + step));
    const next = props.rowAt(index);
    view.ref.current!.focus({ preventScroll: true });
    view.moveTo(index);
    if (next !== undefined && typeof props.openKey === "string") props.onOpen?.(next);
  } else if (isOnGrid && event.key === "Enter" && row !== undefined) props.onOpen?.(row);
  else if (isOnGrid && event.key === " " && props.selection !== undefined) toggle(props, row);
  else return;
  event.preventDefault();
}

function Heading<Row>({
  column,
  sort,
  onSort,
}: Pick<GridProps<Row>, "sort" | "onSort"> & { column: Column<Row> }) {
  const name = sortName(column);
  const [isUp, isDown] = [sort === name, name !== undefined && sort === `-${name}`];
  const next = isUp || (!isDown && column.isNumber) ? `-${name!}` : name!;
  const title = <span class={column.hidesTitle ? "unseen" : "clip"}>{column.title}</span>;
  return (
    <div
      role="columnheader"
      class={column.isNumber ? "num" : undefined}
      aria-sort={isUp ? "ascending" : isDown ? "descending" : undefined}
    >
      {name === undefined ? (
        title
      ) : (
        <button type="button" onClick={() => onSort(next)}>
          {title}
          {(isUp || isDown) && <Icon name={isUp ? "up" : "down"} />}
        </button>
      )}
    </div>
  );
}

type RowProps<Row> = {
  readonly grid: GridProps<Row>;
  readonly columns: readonly Column<Row>[];
  readonly index: number;
  readonly activeId: string | undefined;
  readonly onPoint: (index: number) => void;
};

function GridRow<Row>({ grid, columns, index, activeId, onPoint }: RowProps<Row>) {
  const row = grid.rowAt(index);
  const key = row === undefined ? undefined : String(grid.rowKey(row));
  const isSelected = grid.selection && key !== undefined && grid.selection.rows.has(key);
  const click = (event: MouseEvent): void => {
    onPoint(index);
    const isForControl = (event.target as Element).closest(`${CONTROLS}, label, dialog`) !== null;
    if (row !== undefined && !isForControl && getSelection()?.isCollapsed) grid.onOpen?.(row);
  };
  return (
    <div
      role="row"
      id={activeId}
      aria-rowindex={index + 2}
      aria-selected={isSelected}
      aria-current={key !== undefined && key === grid.openKey ? true : undefined}
      style={{ top: `${index * ROW_PX}px` }}
      onClick={click}
    >
      {grid.selection && (
        <div role="gridcell" class="pick">
          <input
            type="checkbox"
            aria-label={`Select ${key ?? "row"}`}
            checked={isSelected}
            onChange={() => toggle(grid, row)}
          />
        </div>
      )}
      {columns.map((column) => (
        <div role="gridcell" key={column.title} class={column.isNumber ? "num" : undefined}>
          {row === undefined ? <span class="pending" /> : column.cell(row)}
        </div>
      ))}
    </div>
  );
}

/** Scrolling renders only the rows that come into view. */
function StableRow<Row>(props: RowProps<Row>) {
  const { grid, columns, index, activeId } = props;
  return useMemo(() => <GridRow {...props} />, [grid, columns, index, activeId]);
}

export function Grid<Row>(props: GridProps<Row>) {
  const { count, rowAt, rowKey, selection, maxRows } = props;
  const keyAt = (index: number): string | undefined => {
    const row = rowAt(index);
    return row === undefined ? undefined : String(rowKey(row));
  };
  const view = useViewport(count, keyAt, props.order);
  const { ref, from, to, active } = view;
  const width = useWidth(ref);
  const { columns, style } = useMemo(
    () => fitColumns(props.columns, width, selection !== undefined),
    [props, width],
  );
  const activeId = useId();
  useLayoutEffect(() => props.onView?.(from, to), [from, to]);
  useLayoutEffect(() => {
    for (const control of ref.current!.lastElementChild!.querySelectorAll<HTMLElement>(CONTROLS)) {
      const tabIndex = control.closest("[role=row]")!.id === activeId ? 0 : -1;
      if (control.tabIndex !== tabIndex) control.tabIndex = tabIndex;
    }
  });
  const indexes = Array.from({ length: Math.max(0, to - from) }, (_, index) => from + index);
  return (
    <div
      ref={ref}
      role="grid"
      class={props.onOpen ? "grid opens" : "grid"}
      tabIndex={0}
      aria-label={props.label}
      aria-rowcount={count + 1}
      aria-multiselectable={selection && true}
      aria-activedescendant={active >= from && active < to ? activeId : undefined}
      style={{ ...style, maxHeight: maxRows && `${(maxRows + 1.5) * ROW_PX}px` }}
      onScroll={view.onScroll}
      onMouseOver={revealCell}
      onKeyDown={(event) => onKey(event, props, view)}
    >
      <div role="row" aria-rowindex={1} class="headings">
        {selection && (
          <div role="columnheader">
            <span class="unseen">Selected</span>
          </div>
        )}
        {columns.map((column) => (
          <Heading key={column.title} column={column} sort={props.sort} onSort={props.onSort} />
        ))}
      </div>
      <div
        role={count > 0 ? "rowgroup" : undefined}
        class="rows"
        style={{ height: `${count * ROW_PX}px` }}
      >
        {indexes.map((index) => (
          <StableRow
            key={keyAt(index) ?? index}
            grid={props}
            columns={columns}
            index={index}
            activeId={index === active ? activeId : undefined}
            onPoint={view.setActive}
          />
        ))}
      </div>
    </div>
  );
}
