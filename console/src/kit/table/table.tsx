// Tables with their filter, their states, and the open row beside them. `Table` shows an array, and
// `PagedTable` a list that the server pages.

import "./table.css";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { navigate, setParameters, useOptionalParameter } from "../../address/location.ts";
import type { Query } from "../../api/queries.ts";
import { Button } from "../buttons.tsx";
import { TextField } from "../fields.tsx";
import { formatCount, formatNumber } from "../formats.ts";
import { useRoom } from "../sizes.ts";
import { Empty, Failure, Loading, Outdated } from "../states.tsx";
import type { Column, SortKey } from "./columns.ts";
import { sortName } from "./columns.ts";
import type { GridProps, Selection } from "./grid.tsx";
import { Grid } from "./grid.tsx";
import type { ListOptions, PagedList } from "./paged-list.ts";
import { useListParameters } from "./paged-list.ts";

type SharedProps<Row> = Pick<GridProps<Row>, "label" | "columns" | "rowKey" | "maxRows"> & {
  /** A heading in the table's bar. */
  readonly title?: ComponentChildren;
  /** Controls in the table's bar. */
  readonly actions?: ComponentChildren;
  /** Shown if there are no rows and no filter. */
  readonly empty?: ComponentChildren;
  /** The permission that the rows need, such as "Describe on the cluster". */
  readonly needs?: string;
  /** Enter or a click goes to this address. */
  readonly href?: (row: Row) => string;
  /** Enter or a click calls this. */
  readonly onOpen?: (row: Row) => void;
  /** Enter or a click shows this beside the list, and puts the row's key in the address as `open`. */
  readonly detail?: (row: Row) => ComponentChildren;
  /** Like `detail`, but also called if the row in the address isn't loaded. */
  readonly detailOfKey?: (key: string, row: Row | undefined) => ComponentChildren;
  readonly detailTitle?: (key: string) => ComponentChildren;
  /** Adds checkboxes. Returns the buttons that act on the selected rows. */
  readonly selectionActions?: (rows: readonly Row[], clear: () => void) => ComponentChildren;
};

type Rows<Row> = Omit<PagedList<Row>, "onView"> & Pick<GridProps<Row>, "onView">;
type FrameProps<Row> = SharedProps<Row> & { readonly list: Rows<Row>; readonly hasFilter: boolean };

const FILTER_DELAY_MS = 120;

/** "Topics" becomes "topics", and "ACLs" stays. */
const inSentence = (label: string): string =>
  label.replace(/^[A-Z](?![A-Z])/, (first) => first.toLowerCase());

