// `gofka bench consume`. Its output matches kafka-consumer-perf-test.sh.

import { monotonicMs } from "../../../../protocol/src/base/timers.ts";
import { Consumer } from "../../../../clients/node/src/consumer.ts";
import { realClock } from "../../../../protocol/src/adapters/clock.ts";
import { verb } from "../../frame/verb.ts";
import { assignmentsFor } from "../../records/read-range.ts";

const MEBIBYTE = 1024 * 1024;

export const command = verb({
  description: "measure how fast a topic can be read from the beginning",
  takes: "TOPIC",
  names: "topics",
  options: {
    "--records": { description: "number of records to read (default: all)", value: "N" },
  },
  details: "The output matches kafka-consumer-perf-test.sh.",
  examples: ["bench consume orders"],
  async run({ args, terminal, requests, progress }) {
    const wanted = args.number("--records", { min: 1 }) ?? Infinity;
    const admin = await requests();
    const startedMs = realClock.wallMs();
    const fromMs = monotonicMs();
    const places = await assignmentsFor(admin, {
      topics: args.words,
      partitions: [],
      from: { at: "earliest" },
      until: { at: "latest" },
      readCommitted: false,
    });
    const consumer = new Consumer(admin.cluster, places, {});
    const read = { records: 0, bytes: 0 };
    let firstMs: number | undefined;
    while (read.records < wanted) {
      const records = await consumer.next();
      if (records === undefined) break;
      firstMs ??= monotonicMs();
      for (const { key, value } of records.slice(0, wanted - read.records)) {
        read.records += 1;
        read.bytes += (key?.length ?? 0) + (value?.length ?? 0);
      }
      progress(`${read.records} records`);
    }
    consumer.close();
    const endMs = monotonicMs();
    const table = tableOf(read, {
      startedMs,
      allMs: endMs - fromMs,
      connectingMs: (firstMs ?? endMs) - fromMs,
    });
    terminal.write(table);
  },
});

type Read = { readonly records: number; readonly bytes: number };
type Took = { readonly startedMs: number; readonly allMs: number; readonly connectingMs: number };

function tableOf({ records, bytes }: Read, { startedMs, allMs, connectingMs }: Took): string {
  const mebibytes = bytes / MEBIBYTE;
  const fetchingMs = Math.max(1, allMs - connectingMs);
  const perSecond = (amount: number, ms: number): string => ((amount * 1000) / ms).toFixed(4);
  const columns = {
    "start.time": timeOf(startedMs),
    "end.time": timeOf(startedMs + allMs),
    "data.consumed.in.MB": mebibytes.toFixed(4),
    "MB.sec": perSecond(mebibytes, allMs),
    "data.consumed.in.nMsg": String(records),
    "nMsg.sec": perSecond(records, allMs),
    "rebalance.time.ms": connectingMs.toFixed(0),
    "fetch.time.ms": fetchingMs.toFixed(0),
    "fetch.MB.sec": perSecond(mebibytes, fetchingMs),
    "fetch.nMsg.sec": perSecond(records, fetchingMs),
  };
  return `${Object.keys(columns).join(", ")}\n${Object.values(columns).join(", ")}\n`;
}

/** Formats a time like Kafka's tool, with a colon before the milliseconds. */
function timeOf(wallMs: number): string {
  return new Date(wallMs).toISOString().replace("T", " ").replace(".", ":").replace("Z", "");
}
