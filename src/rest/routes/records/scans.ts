// Routes that scan a topic: one page of records, a search with progress, and an export.

import Type from "typebox";
import type { Static } from "typebox";
import type { ReadRecord } from "../../../../clients/node/src/index.ts";
import { monotonicMs } from "../../../../protocol/src/base/timers.ts";
import { CSV_HEADING, toCsvLine } from "../../../records/csv-line.ts";
import type { Decoders } from "../../../records/decoder.ts";
import type { Filter } from "../../../records/filter/filter.ts";
import { toJsonLine } from "../../../records/json-line.ts";
import { spansOf } from "../../../records/scan/bounds.ts";
import { cursorOf, positionsIn } from "../../../records/scan/cursor.ts";
import { Scan } from "../../../records/scan/scan.ts";
import type { TopicLog } from "../../../records/scan/topic-log.ts";
import { ApiError, failureOf } from "../../errors.ts";
import { listFields } from "../../lists.ts";
import { clusterRoute, eventStream, StreamedResponse } from "../../route.ts";
import { oneOf } from "../../schemas.ts";
import type { TopicRequest } from "./reading.ts";
import { attachment, startReading } from "./reading.ts";
import type { ScanQuery } from "./schemas.ts";
import {
  count,
  KafkaRecord,
  ScanProgress,
  scanQuery,
  SearchEvent,
  topicParams,
} from "./schemas.ts";
import type { ShownRecord } from "./shown-record.ts";
import { PREVIEW, shownRecord } from "./shown-record.ts";

const LIMIT = 100;
/** A page ends after this time, with a cursor. */
const PAGE_MS = 5_000;
const EVENT_EVERY_MS = 200;
const CHUNK_LENGTH = 256 * 1024;

type ItemOf<Item> = (record: ReadRecord, partition: number, decoders: Decoders) => Item;
type Scanning<Item> = {
  readonly log: TopicLog;
  readonly scan: Scan<Item>;
  readonly progress: () => Static<typeof ScanProgress>;
};

const preview: ItemOf<ShownRecord> = (...record) => shownRecord(...record, PREVIEW);

async function startScan<Item>(
  request: TopicRequest<ScanQuery>,
  limit: number,
  convert: ItemOf<Item>,
): Promise<Scanning<Item>> {
  const { query } = request;
  const { log, decoders, filter: matches } = await startReading(request);
  const { from_ms: fromMs, until_ms: untilMs } = query;
  const isBackward = query.order === "newest";
  const scope = { topic: log.topic, topicId: log.topicId, isBackward };
  const resumed = positionsIn(scope, query.cursor);
  const offsets = { fromOffset: query.from_offset, untilOffset: query.until_offset };
  const spans = await spansOf(log, { isBackward, fromMs, untilMs, ...offsets }, resumed);
  // Timestamps can be out of order, so older records may follow the one at `fromMs`.
  const filter: Filter = (record, partition) =>
    (fromMs === undefined || record.timestamp >= fromMs) && matches(record, partition);
  const itemOf = (record: ReadRecord, partition: number) => convert(record, partition, decoders);
  const scan = new Scan(log, spans, { filter, decoders, itemOf, isBackward, limit });
  const progress = () => {
    const { total, remaining, matched, positions } = scan;
    const cursor = remaining === 0 ? null : cursorOf(scope, new Map([...resumed, ...positions]));
    return { scanned: total - remaining, total, matched, cursor, notices: [...log.notices] };
  };
  return { log, scan, progress };
}

/** Scans until the time is up. Appends to `data`, which keeps its records if a step fails. */
async function collect<Item>(scan: Scan<Item>, data: Item[], durationMs: number): Promise<void> {
  const untilMs = monotonicMs() + durationMs;
  while (!scan.isDone && monotonicMs() < untilMs) data.push(...(await scan.step()));
}

