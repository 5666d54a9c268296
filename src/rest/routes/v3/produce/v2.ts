// v2's routes that write records. They have no cluster id, so they use the first cluster.

import Type from "typebox";
import type { Static } from "typebox";
import type { Message } from "../../../../../clients/node/src/index.ts";
import { fieldOf, partsOf } from "../../../../records/json-text.ts";
import type { Caller } from "../../../caller.ts";
import { ApiError } from "../../../errors.ts";
import type { ApiRequest } from "../../../route.ts";
import { route } from "../../../route.ts";
import { Natural, nullable, strict, TopicName } from "../../../schemas.ts";
import { contentTypeOf } from "../../../serving/json-bodies.ts";
import { validate } from "../../../validation.ts";
import { fromBase64, fromJson } from "./messages.ts";
import type { Json } from "./upload.ts";
import { Upload } from "./upload.ts";
import { writerTo } from "./writer.ts";

const JSON_TYPE = "application/vnd.kafka.json.v2+json";
const BINARY_TYPE = "application/vnd.kafka.binary.v2+json";
const RESPONSE_TYPE = "application/vnd.kafka.v2+json";

const Data = Type.Optional(
  Type.Unknown({ description: "Any JSON, or base64 with the binary content type." }),
);
const Unused = Type.Optional(Type.Unknown({ description: "Ignored." }));

const ProduceV2Request = strict(
  {
    records: Type.Array(
      strict({ key: Data, value: Data, partition: Type.Optional(nullable(Natural)) }),
      {
        minItems: 1,
        maxItems: 100_000,
      },
    ),
    key_schema: Unused,
    key_schema_id: Unused,
    value_schema: Unused,
    value_schema_id: Unused,
  },
  "ProduceV2Request",
  { records: [{ key: "ann", value: { total: 12.5 } }] },
);

const ProduceV2Response = Type.Object(
  {
    offsets: Type.Array(
      Type.Object({
        partition: nullable(Type.Integer()),
        offset: nullable(Type.Integer({ format: "int64" })),
        error_code: nullable(
          Type.Integer({ description: "50003 if a retry may help, otherwise 50002." }),
        ),
        error: nullable(Type.String()),
      }),
    ),
    key_schema_id: Type.Null(),
    value_schema_id: Type.Null(),
  },
  { title: "ProduceV2Response" },
);

/** In v2, valid JSON with invalid content has the status 422. */
function messagesIn(
  { text, value }: Json,
  isBinary: boolean,
  partition: number | undefined,
): Message[] {
  try {
    const { records } = validate("request", ProduceV2Request, value);
    const texts = isBinary ? [] : partsOf(fieldOf(text, "records"));
    return records.map((record, at) => {
      const bytesOf = (field: "key" | "value") =>
        isBinary
          ? fromBase64(`request.records.${at}.${field}`, record[field])
          : fromJson(fieldOf(texts[at]!, field));
      return {
        key: bytesOf("key"),
        value: bytesOf("value"),
        partition: record.partition ?? partition,
      };
    });
  } catch (error) {
    throw error instanceof ApiError ? new ApiError(422, error.message) : error;
  }
}

/** If no record was written for one of these reasons, the whole request fails. */
async function throwIfGeneral(
  { admin }: Caller,
  topic: string,
  { status, message, errorCode }: ApiError,
): Promise<void> {
  if (status === 401 || status === 403) throw new ApiError(status, message, errorCode);
  if (status !== 404) return;
  const [described] = await admin.describeTopics([topic]);
  throw new ApiError(404, message, described?.error === null ? 40402 : 40401);
}

async function produce(
  request: ApiRequest<{ topic_name: string; partition_id?: number }>,
): Promise<Static<typeof ProduceV2Response>> {
  const { callers, raw, reply, params } = request;
  const caller = await callers.of(raw, callers.clusters[0]!.name);
  caller.checkWritable();
  const messages = messagesIn(
    await new Upload(request).whole(),
    contentTypeOf(raw) === BINARY_TYPE,
    params.partition_id,
  );
  const results = await Promise.all(messages.map(writerTo(caller, params.topic_name)));
  if (results.every((result) => result instanceof ApiError))
    await throwIfGeneral(caller, params.topic_name, results[0]!);
  void reply.type(RESPONSE_TYPE);
  const offsets = results.map((result) => {
    if (!(result instanceof ApiError)) {
      return {
        partition: result.partition,
        offset: result.baseOffset,
        error_code: null,
        error: null,
      };
    }
    const error_code = result.status === 503 || result.status === 429 ? 50003 : 50002;
    return { partition: null, offset: null, error_code, error: result.message };
  });
  return { offsets, key_schema_id: null, value_schema_id: null };
}

const producing = {
  method: "POST",
  tag: "Records",
  body: ProduceV2Request,
  streamedBody: [JSON_TYPE, BINARY_TYPE],
  response: ProduceV2Response,
  streamedResponse: [RESPONSE_TYPE],
} as const;

export const v2Routes = [
  route(
    {
      ...producing,
      id: "produceV2",
      path: "/topics/{topic_name}",
      summary: "Write records (v2)",
      params: { topic_name: TopicName },
    },
    produce,
  ),
  route(
    {
      ...producing,
      id: "produceV2ToPartition",
      path: "/topics/{topic_name}/partitions/{partition_id}",
      summary: "Write records to a partition (v2)",
      params: { topic_name: TopicName, partition_id: Natural },
    },
    produce,
  ),
];
