// The topic in which groups keep their offsets and their state, made when it is first needed.

import type { TopicState } from "../../../metadata/image.ts";
import { OFFSETS_TOPIC } from "../../../metadata/topic-names.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { internalTopic } from "../internal-topic.ts";
import type { RequestContext } from "../request-context.ts";

/** Undefined: it is not there yet. */
export function* offsetsTopic(context: RequestContext): Routine<TopicState | undefined> {
  const { offsetsTopicPartitionCount, offsetsTopicSegmentBytes } = context.config.group;
  return yield* internalTopic(context, {
    name: OFFSETS_TOPIC,
    partitionCount: offsetsTopicPartitionCount,
    configs: {
      "cleanup.policy": "compact",
      "segment.bytes": offsetsTopicSegmentBytes,
      "compression.type": "producer",
    },
  });
}
