// OffsetForLeaderEpoch: v2-4. Where a leader epoch ended, for clients that look whether the log has
// been cut behind them (KIP-320).
//
// Version notes:
// - v2: current leader epoch
// - v3: who asks: -1 a consumer, -2 a tool
// - v4: flexible

import type { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from "../../../../protocol/src/kafka/messages/23-offset-for-leader-epoch.ts";
import { anyOf, onCluster, onTopic } from "../../../security/need.ts";
import { askEach } from "../ask-each.ts";
import { handler } from "./handler.ts";

export const offsetForLeaderEpoch = handler({
  request: OffsetForLeaderEpochRequest,
  response: OffsetForLeaderEpochResponse,
  versions: [2, 4],
  access: ({ each }) => [
    each({
      of: "topics",
      into: "topics",
      needs: (asked) => anyOf(onTopic("DESCRIBE", asked.topic), onCluster("CLUSTER_ACTION")),
      refused: (errorCode, asked) => ({
        topic: asked.topic,
        partitions: asked.partitions.map(({ partition }) => failed(partition, errorCode)),
      }),
    }),
  ],

  *handle(context, request) {
    const asked = request.topics.map(({ topic, partitions }) => ({ name: topic, partitions }));
    const topics = yield* askEach(context, "offsetForLeaderEpoch", asked, {
      timeoutMs: context.config.requestTimeoutMs,
      indexOf: ({ partition }) => partition,
      leaderEpochOf: ({ currentLeaderEpoch }) => currentLeaderEpoch,
      args: ({ leaderEpoch, currentLeaderEpoch }) => ({ leaderEpoch, currentLeaderEpoch }),
      answered: ({ partition }, { errorCode, leaderEpoch, endOffset }) => ({
        errorCode,
        partition,
        leaderEpoch,
        endOffset,
      }),
      failed: ({ partition }, errorCode) => failed(partition, errorCode),
    });
    return {
      topics: topics.map(({ name, partitions }) => ({ topic: name, partitions })),
    };
  },
});

function failed(partition: number, errorCode: ErrorCode) {
  return { errorCode, partition, leaderEpoch: -1, endOffset: -1 };
}
