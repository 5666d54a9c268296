// A coordinators' topic comes into being when the first client looks for a coordinator (`AutoTopicCreationManager`).
// Whoever asks waits for it; several who ask at once get the same one.

import type { TopicState } from "../../metadata/image.ts";
import type { Routine } from "../../runtime/routine.ts";
import { askController } from "./ask-controller.ts";
import type { RequestContext } from "./request-context.ts";

/** Clients ask again when they are told that there is no coordinator yet. */
const CREATION_TIMEOUT_MS = 5_000;

type NewTopic = {
  readonly name: string;
  readonly partitionCount: number;
  readonly configs: Readonly<Record<string, string | number>>;
};

/** Undefined: it is not there yet. */
export function* internalTopic(
  context: RequestContext,
  { name, partitionCount, configs }: NewTopic,
): Routine<TopicState | undefined> {
  const known = context.image.topicByName(name);
  if (known !== undefined) return known;
  const topic = {
    name,
    partitionCount,
    // The controller knows how many this topic is to have, and how many nodes there are.
    replicationFactor: -1,
    assignments: [],
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value: String(value) })),
  };
  const args = { topics: [topic], validateOnly: false };
  const answer = yield* askController(context.desk, "createTopics", args, CREATION_TIMEOUT_MS);
  if (!answer.ok) {
    const { fault, detail } = answer;
    context.desk.out.log("warn", "cannot create an internal topic", { name, fault, detail });
  }
  return context.image.topicByName(name);
}
