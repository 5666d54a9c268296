// kafka-console-consumer.sh.

import { monotonicMs } from "../../../protocol/src/base/timers.ts";
import type { ConsumedRecord } from "../../../clients/node/src/consumer.ts";
import { PromisingGroupConsumer } from "../../../clients/node/src/group/promising-group-consumer.ts";
import { Consumer } from "../../../clients/node/src/consumer.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";
import { CommandError } from "../frame/errors.ts";
import { assignmentsFor } from "../records/read-range.ts";
import { Interruption } from "../signals.ts";
import type { JavaOptions, Tool, ToolCall } from "./tool.ts";

const POLL_MS = 200;

export const tool: Tool = {
  options: {
    ...{ topic: "value", include: "value", partition: "value", offset: "value", group: "value" },
    ...{ "from-beginning": "flag", "max-messages": "value", "timeout-ms": "value" },
    ...{ "formatter-property": "value", property: "value", "isolation-level": "value" },
    ...{ "command-property": "value", "consumer-property": "value", "consumer.config": "value" },
    // Accepted, but ignored.
    "skip-message-on-error": "flag",
    ...{ "key-deserializer": "value", "value-deserializer": "value" },
  },
  isEndless: true,
  async run(call) {
    const { options, terminal } = call;
    const max = options.number("max-messages") ?? -1;
    const idleTimeoutMs = options.number("timeout-ms") ?? Infinity;
    const lineOf = formatterOf(options);
    let count = 0;
    let lastRecordMs = monotonicMs();
    const { poll, taken, close } = await readerOf(call);
    const interruption = new Interruption();
    const isOver = (): boolean => count === max || interruption.signal.aborted;
    try {
      while (!isOver() && monotonicMs() - lastRecordMs < idleTimeoutMs) {
        for (const record of await poll()) {
          lastRecordMs = monotonicMs();
          terminal.write(lineOf(record));
          taken(record);
          count += 1;
          if (count === max) break;
        }
        await terminal.drained();
      }
    } finally {
      await close();
      interruption.stop();
    }
    terminal.writeError(`Processed a total of ${count} messages\n`);
    return interruption.exitCode;
  },
};

type Reading = {
  readonly poll: () => Promise<readonly ConsumedRecord[]>;
  readonly taken: (record: ConsumedRecord) => void;
  readonly close: () => Promise<void>;
};

async function readerOf(call: ToolCall): Promise<Reading> {
  const { options, properties } = call;
  const isolation = options.text("isolation-level") ?? properties["isolation.level"];
  const readCommitted = isolation === "read_committed";
  const topic = options.text("topic") ?? options.text("include");
  if (topic === undefined) throw new CommandError("Exactly one of --include/--topic is required.");
  return options.has("partition")
    ? await partitionReader(call, topic, readCommitted)
    : groupReader(call, readCommitted);
}

async function partitionReader(
  { options, requests }: ToolCall,
  topic: string,
  readCommitted: boolean,
): Promise<Reading> {
  const offset = options.text("offset") ?? (options.has("from-beginning") ? "earliest" : "latest");
  if (!/^(earliest|latest|\d{1,16})$/.test(offset)) {
    throw new CommandError(
      `The provided offset value '${offset}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`,
    );
  }
  const isNamed = offset === "earliest" || offset === "latest";
  const places = await assignmentsFor(requests, {
    topics: [topic],
    partitions: [options.number("partition")!],
    from: isNamed ? { at: offset } : { offset: Number(offset) },
    until: undefined,
    readCommitted,
  });
  const consumer = new Consumer(requests.cluster, places, { readCommitted });
  let next: Promise<readonly ConsumedRecord[] | undefined> | undefined;
  return {
    poll: async () => {
      next ??= consumer.next();
      const late = new Promise<undefined>((resolve) => {
        requests.cluster.ports.clock.startTimer(POLL_MS, () => resolve(undefined));
      });
      const records = await Promise.race([next, late]);
      if (records !== undefined) next = undefined;
      return records ?? [];
    },
    taken: () => {},
    close: async () => consumer.close(),
  };
}

function groupReader({ options, properties, requests }: ToolCall, readCommitted: boolean): Reading {
  const own = `console-consumer-${Buffer.from(realRandom.bytes(3)).readUIntBE(0, 3) % 100_000}`;
  const { "group.id": group = options.text("group") } = properties;
  if (group !== undefined && options.has("group") && group !== options.text("group")) {
    throw new CommandError(`--group is ${options.text("group")}, but group.id is ${group}`);
  }
  const groupId = group ?? own;
  // A generated group ID is never reused, so its offsets aren't committed.
  const commits = group !== undefined && properties["enable.auto.commit"] !== "false";
  const isFromBeginning =
    options.has("from-beginning") || properties["auto.offset.reset"] === "earliest";
  const offsetReset = isFromBeginning ? "earliest" : "latest";
  const settings = { groupId, offsetReset, readCommitted, autoCommit: false } as const;
  const consumer = new PromisingGroupConsumer(requests.cluster, settings, {}, () => {});
  const include = options.text("include");
  consumer.subscribe(
    include === undefined ? [options.text("topic")!] : new RegExp(`^(?:${include})$`),
  );
  const reached = new Map<string, { topic: string; partition: number; offset: number }>();
  let isCommitted = true;
  return {
    poll: async () => {
      if (commits && !isCommitted) consumer.commitSoon([...reached.values()]);
      isCommitted = true;
      return await consumer.poll(POLL_MS);
    },
    taken: ({ topic, partition, offset }) => {
      reached.set(`${topic}-${partition}`, { topic, partition, offset: offset + 1 });
      isCommitted = false;
    },
    close: async () => {
      if (commits && reached.size > 0) await consumer.commit([...reached.values()]);
      await consumer.close();
    },
  };
}

/** Emulates Kafka's DefaultMessageFormatter. */
function formatterOf(options: JavaOptions): (record: ConsumedRecord) => Uint8Array {
  const supplied = { ...options.pairs("property"), ...options.pairs("formatter-property") };
  const has = (name: string, fallback = false): boolean =>
    (supplied[name] ?? String(fallback)).trim().toLowerCase() === "true";
  const between = supplied["key.separator"] ?? "\t";
  const end = supplied["line.separator"] ?? "\n";
  const headersBetween = supplied["headers.separator"] ?? ",";
  const none = Buffer.from(supplied["null.literal"] ?? "null");
  const show = (bytes: Uint8Array | null): Uint8Array => bytes ?? none;
  return (record) => {
    const parts: Uint8Array[] = [];
    if (has("print.timestamp")) parts.push(Buffer.from(`CreateTime:${record.timestamp}`));
    if (has("print.partition")) parts.push(Buffer.from(`Partition:${record.partition}`));
    if (has("print.offset")) parts.push(Buffer.from(`Offset:${record.offset}`));
    if (has("print.epoch")) parts.push(Buffer.from(`Epoch:${record.leaderEpoch}`));
    if (has("print.headers")) {
      const headers = record.headers.flatMap(({ key, value }, at) => [
        Buffer.from(`${at === 0 ? "" : headersBetween}${key}:`),
        show(value),
      ]);
      parts.push(headers.length === 0 ? Buffer.from("NO_HEADERS") : Buffer.concat(headers));
    }
    if (has("print.key")) parts.push(show(record.key));
    if (has("print.value", true)) parts.push(show(record.value));
    const joined = parts.flatMap((part, at) => (at === 0 ? [part] : [Buffer.from(between), part]));
    return Buffer.concat([...joined, Buffer.from(end)]);
  };
}
