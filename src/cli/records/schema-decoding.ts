// `gofka consume --schema-registry`: replaces keys and values that have a schema with their JSON.

import { Decoder, plainText, prepareRecord } from "../../records/decoder.ts";
import type { ShownRecord } from "../../records/json-line.ts";
import { SchemaRegistry } from "../../records/schemas/registry.ts";
import { usageError } from "../frame/errors.ts";

const WARNINGS_MAX = 10;

/** Bytes that can't be decoded stay as they are. `warn` is called once for each reason. */
export function schemaDecoding(
  url: string,
  warn: (sentence: string) => void,
): (record: ShownRecord) => Promise<ShownRecord> {
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url)) {
    throw usageError("--schema-registry must be a URL such as http://localhost:8081");
  }
  const decoder = new Decoder("auto", new SchemaRegistry(url));
  const reasons = new Set<string>();
  const decoded = (record: ShownRecord, part: "key" | "value"): Uint8Array | null => {
    const { topic, partition, offset, [part]: bytes } = record;
    const result = bytes === null ? undefined : decoder.decode(bytes);
    if (typeof result === "object") return Buffer.from(plainText(result));
    if (result !== undefined && reasons.size < WARNINGS_MAX && !reasons.has(result)) {
      reasons.add(result);
      warn(`can't decode the ${part} of ${topic}-${partition} at offset ${offset}: ${result}`);
    }
    return bytes;
  };
  return async (record) => {
    await prepareRecord({ key: decoder, value: decoder }, record);
    return { ...record, key: decoded(record, "key"), value: decoded(record, "value") };
  };
}
