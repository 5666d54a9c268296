// Loads the state and the lag of many groups with a few requests.

import type {
  DescribedGroup,
  GroupProgress,
  KafkaAdmin,
  ListedGroup,
} from "../../../clients/node/src/index.ts";
import { isDenial } from "../errors.ts";
import type { Loaded } from "./facts.ts";

/** A group's progress without its partitions, which would take too much memory. */
export type GroupLag = {
  readonly state: string;
  readonly members: number;
  readonly partitions: number;
  /** Null if the group has no committed offset, or no end offset is known. */
  readonly lag: number | null;
  /** Topics that are assigned or have a committed offset, sorted by name. */
  readonly topics: readonly { readonly topic: string; readonly lag: number | null }[];
};

export async function loadGroups(
  admin: KafkaAdmin,
  ids: readonly string[] | null,
): Promise<Loaded<ListedGroup>> {
  if (ids === null) {
    const { groups, errors } = await admin.listGroupStates();
    const [error = null] = errors.values();
    return { values: new Map(groups.map((group) => [group.groupId, group])), error };
  }
  const described = admin.describeGroups(ids).then(({ groups }) => groups);
  return await loadedOf(described, ({ groupId, type, state, protocolType, coordinator }) => {
    return { groupId, type, state, protocolType, coordinator };
  });
}

export function loadLags(
  admin: KafkaAdmin,
  groups: readonly ListedGroup[],
): Promise<Loaded<GroupLag>> {
  return loadedOf(admin.describeGroupProgress(groups.map(({ groupId }) => groupId)), lagOf);
}

export function lagOf({ state, members, partitions, lag }: GroupProgress): GroupLag {
  const topics: { readonly topic: string; lag: number | null }[] = [];
  for (const each of partitions) {
    if (topics.at(-1)?.topic !== each.topic) topics.push({ topic: each.topic, lag: null });
    const last = topics.at(-1)!;
    if (each.lag !== null) last.lag = (last.lag ?? 0) + each.lag;
  }
  return { state, members: members.length, partitions: partitions.length, lag, topics };
}

/** DESCRIBE on the cluster lists all groups, so a listed group can still be denied. */
async function loadedOf<Group extends DescribedGroup, Value>(
  described: Promise<readonly Group[]>,
  valueOf: (group: Group) => Value,
): Promise<Loaded<Value>> {
  const values = new Map<string, Value>();
  let groups: readonly Group[];
  try {
    groups = await described;
  } catch (error) {
    if (isDenial(error)) return { values, error };
    throw error;
  }
  for (const group of groups) {
    if (group.state !== "" && group.state !== "Dead") values.set(group.groupId, valueOf(group));
  }
  const failed = groups.find(({ error }) => error !== null && error.code !== "GROUP_ID_NOT_FOUND");
  return { values, error: failed?.error ?? null };
}
