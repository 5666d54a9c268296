// The message sets of records.jsonl.gz, each with the records that Kafka reads from it.

import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";

/** Keys and values are in base64. */
export type SampleRecord = {
  readonly offset: number;
  readonly timestamp: number;
  readonly key: string | null;
  readonly value: string | null;
};

type Line = {
  readonly magic: number;
  readonly codec: string;
  readonly appendTime: boolean;
  readonly bytes: string;
  readonly records: readonly SampleRecord[];
};

const text = gunzipSync(readFileSync(new URL("records.jsonl.gz", import.meta.url))).toString();

export const samples = text
  .trimEnd()
  .split("\n")
  .map((line) => {
    const { magic, codec, appendTime, bytes, records } = JSON.parse(line) as Line;
    return {
      name: `format-${magic}-${codec}${appendTime ? "-append-time" : ""}`,
      bytes: Buffer.from(bytes, "base64"),
      records: records.map(({ offset, timestamp, key, value }) => ({
        offset,
        timestamp,
        key,
        value,
      })),
    };
  });

export function asSample(
  record: Pick<SampleRecord, "offset" | "timestamp"> & Record<"key" | "value", Uint8Array | null>,
): SampleRecord {
  const [key, value] = [record.key, record.value].map((bytes) =>
    bytes === null ? null : Buffer.from(bytes).toString("base64"),
  );
  return {
    offset: record.offset,
    timestamp: record.timestamp,
    key: key ?? null,
    value: value ?? null,
  };
}
