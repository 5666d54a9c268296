// TopicRecord (metadata log, type 2): a topic was created. Its partition records follow.

import type { Infer } from "../../schema.ts";
import { message, string, uuid } from "../../schema.ts";

export const TopicRecord = message(
  { name: "TopicRecord", apiKey: 2, versions: [0, 0], flexibleFrom: 0 },
  {
    name: string,
    topicId: uuid,
  },
);
export type TopicRecord = Infer<typeof TopicRecord>;
