// Confluent's wire format: a zero byte, the schema id in four bytes, then the encoded value.

export const WIRE_HEADER_BYTES = 5;

export type SchemaType = "AVRO" | "PROTOBUF" | "JSONSCHEMA";

/** Converts between JSON text and the bytes after the header. Both methods throw on bad input. */
export type Codec = {
  readonly type: SchemaType;
  decode(bytes: Buffer): string;
  /** `messageName` selects a Protobuf message. Default: the first in the schema. */
  encode(json: string, messageName?: string): Uint8Array;
};

/** A schema, or a schema that it refers to by this name. */
export type SchemaSource = { readonly name: string; readonly text: string };

/** Ids start at 1. Returning undefined for 0 rules out most big-endian integers. */
export function schemaIdOf(bytes: Uint8Array): number | undefined {
  if (bytes[0] !== 0 || bytes.length < WIRE_HEADER_BYTES) return undefined;
  const id = (bytes[1]! << 24) | (bytes[2]! << 16) | (bytes[3]! << 8) | bytes[4]!;
  return id > 0 ? id : undefined;
}

export function withSchemaId(id: number, encoded: Uint8Array): Buffer {
  const header = Buffer.alloc(WIRE_HEADER_BYTES);
  header.writeInt32BE(id, 1);
  return Buffer.concat([header, encoded]);
}
