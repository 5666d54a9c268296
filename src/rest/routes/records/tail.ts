// The live tail of a topic, as server-sent events.

import type { Static } from "typebox";
import { monotonicMs, pause } from "../../../../protocol/src/base/timers.ts";
import type { Polled } from "../../../records/scan/tail.ts";
import { Tail } from "../../../records/scan/tail.ts";
import type { TopicLog } from "../../../records/scan/topic-log.ts";
import { failureOf } from "../../errors.ts";
import { clusterRoute, eventStream } from "../../route.ts";
import type { TopicRequest } from "./reading.ts";
import { startReading } from "./reading.ts";
import type { SelectionQuery } from "./schemas.ts";
import { count, selectionQuery, TailEvent, topicParams } from "./schemas.ts";
import type { ShownRecord } from "./shown-record.ts";
import { PREVIEW, shownRecord } from "./shown-record.ts";

const POLL_EVERY_MS = 250;
/** Proxies close connections that stay silent. */
const KEEP_ALIVE_MS = 10_000;

type TailQuery = SelectionQuery & { readonly limit?: number; readonly last?: number };

async function startTail(request: TopicRequest<TailQuery>) {
  const { limit = 200, last = 0, cursor } = request.query;
  const { log, decoders, filter } = await startReading(request, "tails");
  const tail = new Tail(log, {
    ...{ filter, decoders, limit, last, cursor },
    itemOf: (record, partition) => shownRecord(record, partition, decoders, PREVIEW),
  });
  return eventStream(tailEvents(log, tail, await tail.poll()));
}

/** Polls only when the previous event was taken, so a slow reader's events skip more. */
async function* tailEvents(
  log: TopicLog,
  tail: Tail<ShownRecord>,
  first: Polled<ShownRecord>,
): AsyncGenerator<Static<typeof TailEvent>> {
  let sent = { atMs: -Infinity, notices: "" };
  try {
    for (let polled = first; ; polled = await tail.poll()) {
      const { items, skipped } = polled;
      const notices = [...log.notices];
      const hasNews = items.length > 0 || skipped > 0 || notices.join() !== sent.notices;
      if (hasNews || monotonicMs() - sent.atMs >= KEEP_ALIVE_MS) {
        yield { data: [...items], skipped, cursor: tail.cursor, notices, error: null };
        sent = { atMs: monotonicMs(), notices: notices.join() };
      }
      await pause(POLL_EVERY_MS);
      if (log.signal.aborted) return;
      await tail.refresh();
    }
  } catch (error) {
    yield { data: [], skipped: 0, cursor: tail.cursor, notices: [], error: failureOf(error).body };
  }
}

export const tailRecords = clusterRoute(
  {
    id: "tailRecords",
    method: "GET",
    path: "/topics/{topic_name}/records:tail",
    tag: "Records",
    summary: "Follow new records as server-sent events",
    params: topicParams,
    query: {
      ...selectionQuery,
      last: count(0, 1_000, "Existing records to start with. Default: 0."),
      limit: count(1, 2_000, "Records per event. Older ones are skipped. Default: 200."),
    },
    response: TailEvent,
    streamedResponse: ["text/event-stream"],
  },
  startTail,
);
