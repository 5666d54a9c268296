// `gofka produce`.

import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import { codecNames } from "../../../protocol/src/codec/compression.ts";
import type { Given } from "../frame/given.ts";
import { Complaint } from "../frame/exit-codes.ts";
import { messageOf } from "../frame/explain-error.ts";
import type { Terminal } from "../frame/terminal.ts";
import { verb } from "../frame/verb.ts";
import { Interruption } from "../records/interruption.ts";
import { encodings, inputAsked, inputFormats } from "../records/record-input.ts";
import { deletionWarning } from "../records/retention.ts";
import { mayBeCreated, RecordSender } from "../records/sender.ts";
import { Tally } from "../records/tally.ts";
import { counted } from "../frame/counted.ts";

const acks: Readonly<Record<string, number>> = { all: -1, leader: 1, none: 0 };
/** Time that records are still retried after Ctrl-C. */
const GRACE_MS = 2_000;

export const command = verb({
  what: "writes each line, JSON element or CSV row of stdin or of a file as a record",
  takes: "TOPIC",
  names: "topics",
  changes: true,
  options: {
    "--file": { what: "reads it instead of stdin; -: stdin", value: "FILE", names: "files" },
    "--format": {
      what:
        "text: a line is the value; json: lines or an array, of records as gofka consume writes them or of other objects, " +
        "which are values; values: JSON that is always the value; csv: a row is an object",
      value: "FORMAT",
      among: inputFormats,
    },
    "--key": {
      what: "the key of all records; in CSV, and in JSON objects that are values, the column or field that has it",
      value: "KEY",
    },
    "--key-delimiter": {
      what: String.raw`what stands between key and value in a line, such as :, \t or \x1f`,
      value: "TEXT",
    },
    "--number": {
      what: "a column of CSV with numbers; other cells are text",
      value: "COLUMN",
      isMany: true,
    },
    "--charset": {
      what: "the encoding of the input, such as windows-1252 (default UTF-8, or what its first bytes tell)",
      value: "NAME",
    },
    "--header": { what: "a header of all records", value: "NAME=VALUE", isMany: true },
    "--partition": { what: "writes there; else the key decides, or they take turns", value: "N" },
    "--encoding": { what: "of keys and values in lines of text", value: "NAME", among: encodings },
    "--empty-as-null": { what: "an empty value is null, which deletes a key in compacted topics" },
    "--compression": { what: "of what is sent", value: "NAME", among: codecNames },
    "--acks": {
      what: "who has to have a record (default all)",
      value: "WHO",
      among: Object.keys(acks),
    },
    "--tee": { what: "also writes each line to stdout" },
    "--skip": { what: "leaves out the first N lines, or elements of an array", value: "N" },
  },
  more:
    "Lines end as on Unix or Windows. Errors that may pass, such as too few replicas, are retried until --timeout. If a line can't " +
    "be read or written, the command ends, names the line, and says which --skip continues there.",
  examples: [
    "produce orders < orders.txt",
    "produce orders --key-delimiter : --file orders.txt",
    "produce orders --format json < saved.jsonl",
    "produce orders --format csv --key id --number price --file orders.csv",
  ],
  async run({ given, terminal, requests, say }) {
    const [topic = ""] = given.words;
    const open = inputAsked(given);
    const skipped = given.number("--skip") ?? 0;
    const asked = await requests();
    await mayBeCreated(asked, topic);
    const { cluster } = asked;
    const sender = new RecordSender(cluster, {
      acks: acks[given.text("--acks") ?? "all"]!,
      compression: codecNames.find((name) => name === given.text("--compression")) ?? "none",
      retried: (error) => say(`still trying: ${messageOf(error)}`),
    });
    const interruption = new Interruption();
    const { signal } = interruption;
    signal.addEventListener("abort", () => sender.stopWithin(GRACE_MS), { once: true });
    const partition = given.number("--partition");
    const tally = new Tally(skipped);
    let oldestMs = Infinity;
    try {
      const chunks = inputOf(given, terminal, signal);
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
          const told = tally.begin(number);
          sender.send(topic, { ...record, partition: record.partition ?? partition }, told);
          if (given.has("--tee")) terminal.write(Buffer.concat([bytes, Buffer.from("\n")]));
        }
        await sender.hasRoom();
        if (tally.isOver || signal.aborted) break;
      }
    } finally {
      await sender.settled();
      interruption.stop();
    }
    const complaint = tally.complaint();
    if (complaint !== undefined) {
      throw new Complaint(complaint, interruption.exitCode || tally.exitCode);
    }
    const next = signal.aborted ? `; to continue, add --skip ${tally.read}` : "";
    say(`${counted(tally.written, "record")} written to ${topic}${next}`);
    const warning = await deletionWarning(asked, topic, oldestMs);
    if (warning !== undefined) say(warning);
    return interruption.exitCode;
  },
});

async function* inputOf(
  given: Given,
  terminal: Terminal,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const path = given.text("--file");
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
    throw new Complaint(`cannot read ${path ?? "stdin"}: ${message}`);
  } finally {
    // An open pipe would keep the process alive.
    if (source instanceof Readable) source.destroy();
  }
}
