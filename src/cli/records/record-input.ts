// Parses the input of `gofka produce` into records: lines of text, JSON lines or arrays, or CSV.

import { CommandError } from "../frame/errors.ts";
import { usageError } from "../frame/errors.ts";
import type { Args } from "../frame/given.ts";
import { CsvRecords } from "./csv-records.ts";
import { unescaped } from "./record-output.ts";
import type { Element } from "../../records/json-elements.ts";
import { elementsOf } from "../../records/json-elements.ts";
import type { Header } from "../../records/json-line.ts";
import type { JsonOptions, RecordToSend } from "./json-record.ts";
import { textOf } from "../../records/json-line.ts";
import { fromJson } from "./json-record.ts";
import type { Line } from "./lines.ts";
import { LINE_BYTES_MAX, asUtf8, linesOf } from "./lines.ts";
import { fieldAt, stepsOf } from "./record-filter.ts";

export const inputFormats = ["text", "json", "values", "csv"] as const;
export const encodings = ["text", "base64", "hex"] as const;

export type InputItem = {
  /** 1-based number of the line or array element. */
  readonly number: number;
  readonly bytes: Uint8Array;
  /** A string is an error message. Undefined for a blank line. */
  readonly record: RecordToSend | string | undefined;
};

export type RecordInput = {
  readonly unit: "line" | "element";
  readonly items: AsyncIterable<readonly InputItem[]>;
};

type Source = {
  readonly args: Args;
  readonly chunks: AsyncIterable<Uint8Array>;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
};

/** Options that conflict with each format. */
const unfit: Readonly<Record<string, readonly `--${string}`[]>> = {
  text: ["--number"],
  json: ["--key-delimiter", "--encoding", "--number"],
  values: ["--key-delimiter", "--encoding", "--number"],
  csv: ["--key-delimiter", "--encoding"],
};

/** Validates the options and returns a function that opens the input. */
export function inputOpenerFor(args: Args): (source: Omit<Source, "args">) => Promise<RecordInput> {
  const format = args.text("--format") ?? "text";
  for (const option of unfit[format] ?? []) {
    if (args.has(option)) throw usageError(`${option} can't be used with --format ${format}`);
  }
  const common = commonOf(args);
  if (format === "text") {
    const read = textReader(args, common);
    return async (source) => ({ unit: "line", items: textItems({ ...source, args }, read) });
  }
  if (format === "csv") {
    return async (source) => ({ unit: "line", items: csvItems({ ...source, args }, common) });
  }
  return async (source) => await openJson({ ...source, args }, common);
}

// ---------------------------------------------------------------- options for all formats

type Common = { readonly headers: readonly Header[]; readonly emptyIsNull: boolean };

function commonOf(args: Args): Common {
  const headers = args
    .pairs("--header")
    .map(([key, value]) => ({ key, value: Buffer.from(value) }));
  return { headers, emptyIsNull: args.has("--empty-as-null") };
}

function completed(record: RecordToSend, { headers, emptyIsNull }: Common): RecordToSend {
  const value = emptyIsNull && record.value?.length === 0 ? null : record.value;
  return { ...record, value, headers: [...record.headers, ...headers] };
}

const unplaced = { headers: [], partition: undefined, timestampMs: undefined };

// ------------------------------------------------------------ text

type ReadLine = (line: Line) => InputItem["record"];