async function readPage(request: TopicRequest<ScanQuery & { limit?: number }>) {
  const { scan, ...scanning } = await startScan(request, request.query.limit ?? LIMIT, preview);
  const data: ShownRecord[] = [];
  // A page that passes no offset would make its client ask for the same page forever.
  do await collect(scan, data, PAGE_MS);
  while (!scan.isDone && scan.remaining === scan.total);
  const progress = scanning.progress();
  const url = new URL(request.baseUrl + request.raw.url!);
  const self = url.href;
  if (progress.cursor !== null) url.searchParams.set("cursor", progress.cursor);
  const metadata = { self, next: progress.cursor === null ? null : url.href };
  return { kind: "KafkaRecordList" as const, metadata, data, progress };
}

async function* searchEvents({
  scan,
  progress,
}: Scanning<ShownRecord>): AsyncGenerator<Static<typeof SearchEvent>> {
  for (let durationMs = 0; ; durationMs = EVENT_EVERY_MS) {
    const data: ShownRecord[] = [];
    const error = await collect(scan, data, durationMs).then(
      () => null,
      (failure: unknown) => failureOf(failure).body,
    );
    const isLast = scan.isDone || error !== null;
    yield { data, progress: progress(), is_last: isLast, error };
    if (isLast) return;
  }
}

/** A file can't carry a notice, so an export fails visibly instead of leaving records out. */
async function* exportChunks({ log, scan }: Scanning<string>, heading: string) {
  let chunk = heading;
  do {
    const lines = scan.isDone ? [] : await scan.step();
    if (log.gap !== undefined) throw new ApiError(503, `the export is incomplete. ${log.gap}`);
    // The reader follows the name, so it would continue in a topic that was created again.
    if (scan.isDone) await log.checkTopic();
    for (const line of lines) {
      chunk += line;
      if (chunk.length < CHUNK_LENGTH) continue;
      yield chunk;
      chunk = "";
    }
    yield chunk;
    chunk = "";
  } while (!scan.isDone);
}

const contract = { method: "GET", tag: "Records", params: topicParams } as const;

const listRecords = clusterRoute(
  {
    ...contract,
    id: "listRecords",
    path: "/topics/{topic_name}/records",
    summary: "Read a page of records, without a consumer",
    query: { ...scanQuery, limit: count(1, 1_000, "Default: 100.") },
    response: Type.Object(
      { ...listFields("KafkaRecordList", KafkaRecord), progress: ScanProgress },
      { title: "KafkaRecordList" },
    ),
  },
  readPage,
);

const searchRecords = clusterRoute(
  {
    ...contract,
    id: "searchRecords",
    path: "/topics/{topic_name}/records:search",
    summary: "Search records, with progress as server-sent events",
    query: { ...scanQuery, limit: count(1, 10_000, "Default: 100.") },
    response: SearchEvent,
    streamedResponse: ["text/event-stream"],
  },
  async (request) => {
    const scanning = await startScan(request, request.query.limit ?? LIMIT, preview);
    return eventStream(searchEvents(scanning));
  },
);

const exportTypes = { jsonl: "application/jsonl", csv: "text/csv" } as const;

const exportRecords = clusterRoute(
  {
    ...contract,
    id: "exportRecords",
    path: "/topics/{topic_name}/records:export",
    summary: "Download records as JSON lines (the stored bytes) or CSV (decoded)",
    query: {
      ...scanQuery,
      limit: count(1, Number.MAX_SAFE_INTEGER, "Default: all."),
      format: Type.Optional(oneOf(["jsonl", "csv"], { description: "Default: jsonl." })),
    },
    streamedResponse: Object.values(exportTypes),
  },
  async (request) => {
    const { format = "jsonl", limit = Infinity } = request.query;
    const topic = request.params.topic_name;
    const jsonLine: ItemOf<string> = (record, partition) =>
      `${toJsonLine({ ...record, topic, partition, timestampMs: record.timestamp })}\n`;
    const [lineOf, heading] = format === "csv" ? [toCsvLine, CSV_HEADING] : [jsonLine, ""];
    const scanning = await startScan(request, limit, lineOf);
    const headers = attachment(`${topic}.${format}`, `${exportTypes[format]}; charset=utf-8`);
    return new StreamedResponse(headers, exportChunks(scanning, heading));
  },
);

export const scanRoutes = [listRecords, searchRecords, exportRecords];
