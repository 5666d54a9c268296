// DeleteTopics: v1-6. From the answer on, produce and fetch know the topic no more; its files go later.
//
// Version notes:
// - v3: TOPIC_DELETION_DISABLED
// - v5: messages beside errors; a quota may refuse it (KIP-599)
// - v6: topics by name or id, one of the two

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from "../../../../protocol/src/kafka/messages/20-delete-topics.ts";
import { anyOf, onCluster, onTopic } from "../../../security/need.ts";
import { errorText } from "../error-text.ts";
import { needOfTopic } from "../lookup.ts";
import { changeTopics } from "../quotas/topic-changes.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

type Asked = { readonly name: string | null; readonly topicId: string };

const STRUCTS_FROM_VERSION = 6;
const STRICT_FROM_VERSION = 5;
const DISABLED_FROM_VERSION = 3;

export const deleteTopics = handler({
  request: DeleteTopicsRequest,
  response: DeleteTopicsResponse,
  versions: [1, 6],
  access: ({ each }) => [
    each({
      of: "topicNames",
      into: "responses",
      needs: (name) => anyOf(onTopic("DELETE", name), onCluster("DELETE")),
      refused: (errorCode, name) => ({ name, errorCode }),
    }),
    each({
      of: "topics",
      into: "responses",
      needs: (named, context) => anyOf(needOfTopic("DELETE", named, context), onCluster("DELETE")),
      refused: (errorCode, { name, topicId }) => ({ name, topicId, errorCode }),
    }),
  ],

  *handle(context, request) {
    const topics = namedBy(context, request);
    const options = { strictFrom: STRICT_FROM_VERSION, timeoutMs: request.timeoutMs };
    const { results } = yield* changeTopics(context, "deleteTopics", { topics }, options);
    const responses = results.map(({ name, topicId, errorCode, errorMessage }) => ({
      name,
      topicId,
      errorCode: errorFor(context, errorCode),
      errorMessage: errorText(errorMessage),
    }));
    return { responses };
  },
});

function namedBy({ apiVersion }: RequestContext, request: DeleteTopicsRequest): readonly Asked[] {
  if (apiVersion >= STRUCTS_FROM_VERSION) {
    return request.topics.map(({ name, topicId }) => ({ name, topicId }));
  }
  return request.topicNames.map((name) => ({ name, topicId: ZERO_UUID }));
}

function errorFor({ apiVersion }: RequestContext, errorCode: ErrorCode): ErrorCode {
  const isNew = errorCode === ErrorCode.TOPIC_DELETION_DISABLED;
  return isNew && apiVersion < DISABLED_FROM_VERSION ? ErrorCode.INVALID_REQUEST : errorCode;
}
