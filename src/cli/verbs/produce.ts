// `gofka produce`.

import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import { codecNames } from "../../../protocol/src/codec/compression.ts";
import type { Args } from "../frame/given.ts";
import { CommandError, messageOf } from "../frame/errors.ts";
import type { Terminal } from "../frame/terminal.ts";
import { verb } from "../frame/verb.ts";
import { Interruption } from "../signals.ts";
import { encodings, inputOpenerFor, inputFormats } from "../records/record-input.ts";
import { deletionWarning } from "../records/retention.ts";
import { ensureWritable, RecordSender } from "../records/sender.ts";
import { Tally } from "../records/tally.ts";
import { counted } from "../../reports/text.ts";

const acks: Readonly<Record<string, number>> = { all: -1, leader: 1, none: 0 };
/** Time that records are still retried after Ctrl-C. */
const GRACE_MS = 2_000;

export const command = verb({
  description: "write lines, JSON elements or CSV rows from stdin or a file to a topic",
  takes: "TOPIC",
  names: "topics",
  changes: true,
  options: {
    "--file": {
      description: "read from this file instead of stdin; - for stdin",
      value: "FILE",
      names: "files",
    },
    "--format": {
      description: "input format (default text)",
      value: "FORMAT",
      among: inputFormats,
    },
    "--key": {
      description:
        "key for all records; for CSV and JSON values, the column or field that holds the key",
      value: "KEY",
    },
    "--key-delimiter": {
      description: String.raw`separator between key and value in each line, such as :, \t or \x1f`,
      value: "TEXT",
    },
    "--number": {
      description: "CSV column to write as a number instead of a string",
      value: "COLUMN",
      isMany: true,
    },
    "--charset": {
      description:
        "input encoding, such as windows-1252 (default: UTF-8, or detected from a byte order mark)",
      value: "NAME",
    },
    "--header": { description: "header to add to all records", value: "NAME=VALUE", isMany: true },
    "--partition": {
      description: "partition to write to (default: by key, or spread evenly)",
      value: "N",
    },
    "--encoding": {
      description: "encoding of keys and values in text input",
      value: "NAME",
      among: encodings,
    },
    "--empty-as-null": {
      description: "write empty values as null, which deletes the key in a compacted topic",
    },
    "--compression": { description: "compression codec", value: "NAME", among: codecNames },
    "--acks": {
      description: "acknowledgements to wait for (default all)",
      value: "ACKS",
      among: Object.keys(acks),
    },
    "--tee": { description: "also print each line to stdout" },
    "--skip": { description: "skip the first N lines or array elements", value: "N" },
  },
  details: `With --format text, each line is a value. With json, the input is JSON lines or an array: records as
gofka consume prints them are written as they were, and other objects become values. With values,
every JSON element is a value. With csv, each row becomes a JSON object.

Transient errors, such as too few replicas, are retried until --timeout. If a line can't be read or
written, the command stops, reports the line, and prints the --skip value that resumes from it.`,
  examples: [
    "produce orders < orders.txt",
    "produce orders --key-delimiter : --file orders.txt",
    "produce orders --format json < saved.jsonl",
    "produce orders --format csv --key id --number price --file orders.csv",
  ],
  async run({ args, terminal, requests, say }) {
    const [topic = ""] = args.words;
    const open = inputOpenerFor(args);
    const skipped = args.number("--skip") ?? 0;
    const admin = await requests();
    await ensureWritable(admin, topic);
    const { cluster } = admin;
    const sender = new RecordSender(cluster, {
      acks: acks[args.text("--acks") ?? "all"]!,
      compression: codecNames.find((name) => name === args.text("--compression")) ?? "none",
      retried: (error) => say(`still trying: ${messageOf(error)}`),
    });
    const interruption = new Interruption();
    const { signal } = interruption;
    signal.addEventListener("abort", () => sender.stopWithin(GRACE_MS), { once: true });
    const partition = args.number("--partition");
    const tally = new Tally(skipped);
    let oldestMs = Infinity;
    try {
      const chunks = inputOf(args, terminal, signal);
      const { unit, items: parts } = await open({ chunks, signal, say });
      tally.countIn(unit);
      for await (const items of parts) {
        for (const { number, record, bytes } of items) {
          if (number <= skipped) continue;
          if (typeof record === "string") {
            tally.stop(number, record);
            break;
          }
          tally.markRead(number);
          if (record === undefined) continue;
          oldestMs = Math.min(oldestMs, record.timestampMs ?? Infinity);
          const onDelivery = tally.begin(number);
          sender.send(topic, { ...record, partition: record.partition ?? partition }, onDelivery);
          if (args.has("--tee")) terminal.write(Buffer.concat([bytes, Buffer.from("\n")]));
        }
        await sender.hasRoom();
        if (tally.isOver || signal.aborted) break;
      }
    } finally {
      await sender.settled();
      interruption.stop();
    }
    const errorReport = tally.errorReport();
    if (errorReport !== undefined) {
      throw new CommandError(errorReport, interruption.exitCode || tally.exitCode);
    }
    const next = signal.aborted ? `; to continue, add --skip ${tally.lastRead}` : "";
    say(`${counted(tally.written, "record")} written to ${topic}${next}`);
    const warning = await deletionWarning(admin, topic, oldestMs);
    if (warning !== undefined) say(warning);
    return interruption.exitCode;
  },
});

async function* inputOf(
  args: Args,
  terminal: Terminal,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const path = args.text("--file");
  const source = path === undefined || path === "-" ? terminal.input() : createReadStream(path);
  const aborted = new Promise<undefined>((resolve) => {
    signal.addEventListener("abort", () => resolve(undefined), { once: true });
  });
  const chunks = source[Symbol.asyncIterator]() as AsyncIterator<Uint8Array>;
  try {
    for (;;) {
      const next = await Promise.race([chunks.next(), aborted]);
      if (next === undefined || next.done === true) return;
      yield next.value;
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw new CommandError(`cannot read ${path ?? "stdin"}: ${message}`);
  } finally {
    // An open pipe would keep the process alive.
    if (source instanceof Readable) source.destroy();
  }
}
