// Parameters and responses of the routes that read records.

import Type from "typebox";
import type { Static, TObject } from "typebox";
import { formats } from "../../../records/decoder.ts";
import { ErrorBody } from "../../errors.ts";
import { Long, Natural, nullable, oneOf, TopicName } from "../../schemas.ts";

const optional = Type.Optional;
const long = (description: string) => optional(Type.With(Long, { description }));

export const count = (minimum: number, maximum: number, description: string) =>
  optional(Type.Integer({ minimum, maximum, description }));

export const topicParams = { topic_name: TopicName };

export const formatQuery = {
  key_format: optional(oneOf(formats, { description: "Default: auto." })),
  value_format: optional(oneOf(formats, { description: "Default: auto." })),
};

export const selectionQuery = {
  partition: optional(Type.Array(Natural, { maxItems: 2_000, description: "Default: all." })),
  filter: optional(Type.String({ description: 'For example `value.total > 100 and key == "a"`.' })),
  ...formatQuery,
  isolation: optional(
    oneOf(["read_uncommitted", "read_committed"], {
      description: "Default: read_uncommitted.",
    }),
  ),
  cursor: optional(Type.String({ description: "Continues a query. Repeat its other parameters." })),
};

export const scanQuery = {
  order: optional(
    oneOf(["oldest", "newest"], {
      description:
        "The end to start at. `newest` with a `limit` gives the last N. Default: oldest.",
    }),
  ),
  from_offset: long("First offset in each partition."),
  until_offset: long("Offset at which each partition ends (exclusive)."),
  from_ms: long("Milliseconds since 1970."),
  until_ms: long("Each partition ends before its first record at or after this time."),
  ...selectionQuery,
};

export type FormatQuery = Static<TObject<typeof formatQuery>>;
export type SelectionQuery = Static<TObject<typeof selectionQuery>>;
export type ScanQuery = Static<TObject<typeof scanQuery>>;

export const RecordContent = Type.Object(
  {
    format: oneOf(["json", "text", "hex", "base64", "avro", "protobuf", "json-schema"]),
    text: Type.String({
      description: "JSON text if a schema was used. Numbers keep their digits.",
    }),
    size: Type.Integer({ description: "Size of the stored bytes." }),
    is_truncated: Type.Boolean(),
    schema_id: nullable(Type.Integer()),
    problem: nullable(Type.String({ description: "Reason that the bytes are shown raw." })),
  },
  { title: "RecordContent" },
);

const RecordHeader = Type.Object(
  { name: Type.String(), value: nullable(RecordContent) },
  { title: "RecordHeader" },
);

export const KafkaRecord = Type.Object(
  {
    partition_id: Type.Integer(),
    offset: Type.Integer(),
    timestamp: Type.Number({ description: "Milliseconds since 1970." }),
    key: nullable(RecordContent),
    value: nullable(RecordContent),
    headers: Type.Array(RecordHeader),
    headers_count: Type.Integer({ description: "Includes headers that a preview omits." }),
  },
  { title: "KafkaRecord" },
);

const notices = Type.Array(Type.String(), { description: "Sentences about what was left out." });

export const ScanProgress = Type.Object(
  {
    scanned: Type.Integer({ description: "Offsets that this request has passed." }),
    total: Type.Integer({ description: "Offsets that were left when this request began." }),
    matched: Type.Integer({ description: "Records that this request has returned." }),
    cursor: nullable(Type.String({ description: "Null if nothing is left." })),
    notices,
  },
  { title: "ScanProgress" },
);

export const SearchEvent = Type.Object(
  {
    data: Type.Array(KafkaRecord),
    progress: ScanProgress,
    is_last: Type.Boolean(),
    error: nullable(ErrorBody),
  },
  { title: "RecordSearchEvent" },
);

export const TailEvent = Type.Object(
  {
    data: Type.Array(KafkaRecord, { description: "Oldest first." }),
    skipped: Type.Integer({ description: "Offsets passed over since the previous event." }),
    cursor: Type.String(),
    notices,
    error: nullable(ErrorBody),
  },
  { title: "RecordTailEvent" },
);
