// The topic in which transaction coordinators keep their transactional ids, made when it is first needed.

import { hasTransactions } from "../../../metadata/features.ts";
import type { TopicState } from "../../../metadata/image.ts";
import { TRANSACTIONS_TOPIC } from "../../../metadata/topic-names.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { internalTopic } from "../internal-topic.ts";
import type { RequestContext } from "../request-context.ts";

/** Undefined: it is not there yet, or there are still nodes that know nothing of transactions. */
export function* transactionsTopic(context: RequestContext): Routine<TopicState | undefined> {
  if (!hasTransactions(context.image)) return undefined;
  const { topicPartitionCount, topicSegmentBytes, topicMinInSync } = context.config.transaction;
  return yield* internalTopic(context, {
    name: TRANSACTIONS_TOPIC,
    partitionCount: topicPartitionCount,
    configs: {
      "cleanup.policy": "compact",
      "compression.type": "uncompressed",
      "min.insync.replicas": topicMinInSync,
      "segment.bytes": topicSegmentBytes,
      "unclean.leader.election.enable": "false",
    },
  });
}
