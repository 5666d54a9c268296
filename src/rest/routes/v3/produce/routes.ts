// v3's routes that write records: a stream of them, or a batch.

import Type from "typebox";
import type { Static } from "typebox";
import { fieldOf, partsOf } from "../../../../records/json-text.ts";
import { ApiError, ErrorBody, failureOf } from "../../../errors.ts";
import type { ClusterRequest } from "../../../route.ts";
import { clusterRoute, StreamedResponse } from "../../../route.ts";
import { strict, TopicName } from "../../../schemas.ts";
import { validate } from "../../../validation.ts";
import { Backlog } from "./backlog.ts";
import { outgoingOf, ProduceRequest, recordFields, WrittenData } from "./messages.ts";
import { Pipeline } from "./pipeline.ts";
import { parseJson, Upload } from "./upload.ts";
import { writerTo } from "./writer.ts";

const Written = Type.Object({
  cluster_id: Type.String(),
  topic_name: Type.String(),
  partition_id: Type.Integer(),
  offset: Type.Integer({ format: "int64" }),
  timestamp: Type.String({ format: "date-time" }),
  key: Type.Optional(WrittenData),
  value: Type.Optional(WrittenData),
});

const ProduceResponse = Type.Object(
  {
    error_code: Type.Integer({ description: "200 if the record was written." }),
    message: Type.Optional(Type.String()),
    ...Type.Partial(Written).properties,
  },
  { title: "ProduceResponse" },
);

const id = Type.String({ minLength: 1, maxLength: 80, description: "Unique in the batch." });

const ProduceBatchRequest = strict(
  {
    entries: Type.Array(strict({ id, ...recordFields }, "ProduceBatchEntry"), {
      minItems: 1,
      maxItems: 10_000,
    }),
  },
  "ProduceBatchRequest",
  { entries: [{ id: "1", value: { type: "JSON", data: { total: 12.5 } } }] },
);

const ProduceBatchResponse = Type.Object(
  {
    successes: Type.Array(Type.Object({ id, ...Written.properties }, { title: "ProduceSuccess" })),
    failures: Type.Array(Type.Object({ id, ...ErrorBody.properties }, { title: "ProduceFailure" })),
  },
  { title: "ProduceBatchResponse" },
);

type TopicRequest = ClusterRequest<{ topic_name: string }>;
type Given = { readonly record: Static<typeof ProduceRequest>; readonly text: string };
type Submitted<Head> = { readonly result: Promise<(Head & Static<typeof Written>) | ApiError> };

/** Returns a function that hands a record to the producer. An error of `read` becomes its result. */
function submitter({ caller, params: { topic_name: topic } }: TopicRequest) {
  const write = writerTo(caller, topic);
  const to = { cluster: caller.cluster, topic };
  return async <Head extends object>(head: Head, read: () => Given): Promise<Submitted<Head>> => {
    try {
      const { record, text } = read();
      const { message, key, value } = await outgoingOf(to, record, text);
      const timestamp = new Date(message.timestamp).toISOString();
      const result = write(message).then((placed) => {
        if (placed instanceof ApiError) return placed;
        const { partition: partition_id, baseOffset: offset } = placed;
        const place = {
          cluster_id: caller.clusterId,
          topic_name: topic,
          partition_id,
          offset,
          timestamp,
        };
        return { ...head, ...place, ...(key && { key }), ...(value && { value }) };
      });
      return { result };
    } catch (error) {
      return { result: Promise.resolve(failureOf(error)) };
    }
  };
}

function produceStream(request: TopicRequest): StreamedResponse {
  const submit = submitter(request);
  const read = (bytes: Uint8Array): Given => {
    const { text, value } = parseJson(bytes);
    return { text, record: validate("record", ProduceRequest, value) };
  };
  const backlog = new Backlog();
  new Pipeline((bytes) => submit({ error_code: 200 }, () => read(bytes)), backlog)
    .run(new Upload(request))
    .then(
      () => backlog.end(),
      (error: unknown) => backlog.end(error as Error),
    );
  return new StreamedResponse(
    { "content-type": "application/json", "x-accel-buffering": "no" },
    backlog.chunks(),
  );
}

async function produceBatch(request: TopicRequest): Promise<Static<typeof ProduceBatchResponse>> {
  const body = await new Upload(request).whole();
  const { entries } = validate("batch", ProduceBatchRequest, body.value);
  if (new Set(entries.map((entry) => entry.id)).size < entries.length) {
    throw new ApiError(400, "two entries of the batch have the same id");
  }
  const submit = submitter(request);
  const texts = partsOf(fieldOf(body.text, "entries"));
  const submitted: Submitted<{ id: string }>[] = [];
  for (const [at, record] of entries.entries()) {
    submitted.push(await submit({ id: record.id }, () => ({ record, text: texts[at]! })));
  }
  const results = await Promise.all(submitted.map(({ result }) => result));
  return {
    successes: results.flatMap((result) => (result instanceof ApiError ? [] : result)),
    failures: results.flatMap((result, at) =>
      result instanceof ApiError ? { id: entries[at]!.id, ...result.body } : [],
    ),
  };
}

const json = ["application/json"];
const producing = {
  method: "POST",
  tag: "Records",
  params: { topic_name: TopicName },
  streamedBody: json,
} as const;

export const produceRoutes = [
  clusterRoute(
    {
      ...producing,
      id: "produceRecord",
      path: "/topics/{topic_name}/records",
      summary: "Write a stream of records",
      description:
        "Send JSON objects one after another. The response has one line for each, in order. Its status is 200 even if a record fails, so check each `error_code`.",
      body: ProduceRequest,
      response: ProduceResponse,
      streamedResponse: json,
    },
    produceStream,
  ),
  clusterRoute(
    {
      ...producing,
      id: "produceRecordsBatch",
      path: "/topics/{topic_name}/records:batch",
      summary: "Write a batch of records",
      body: ProduceBatchRequest,
      response: ProduceBatchResponse,
      status: 207,
    },
    produceBatch,
  ),
];
