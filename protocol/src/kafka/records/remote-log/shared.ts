// Shapes that several remote log records have in common.

import { int32, int64, string, uuid } from "../../schema.ts";

export const topicIdPartition = {
  name: string,
  id: uuid,
  partition: int32,
};

/** The offset at which a leader epoch starts in the segment. */
export const segmentLeaderEpoch = {
  leaderEpoch: int32,
  offset: int64,
};
