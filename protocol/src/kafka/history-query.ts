// What a node can be asked about its history, by DescribeCluster's own tag and by HTTP, and its answer: both as JSON.

import type { Curves, Span } from "./curves.ts";
import { spans } from "./curves.ts";
import type { HistoryEvent } from "./history-event.ts";

/** What is left out is not asked for: then all of it counts. */
export type HistoryQuery = {
  /** Inclusive, in milliseconds since 1970. */
  readonly fromMs?: number;
  readonly toMs?: number;
  readonly topic?: string;
  readonly group?: string;
  readonly node?: number;
  /** So many, the newest. */
  readonly limit?: number;
  /** Numbers of the topic or the group, too. */
  readonly curves?: Span;
};

export type HistoryFound = {
  /** In the order of their times. */
  readonly events: readonly HistoryEvent[];
  /** There are more, which are older. */
  readonly isCut: boolean;
  /** How far back this node's history goes; null: it has none. */
  readonly sinceMs: number | null;
  /** Left out: not asked for, or this node has none. */
  readonly curves?: Curves;
};

const fields = {
  fromMs: "number",
  toMs: "number",
  topic: "string",
  group: "string",
  node: "number",
  limit: "number",
  curves: "string",
} as const;

const QUERY_BYTES_MAX = 64 * 1024;

/** Undefined for what is none. Fields that are not known, as of a later release, are left out. */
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
