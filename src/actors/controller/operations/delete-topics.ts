// DeleteTopics, by name or by id (`ControllerApis.deleteTopics`).

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import type { TopicState } from "../../../metadata/image.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext, Refusal } from "../plan.ts";
import { accepted, duplicates, isRefusal, listed, refusal } from "../plan.ts";
import type { ValueOf } from "../shape.ts";

/** Either a name or a topic id. The unused one is null or the zero id. */
const nameOrId = { name: "string?", topicId: "string" } as const;
type TopicNameOrId = ValueOf<typeof nameOrId>;
type DeletedTopicResult = TopicNameOrId & Refusal;

export const deleteTopics = planned({
  message: { topics: [nameOrId] },
  askedBy: "anyNode",
  plan: (context, { topics }) => listed(planDeleteTopics(context, topics)),
  refuse: ({ topics }, why) => ({
    results: topics.map(({ name, topicId }) => ({ name, topicId, ...why })),
  }),
  answeredWhen: "applied",
  ifLost: "retryUnlessTopicsChanged",
});

export function planDeleteTopics(
  context: PlanContext,
  topics: readonly TopicNameOrId[],
): Plan<readonly DeletedTopicResult[]> {
  const twice = duplicates(topics.map(keyOf));
  const asked = [...new Map(topics.map((entry) => [keyOf(entry), entry])).values()];
  const found = asked.map((entry) => lookUp(context, entry, twice.has(keyOf(entry))));
  const ids = found.flatMap((result) => (isRefusal(result) ? [] : [result.topicId]));
  // If a request names a topic both by name and by id, the topic isn't deleted.
  const ambiguous = duplicates(ids);
  const deleted = new Set<string>();
  const results = asked.flatMap((entry, at): DeletedTopicResult[] => {
    const result = found[at]!;
    if (isRefusal(result)) return [{ ...entry, ...result }];
    const { name, topicId } = result;
    if (!ambiguous.has(topicId)) {
      const throttled = context.mutations?.take(result.partitions.length);
      if (throttled === undefined) deleted.add(topicId);
      return [{ name, topicId, ...(throttled ?? accepted) }];
    }
    if (entry.name === null) return [];
    const message = "The provided topic name maps to an ID that was already supplied.";
    return [{ name, topicId, ...refusal(ErrorCode.INVALID_REQUEST, message) }];
  });
  const records = [...deleted].map(
    (topicId) => ({ kind: "RemoveTopicRecord", value: { topicId } }) as const,
  );
  return { records, results };
}

/** Identical entries get a single result. */
function keyOf({ name, topicId }: TopicNameOrId): string {
  return `${topicId}/${name ?? ""}`;
}

function lookUp(
  { image, config }: PlanContext,
  { name, topicId }: TopicNameOrId,
  twice: boolean,
): TopicState | Refusal {
  const invalid = (message: string): Refusal => refusal(ErrorCode.INVALID_REQUEST, message);
  if (!config.deleteTopicEnable) {
    return refusal(ErrorCode.TOPIC_DELETION_DISABLED, null);
  }
  const hasId = topicId !== ZERO_UUID;
  if (name !== null && hasId) return invalid("You may not specify both topic name and topic id.");
  if (name === null && !hasId) return invalid("Neither topic name nor id were specified.");
  if (twice) return invalid(`Duplicate topic ${hasId ? "id" : "name"}.`);
  if (name === null) {
    return (
      image.topicById(topicId) ??
      refusal(ErrorCode.UNKNOWN_TOPIC_ID, "This server does not host this topic ID.")
    );
  }
  return (
    image.topicByName(name) ??
    refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic-partition.")
  );
}
