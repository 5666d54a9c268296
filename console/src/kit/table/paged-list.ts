// Reads a list that the server searches, sorts and pages. Only the pages in view are loaded.

import { useRef, useState } from "preact/hooks";
import { useParameter } from "../../address/location.ts";
import type { OperationId, ParametersOf, ResponseOf } from "../../api/client.ts";
import type { Query, QueryOptions } from "../../api/queries.ts";
import { useQuery } from "../../api/queries.ts";

const PAGE_ROWS = 200;

type Page<Row> = {
  readonly metadata: { readonly total_size?: number | undefined };
  readonly data: readonly Row[];
};
type ListId = {
  [Id in OperationId]: ResponseOf<Id> extends Page<unknown> ? Id : never;
}[OperationId];
type RowOf<Id extends ListId> = ResponseOf<Id> extends Page<infer Row> ? Row : never;

export type ListOptions = {
  /** The sort while the address has no `sort`, such as `-lag`. */
  readonly defaultSort?: string;
  /** Prefix of the list's query parameters, for a page with several lists. */
  readonly prefix?: string;
};

/** `data` is the response of a page in view, with the fields that describe the whole list. */
export type PagedList<Row, Data = unknown> = Query<Data> &
  ListOptions & {
    /** The number of rows that match the search. */
    readonly count: number;
    readonly rowAt: (index: number) => Row | undefined;
    readonly loadedRows: readonly Row[];
    /** Changes with the search, the sort and the parameters. */
    readonly order: string;
    readonly onView: (from: number, to: number) => void;
  };

export function useListParameters({ defaultSort = "", prefix = "" }: ListOptions) {
  const [search, setSearch] = useParameter(`${prefix}search`);
  const [sort, setSort] = useParameter(`${prefix}sort`, defaultSort);
  return { search, setSearch, sort, setSort };
}

export function usePagedList<Id extends ListId>(
  id: Id,
  parameters: ParametersOf<Id> | null,
  { everyMs = 5_000, ...options }: ListOptions & Pick<QueryOptions, "everyMs"> = {},
): PagedList<RowOf<Id>, ResponseOf<Id>> {
  const { search, sort } = useListParameters(options);
  const order = JSON.stringify([parameters, search, sort]);
  const [view, setView] = useState({ order, first: 0, last: 0 });
  const { first, last } = view.order === order ? view : { first: 0, last: 0 };
  const pageParameters = (page: number) =>
    parameters && {
      ...parameters,
      ...(search !== "" && { search }),
      ...(sort !== "" && { sort }),
      page_start: page * PAGE_ROWS,
      page_size: PAGE_ROWS,
    };
  // Even and odd pages each have a query, so a page keeps its query while it's in view.
  const pages = [0, 1].map((parity) => [first, last].find((page) => page % 2 === parity));
  const queries = pages.map((page) =>
    useQuery(id, page === undefined ? null : pageParameters(page), { everyMs }),
  );
  const main = queries[first % 2]!;
  const loaded = new Map(
    pages.map((page, index) => [page, queries[index]!.data as Page<RowOf<Id>> | undefined]),
  );

  // Until a new search or sort has its first page, the old rows stay, so the table doesn't flash.
  const shown = useRef({ order, loaded, data: main.data });
  if (main.data !== undefined || (main.error && !main.error.isTemporary) || parameters === null) {
    shown.current = { order, loaded, data: main.data };
  } else if (shown.current.order === order) shown.current = { ...shown.current, loaded };
  const { data, loaded: shownPages } = shown.current;
  const page = data as Page<unknown> | undefined;
  return {
    ...main,
    ...options,
    data,
    order: shown.current.order,
    count: page?.metadata.total_size ?? page?.data.length ?? 0,
    rowAt: (index) => shownPages.get(Math.floor(index / PAGE_ROWS))?.data[index % PAGE_ROWS],
    loadedRows: [...shownPages.values()].flatMap((each) => each?.data ?? []),
    onView(from, to) {
      const [top, bottom] = [from, Math.max(from, to - 1)].map((index) =>
        Math.floor(index / PAGE_ROWS),
      );
      if (top !== first || bottom !== last) setView({ order, first: top!, last: bottom! });
    },
  };
}
