// `gofka consume`.

import type { ConsumedRecord } from "../../../clients/node/src/consumer.ts";
import { Consumer } from "../../../clients/node/src/consumer.ts";
import { fetchGroupOffsets } from "../../../clients/node/src/admin/group-offsets.ts";
import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../clients/node/src/admin/topics.ts";
import type { OffsetToCommit } from "../../../clients/node/src/group/group-offsets.ts";
import { PromisingGroupConsumer } from "../../../clients/node/src/group/promising-group-consumer.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import type { Given } from "../frame/given.ts";
import { ExitCode, notUnderstood } from "../frame/exit-codes.ts";
import { isPattern } from "../frame/pattern.ts";
import { verb } from "../frame/verb.ts";
import { Interruption } from "../records/interruption.ts";
import type { ShownRecord } from "../records/json-record.ts";
import { MOMENT, momentOf } from "../records/moments.ts";
import type { Reading } from "../records/places-to-read.ts";
import { placesToRead } from "../records/places-to-read.ts";
import type { RecordFilter } from "../records/record-filter.ts";
import { headerFilter, keyFilter, valueFilter } from "../records/record-filter.ts";
import { formatLetters } from "../records/record-format.ts";
import { writerOf } from "../records/record-writer.ts";
import { chooseNames } from "./choose.ts";

const letters = Object.entries(formatLetters).map(([letter, what]) => `${letter} ${what}`);

export const command = verb({
  what: "shows the records of topics",
  takes: "TOPIC...",
  names: "topics",
  options: {
    "--from": { what: "where to begin (default beginning)", value: MOMENT },
    "--last": { what: "begins with the last N records of each partition", value: "N" },
    "--until": { what: "where to end; without it, it goes on with what comes", value: MOMENT },
    "--count": { what: "ends after N records", value: "N" },
    "--partition": { what: "only these", value: "N", isMany: true },
    "--group": {
      what: "reads as a member of this consumer group, from where it has got to, and commits",
      value: "GROUP",
      names: "groups",
    },
    "--key": { what: "only records with this key", value: "KEY" },
    "--header": { what: "only records with this header", value: "NAME[=VALUE]", isMany: true },
    "--where": {
      what: "only records that have this in their JSON, such as user.id=7",
      value: "PATH[=VALUE]",
      isMany: true,
    },
    "--format": {
      what: "text: the value; json: a line each, with all there is; or a format string",
      value: "FORMAT",
    },
    "--encoding": {
      what: "how text and format strings show keys and values",
      value: "NAME",
      among: ["raw", "base64", "hex"],
    },
    "--read-committed": { what: "nothing of transactions that are open or were aborted" },
  },
  more: `A time is written as 2027-01-31T12:00, in UTC unless it names a zone, or as 15m for how long ago. With a time, --until reads each partition to its end and shows the records before that time, because timestamps can be out of order. Format strings are kcat's: ${letters.join(", ")}.`,
  examples: [
    "consume orders",
    "consume orders --last 10 --until end --format json",
    String.raw`consume orders --from 15m --format '%p:%o %k=%s\n'`,
  ],
  async run({ given, terminal, requests }) {
    const isWanted = filterOf(given);
    const count = given.number("--count", { min: 1 }) ?? Infinity;
    const write = writerOf(given.text("--format"), given.text("--encoding"), terminal);
    const asked = await requests();
    const interruption = new Interruption();
    const group = given.text("--group");
    const topics = await topicsIn(asked, given.words);
    const reading =
      group === undefined
        ? await readPlaces(given, asked, topics, interruption.signal)
        : readGroup(given, asked, { groupId: group, topics }, interruption.signal);
    let left = count;
    try {
      for await (const { records, taken } of reading) {
        const wanted: ShownRecord[] = [];
        for (const record of records) {
          const shown = shownRecord(record);
          if (isWanted(shown)) wanted.push(shown);
          taken?.(record);
          if (wanted.length === left) break;
        }
        left -= wanted.length;
        await write(wanted);
        if (left === 0) break;
      }
    } finally {
      interruption.stop();
    }
    return interruption.exitCode === 0 ? ExitCode.DONE : interruption.exitCode;
  },
});

type Part = {
  readonly records: readonly ConsumedRecord[];
  /** Called for each record examined, so the group commits exactly up to it. */
  readonly taken?: (record: ConsumedRecord) => void;
};

function shownRecord({ timestamp, ...record }: ConsumedRecord): ShownRecord {
  return { ...record, timestampMs: timestamp };
}

