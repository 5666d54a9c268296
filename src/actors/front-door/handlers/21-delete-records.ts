// DeleteRecords: v0-2. Everything below an offset is given up; -1 stands for the high watermark.
//
// Version notes:
// - v2: flexible

import type { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from "../../../../protocol/src/kafka/messages/21-delete-records.ts";
import { onTopic } from "../../../security/need.ts";
import { askEach } from "../ask-each.ts";
import { deadlineOf } from "../deadlines.ts";
import { mergedTopics } from "../merged-topics.ts";
import { handler } from "./handler.ts";

export const deleteRecords = handler({
  request: DeleteRecordsRequest,
  response: DeleteRecordsResponse,
  versions: [0, 2],
  access: ({ each }) => [
    each({
      of: "topics",
      into: "topics",
      needs: ({ name }) => onTopic("DELETE", name),
      refused: (errorCode, { name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => failed(partitionIndex, errorCode)),
      }),
    }),
  ],

  *handle(context, request) {
    const asked = mergedTopics(request.topics, ({ partitionIndex }) => partitionIndex);
    const topics = yield* askEach(context, "deleteRecords", asked, {
      timeoutMs: deadlineOf(request.timeoutMs),
      indexOf: ({ partitionIndex }) => partitionIndex,
      args: ({ offset }) => ({ offset }),
      answered: ({ partitionIndex }, { lowWatermark, errorCode }) => ({
        partitionIndex,
        lowWatermark,
        errorCode,
      }),
      failed: ({ partitionIndex }, errorCode) => failed(partitionIndex, errorCode),
    });
    return { topics };
  },
});

function failed(partitionIndex: number, errorCode: ErrorCode) {
  return { partitionIndex, lowWatermark: -1, errorCode };
}
