// Producers that write consecutive numbers with third-party clients and the Python client. They're
// idempotent, use `acks=all`, and otherwise keep nearly all defaults.

import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, logLevel } from "kafkajs";
import { buildLoad, loadCommand } from "../../../bench/load.ts";
import type { Writer } from "../../support/failover/acknowledgements.ts";
import { Acknowledgements } from "../../support/failover/acknowledgements.ts";

const RECORDS_PER_SECOND = 200;
const EVERY_MS = 1_000 / RECORDS_PER_SECOND;

type Program = {
  readonly name: string;
  readonly child: ChildProcess;
  /** The stream on which the program reports deliveries. */
  readonly reports: Readable;
  readonly isAcknowledgement: (line: string) => boolean;
  readonly isRefusal: (line: string) => boolean;
  /** Writes to the program's stdin until `isOver` returns true. */
  readonly feed?: (isOver: () => boolean) => Promise<void>;
};

/** kcat and kafkajs detect a paused node by a request timeout, which defaults to up to a minute. */
const PATIENCE_MS = 5_000;
const impatience = ["-X", `socket.timeout.ms=${PATIENCE_MS}`];
const connected = ["-X", "enable.sparse.connections=false"];
/** Records per kafkajs batch. It waits for each batch before sending the next. */
const KAFKAJS_BATCH = 20;

/** Wraps a program that produces until its stdin is closed. */
function programWriter({ name, child, reports, feed, ...line }: Program): Writer {
  const heard = new Acknowledgements();
  let isOver = false;
  const ended = Promise.withResolvers<void>();
  let lastLine = "";
  createInterface({ input: reports }).on("line", (text) => {
    lastLine = text;
    if (line.isAcknowledgement(text)) heard.hear();
    if (line.isRefusal(text)) heard.refuse(text);
  });
  // The "close" handler reports an early exit.
  child.stdin!.on("error", () => undefined);
  child.on("close", (code) => {
    if (code !== 0 || !isOver) heard.refuse(`exited with ${code}: ${lastLine}`);
    ended.resolve();
  });
  process.on("exit", () => child.kill("SIGKILL"));
  const fed = feed?.(() => isOver);
  const end = async (): Promise<void> => {
    isOver = true;
    await fed;
    child.stdin!.end();
    await ended.promise;
  };
  return { name, heard, end };
}

const offsetLine = {
  isAcknowledgement: (line: string) => /^\d+$/.test(line),
  isRefusal: (line: string) => line.startsWith("failed"),
};

export function pythonWriter(bootstrap: string, topic: string, partition: number): Writer {
  const script = join(import.meta.dirname, "python_writer.py");
  const words = ["-B", script, bootstrap, topic, String(partition)];
  const child = spawn("python3", words, { stdio: ["pipe", "pipe", "inherit"] });
  return programWriter({
    name: "the Python client",
    child,
    reports: child.stdout,
    ...offsetLine,
  });
}

export function franzGoWriter(bootstrap: string, topic: string, partition: number): Writer {
  buildLoad();
  const options = { bootstrap, topic, partition, rate: RECORDS_PER_SECOND, timeout: "120s" };
  const [command, ...words] = loadCommand("count", options, undefined);
  const child = spawn(command!, words, { stdio: ["pipe", "pipe", "inherit"] });
  return programWriter({ name: "franz-go", child, reports: child.stdout, ...offsetLine });
}

/**
 * kcat reads stdin in blocks, so it adds pauses of its own. It exits when it has no connection
 * left, and by default only connects on demand, so it's configured to stay connected to every node.
 */
export function kcatWriter(bootstrap: string, topic: string, partition: number): Writer {
  const to = ["-b", bootstrap, "-P", "-t", topic, "-p", String(partition)];
  const settings = ["-X", "enable.idempotence=true", "-X", "acks=all", ...impatience, ...connected];
  const child = spawn("kcat", [...to, ...settings, "-vvv"], { stdio: ["pipe", "ignore", "pipe"] });
  return programWriter({
    name: "kcat",
    child,
    reports: child.stderr,
    isAcknowledgement: (line) => line.includes("Message delivered to partition"),
    isRefusal: (line) => /delivery failed/i.test(line),
    feed: async (isOver) => {
      for (let number = 0; !isOver(); number++) {
        child.stdin.write(`${number}\n`);
        await sleep(EVERY_MS);
      }
    },
  });
}

export function kafkajsWriter(bootstrap: string, topic: string, partition: number): Writer {
  const heard = new Acknowledgements();
  const kafka = new Kafka({
    brokers: bootstrap.split(","),
    logLevel: logLevel.NOTHING,
    requestTimeout: PATIENCE_MS,
    // The default is five retries.
    retry: { retries: 100, maxRetryTime: 1_000 },
  });
  // One request at a time, because kafkajs assigns sequence numbers only when it sends.
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
  let isOver = false;
  const write = async (): Promise<void> => {
    await producer.connect();
    for (let next = 0; !isOver;) {
      const messages = Array.from({ length: KAFKAJS_BATCH }, (_, n) => ({
        value: String(next + n),
        partition,
      }));
      await producer.send({ topic, acks: -1, messages });
      heard.hear(messages.length);
      next += messages.length;
      await sleep(messages.length * EVERY_MS);
    }
    await producer.disconnect();
  };
  const written = write().catch((error: unknown) => heard.refuse(String(error)));
  const end = (): Promise<void> => {
    isOver = true;
    return written;
  };
  return { name: "kafkajs", heard, end, waitsForPaused: true };
}
