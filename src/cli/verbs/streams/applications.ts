// Finds streams applications: groups that use a streams assignor or own internal topics.

import { describeProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import type { GroupProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import { listGroups } from "../../../../clients/node/src/admin/groups.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";

/** Assignors of Gofka's streams library and of Kafka Streams. */
const assignors: ReadonlySet<string> = new Set(["gofka-streams", "stream"]);
const OWN = /-(changelog|repartition)$/;

export type StreamsApplication = GroupProgress & {
  /** The application's changelog and repartition topics. */
  readonly ownTopics: readonly string[];
};

export type TopicKind = "changelog" | "repartition" | "input";

export function kindOf(topic: string, { groupId }: { readonly groupId: string }): TopicKind {
  const isOwn = topic.startsWith(`${groupId}-`);
  return isOwn ? ((OWN.exec(topic)?.[1] ?? "input") as TopicKind) : "input";
}

export async function findApplications(requests: AdminRequests): Promise<StreamsApplication[]> {
  const [{ groups }, topics] = await Promise.all([
    listGroups(requests),
    describeTopics(requests, null),
  ]);
  const names = topics.map(({ name }) => name).filter((name) => OWN.test(name));
  const described = await describeProgress(
    requests,
    groups.map(({ groupId }) => groupId),
  );
  // If several group IDs are prefixes of a topic's name, the longest one owns it.
  const owners = new Map(
    names.map((name) => {
      const able = described.filter(({ groupId }) => name.startsWith(`${groupId}-`));
      return [name, able.toSorted((a, b) => b.groupId.length - a.groupId.length)[0]?.groupId];
    }),
  );
  return described
    .map((group) => ({
      ...group,
      ownTopics: names.filter((name) => owners.get(name) === group.groupId),
    }))
    .filter(
      ({ assignor, type, ownTopics }) =>
        assignors.has(assignor) || type === "streams" || ownTopics.length > 0,
    )
    .toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1));
}
