// CreatePartitions: v0-3. A topic gets more partitions; it can never get fewer.
//
// Version notes:
// - v2: flexible
// - v3: a quota may refuse it (KIP-599)

import {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from "../../../../protocol/src/kafka/messages/37-create-partitions.ts";
import { onTopic } from "../../../security/need.ts";
import { errorText } from "../error-text.ts";
import { changeTopics } from "../quotas/topic-changes.ts";
import { handler } from "./handler.ts";

const STRICT_FROM_VERSION = 3;

export const createPartitions = handler({
  request: CreatePartitionsRequest,
  response: CreatePartitionsResponse,
  versions: [0, 3],
  access: ({ each }) => [
    each({
      of: "topics",
      into: "results",
      needs: ({ name }) => onTopic("ALTER", name),
      refused: (errorCode, { name }) => ({ name, errorCode }),
    }),
  ],

  *handle(context, request) {
    const { validateOnly, timeoutMs } = request;
    const topics = request.topics.map(({ name, count, assignments }) => ({
      name,
      count,
      assignments: assignments?.map(({ brokerIds }) => brokerIds) ?? null,
    }));
    const args = { topics, validateOnly };
    const options = { strictFrom: STRICT_FROM_VERSION, timeoutMs };
    const { results } = yield* changeTopics(context, "createPartitions", args, options);
    const told = results.map(({ name, errorCode, errorMessage }) => ({
      name,
      errorCode,
      errorMessage: errorText(errorMessage),
    }));
    return { results: told };
  },
});