async function* textItems(
  { args, chunks, signal, say }: Source,
  read: ReadLine,
): AsyncGenerator<readonly InputItem[]> {
  const decoded = asUtf8(chunks, { charset: args.text("--charset") });
  const isChosen = args.has("--format");
  let first: string | undefined;
  let count = 0;
  for await (const lines of linesOf(decoded, signal)) {
    const isFirst = first === undefined;
    first ??= Buffer.from(lines[0]!.bytes.subarray(0, 100)).toString().trim();
    count += lines.length;
    if (isFirst && count > 1 && /^[[{]$/.test(first) && !isChosen) {
      throw usageError(
        "the input is multi-line JSON; use --format json to write its elements, or --format text " +
          "to write its lines",
      );
    }
    yield lines.map((line) => ({ ...line, record: read(line) }));
  }
  if (count === 1 && /^\[\s*[[{]/.test(first ?? "") && !isChosen) {
    say("the line is a JSON array; --format json writes each of its elements as a record");
  }
}

function textReader(args: Args, common: Common): ReadLine {
  const typedKey = args.text("--key");
  const delimiter = unescaped(args.text("--key-delimiter") ?? "");
  if (typedKey !== undefined && delimiter.length > 0) {
    throw usageError("--key can't be used with --key-delimiter");
  }
  const commonKey = typedKey === undefined ? null : Buffer.from(typedKey);
  const decode = decoderOf(args.text("--encoding"));
  return ({ bytes }) => {
    const line = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const cut = delimiter.length === 0 ? -1 : line.indexOf(delimiter);
    if (delimiter.length > 0 && cut < 0) {
      if (line.toString().trim() === "") return undefined;
      return `missing ${JSON.stringify(delimiter.toString())} between key and value`;
    }
    const value = decode(cut < 0 ? line : line.subarray(cut + delimiter.length));
    const key = cut < 0 ? commonKey : decode(line.subarray(0, cut));
    if (typeof value === "string") return value;
    if (typeof key === "string") return key;
    return completed({ ...unplaced, key, value }, common);
  };
}

function decoderOf(encoding: string | undefined): (bytes: Buffer) => Uint8Array | string {
  if (encoding !== "base64" && encoding !== "hex") return (bytes) => bytes;
  const pattern = encoding === "hex" ? /^([0-9a-f]{2})*$/i : /^[A-Za-z0-9+/]*={0,2}$/;
  return (bytes) => {
    const text = bytes.toString("latin1").trim();
    return pattern.test(text) ? Buffer.from(text, encoding) : `invalid ${encoding}`;
  };
}

// ------------------------------------------------------------ JSON

async function openJson({ args, chunks, signal }: Source, common: Common): Promise<RecordInput> {
  const decoded = asUtf8(chunks, { charset: args.text("--charset"), isText: true });
  const { start, whole } = await beginningOf(decoded);
  const key = args.text("--key");
  const options: JsonOptions = {
    areValues: args.text("--format") === "values",
    keyIn: key === undefined ? undefined : keyFinder(key),
  };
  const read = (bytes: Uint8Array | string): InputItem["record"] => {
    const text = typeof bytes === "string" ? bytes : textOf(bytes);
    // Many programs end a JSON Lines file with an empty line.
    if (text?.trim() === "") return undefined;
    const why = "invalid UTF-8; specify the encoding, such as --charset windows-1252";
    const record = text === undefined ? why : fromJson(text, options);
    return typeof record === "string" ? record : completed(record, common);
  };
  // An array, or a brace alone on its line, means that elements span lines.
  if (!/^\s*(?:\[|\{\s*[\r\n])/.test(start)) {
    const items = jsonLines(linesOf(whole, signal), read);
    return { unit: "line", items };
  }
  return { unit: "element", items: jsonElements(elementsOf(whole, { signal, checkSize }), read) };
}

function checkSize(bytes: number, line: number): void {
  if (bytes <= LINE_BYTES_MAX) return;
  throw new CommandError(`the JSON element at line ${line} exceeds ${LINE_BYTES_MAX} bytes`);
}

type ReadJson = (bytes: Uint8Array) => InputItem["record"];

async function* jsonLines(
  parts: AsyncIterable<readonly Line[]>,
  read: ReadJson,
): AsyncGenerator<readonly InputItem[]> {
  for await (const lines of parts)
    yield lines.map((line) => ({ ...line, record: read(line.bytes) }));
}

async function* jsonElements(
  parts: AsyncIterable<readonly Element[]>,
  read: ReadJson,
): AsyncGenerator<readonly InputItem[]> {
  for await (const elements of parts) {
    yield elements.map(({ number, line, bytes }) => {
      const record = typeof bytes === "string" ? bytes : read(bytes);
      const isWrong = typeof record === "string";
      return {
        number,
        bytes: typeof bytes === "string" ? Buffer.from(bytes) : bytes,
        record: isWrong ? `${record} (line ${line})` : record,
      };
    });
  }
}

/** Accepts `id` or `user.id`, like `--where`. */
function keyFinder(path: string): (value: unknown) => unknown {
  const steps = stepsOf(path) ?? [path];
  return (value) => fieldAt(value, [path]) ?? fieldAt(value, steps);
}

/** Peeks at the first non-blank line. `whole` replays the entire input. */
async function beginningOf(
  chunks: AsyncIterable<Uint8Array>,
): Promise<{ readonly start: string; readonly whole: AsyncIterable<Uint8Array> }> {
  const source = chunks[Symbol.asyncIterator]();
  const read: Uint8Array[] = [];
  let start = "";
  while (!/\S[^\r\n]*[\r\n]/.test(start) && !/^\s*\[/.test(start) && start.length < 1_000) {
    const next = await source.next();
    if (next.done === true) break;
    read.push(next.value);
    start += Buffer.from(next.value.subarray(0, 1_000)).toString("latin1");
  }
  async function* whole(): AsyncGenerator<Uint8Array> {
    try {
      yield* read;
      for (;;) {
        const next = await source.next();
        if (next.done === true) return;
        yield next.value;
      }
    } finally {
      await source.return?.();
    }
  }
  return { start, whole: whole() };
}

// ------------------------------------------------------------ CSV

async function* csvItems(
  { args, chunks, signal, say }: Source,
  common: Common,
): AsyncGenerator<readonly InputItem[]> {
  const charset = args.text("--charset");
  const records = new CsvRecords({
    key: args.text("--key"),
    numbers: args.all("--number"),
    emptyIsNull: common.emptyIsNull,
    guessed: (line) => {
      say(
        `line ${line} isn't UTF-8 and is read as Windows-1252; --charset selects another encoding`,
      );
    },
  });
  const toItems = (rows: ReturnType<CsvRecords["read"]>): readonly InputItem[] =>
    rows.map(({ number, bytes, ...row }) => {
      if ("problem" in row) return { number, bytes, record: row.problem };
      const [key, value] = [row.key === null ? null : Buffer.from(row.key), Buffer.from(row.value)];
      return { number, bytes, record: completed({ ...unplaced, key, value }, common) };
    });
  const decoded = asUtf8(chunks, { charset, isText: true });
  for await (const lines of linesOf(decoded, signal)) yield toItems(records.read(lines));
  if (!signal.aborted) yield toItems(records.end());
}
