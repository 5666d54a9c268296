// `gofka bench e2e`. Its output matches kafka-e2e-latency.sh.

import { monotonicMs } from "../../../../protocol/src/base/timers.ts";
import { Consumer } from "../../../../clients/node/src/consumer.ts";
import { CommandError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { Latencies } from "./latencies.ts";
import { assignmentsFor } from "../../records/read-range.ts";
import { RecordSender } from "../../records/sender.ts";

const RECORD_BYTES_MAX = 64 * 1024 * 1024;
const MARK_BYTES = 8;

export const command = verb({
  description: "measure end-to-end latency, one record at a time",
  takes: "TOPIC",
  names: "topics",
  changes: true,
  options: {
    "--records": { description: "number of records (default 1000)", value: "N" },
    "--record-size": { description: "record size in bytes (default 100)", value: "BYTES" },
  },
  details: "The last two lines match kafka-e2e-latency.sh.",
  examples: ["bench e2e orders"],
  async run({ args, terminal, requests, progress }) {
    const [topic = ""] = args.words;
    const count = args.number("--records", { min: 1 }) ?? 1_000;
    const limits = { min: MARK_BYTES, max: RECORD_BYTES_MAX };
    const value = Buffer.alloc(args.number("--record-size", limits) ?? 100);
    const admin = await requests();
    const places = await assignmentsFor(admin, {
      topics: [topic],
      partitions: [],
      from: { at: "latest" },
      until: undefined,
      readCommitted: false,
    });
    const consumer = new Consumer(admin.cluster, places, { maxWaitMs: 500 });
    const sender = new RecordSender(admin.cluster, { lingerMs: 0 });
    const latencies = new Latencies();
    try {
      for (let sent = 0; sent < count; sent++) {
        progress(`${sent} of ${count} records`);
        const bytes = Buffer.from(value);
        bytes.writeBigUInt64BE(BigInt(sent));
        const fromMs = monotonicMs();
        const record = { key: null, value: bytes, headers: [] };
        const failed = new Promise<never>((_, reject) => {
          sender.send(topic, { ...record, partition: undefined, timestampMs: undefined }, (why) => {
            if (why !== undefined)
              reject(new CommandError(`record ${sent + 1} failed: ${why.message}`));
          });
        });
        await Promise.race([arrival(consumer, bytes), failed]);
        latencies.add(monotonicMs() - fromMs);
      }
    } finally {
      consumer.close();
    }
    const [half, most, nearlyAll] = [0.5, 0.99, 0.999].map((part) => latencies.at(part));
    terminal.write(
      `Avg latency: ${latencies.mean.toFixed(4)} ms\n` +
        `Percentiles: 50th = ${half}, 99th = ${most}, 99.9th = ${nearlyAll}\n`,
    );
  },
});

/** Waits for our record, skipping those of other producers. */
async function arrival(consumer: Consumer, bytes: Buffer): Promise<void> {
  for (;;) {
    const records = (await consumer.next()) ?? [];
    if (records.some(({ value }) => value !== null && bytes.equals(value))) return;
  }
}
