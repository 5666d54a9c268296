// Ends the replication of a partition from its leader.

import { replicatorRef } from "../../replication/messages.ts";
import type { PartitionState } from "../state.ts";

export function stopFollowing(p: PartitionState): void {
  if (!p.isFollowing) return;
  p.isFollowing = false;
  const { topicId, index } = p.settings;
  p.out.tell(replicatorRef(p.out.workerIndex), "unfollow", { topicId, index });
}
