// Which join it is follows from what a stream is joined with.

import { keepingNumberTexts } from "../json-numbers.ts";
import type { Joiner } from "../operators/stream-join.ts";
import { GlobalTable } from "./global-table.ts";
import type { Stream } from "./stream.ts";
import type { JoinKind, StreamJoinOptions } from "./stream-stream-join.ts";
import { joinedStreams } from "./stream-stream-join.ts";
import type { GlobalJoinOptions, StreamTableJoinOptions } from "./stream-table-join.ts";
import { joinedWithGlobalTable, joinedWithTable } from "./stream-table-join.ts";
import type { Flow } from "./surroundings.ts";
import { Table } from "./table.ts";
import { checkFunctions } from "./untyped.ts";

export type Joinable<K> = Stream<K, unknown> | Table<K, unknown> | GlobalTable<unknown, unknown>;

/** What the overloads have checked. */
export type AnyJoin = (left: never, right: never, key: never) => unknown;
export type AnyJoinOptions<K, V> = StreamTableJoinOptions<unknown> &
  StreamJoinOptions<unknown> &
  Partial<GlobalJoinOptions<K, V, unknown, unknown>>;

export function joinedStream<K, V>(
  flow: Flow<K, V>,
  other: Joinable<K>,
  join: AnyJoin,
  { kind, ...options }: AnyJoinOptions<K, V> & { readonly kind: JoinKind },
): Flow<K, unknown> {
  checkFunctions("join(other, join, options)", { join });
  const isTable = other instanceof Table || other instanceof GlobalTable;
  if (kind === "outer" && isTable) {
    throw new TypeError("outerJoin takes another stream; with a table, use join or leftJoin");
  }
  if (!isTable && (other as Partial<Stream<K, unknown>> | undefined)?.flow === undefined) {
    throw new TypeError("a join of a stream takes a stream, a table or a global table");
  }
  if (!(other instanceof GlobalTable)) flow.plan.mustBeOf(other.flow.plan);
  const isLeft = kind === "left";
  const joiner = keepingNumberTexts(join as Joiner<K, V, unknown, unknown>);
  if (other instanceof Table) return joinedWithTable(flow, other, joiner, { ...options, isLeft });
  if (!(other instanceof GlobalTable)) {
    return joinedStreams({ left: flow, right: other.flow, kind }, joiner, options);
  }
  const { lookUp } = options;
  if (lookUp === undefined) {
    throw new TypeError(
      "a join with a global table needs to know the row: say { lookUp: (record) => key }",
    );
  }
  return joinedWithGlobalTable(flow, other, joiner, { ...options, lookUp, isLeft });
}
