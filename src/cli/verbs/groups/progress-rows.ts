import type { GroupProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import type { Fields, RowOf } from "../../frame/verb.ts";

export const partitionFields = {
  topic: "its topic",
  partition: "its number",
  committed: "the next offset that the group reads; null: none is committed",
  end: "the next one to be written; null: not known",
  lag: "how many records are left to read; null: not known",
  member: "who reads it; null: nobody",
  client: "the client id of that member",
  host: { what: "from where it reads", isWide: true },
} as const satisfies Fields;

export const progressFields = {
  group: "its id",
  state: "Stable, Empty, PreparingRebalance and so on",
  lag: "how many records are left to read, as far as it is known; null: nothing is",
  members: "how many there are",
  type: "classic, consumer, share or streams",
  assignor: { what: "how the partitions are shared out", isRare: true },
  coordinator: "the broker that looks after it",
  partitions: { what: "those that it reads or has read", of: partitionFields },
} as const satisfies Fields;

export function progressRow(group: GroupProgress): RowOf<typeof progressFields> {
  return {
    group: group.groupId,
    state: group.state,
    lag: group.lag,
    members: group.members.length,
    type: group.type,
    assignor: group.assignor || null,
    coordinator: group.coordinator,
    partitions: group.partitions.map(({ topic, partition, committed, end, lag, member }) => ({
      ...{ topic, partition, committed, end, lag },
      member: member?.memberId ?? null,
      client: member?.clientId ?? null,
      host: member?.host ?? null,
    })),
  };
}
