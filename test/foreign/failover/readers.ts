// Consumers that use third-party clients. Each reads a whole topic as the only member of its group,
// auto-commits, and must not miss a record while nodes fail.

import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { Kafka, logLevel } from "kafkajs";

export type Reader = {
  readonly name: string;
  /** Number of records read without a gap, per partition. */
  readonly places: readonly number[];
  readonly wrong: readonly string[];
  end(): Promise<void>;
};

/** Offsets may repeat after a rebalance, but must never be skipped. */
class Places {
  readonly next: number[];
  readonly wrong: string[] = [];

  constructor(partitions: number) {
    this.next = Array.from({ length: partitions }, () => 0);
  }

  see(partition: number, offset: number, value: string): void {
    const next = this.next[partition]!;
    if (value !== String(offset)) this.wrong.push(`${partition}: ${offset} has ${value}`);
    if (offset > next) this.wrong.push(`${partition}: ${offset} came after ${next - 1}`);
    this.next[partition] = Math.max(next, offset + 1);
  }
}

export function kcatReader(bootstrap: string, topic: string, partitions: number): Reader {
  const places = new Places(partitions);
  const settings = ["-X", "auto.offset.reset=earliest", "-X", "auto.commit.interval.ms=500"];
  const words = ["-b", bootstrap, ...settings, "-u", "-q", "-f", "%p %o %s\\n"];
  const child = spawn("kcat", [...words, "-G", `${topic}-kcat`, topic], {
    stdio: ["ignore", "pipe", "ignore"],
  });
  process.on("exit", () => child.kill("SIGKILL"));
  const ended = new Promise<void>((resolve) => child.on("close", () => resolve()));
  createInterface({ input: child.stdout }).on("line", (line) => {
    const [partition, offset, value] = line.split(" ");
    places.see(Number(partition), Number(offset), value!);
  });
  const end = (): Promise<void> => {
    child.kill("SIGTERM");
    return ended;
  };
  return { name: "kcat", places: places.next, wrong: places.wrong, end };
}

export async function kafkajsReader(
  bootstrap: string,
  topic: string,
  partitions: number,
): Promise<Reader> {
  const places = new Places(partitions);
  const kafka = new Kafka({ brokers: bootstrap.split(","), logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: `${topic}-kafkajs` });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ partition, message: { offset, value } }) =>
      places.see(partition, Number(offset), String(value)),
  });
  const end = (): Promise<void> => consumer.disconnect();
  return { name: "kafkajs", places: places.next, wrong: places.wrong, end };
}
