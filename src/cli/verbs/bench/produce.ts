// `gofka bench produce`. Its output matches the last line of kafka-producer-perf-test.sh.

import { monotonicMs, pause } from "../../../../protocol/src/base/timers.ts";
import { codecNames } from "../../../../protocol/src/codec/compression.ts";
import { realRandom } from "../../../../protocol/src/adapters/random.ts";
import { CommandError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { Interruption } from "../../signals.ts";
import { Latencies } from "./latencies.ts";
import { ensureWritable, RecordSender } from "../../records/sender.ts";

const MEBIBYTE = 1024 * 1024;
const RECORD_BYTES_MAX = 64 * MEBIBYTE;
/** Records sent between checks of the rate limit. */
const AT_ONCE = 100;

export const command = verb({
  description: "measure producer throughput and latency",
  takes: "TOPIC",
  names: "topics",
  changes: true,
  options: {
    "--records": { description: "number of records (default 100000)", value: "N" },
    "--record-size": { description: "record size in bytes (default 100)", value: "BYTES" },
    "--throughput": { description: "maximum records per second (default: unlimited)", value: "N" },
    "--compression": { description: "compression codec", value: "NAME", among: codecNames },
    "--acks": {
      description: "acknowledgements to wait for (default all)",
      value: "ACKS",
      among: ["all", "1", "0"],
    },
  },
  details: "The last line matches kafka-producer-perf-test.sh, so existing scripts can parse it.",
  examples: ["bench produce orders --records 1000000 --record-size 1024"],
  async run({ args, terminal, requests, progress }) {
    const [topic = ""] = args.words;
    const count = args.number("--records", { min: 1 }) ?? 100_000;
    const size = args.number("--record-size", { max: RECORD_BYTES_MAX }) ?? 100;
    const rate = args.number("--throughput", { min: 1 }) ?? Infinity;
    const acks = args.text("--acks") ?? "all";
    const admin = await requests();
    await ensureWritable(admin, topic);
    const sender = new RecordSender(admin.cluster, {
      acks: acks === "all" ? -1 : Number(acks),
      compression: codecNames.find((name) => name === args.text("--compression")) ?? "none",
    });
    // Random letters, so values compress as well as in Kafka's test.
    const value = realRandom.bytes(size).map((byte) => 65 + (byte % 26));
    const record = { key: null, value, headers: [], partition: undefined, timestampMs: undefined };
    const latencies = new Latencies();
    const interruption = new Interruption();
    const failed = { count: 0, why: "" };
    const fromMs = monotonicMs();
    for (let sent = 0; sent < count && !interruption.signal.aborted; sent++) {
      if (sent % AT_ONCE === 0) {
        progress(`${sent} of ${count} records`);
        await sender.hasRoom();
        const aheadMs = (sent / rate) * 1000 - (monotonicMs() - fromMs);
        if (aheadMs > 0) await pause(aheadMs);
      }
      const sentMs = monotonicMs();
      sender.send(topic, record, (problem) => {
        if (problem === undefined) return latencies.add(monotonicMs() - sentMs);
        failed.count += 1;
        failed.why = problem.message;
      });
    }
    await sender.settled();
    interruption.stop();
    terminal.write(`${summary(latencies, size, monotonicMs() - fromMs)}\n`);
    if (failed.count > 0) throw new CommandError(`${failed.count} records failed: ${failed.why}`);
    return interruption.exitCode;
  },
});

export function summary(latencies: Latencies, recordBytes: number, tookMs: number): string {
  const { count, mean, max } = latencies;
  const perSecond = (count * 1000) / tookMs;
  const speed = `${perSecond.toFixed(6)} records/sec (${((perSecond * recordBytes) / MEBIBYTE).toFixed(2)} MB/sec)`;
  const parts = [
    ["50th", 0.5],
    ["95th", 0.95],
    ["99th", 0.99],
    ["99.9th", 0.999],
  ] as const;
  const percentiles = parts.map(([name, part]) => `${latencies.at(part)} ms ${name}`).join(", ");
  return (
    `${count} records sent, ${speed}, ${mean.toFixed(2)} ms avg latency, ` +
    `${max.toFixed(2)} ms max latency, ${percentiles}.`
  );
}
