// Asks the cluster for the current state of one group.

import type { GroupProgress, KafkaAdmin } from "../../../../clients/node/src/index.ts";
import { ApiError } from "../../errors.ts";

/** Rejects if the group is missing or denied. */
export async function describeGroup(admin: KafkaAdmin, id: string): Promise<GroupProgress> {
  const group = (await admin.describeGroupProgress([id]))[0]!;
  if (group.type === "share") return await withShareOffsets(admin, group);
  if (group.error?.code === "GROUP_ID_NOT_FOUND") {
    throw new ApiError(404, `group "${id}" doesn't exist`);
  }
  if (group.error !== null) throw group.error;
  return group;
}

/** A share group has start offsets in place of committed ones, and its members share partitions. */
async function withShareOffsets(admin: KafkaAdmin, group: GroupProgress): Promise<GroupProgress> {
  const offsets = await admin.describeShareOffsets(group.groupId);
  const partitions = offsets
    .map(({ topic, partition, offset, lag }) => {
      return { topic, partition, committed: offset, metadata: "", end: null, lag, member: null };
    })
    .sort((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1));
  const lags = partitions.flatMap(({ lag }) => lag ?? []);
  const lag = lags.length === 0 ? null : lags.reduce((sum, each) => sum + each);
  return { ...group, error: null, partitions, lag };
}
