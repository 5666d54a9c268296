// What the machine of a consumer group sees of the world when it handles something.

import { randomUuid } from "../../../../protocol/src/base/uuid.ts";
import type { ConsumerGroupSettings } from "../../../config/group-config.ts";
import type { GroupState } from "../state.ts";
import type { TopicCatalog } from "./topic-catalog.ts";
import { catalogOf } from "./topic-catalog.ts";

export type GroupContext = {
  readonly settings: ConsumerGroupSettings;
  readonly topics: TopicCatalog;
  /** Names of topics that the client may not see. */
  readonly hidden: readonly string[];
  /** Of the clock that only goes forward: deadlines. */
  readonly nowMs: number;
  /** Goes into records. */
  readonly wallMs: number;
  readonly newMemberId: () => string;
};

export function groupContextOf(
  { environment, config, topics }: GroupState,
  hidden: readonly string[] = [],
): GroupContext {
  return {
    settings: config.consumer,
    topics: catalogOf(topics),
    hidden,
    nowMs: environment.monotonicMs(),
    wallMs: environment.wallMs(),
    newMemberId: () => randomUuid((length) => environment.bytes(length)),
  };
}