function Filter({ label, list }: { readonly label: string; readonly list: ListOptions }) {
  const { search, setSearch } = useListParameters(list);
  const [typed, setTyped] = useState<string | undefined>(undefined);
  useLayoutEffect(() => {
    if (typed === undefined) return undefined;
    const timer = setTimeout(() => {
      setSearch(typed.slice(0, 1_000));
      setTyped(undefined);
    }, FILTER_DELAY_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const name = `Filter ${inSentence(label)}`;
  return (
    <TextField
      type="search"
      label={name}
      hidesLabel
      placeholder={name}
      value={typed ?? search}
      onChange={setTyped}
    />
  );
}

function Bar<Row>(props: FrameProps<Row> & { readonly selection: Selection<Row> }) {
  const { title, actions, hasFilter, list, selection, selectionActions, rowKey } = props;
  if (!title && !actions && !hasFilter && !selectionActions) return null;
  const clear = (): void => selection.set(new Map());
  const loaded = new Map(list.loadedRows.map((row) => [String(rowKey(row)), row]));
  const selected = [...selection.rows].map(([key, row]) => loaded.get(key) ?? row);
  return (
    <div class="bar">
      {title && <h2>{title}</h2>}
      {hasFilter && <Filter label={props.label} list={list} />}
      <span class="dim small spacer">
        {selected.length > 0 && `${formatNumber(selected.length)} selected of `}
        {list.count > 0 && (hasFilter || selected.length > 0) && formatCount(list.count, "row")}
      </span>
      {selected.length > 0 && (
        <div class="row">
          {selectionActions?.(selected, clear)}
          {loaded.size === list.count && selected.length < list.count && (
            <Button kind="quiet" onClick={() => selection.set(loaded)}>
              Select all
            </Button>
          )}
          <Button kind="quiet" onClick={clear}>
            Clear selection
          </Button>
        </div>
      )}
      {actions}
    </div>
  );
}

function State<Row>({ list, label, needs, empty, hasFilter }: FrameProps<Row>) {
  const { search, setSearch } = useListParameters(list);
  const { data, error, failingSinceMs } = list;
  const what = inSentence(label);
  if (data === undefined) {
    return error ? (
      <Failure {...{ error, needs }} what={`the ${what}`} sinceMs={failingSinceMs} />
    ) : (
      <Loading />
    );
  }
  if (list.count > 0) return null;
  if (search === "" || !hasFilter) return <>{empty ?? <Empty title={`No ${what}`} />}</>;
  const action = <Button onClick={() => setSearch("")}>Clear the filter</Button>;
  return <Empty icon="search" title={`No ${what} match the filter`} action={action} />;
}

/** Returns the open row. It stays open when it scrolls out of the loaded pages. */
function useOpenRow<Row>({ list, rowKey }: FrameProps<Row>, key: string | null): Row | undefined {
  const last = useRef<Row | undefined>(undefined);
  const isOpen = (row: Row | undefined): boolean =>
    row !== undefined && String(rowKey(row)) === key;
  const found = key === null ? undefined : list.loadedRows.find(isOpen);
  const mayBeElsewhere = list.loadedRows.length < list.count && isOpen(last.current);
  last.current = found ?? (mayBeElsewhere ? last.current : undefined);
  return last.current;
}

type DetailProps = {
  readonly title: ComponentChildren;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
};

function Detail({ title, onClose, children }: DetailProps) {
  const ref = useRef<HTMLElement>(null);
  // On a narrow page the details are below the list, and may be out of view.
  useLayoutEffect(() => {
    const top = ref.current!.getBoundingClientRect().top;
    if (top > innerHeight * 0.6) scrollBy(0, top - innerHeight * 0.4);
  }, []);
  return (
    <section ref={ref} class="panel detail" aria-label="Details">
      <div class="bar">
        <h2 class="clip spacer">{title}</h2>
        <Button kind="quiet" isCompact icon="close" label="Close details" onClick={onClose} />
      </div>
      {children}
    </section>
  );
}

function TableFrame<Row>(props: FrameProps<Row>) {
  const { list, label, rowKey, href, detail, detailOfKey } = props;
  const { sort, setSort } = useListParameters(list);
  const [rows, set] = useState<ReadonlyMap<string, Row>>(new Map());
  const ref = useRef<HTMLDivElement>(null);
  useRoom(ref, "[role=grid]");
  const openName = `${list.prefix ?? ""}open`;
  const inAddress = useOptionalParameter(openName);
  const openKey = detail || detailOfKey ? inAddress : null;
  const openRow = useOpenRow(props, openKey);
  const content =
    openKey !== null &&
    (detailOfKey?.(openKey, openRow) ?? (openRow !== undefined && detail?.(openRow)));
  const showDetail = (row: Row): void => setParameters({ [openName]: rowKey(row) });
  const onOpen =
    detail || detailOfKey ? showDetail : href ? (row: Row) => navigate(href(row)) : props.onOpen;
  const close = (): void => {
    setParameters({ [openName]: null });
    ref.current!.querySelector<HTMLElement>("[role=grid]")!.focus();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== "Escape" || (event.target as Element).closest("dialog")) return;
    if (content) close();
    else if (rows.size > 0) set(new Map());
    else return;
    event.preventDefault();
  };
  return (
    <div ref={ref} class={content ? "table split" : "table"} onKeyDown={onKeyDown}>
      <div class="panel">
        <Bar {...props} selection={{ rows, set }} />
        <Outdated query={list} what={`the ${inSentence(label)}`} />
        <Grid
          {...{ label, rowKey, sort, onOpen }}
          {...{ count: list.count, rowAt: list.rowAt, order: list.order, onView: list.onView }}
          columns={props.columns}
          maxRows={props.maxRows}
          openKey={content ? openKey : null}
          onSort={setSort}
          selection={props.selectionActions && { rows, set }}
        />
        <State {...props} />
      </div>
      {content && (
        <Detail title={props.detailTitle?.(openKey) ?? "Details"} onClose={close}>
          {content}
        </Detail>
      )}
    </div>
  );
}

export function PagedTable<Row>(
  props: SharedProps<Row> & { readonly list: PagedList<Row>; readonly hasFilter?: boolean },
) {
  return <TableFrame {...props} hasFilter={props.hasFilter ?? true} />;
}

type TableProps<Row> = SharedProps<Row> &
  ListOptions & {
    /** Undefined while loading. */
    readonly rows: readonly Row[] | undefined;
    /** The query that the rows come from, for its errors. */
    readonly query?: Query<unknown>;
    /** Adds a filter that looks in this text. */
    readonly text?: (row: Row) => string;
  };

/** Missing values sort first, as on the server. */
function compare(a: SortKey = null, b: SortKey = null): number {
  if (a === b) return 0;
  return a === null || (b !== null && a < b) ? -1 : 1;
}

function sorted<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  sort: string,
): readonly Row[] {
  const key = columns.find((column) => sortName(column) === sort.replace(/^-/, ""))?.sort;
  if (typeof key !== "function") return rows;
  const direction = sort.startsWith("-") ? -1 : 1;
  return rows.toSorted((a, b) => direction * compare(key(a), key(b)));
}

export function Table<Row>(props: TableProps<Row>) {
  const { rows, query, text, columns, defaultSort = "", prefix = "" } = props;
  const { search, sort } = useListParameters(props);
  const shown = useMemo(() => {
    const needle = search.toLowerCase();
    const found =
      text && needle ? rows?.filter((row) => text(row).toLowerCase().includes(needle)) : rows;
    return sorted(found ?? [], columns, sort);
  }, [rows, search, sort]);
  const list: Rows<Row> = {
    ...{ error: undefined, failingSinceMs: undefined, refresh: () => {}, ...query },
    ...{ defaultSort, prefix, data: rows, loadedRows: shown, count: shown.length },
    rowAt: (index) => shown[index],
    order: `${sort} ${search}`,
  };
  return <TableFrame {...props} list={list} hasFilter={text !== undefined} />;
}
