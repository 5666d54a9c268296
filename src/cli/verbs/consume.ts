// `gofka consume`.

import type { ConsumedRecord } from "../../../clients/node/src/consumer.ts";
import { Consumer } from "../../../clients/node/src/consumer.ts";
import { fetchGroupOffsets } from "../../../clients/node/src/admin/group-offsets.ts";
import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../clients/node/src/admin/topics.ts";
import type { OffsetToCommit } from "../../../clients/node/src/group/group-offsets.ts";
import { PromisingGroupConsumer } from "../../../clients/node/src/group/promising-group-consumer.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import type { Args } from "../frame/given.ts";
import { ExitCode, usageError } from "../frame/errors.ts";
import { chooseNames, isPattern } from "./choose.ts";
import type { Terminal } from "../frame/terminal.ts";
import { visible } from "../frame/text.ts";
import { verb } from "../frame/verb.ts";
import { chosenProfile } from "../profiles/choice.ts";
import { Interruption } from "../signals.ts";
import type { ShownRecord } from "../../records/json-line.ts";
import type { Reading } from "../records/read-range.ts";
import { assignmentsFor, POSITION, positionOf } from "../records/read-range.ts";
import type { RecordFilter } from "../records/record-filter.ts";
import { headerFilter, keyFilter, languageFilter, valueFilter } from "../records/record-filter.ts";
import { formatLetters, writerOf } from "../records/record-output.ts";

const letters = Object.entries(formatLetters).map(([letter, what]) => `${letter} ${what}`);

export const command = verb({
  description: "read records from topics",
  takes: "TOPIC...",
  names: "topics",
  writesWith: "--group",
  options: {
    "--from": { description: "where to start (default beginning)", value: POSITION },
    "--last": { description: "start with the last N records of each partition", value: "N" },
    "--until": {
      description: "where to stop (default: keep waiting for new records)",
      value: POSITION,
    },
    "--count": { description: "exit after N records", value: "N" },
    "--partition": { description: "only read this partition", value: "N", isMany: true },
    "--group": {
      description: "read as a member of this consumer group, and commit offsets",
      value: "GROUP",
      names: "groups",
    },
    "--key": { description: "only records with this key", value: "KEY" },
    "--header": {
      description: "only records with this header",
      value: "NAME[=VALUE]",
      isMany: true,
    },
    "--where": {
      description: "only records whose JSON value matches, such as user.id=7",
      value: "PATH[=VALUE]",
      isMany: true,
    },
    "--filter": {
      description: "only records that match, such as 'value.total > 100' (see FILTERS.md)",
      value: "FILTER",
    },
    "--schema-registry": {
      description:
        "decode Avro, Protobuf and JSON Schema records to JSON with this registry (default: the profile's)",
      value: "URL",
    },
    "--format": {
      description: "text (values only), json (one record per line), or a format string",
      value: "FORMAT",
    },
    "--encoding": {
      description: "encoding of keys and values in text and format strings",
      value: "NAME",
      among: ["raw", "base64", "hex"],
    },
    "--read-committed": { description: "skip records of open and aborted transactions" },
  },
  details: `TIME is a date like 2027-01-31T12:00 (UTC unless it has a zone) or an age like 15m. Timestamps can
be out of order, so --until TIME reads each partition to its end and filters by timestamp.

Format strings are the same as kcat's: ${letters.join(", ")}.`,
  examples: [
    "consume orders",
    "consume orders --last 10 --until end --format json",
    `consume orders --filter 'value.total > 100 and key startsWith "de-"'`,
    String.raw`consume orders --from 15m --format '%p:%o %k=%s\n'`,
  ],
  async run({ args, terminal, requests }) {
    const isWanted = await filterOf(args);
    const decode = await decodingOf(args, terminal);
    const count = args.number("--count", { min: 1 }) ?? Infinity;
    const write = writerOf(args.text("--format"), args.text("--encoding"), terminal);
    const admin = await requests();
    const interruption = new Interruption();
    const group = args.text("--group");
    const topics = await topicsIn(admin, args.words);
    const reading =
      group === undefined
        ? await readPlaces(args, admin, topics, interruption.signal)
        : readGroup(args, admin, { groupId: group, topics }, interruption.signal);
    let left = count;
    try {
      for await (const { records, taken } of reading) {
        const wanted: ShownRecord[] = [];
        for (const record of records) {
          const shown =
            decode === undefined ? shownRecord(record) : await decode(shownRecord(record));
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
    return interruption.exitCode === 0 ? ExitCode.OK : interruption.exitCode;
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

async function filterOf(args: Args): Promise<RecordFilter> {
  const [key, filter] = [args.text("--key"), args.text("--filter")];
  const filters = [
    ...(key === undefined ? [] : [keyFilter(key)]),
    ...args.all("--header").map(headerFilter),
    ...args.all("--where").map(valueFilter),
    ...(filter === undefined ? [] : [await languageFilter(filter)]),
  ];
  return (record) => filters.every((filter) => filter(record));
}

async function decodingOf(args: Args, terminal: Terminal) {
  // These two keep the stored bytes, so that piping them into `gofka produce` copies a topic.
  const wantsBytes = args.text("--format") === "json" || args.has("--encoding");
  const url =
    args.text("--schema-registry") ?? (wantsBytes ? null : chosenProfile(args)?.schemaRegistryUrl);
  if (url === undefined || url === null) return undefined;
  const { schemaDecoding } = await import("../records/schema-decoding.ts");
  return schemaDecoding(url, (sentence) => terminal.writeError(`${visible(sentence)}\n`));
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
  args: Args,
  requests: AdminRequests,
  topics: readonly string[],
  signal: AbortSignal,
): Promise<AsyncIterable<Part>> {
  const nowMs = realClock.wallMs();
  const last = args.number("--last", { min: 1 });
  const until = args.text("--until");
  if (last !== undefined && args.has("--from"))
    throw usageError("--from can't be used with --last");
  const readCommitted = args.has("--read-committed");
  const reading: Reading = {
    topics,
    partitions: args.all("--partition").map(partitionOf),
    from:
      last === undefined
        ? positionOf("--from", args.text("--from") ?? "beginning", nowMs)
        : { last },
    until: until === undefined ? undefined : positionOf("--until", until, nowMs),
    readCommitted,
  };
  const places = await assignmentsFor(requests, reading);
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
  throw usageError(`--partition must be a non-negative integer, got "${text}"`);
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
  args: Args,
  requests: AdminRequests,
  { groupId, topics }: { readonly groupId: string; readonly topics: readonly string[] },
  signal: AbortSignal,
): AsyncGenerator<Part> {
  for (const option of ["--last", "--until", "--partition"] as const) {
    if (args.has(option))
      throw usageError(
        `${option} can't be used with --group, which resumes from its committed offsets`,
      );
  }
  const from = args.text("--from") ?? "beginning";
  if (from !== "beginning" && from !== "end") {
    throw usageError("with --group, --from must be beginning or end");
  }
  // Check up front: a group consumer would silently wait for a missing or unauthorized topic.
  const described = await describeTopics(requests, topics);
  for (const { error } of [...described, ...(await fetchGroupOffsets(requests, [groupId]))]) {
    if (error !== null) throw error;
  }
  const readCommitted = args.has("--read-committed");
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
