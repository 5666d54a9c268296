// Loads the state and the lag of many groups with a few requests.

import type { GroupProgress, KafkaAdmin, ListedGroup } from "../../../clients/node/src/index.ts";
import type { Loaded } from "./facts.ts";
import { isDenial } from "./facts.ts";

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
  const { groups } = await admin.describeGroups(ids).catch(orIfDenied({ groups: [] }));
  const values = new Map<string, ListedGroup>();
  for (const { groupId, type, state, protocolType, coordinator, error } of groups) {
    if (error === null) values.set(groupId, { groupId, type, state, protocolType, coordinator });
  }
  return { values, error: null };
}

/** DESCRIBE on the cluster lists all groups, so a listed group can still be denied. */
export async function loadLags(
  admin: KafkaAdmin,
  groups: readonly ListedGroup[],
): Promise<Loaded<GroupLag>> {
  const values = new Map<string, GroupLag>();
  let found: readonly GroupProgress[];
  try {
    found = await admin.describeGroupProgress(groups.map(({ groupId }) => groupId));
  } catch (error) {
    if (isDenial(error)) return { values, error };
    throw error;
  }
  for (const group of found) {
    if (group.type !== "unknown" && group.state !== "") values.set(group.groupId, lagOf(group));
  }
  const failed = found.find(({ error }) => error !== null && error.code !== "GROUP_ID_NOT_FOUND");
  return { values, error: failed?.error ?? null };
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

function orIfDenied<T>(instead: T): (error: unknown) => T {
  return (error) => {
    if (isDenial(error)) return instead;
    throw error;
  };
}
