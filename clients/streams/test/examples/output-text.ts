// Formats an output record as one line, the same for recordings and for our driver.

import type { RecordHeader, StreamRecord } from "../../src/index.ts";
import { int64 } from "../../src/index.ts";
import type { Example, ExampleOutput, InternalOutput } from "./example.ts";

type Bytes = Uint8Array | null;
type Headers = Readonly<Record<string, string>>;

const hexOf = (bytes: Bytes): string =>
  bytes === null ? "null" : Buffer.from(bytes).toString("hex");

function textOf(bytes: Bytes): string {
  if (bytes === null) return "null";
  // Escape unprintable characters.
  return Buffer.from(bytes)
    .toString()
    .replace(/[^ -~]/g, (unit) => `\\${unit.charCodeAt(0).toString(16)}`);
}

function line(
  topic: string,
  key: string,
  value: string,
  timestamp: unknown,
  headers: Headers,
): string {
  const pairs = Object.entries(headers).map(([name, each]) => ` ${name}=${each}`);
  return `${topic}: ${key}=${value}@${String(timestamp)}${pairs.join("")}`;
}

/** Windowed keys end in their times: end and start for a session, otherwise only the start. */
function keyBytes({ key, window }: ExampleOutput, isSession: boolean): Bytes {
  if (key === null || window === undefined) return key === null ? null : Buffer.from(key);
  const [start, end] = window;
  const times = isSession ? [end, start] : [start];
  return Buffer.concat([Buffer.from(key), ...times.map((time) => int64.serialize(time))]);
}

export function recordedText(example: Example, output: ExampleOutput | InternalOutput): string {
  const { topic, ts, headers = {} } = output;
  if ("keyHex" in output)
    return line(topic, String(output.keyHex), String(output.valueHex), ts, headers);
  const isSession = example.topology.some(({ type }) => type === "session");
  const { value } = output;
  const bytes =
    value === null ? null : typeof value === "number" ? int64.serialize(value) : Buffer.from(value);
  return line(topic, textOf(keyBytes(output, isSession)), textOf(bytes), ts, headers);
}

export function writtenText(
  example: Example,
  topic: string,
  record: StreamRecord<Bytes, Bytes>,
  isInternal: boolean,
): string {
  const { key, value, timestamp } = record;
  const headers =
    isInternal || example.showHeaders === true ? headersOf(record.headers, isInternal) : {};
  const read = isInternal ? hexOf : textOf;
  return line(topic, read(key), read(value), Number.isNaN(timestamp) ? null : timestamp, headers);
}

function headersOf(headers: readonly RecordHeader[], isInternal: boolean): Headers {
  return Object.fromEntries(
    headers.map(({ key, value }) => [
      key,
      key.endsWith("stacktrace") ? "..." : isInternal ? hexOf(value) : textOf(value),
    ]),
  );
}
