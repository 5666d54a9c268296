// OffsetCommit: v2-10. How far a group has read; answered when it is durable.
//
// Version notes:
// - v2-v4: a retention time of the request's own
// - v6: leader epochs
// - v7: static members (KIP-345)
// - v10: topics by id

import type { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from "../../../../protocol/src/kafka/messages/08-offset-commit.ts";
import { onGroup } from "../../../security/need.ts";
import { askGroup } from "../groups/ask-group.ts";
import { commitKnown } from "../groups/commit-known.ts";
import { needOfTopic } from "../lookup.ts";
import { handler } from "./handler.ts";

const IDS_FROM_VERSION = 10;

type Topic = OffsetCommitRequest["topics"][number];

export const offsetCommit = handler({
  request: OffsetCommitRequest,
  response: OffsetCommitResponse,
  versions: [2, 10],
  access: ({ whole, each }) => [
    whole({
      needs: ({ groupId }) => onGroup("READ", groupId),
      refused: (errorCode, { topics }) => ({
        topics: topics.map((topic) => refusedTopic(errorCode, topic)),
      }),
    }),
    each({
      of: "topics",
      into: "topics",
      needs: (topic, context) => needOfTopic("READ", topic, context),
      refused: refusedTopic,
    }),
  ],

  *handle(context, request) {
    const { group } = context.config;
    const byId = context.apiVersion >= IDS_FROM_VERSION;
    const answers = yield* commitKnown(context, request.topics, byId, (topics) =>
      askGroup(
        context,
        "commitOffsets",
        {
          groupId: request.groupId,
          generationIdOrMemberEpoch: request.generationIdOrMemberEpoch,
          memberId: request.memberId,
          groupInstanceId: request.groupInstanceId,
          retentionTimeMs: request.retentionTimeMs,
          apiVersion: context.apiVersion,
          topics,
        },
        group.offsetsCommitTimeoutMs,
      ),
    );
    return {
      topics: answers.map(({ topic: { name, topicId }, partitions }) => ({
        name,
        topicId,
        partitions,
      })),
    };
  },
});

function refusedTopic(errorCode: ErrorCode, { name, topicId, partitions }: Topic) {
  const refused = partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode }));
  return { name, topicId, partitions: refused };
}
