// Lists in the style of v3, which are searched, sorted and paged on the server. A list without
// `page_size` is returned whole, as Confluent's REST Proxy does.

import Type from "typebox";
import type { TSchema } from "typebox";
import type { ApiRequest } from "./route.ts";
import { Natural, nullable } from "./schemas.ts";

const PAGE_SIZE_MAX = 10_000;

type SortKey = string | number | boolean | null;

export type ListOptions<Row> = {
  /** The text that `search` looks in. */
  readonly text: (row: Row) => string;
  /** The columns that `sort` accepts. The first is the default, and breaks ties. */
  readonly sorts: Readonly<Record<string, (row: Row) => SortKey>>;
};

type ListQuery = {
  readonly search?: string;
  readonly sort?: string;
  readonly page_start?: number;
  readonly page_size?: number;
};

export type Page<Row> = {
  readonly metadata: { self: string; next: string | null; total_size?: number };
  readonly data: readonly Row[];
};

export function listQuery<Row>({ sorts }: ListOptions<Row>) {
  const columns = Object.keys(sorts).flatMap((name) => [name, `-${name}`]);
  const search = Type.String({ maxLength: 1_000, description: "Text to find, in any case." });
  const sort = Type.String({ enum: columns, description: "Column. A leading minus reverses it." });
  return {
    search: Type.Optional(search),
    sort: Type.Optional(sort),
    page_start: Type.Optional(Natural),
    page_size: Type.Optional(Type.Integer({ minimum: 1, maximum: PAGE_SIZE_MAX })),
  };
}

const ListMetadata = Type.Object(
  {
    self: Type.String(),
    next: nullable(Type.String()),
    total_size: Type.Optional(Type.Integer({ description: "Only with `page_size`." })),
  },
  { title: "ListMetadata" },
);

/** Returns a list's fields, to which a route can add its own. */
export function listFields<const Kind extends string, Item extends TSchema>(
  kind: Kind,
  item: Item,
) {
  return { kind: Type.Literal(kind), metadata: ListMetadata, data: Type.Array(item) };
}

export function listOf<const Kind extends string, Item extends TSchema>(kind: Kind, item: Item) {
  return Type.Object(listFields(kind, item), { title: kind });
}

/** Missing values sort first. */
function compare(a: SortKey, b: SortKey): number {
  if (a === b) return 0;
  return a === null || (b !== null && a < b) ? -1 : 1;
}

export function pageOf<Row>(
  request: Pick<ApiRequest<unknown, ListQuery>, "query" | "raw" | "baseUrl">,
  rows: readonly Row[],
  { text, sorts }: ListOptions<Row>,
): Page<Row> {
  const [first] = Object.keys(sorts) as [string];
  const { search = "", sort = first, page_start: start = 0, page_size: size } = request.query;
  const needle = search.toLowerCase();
  const found =
    needle === "" ? rows : rows.filter((row) => text(row).toLowerCase().includes(needle));
  const direction = sort.startsWith("-") ? -1 : 1;
  const [key, tie] = [sorts[sort.replace(/^-/, "")]!, sorts[first]!];
  const sorted = found.toSorted(
    (a, b) => direction * compare(key(a), key(b)) || compare(tie(a), tie(b)),
  );
  const url = new URL(request.baseUrl + request.raw.url!);
  const self = url.href;
  if (size === undefined) return { metadata: { self, next: null }, data: sorted.slice(start) };
  url.searchParams.set("page_start", `${start + size}`);
  const next = start + size < sorted.length ? url.href : null;
  return {
    metadata: { self, next, total_size: sorted.length },
    data: sorted.slice(start, start + size),
  };
}
