// Routes for one record: the whole record, and the stored bytes of its key or value.

import type { ReadBatch } from "../../../../clients/node/src/index.ts";
import { prepareRecord } from "../../../records/decoder.ts";
import { ApiError } from "../../errors.ts";
import type { ClusterRequest } from "../../route.ts";
import { clusterRoute, StreamedResponse } from "../../route.ts";
import { Long, Natural, oneOf } from "../../schemas.ts";
import { attachment, startReading } from "./reading.ts";
import type { FormatQuery } from "./schemas.ts";
import { count, formatQuery, KafkaRecord, topicParams } from "./schemas.ts";
import { shownRecord } from "./shown-record.ts";

const HEADERS_MAX = 10_000;

const path = "/topics/{topic_name}/partitions/{partition_id}/records/{offset}";
const params = { ...topicParams, partition_id: Natural, offset: Long };

type Place = { topic_name: string; partition_id: number; offset: number };

async function findRecord(request: ClusterRequest<Place, FormatQuery>) {
  const { topic_name: topic, partition_id: partition, offset } = request.params;
  const query = { ...request.query, partition: [partition] };
  const { log, decoders } = await startReading({ ...request, query });
  // A broker returns the whole batch that contains the offset, however small the limit.
  const [{ records, endOffset, error }] = (await log.read([{ partition, offset }], 1)) as [
    ReadBatch,
  ];
  if (error !== null && error.code !== "OFFSET_OUT_OF_RANGE") throw error;
  const [record] = records;
  if (record?.offset === offset) {
    await prepareRecord(decoders, record);
    return { record, decoders };
  }
  const start = (await log.offsets("earliest")).get(partition)!;
  const reason =
    offset < start
      ? `it was deleted, and the partition now starts at ${start}`
      : offset < endOffset
        ? "it was compacted away, or it's a transaction marker"
        : "the partition ends before it";
  throw new ApiError(404, `${topic}-${partition} has no record at offset ${offset}: ${reason}`);
}

const getRecord = clusterRoute(
  {
    id: "getRecord",
    method: "GET",
    path,
    tag: "Records",
    summary: "Read one whole record",
    params,
    query: {
      ...formatQuery,
      max_length: count(1, 2 ** 30, "Characters of each key, value and header. Default: all."),
    },
    response: KafkaRecord,
  },
  async (request) => {
    const { record, decoders } = await findRecord(request);
    const length = request.query.max_length ?? Infinity;
    const extent = { key: length, value: length, header: length, headerCount: HEADERS_MAX };
    return shownRecord(record, request.params.partition_id, decoders, extent);
  },
);

const downloadRecord = clusterRoute(
  {
    id: "downloadRecord",
    method: "GET",
    path: `${path}/{part}`,
    tag: "Records",
    summary: "Download the stored bytes of a record's key or value",
    params: { ...params, part: oneOf(["key", "value"]) },
    streamedResponse: ["application/octet-stream"],
  },
  async (request) => {
    const { topic_name: topic, partition_id: partition, offset, part } = request.params;
    const query = { key_format: "hex", value_format: "hex" } as const;
    const bytes = (await findRecord({ ...request, query })).record[part];
    if (bytes === null) throw new ApiError(404, `the ${part} at offset ${offset} is null`);
    const name = `${topic}-${partition}-${offset}-${part}.bin`;
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield bytes!;
    }
    return new StreamedResponse(attachment(name, "application/octet-stream"), chunks());
  },
);

export const oneRecordRoutes = [getRecord, downloadRecord];
