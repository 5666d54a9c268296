// `gofka groups describe`.

import type { GroupProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import { describeProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import { ExitCode } from "../../frame/errors.ts";
import type { Fields, RowOf } from "../../frame/verb.ts";
import { verb } from "../../frame/verb.ts";
import { chooseGroups } from "./choose-groups.ts";

const partitionFields = {
  topic: "topic name",
  partition: "partition number",
  committed: "committed offset; null if none",
  end: "log end offset; null if unknown",
  lag: "number of unread records; null if unknown",
  member: "ID of the assigned member; null if unassigned",
  client: "client ID of the member",
  host: { description: "address of the member", isWide: true },
} as const satisfies Fields;

const progressFields = {
  group: "group ID",
  state: "group state, such as Stable, Empty or PreparingRebalance",
  lag: "sum of the known partition lags; null if all are unknown",
  members: "number of members",
  type: "classic, consumer, share or streams",
  assignor: { description: "partition assignment strategy", isRare: true },
  coordinator: "ID of the coordinating broker",
  partitions: {
    description: "assigned partitions and partitions with committed offsets",
    of: partitionFields,
  },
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
  description: "show the offsets, lag and assigned member of each partition",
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
