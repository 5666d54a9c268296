// `gofka groups describe`.

import type { GroupProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import { describeProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import { ExitCode } from "../../frame/errors.ts";
import type { Fields, RowOf } from "../../frame/verb.ts";
import { verb } from "../../frame/verb.ts";
import { chooseGroups } from "./choose-groups.ts";

const partitionFields = {
  topic: "its topic",
  partition: "its number",
  committed: "the next offset that the group reads; null: none is committed",
  end: "the next one to be written; null: not known",
  lag: "how many records are left to read; null: not known",
  member: "who reads it; null: nobody",
  client: "the client id of that member",
  host: { description: "from where it reads", isWide: true },
} as const satisfies Fields;

const progressFields = {
  group: "its id",
  state: "Stable, Empty, PreparingRebalance and so on",
  lag: "how many records are left to read, as far as it is known; null: nothing is",
  members: "how many there are",
  type: "classic, consumer, share or streams",
  assignor: { description: "how the partitions are shared out", isRare: true },
  coordinator: "the broker that looks after it",
  partitions: { description: "those that it reads or has read", of: partitionFields },
} as const satisfies Fields;

function progressRow(group: GroupProgress): RowOf<typeof progressFields> {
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

export const command = verb({
  description: "shows how far groups are with each partition, and who reads it",
  takes: "GROUP...",
  names: "groups",
  gives: progressFields,
  examples: ["groups describe billing", "groups describe '*' --format csv"],
  async run({ args, show, say, requests: connect }) {
    const requests = await connect();
    const ids = await chooseGroups(requests, args.words);
    const described = await describeProgress(requests, ids);
    show(described.map(progressRow));
    const errors = described.flatMap(({ error }) => error ?? []);
    for (const error of errors) say(`gofka: ${error.message}`);
    return errors.length === 0 ? ExitCode.OK : ExitCode.FAILED;
  },
});
