// Writers of numbers with other people's clients and our Python client, each as its users get it: idempotent,
// `acks=all`, and little else that is not the default.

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
  /** Where it tells what was settled. */
  readonly told: Readable;
  readonly isAcknowledgement: (line: string) => boolean;
  readonly isRefusal: (line: string) => boolean;
  /** Writes to its input until it is told to end. */
  readonly feed?: (isOver: () => boolean) => Promise<void>;
};

/** That a node is paused these two find out by a request without an answer, which takes up to a minute. */
const PATIENCE_MS = 5_000;
const impatience = ["-X", `socket.timeout.ms=${PATIENCE_MS}`];
const connected = ["-X", "enable.sparse.connections=false"];
/** It waits for each batch before it sends the next. */
const KAFKAJS_BATCH = 20;

/** A program that writes until its input ends. */
function programWriter({ name, child, told, feed, ...line }: Program): Writer {
  const heard = new Acknowledgements();
  let isOver = false;
  const ended = Promise.withResolvers<void>();
  let lastLine = "";
  createInterface({ input: told }).on("line", (text) => {
    lastLine = text;
    if (line.isAcknowledgement(text)) heard.hear();
    if (line.isRefusal(text)) heard.refuse(text);
  });
  // Its end is told by "close".
  child.stdin!.on("error", () => undefined);
  child.on("close", (code) => {
    if (code !== 0 || !isOver) heard.refuse(`ended with ${code}: ${lastLine}`);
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
    told: child.stdout,
    ...offsetLine,
  });
}

export function franzGoWriter(bootstrap: string, topic: string, partition: number): Writer {
  buildLoad();
  const options = { bootstrap, topic, partition, rate: RECORDS_PER_SECOND, timeout: "120s" };
  const [command, ...words] = loadCommand("count", options, undefined);
  const child = spawn(command!, words, { stdio: ["pipe", "pipe", "inherit"] });
  return programWriter({ name: "franz-go", child, told: child.stdout, ...offsetLine });
}

/**
 * It reads its input in blocks, so it has pauses of its own. It ends when it has no connection to any node,
 * and makes none that it does not need; so it is told to keep one to each.
 */
export function kcatWriter(bootstrap: string, topic: string, partition: number): Writer {
  const to = ["-b", bootstrap, "-P", "-t", topic, "-p", String(partition)];
  const settings = ["-X", "enable.idempotence=true", "-X", "acks=all", ...impatience, ...connected];
  const child = spawn("kcat", [...to, ...settings, "-vvv"], { stdio: ["pipe", "ignore", "pipe"] });
  return programWriter({
    name: "kcat",
    child,
    told: child.stderr,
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
    // By default it gives up after five.
    retry: { retries: 100, maxRetryTime: 1_000 },
  });
  // One request at a time: it numbers records only when they are sent.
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
