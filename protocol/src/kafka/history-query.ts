// The JSON query and result for a node's history. They're sent over HTTP or in Gofka's own tagged
// field of DescribeCluster.

import type { Curves, Span } from "./curves.ts";
import { spans } from "./curves.ts";
import type { GroupAssigned, HistoryEvent } from "./history-event.ts";

/** An omitted filter matches everything. */
export type HistoryQuery = {
  /** Inclusive, in milliseconds since 1970. */
  readonly fromMs?: number;
  readonly toMs?: number;
  readonly topic?: string;
  readonly group?: string;
  readonly node?: number;
  /** Returns only this number of the newest events. */
  readonly limit?: number;
  /** Also returns time series for the topic or group. */
  readonly curves?: Span;
  /** Only events of these kinds. */
  readonly kinds?: readonly HistoryEvent["what"][];
  /** With `curves`, returns the sum of all topics except internal ones. */
  readonly total?: boolean;
  /** Also returns the last assignment of `group` at or before `toMs`. */
  readonly assignment?: boolean;
  /** Also returns `nowMs`, from which a client that polls can continue. */
  readonly clock?: boolean;
};

export type HistoryFound = {
  /** Oldest first. */
  readonly events: readonly HistoryEvent[];
  /** True if older events were left out. */
  readonly isCut: boolean;
  /** Start of this node's history, or null if it has none. */
  readonly sinceMs: number | null;
  /** Absent if not requested, or if this node has no data. */
  readonly curves?: Curves;
  /** Absent if not requested, or if none was recorded. */
  readonly assignment?: GroupAssigned;
  /** Time of the oldest recorded assignment of any group. Absent if not requested, or if there's none. */
  readonly assignmentsSinceMs?: number;
  /** The node's time when it began to search; of several nodes, the earliest. Only on request. */
  readonly nowMs?: number;
};

const fields = {
  fromMs: "number",
  toMs: "number",
  topic: "string",
  group: "string",
  node: "number",
  limit: "number",
  curves: "string",
  kinds: "object",
  total: "boolean",
  assignment: "boolean",
  clock: "boolean",
} as const;

const QUERY_BYTES_MAX = 64 * 1024;

/**
 * Parses a query, or returns undefined if it's invalid. Ignores unknown fields, which may come from
 * a newer release.
 */
export function historyQueryIn(bytes: Uint8Array): HistoryQuery | undefined {
  if (bytes.length > QUERY_BYTES_MAX) return undefined;
  const value = jsonIn(bytes);
  if (typeof value !== "object" || value === null) return undefined;
  const given = Object.entries(fields).flatMap(([name, type]) => {
    const field = (value as Readonly<Record<string, unknown>>)[name];
    return field === undefined ? [] : [{ name, field, isRight: typeof field === type }];
  });
  if (given.some(({ isRight }) => !isRight)) return undefined;
  const query: HistoryQuery = Object.fromEntries(given.map(({ name, field }) => [name, field]));
  if (query.kinds !== undefined && !Array.isArray(query.kinds)) return undefined;
  return query.curves === undefined || Object.hasOwn(spans, query.curves) ? query : undefined;
}

function jsonIn(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
