// Searches the history's files from the newest segment back, until it has enough events. Batches
// that are too old are skipped by their header. A record is parsed only if its bytes contain a
// requested name.

import type { HistoryEvent } from "../../../protocol/src/kafka/history-event.ts";
import { happenings } from "../../../protocol/src/kafka/history-event.ts";
import type { HistoryFound, HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
import {
  batchSizeAt,
  isCrcRight,
  maxTimestampOf,
  recordsOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../runtime/routine.ts";
import { borrowing, giveWay, tryDisk } from "../../runtime/routine.ts";
import type { Segment } from "./history-file.ts";
import { eventIn, INFLATED_MAX } from "./history-file.ts";

export const EVENTS_MAX = 10_000;
/** Records to scan before yielding. Takes less than a millisecond. */
const RECORDS_AT_ONCE = 500;

export function* findEvents(
  query: HistoryQuery,
  growing: readonly Segment[],
  waiting: readonly HistoryEvent[],
): Routine<HistoryFound> {
  // Copy the sizes, or pending events that are written during the search would appear twice.
  const segments = growing.map((segment) => ({ ...segment }));
  const limit = Math.min(query.limit ?? EVENTS_MAX, EVENTS_MAX);
  const found = waiting.filter((event) => matches(query, event));
  const sinceMs = yield* firstEventMs(segments, waiting);
  for (const { path, bytes: length } of segments.toReversed()) {
    if (found.length > limit) break;
    const read = yield* tryDisk("read", { path, position: 0, length });
    // The oldest segment may have been deleted in the meantime.
    if (!read.ok) continue;
    yield* borrowing(read.value, (bytes) => eventsIn(bytes, query, found));
  }
  found.sort((a, b) => a.atMs - b.atMs || (a.offset ?? 0) - (b.offset ?? 0));
  return { events: found.slice(-limit), isCut: found.length > limit, sinceMs };
}

/** Returns the time of the oldest stored event. */
function* firstEventMs(
  segments: readonly Segment[],
  waiting: readonly HistoryEvent[],
): Routine<number | null> {
  const [first] = segments;
  const ofWaiting = waiting[0]?.atMs ?? null;
  if (first === undefined) return ofWaiting;
  const read = yield* tryDisk("read", { path: first.path, position: 0, length: first.bytes });
  if (!read.ok) return ofWaiting;
  return yield* borrowing(read.value, function* (bytes) {
    if (batchSizeAt(bytes, 0) <= 0) return ofWaiting;
    const { value: record } = recordsOf(bytes, 0, INFLATED_MAX).next();
    return record !== undefined && "timestamp" in record ? record.timestamp : ofWaiting;
  });
}

function* eventsIn(segment: Uint8Array, query: HistoryQuery, found: HistoryEvent[]): Routine<void> {
  const { fromMs = 0 } = query;
  const names = [query.topic, query.group]
    .filter((name) => name !== undefined)
    .map((name) => Buffer.from(JSON.stringify(name)));
  let looked = 0;
  for (let at = 0; ;) {
    const size = batchSizeAt(segment, at);
    if (size <= 0) return;
    if (maxTimestampOf(segment, at) >= fromMs && isCrcRight(segment, at)) {
      for (const { value } of recordsOf(segment, at, INFLATED_MAX)) {
        looked += 1;
        if (value === null) continue;
        if (names.length > 0 && !names.some((name) => contains(value, name))) continue;
        const event = eventIn(value);
        if (event !== undefined && matches(query, event)) found.push(event);
      }
    }
    if (looked >= RECORDS_AT_ONCE) {
      looked = 0;
      yield* giveWay();
    }
    at += size;
  }
}

function contains(value: Uint8Array, name: Buffer): boolean {
  return Buffer.from(value.buffer, value.byteOffset, value.byteLength).includes(name);
}

function matches(query: HistoryQuery, event: HistoryEvent): boolean {
  const { fromMs = 0, toMs = Infinity, topic, group, node } = query;
  if (event.atMs < fromMs || event.atMs > toMs) return false;
  const isAll = topic === undefined && group === undefined && node === undefined;
  return isAll ? isKnown(event) : concerns(event, query);
}

/** Returns false for unknown kinds, and for the mark at the start of each segment. */
function isKnown({ what }: HistoryEvent): boolean {
  return Object.hasOwn(happenings, what);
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
