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
import { counted } from "../frame/text.ts";

const acks: Readonly<Record<string, number>> = { all: -1, leader: 1, none: 0 };
/** Time that records are still retried after Ctrl-C. */
const GRACE_MS = 2_000;

export const command = verb({
  description: "writes each line, JSON element or CSV row of stdin or of a file as a record",
  takes: "TOPIC",
  names: "topics",
  changes: true,
  options: {
    "--file": { description: "reads it instead of stdin; -: stdin", value: "FILE", names: "files" },
    "--format": {
      description:
        "text: a line is the value; json: lines or an array, of records as gofka consume writes them or of other objects, " +
        "which are values; values: JSON that is always the value; csv: a row is an object",
      value: "FORMAT",
      among: inputFormats,
    },
    "--key": {
      description:
        "the key of all records; in CSV, and in JSON objects that are values, the column or field that has it",
      value: "KEY",
    },
    "--key-delimiter": {
      description: String.raw`what stands between key and value in a line, such as :, \t or \x1f`,
      value: "TEXT",
    },
    "--number": {
      description: "a column of CSV with numbers; other cells are text",
      value: "COLUMN",
      isMany: true,
    },
    "--charset": {
      description:
        "the encoding of the input, such as windows-1252 (default UTF-8, or what its first bytes tell)",
      value: "NAME",
    },
    "--header": { description: "a header of all records", value: "NAME=VALUE", isMany: true },
    "--partition": {
      description: "writes there; else the key decides, or they take turns",
      value: "N",
    },
    "--encoding": {
      description: "of keys and values in lines of text",
      value: "NAME",
      among: encodings,
    },
    "--empty-as-null": {
      description: "an empty value is null, which deletes a key in compacted topics",
    },
    "--compression": { description: "of what is sent", value: "NAME", among: codecNames },
    "--acks": {
      description: "who has to have a record (default all)",
      value: "WHO",
      among: Object.keys(acks),
    },
    "--tee": { description: "also writes each line to stdout" },
    "--skip": { description: "leaves out the first N lines, or elements of an array", value: "N" },
  },
  details:
    "Lines end as on Unix or Windows. Errors that may pass, such as too few replicas, are retried until --timeout. If a line can't " +
    "be read or written, the command ends, names the line, and says which --skip continues there.",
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
      tally.unit = unit;
      for await (const items of parts) {
        for (const { number, record, bytes } of items) {
          if (number <= skipped) continue;
          if (typeof record === "string") {
            tally.stop(number, record);
            break;
          }
          tally.read = number;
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
    const next = signal.aborted ? `; to continue, add --skip ${tally.read}` : "";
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
