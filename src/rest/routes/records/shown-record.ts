// Converts a record to its form in a response: a preview for lists, or the whole record.

import type { Static } from "typebox";
import type { ReadRecord } from "../../../../clients/node/src/index.ts";
import type { Decoders } from "../../../records/decoder.ts";
import { Decoder, truncated } from "../../../records/decoder.ts";
import type { KafkaRecord, RecordContent } from "./schemas.ts";

export type ShownRecord = Static<typeof KafkaRecord>;

/** Maximum lengths in characters, and the maximum number of headers. */
export type Extent = Readonly<Record<"key" | "value" | "header" | "headerCount", number>>;

export const PREVIEW: Extent = { key: 250, value: 1_000, header: 100, headerCount: 20 };

const headerDecoder = new Decoder();

export function shownRecord(
  { offset, timestamp, key, value, headers }: ReadRecord,
  partition: number,
  decoders: Decoders,
  extent: Extent,
): ShownRecord {
  return {
    partition_id: partition,
    offset,
    timestamp,
    key: contentOf(key, decoders.key, extent.key),
    value: contentOf(value, decoders.value, extent.value),
    headers: headers.slice(0, extent.headerCount).map((header) => {
      const content = contentOf(header.value, headerDecoder, extent.header);
      // Headers have no schema, so a missing registry isn't a problem.
      const value = content && { ...content, problem: null };
      return { name: truncated(header.key, Math.max(PREVIEW.key, extent.key)).text, value };
    }),
    headers_count: headers.length,
  };
}

function contentOf(
  bytes: Uint8Array | null,
  decoder: Decoder,
  lengthMax: number,
): Static<typeof RecordContent> | null {
  if (bytes === null) return null;
  const { format, text, isTruncated, schemaId, problem } = decoder.contentOf(bytes, lengthMax);
  const size = bytes.length;
  return { format, text, size, is_truncated: isTruncated, schema_id: schemaId, problem };
}
