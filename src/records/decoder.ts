// Turns the bytes of a key, value or header into text, for display and for filters.

import { isUtf8 } from "node:buffer";
import { errorText } from "../../protocol/src/base/error-text.ts";
import type { ReadRecord } from "../../clients/node/src/index.ts";
import type { SchemaRegistry } from "./schemas/registry.ts";
import { schemaIdOf, WIRE_HEADER_BYTES } from "./schemas/wire-format.ts";

export const formats = ["auto", "json", "text", "hex", "base64"] as const;
export type Format = (typeof formats)[number];

export type Content = {
  readonly format: Exclude<Format, "auto"> | "avro" | "protobuf" | "json-schema";
  /** JSON text, if a schema was used. */
  readonly text: string;
  readonly isTruncated: boolean;
  readonly schemaId: number | null;
  /** Reason that the bytes are shown raw. */
  readonly problem: string | null;
};

type Decoded = Pick<Content, "format" | "text" | "schemaId">;

const schemaFormats = { AVRO: "avro", PROTOBUF: "protobuf", JSONSCHEMA: "json-schema" } as const;
/** A truncated preview of more bytes than this is classified as JSON by its first character. */
const PARSED_BYTES_MAX = 64 * 1024;
const UTF8_BYTES_MAX = 4;
const PROBLEM_LENGTH_MAX = 300;
/** Control characters that don't occur in text. Tabs, line breaks and escape do. */
const binary = /[^\P{Cc}\t\n\r\f\x1b\x7f-\x9f]/u; // oxlint-disable-line no-control-regex
const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });

export class Decoder {
  readonly #format: Format;
  readonly #registry: SchemaRegistry | null;

  constructor(format: Format = "auto", registry: SchemaRegistry | null = null) {
    this.#format = format;
    this.#registry = format === "auto" ? registry : null;
  }

  /** Returns a promise if the schema must be fetched. Await it before calling the other methods. */
  prepare(bytes: Uint8Array | null): Promise<void> | undefined {
    if (this.#registry === null || bytes === null) return undefined;
    const id = schemaIdOf(bytes);
    return id === undefined ? undefined : this.#registry.prepare(id);
  }

  /** Returns the text that filters see. Invalid UTF-8 becomes replacement characters. */
  textOf(bytes: Uint8Array): string {
    const format = this.#format;
    if (format === "hex" || format === "base64") return bufferOf(bytes).toString(format);
    const decoded = this.#registry === null ? undefined : this.decode(bytes);
    return typeof decoded === "object" ? plainText(decoded) : utf8.decode(bytes);
  }

  /** Returns at most `lengthMax` characters. */
  contentOf(bytes: Uint8Array, lengthMax: number): Content {
    const decoded = this.#format === "auto" ? this.decode(bytes) : undefined;
    if (typeof decoded === "object") {
      return { ...decoded, ...truncated(decoded.text, lengthMax), problem: null };
    }
    const head = bufferOf(bytes.subarray(0, (lengthMax + 1) * UTF8_BYTES_MAX));
    const { format, text, problem = decoded ?? null } = this.#raw(bytes, head);
    return { format, ...truncated(text, lengthMax), schemaId: null, problem };
  }

  /** Returns undefined if the bytes have no schema id, or the reason that they can't be decoded. */
  decode(bytes: Uint8Array): Decoded | string | undefined {
    const schemaId = schemaIdOf(bytes);
    if (schemaId === undefined) return undefined;
    if (this.#registry === null) return `may use schema ${schemaId}, but no schema registry is set`;
    const codec = this.#registry.codecOf(schemaId);
    if (typeof codec === "string") return codec;
    try {
      const text = codec.decode(bufferOf(bytes.subarray(WIRE_HEADER_BYTES)));
      return { format: schemaFormats[codec.type], text, schemaId };
    } catch (error) {
      return `doesn't fit schema ${schemaId}: ${errorText(error)}`.slice(0, PROBLEM_LENGTH_MAX);
    }
  }

  #raw(bytes: Uint8Array, head: Buffer): Omit<Decoded, "schemaId"> & { problem?: string } {
    const format = this.#format;
    if (format === "hex" || format === "base64") return { format, text: head.toString(format) };
    const text = utf8.decode(head);
    const isValid = isUtf8(bytes);
    if (format === "auto") {
      if (!isValid || binary.test(text)) return { format: "hex", text: head.toString("hex") };
      return { format: /^\s*[[{]/.test(text) && isJson(bytes, head) ? "json" : "text", text };
    }
    if (!isValid) return { format: "text", text, problem: "isn't valid UTF-8" };
    if (format === "text" || isJson(bytes, head)) return { format, text };
    return { format: "text", text, problem: "isn't valid JSON" };
  }
}

export type Decoders = { readonly key: Decoder; readonly value: Decoder };

/** Returns a promise if a schema must be fetched before the record can be decoded. */
export function prepareRecord(
  decoders: Decoders,
  { key, value }: Pick<ReadRecord, "key" | "value">,
): Promise<unknown> | undefined {
  const [first, second] = [decoders.key.prepare(key), decoders.value.prepare(value)];
  return first === undefined ? second : first.then(() => second);
}

/** Drops the quotes of a value that is just a string, so that such a key works like any other. */
export function plainText({ text }: Decoded): string {
  return text.startsWith('"') ? JSON.parse(text) : text;
}

function bufferOf({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

function isJson(bytes: Uint8Array, head: Buffer): boolean {
  if (bytes.length > PARSED_BYTES_MAX && head.length < bytes.length) return true;
  try {
    JSON.parse(utf8.decode(bytes));
    return true;
  } catch {
    return false;
  }
}

export function truncated(text: string, lengthMax: number): Pick<Content, "text" | "isTruncated"> {
  if (text.length <= lengthMax) return { text, isTruncated: false };
  const start = text.slice(0, lengthMax).replace(/[\ud800-\udbff]$/, "");
  // A slice would keep the whole text in memory, so copy it.
  return { text: Buffer.from(start).toString(), isTruncated: true };
}