function filterOf(given: Given): RecordFilter {
  const key = given.text("--key");
  const filters = [
    ...(key === undefined ? [] : [keyFilter(key)]),
    ...given.all("--header").map(headerFilter),
    ...given.all("--where").map(valueFilter),
  ];
  return (record) => filters.every((filter) => filter(record));
}

/** Expands patterns. Internal topics are included only when named exactly. */
async function topicsIn(
  requests: AdminRequests,
  words: readonly string[],
): Promise<readonly string[]> {
  if (!words.some(isPattern)) return words;
  const topics = await describeTopics(requests, null);
  const existing = topics.filter(({ name, isInternal }) => !isInternal || words.includes(name));
  return chooseNames(
    "topic",
    words,
    existing.map(({ name }) => name),
  );
}

async function readPlaces(
  given: Given,
  requests: AdminRequests,
  topics: readonly string[],
  signal: AbortSignal,
): Promise<AsyncIterable<Part>> {
  const nowMs = realClock.wallMs();
  const last = given.number("--last", { min: 1 });
  const until = given.text("--until");
  if (last !== undefined && given.has("--from")) throw notUnderstood("give --from or --last");
  const readCommitted = given.has("--read-committed");
  const reading: Reading = {
    topics,
    partitions: given.all("--partition").map(partitionOf),
    from:
      last === undefined
        ? momentOf("--from", given.text("--from") ?? "beginning", nowMs)
        : { last },
    until: until === undefined ? undefined : momentOf("--until", until, nowMs),
    readCommitted,
  };
  const places = await placesToRead(requests, reading);
  return inParts(new Consumer(requests.cluster, places, { readCommitted }), reading, signal);
}

/** Filters by timestamp. Producers' clocks differ, so timestamps in a partition aren't ordered. */
function inPeriod(
  records: readonly ConsumedRecord[],
  { from, until }: Reading,
): readonly ConsumedRecord[] {
  if (until === undefined || !("timeMs" in until)) return records;
  const fromMs = "timeMs" in from ? from.timeMs : -Infinity;
  return records.filter(({ timestamp }) => timestamp >= fromMs && timestamp < until.timeMs);
}

function partitionOf(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw notUnderstood(`--partition takes a number, not "${text}"`);
}

async function* inParts(
  consumer: Consumer,
  reading: Reading,
  signal: AbortSignal,
): AsyncGenerator<Part> {
  signal.addEventListener("abort", () => consumer.close(), { once: true });
  try {
    for (;;) {
      const records = await consumer.next();
      if (records === undefined) return;
      yield { records: inPeriod(records, reading) };
    }
  } finally {
    consumer.close();
  }
}

const POLL_MS = 500;

async function* readGroup(
  given: Given,
  requests: AdminRequests,
  { groupId, topics }: { readonly groupId: string; readonly topics: readonly string[] },
  signal: AbortSignal,
): AsyncGenerator<Part> {
  for (const option of ["--last", "--until", "--partition"] as const) {
    if (given.has(option)) throw notUnderstood(`a group has no ${option}: it goes on where it was`);
  }
  const from = given.text("--from") ?? "beginning";
  if (from !== "beginning" && from !== "end") {
    throw notUnderstood("a group without offsets begins at the beginning or at the end");
  }
  // Check up front: a group consumer would silently wait for a missing or unauthorized topic.
  const described = await describeTopics(requests, topics);
  for (const { error } of [...described, ...(await fetchGroupOffsets(requests, [groupId]))]) {
    if (error !== null) throw error;
  }
  const readCommitted = given.has("--read-committed");
  const offsetReset = from === "end" ? "latest" : "earliest";
  const options = { groupId, offsetReset, readCommitted, autoCommit: false } as const;
  const consumer = new PromisingGroupConsumer(requests.cluster, options, {}, () => {});
  consumer.subscribe(topics);
  const reached = new Map<string, OffsetToCommit>();
  const taken = ({ topic, partition, offset, leaderEpoch }: ConsumedRecord): void => {
    reached.set(`${topic}-${partition}`, { topic, partition, offset: offset + 1, leaderEpoch });
  };
  try {
    while (!signal.aborted) {
      const records = await consumer.poll(POLL_MS);
      yield { records, taken };
      if (records.length > 0) consumer.commitSoon([...reached.values()]);
    }
  } finally {
    if (reached.size > 0) await consumer.commit([...reached.values()]);
    await consumer.close();
  }
}
