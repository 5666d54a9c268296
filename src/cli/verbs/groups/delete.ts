// `gofka groups delete`.

import {
  deleteGroupOffsets,
  fetchGroupOffsets,
} from "../../../../clients/node/src/admin/group-offsets.ts";
import { deleteGroups } from "../../../../clients/node/src/admin/groups.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { counted, namesInLine } from "../../frame/text.ts";
import { partitionsOf } from "../choose.ts";
import { chooseGroups } from "./choose-groups.ts";

export const command = verb({
  description: "deletes groups, or what a group has committed for some topics",
  takes: "GROUP...",
  names: "groups",
  options: {
    "--offsets": {
      description: "deletes what the group has committed for this topic, and leaves the rest of it",
      value: "TOPIC[:PARTITION,...]",
      isMany: true,
      names: "topics",
    },
  },
  gives: {
    group: "its id",
    topic: { description: "with --offsets: whose offset is gone", isRare: true },
    partition: { description: "with --offsets: its number", isRare: true },
    ...errorField,
  },
  changes: true,
  confirms: true,
  details: "A group must have no members; --offsets only none that read the topic.",
  async run(call) {
    const { args, confirm } = call;
    const requests = await call.requests();
    const groupIds = await chooseGroups(requests, args.words);
    const topics = args.all("--offsets").map(partitionsOf);
    if (topics.length === 0) {
      await confirm(
        `This deletes ${counted(groupIds.length, "group")} with all that they have committed: ${namesInLine(groupIds)}`,
      );
      const deleted = await deleteGroups(requests, groupIds);
      const nothing = { topic: null, partition: null };
      return showChanges(
        call,
        deleted.map(({ groupId, error }) => ({ group: groupId, ...nothing, error })),
      );
    }
    const [groupId = "", ...others] = groupIds;
    if (others.length > 0) throw usageError("--offsets is for one group at a time");
    const [stored] = await fetchGroupOffsets(requests, [groupId]);
    const chosen = (stored?.offsets ?? []).filter((offset) =>
      topics.some(
        ({ topic, partitions }) =>
          topic === offset.topic && partitions?.includes(offset.partition) !== false,
      ),
    );
    if (chosen.length === 0) {
      throw new CommandError(
        `group ${groupId} has committed nothing there; gofka groups describe ${groupId} shows what it has`,
      );
    }
    await confirm(
      `This deletes what ${groupId} has committed for ${counted(chosen.length, "partition")}; ` +
        "it begins there anew, as auto.offset.reset has it",
    );
    const deleted = await deleteGroupOffsets(requests, groupId, chosen);
    return showChanges(
      call,
      deleted.map((each) => ({ group: groupId, ...each })),
    );
  },
});
