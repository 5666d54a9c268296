// Converts the records of a produce request to the client's messages.

import Type from "typebox";
import type { Static } from "typebox";
import type { Message, MessageHeaders } from "../../../../../clients/node/src/index.ts";
import { wallMs } from "../../../../../protocol/src/base/timers.ts";
import { compact, fieldOf } from "../../../../records/json-text.ts";
import type { Cluster } from "../../../cluster.ts";
import { ApiError } from "../../../errors.ts";
import { registryOf } from "../../records/registry.ts";
import { Name, Natural, nullable, oneOf, strict } from "../../../schemas.ts";

const optional = <T extends Type.TSchema>(schema: T) => Type.Optional(nullable(schema));

const DataType = oneOf(["BINARY", "JSON", "STRING", "AVRO", "JSONSCHEMA", "PROTOBUF"]);

const ProduceData = strict(
  {
    type: Type.Optional(DataType),
    data: Type.Optional(
      Type.Unknown({ description: "Base64 for BINARY, a string for STRING, otherwise any JSON." }),
    ),
    subject: optional(Name),
    subject_name_strategy: optional(oneOf(["TOPIC_NAME", "RECORD_NAME", "TOPIC_RECORD_NAME"])),
    schema_id: optional(Natural),
    schema_version: optional(Natural),
    schema: optional(Type.String({ description: "Not supported. Register the schema first." })),
  },
  "ProduceData",
);
type ProduceData = Static<typeof ProduceData>;

const Header = strict(
  { name: Name, value: optional(Type.String({ format: "byte", description: "Base64." })) },
  "ProduceHeader",
);

export const recordFields = {
  partition_id: optional(Natural),
  headers: Type.Optional(Type.Array(Header, { maxItems: 10_000 })),
  key: optional(ProduceData),
  value: optional(ProduceData),
  timestamp: optional(Type.String({ format: "date-time" })),
};

export const ProduceRequest = strict(recordFields, "ProduceRequest", {
  key: { type: "STRING", data: "ann" },
  value: { type: "JSON", data: { total: 12.5 } },
});

export const WrittenData = Type.Object(
  {
    type: DataType,
    size: Type.Integer({ description: "In bytes." }),
    subject: optional(Type.String()),
    schema_id: Type.Optional(Type.Integer()),
    schema_version: optional(Type.Integer()),
  },
  { title: "ProduceResponseData" },
);

type Encoded = { readonly bytes: Uint8Array | null; readonly written?: Static<typeof WrittenData> };

export type Outgoing = {
  readonly message: Message & { readonly timestamp: number };
  readonly key: Encoded["written"];
  readonly value: Encoded["written"];
};

type Destination = { readonly cluster: Cluster; readonly topic: string };

export function fromBase64(field: string, data: unknown): Uint8Array | null {
  if (data === undefined || data === null) return null;
  const digits = typeof data === "string" ? data.replace(/==?$/, "") : "?";
  if (digits.length % 4 === 1 || /[^A-Za-z0-9+/]/.test(digits)) {
    throw new ApiError(400, `${field} must be a base64 string`);
  }
  return Buffer.from(digits, "base64");
}

export function fromJson(text: string): Uint8Array | null {
  return text === "null" ? null : Buffer.from(compact(text));
}

function fromString(field: string, data: unknown): Uint8Array | null {
  if (data === undefined || data === null) return null;
  if (typeof data === "string" && data.isWellFormed()) return Buffer.from(data);
  throw new ApiError(400, `${field} must be a string of valid Unicode`);
}

/** `textOf` returns the JSON text of `data`. */
async function withSchema(
  { cluster, topic }: Destination,
  field: string,
  given: ProduceData,
  textOf: () => string,
): Promise<Encoded> {
  const {
    data = null,
    subject = null,
    schema_id: id = null,
    subject_name_strategy: strategy,
  } = given;
  if (data === null) return { bytes: null };
  const registry = registryOf(cluster);
  if (registry === null) {
    throw new ApiError(
      400,
      `${field}.type must be BINARY, JSON or STRING, because no schema registry is configured`,
    );
  }
  // Registering would use the server's login at the registry, not the caller's.
  if (typeof given.schema === "string") {
    throw new ApiError(
      400,
      `${field}.schema isn't supported; register the schema, then pass its schema_id`,
    );
  }
  if ((strategy ?? "TOPIC_NAME") !== "TOPIC_NAME" && subject === null && id === null) {
    throw new ApiError(400, `${field} needs a subject or a schema_id with ${strategy}`);
  }
  const choice = {
    id: id ?? undefined,
    subject: subject ?? `${topic}-${field}`,
    version: given.schema_version ?? undefined,
  };
  const { bytes, type, ...used } = await registry.encode(choice, textOf());
  if ((given.type ?? type) !== type) {
    throw new ApiError(400, `${field}.type is ${given.type}, but schema ${used.id} is ${type}`);
  }
  const schema = { subject: used.subject, schema_id: used.id, schema_version: used.version };
  return { bytes, written: { type, size: bytes.length, ...schema } };
}

async function encode(
  to: Destination,
  field: "key" | "value",
  given: ProduceData | null | undefined,
  recordText: string,
): Promise<Encoded> {
  if (given === undefined || given === null) return { bytes: null };
  const { type, data } = given;
  const textOf = (): string => fieldOf(fieldOf(recordText, field), "data");
  if (type !== "BINARY" && type !== "JSON" && type !== "STRING")
    return await withSchema(to, field, given, textOf);
  if (given.schema ?? given.subject ?? given.schema_id ?? given.schema_version) {
    throw new ApiError(400, `${field} has the type ${type}, so it can't have a schema`);
  }
  const bytes =
    type === "JSON"
      ? fromJson(textOf())
      : (type === "STRING" ? fromString : fromBase64)(`${field}.data`, data);
  return { bytes, written: { type, size: bytes?.length ?? 0 } };
}

function headersOf(headers: readonly Static<typeof Header>[]): MessageHeaders {
  const byName = [...Map.groupBy(headers, ({ name }) => name)].map(([name, all]) => [
    name,
    all.map(({ value }) => fromBase64(`the value of header "${name}"`, value)),
  ]);
  return Object.fromEntries(byName) as MessageHeaders;
}

/** `text` is the JSON that `record` was parsed from. */
export async function outgoingOf(
  to: Destination,
  record: Static<typeof ProduceRequest>,
  text: string,
): Promise<Outgoing> {
  const timestamp = typeof record.timestamp === "string" ? Date.parse(record.timestamp) : wallMs();
  if (!(timestamp >= 0)) throw new ApiError(400, "timestamp must be a time since 1970");
  const headers = record.headers && headersOf(record.headers);
  const key = await encode(to, "key", record.key, text);
  const value = await encode(to, "value", record.value, text);
  const partition = record.partition_id ?? undefined;
  return {
    message: { key: key.bytes, value: value.bytes, headers, partition, timestamp },
    key: key.written,
    value: value.written,
  };
}
