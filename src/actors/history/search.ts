// Searches the history's files from the newest segment back, until it has enough events. Segments
// and batches that are too old are skipped. A record is parsed only if its bytes contain a
// requested name.

import type { GroupAssigned, HistoryEvent } from "../../../protocol/src/kafka/history-event.ts";
import { happenings } from "../../../protocol/src/kafka/history-event.ts";
import type { HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
import {
  batchSizeAt,
  isCrcRight,
  maxTimestampOf,
  recordsOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../runtime/routine.ts";
import { borrowing, giveWay, tryDisk } from "../../runtime/routine.ts";
import type { Segment, StoredEvent } from "./history-file.ts";
import { eventIn, INFLATED_MAX } from "./history-file.ts";

export const EVENTS_MAX = 10_000;
/** Records to scan before yielding. Takes less than a millisecond. */
const RECORDS_AT_ONCE = 500;

export type Search<Event> = {
  readonly fromMs: number;
  readonly toMs: number;
  readonly limit: number;
  /** A matching event contains one of these as a JSON string. Empty if that isn't known. */
  readonly names: readonly string[];
  readonly matches: (event: Event) => boolean;
};

export type Found<Event> = {
  readonly events: readonly Event[];
  readonly isCut: boolean;
  readonly sinceMs: number | null;
};

export function* findEvents<Event extends StoredEvent>(
  search: Search<Event>,
  segments: readonly Segment[],
  waiting: readonly Event[],
): Routine<Found<Event>> {
  // Copy the sizes, or pending events that are written during the search would appear twice.
  const sized = segments.map((segment) => ({ segment, length: segment.bytes }));
  const { limit, fromMs } = search;
  const found = waiting.filter((event) => isWanted(search, event));
  const sinceMs = (yield* firstEventMs(segments[0])) ?? waiting[0]?.atMs ?? null;
  for (const { segment, length } of sized.toReversed()) {
    if (found.length > limit) break;
    if ((segment.newestMs ?? Infinity) < fromMs) continue;
    const read = yield* tryDisk("read", { path: segment.path, position: 0, length });
    // The oldest segment may have been deleted in the meantime.
    if (!read.ok) continue;
    const newestMs = yield* borrowing(read.value, (bytes) => eventsIn(bytes, search, found));
    if (segment.bytes === length) segment.newestMs = newestMs;
  }
  found.sort((a, b) => a.atMs - b.atMs || (a.offset ?? 0) - (b.offset ?? 0));
  return { events: found.slice(-limit), isCut: found.length > limit, sinceMs };
}

/** Returns the time of a segment's first event. */
function* firstEventMs(segment: Segment | undefined): Routine<number | undefined> {
  if (segment === undefined || segment.firstMs !== undefined) return segment?.firstMs;
  const read = yield* tryDisk("read", { path: segment.path, position: 0, length: segment.bytes });
  if (!read.ok) return undefined;
  yield* borrowing(read.value, function* (bytes) {
    if (batchSizeAt(bytes, 0) <= 0) return;
    const { value: record } = recordsOf(bytes, 0, INFLATED_MAX).next();
    if (record !== undefined && "timestamp" in record) segment.firstMs = record.timestamp;
  });
  return segment.firstMs;
}

/** Adds the matching events to `found`. Returns the time of the segment's newest event. */
function* eventsIn<Event extends StoredEvent>(
  segment: Uint8Array,
  search: Search<Event>,
  found: Event[],
): Routine<number> {
  const names = search.names.map((name) => Buffer.from(JSON.stringify(name)));
  let looked = 0;
  let newestMs = 0;
  for (let at = 0; ;) {
    const size = batchSizeAt(segment, at);
    if (size <= 0) return newestMs;
    const batchMs = Number(maxTimestampOf(segment, at));
    newestMs = Math.max(newestMs, batchMs);
    if (batchMs >= search.fromMs && isCrcRight(segment, at)) {
      for (const { value } of recordsOf(segment, at, INFLATED_MAX)) {
        looked += 1;
        if (value === null) continue;
        if (names.length > 0 && !names.some((name) => contains(value, name))) continue;
        const event = eventIn(value) as Event | undefined;
        if (event !== undefined && isWanted(search, event)) found.push(event);
      }
    }
    if (looked >= RECORDS_AT_ONCE) {
      looked = 0;
      yield* giveWay();
    }
    at += size;
  }
}

function isWanted<Event extends StoredEvent>(search: Search<Event>, event: Event): boolean {
  return event.atMs >= search.fromMs && event.atMs <= search.toMs && search.matches(event);
}

function contains(value: Uint8Array, name: Buffer): boolean {
  return Buffer.from(value.buffer, value.byteOffset, value.byteLength).includes(name);
}

// ------------------------------------------------------------ queries

/** Searches for a group's last assignment at or before `toMs`. */
export function assignmentSearch(group: string, toMs: number): Search<GroupAssigned> {
  return { fromMs: 0, toMs, limit: 1, names: [group], matches: (event) => event.group === group };
}

export function eventSearch(query: HistoryQuery): Search<HistoryEvent> {
  const { fromMs = 0, toMs = Infinity, topic, group, node } = query;
  const kinds = query.kinds && new Set(query.kinds);
  const isAll = topic === undefined && group === undefined && node === undefined;
  const names = [topic, group].filter((name) => name !== undefined);
  return {
    ...{ fromMs, toMs, limit: Math.min(query.limit ?? EVENTS_MAX, EVENTS_MAX) },
    names: names.length > 0 ? names : [...(kinds ?? [])].filter((what) => isKnown({ what })),
    matches: (event) =>
      kinds?.has(event.what) !== false && (isAll ? isKnown(event) : concerns(event, query)),
  };
}

/** Returns false for unknown kinds, and for the mark at the start of each segment. */
function isKnown({ what }: { readonly what: unknown }): boolean {
  return typeof what === "string" && Object.hasOwn(happenings, what);
}

function concerns(event: HistoryEvent, { topic, group, node }: HistoryQuery): boolean {
  switch (event.what) {
    case "partitions":
      if (node !== undefined) {
        const { leader, inSync, replicas } = event;
        return [...leader, ...inSync.flat(), ...replicas.flat()].includes(node);
      }
      return event.topic === topic;
    case "setting":
      if (node !== undefined) return event.of === "broker" && ["", `${node}`].includes(event.name);
      return (
        event.name === (event.of === "topic" ? topic : event.of === "group" ? group : undefined)
      );
    case "node":
    case "controller":
      return event.node === node;
    case "rebalance":
    case "shared":
      return event.group === group;
  }
}
