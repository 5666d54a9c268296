// `gofka groups delete`.

import {
  deleteGroupOffsets,
  fetchGroupOffsets,
} from "../../../../clients/node/src/admin/group-offsets.ts";
import { deleteGroups } from "../../../../clients/node/src/admin/groups.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { counted, namesInLine } from "../../../reports/text.ts";
import { partitionsOf } from "../choose.ts";
import { chooseGroups } from "./choose-groups.ts";

export const command = verb({
  description: "delete groups, or their committed offsets for some topics",
  takes: "GROUP...",
  names: "groups",
  options: {
    "--offsets": {
      description: "delete only the committed offsets for this topic",
      value: "TOPIC[:PARTITION,...]",
      isMany: true,
      names: "topics",
    },
  },
  gives: {
    group: "group ID",
    topic: { description: "topic name, with --offsets", isRare: true },
    partition: { description: "partition number, with --offsets", isRare: true },
    ...errorField,
  },
  changes: true,
  confirms: true,
  details: "The group must be empty. With --offsets, it only must not be subscribed to the topic.",
  async run(call) {
    const { args, confirm } = call;
    const requests = await call.requests();
    const groupIds = await chooseGroups(requests, args.words);
    const topics = args.all("--offsets").map(partitionsOf);
    if (topics.length === 0) {
      await confirm(
        `This deletes ${counted(groupIds.length, "group")}, including all committed offsets: ${namesInLine(groupIds)}`,
      );
      const deleted = await deleteGroups(requests, groupIds);
      const nothing = { topic: null, partition: null };
      return showChanges(
        call,
        deleted.map(({ groupId, error }) => ({ group: groupId, ...nothing, error })),
      );
    }
    const [groupId = "", ...others] = groupIds;
    if (others.length > 0) throw usageError("--offsets only works with one group at a time");
    const [stored] = await fetchGroupOffsets(requests, [groupId]);
    const chosen = (stored?.offsets ?? []).filter((offset) =>
      topics.some(
        ({ topic, partitions }) =>
          topic === offset.topic && partitions?.includes(offset.partition) !== false,
      ),
    );
    if (chosen.length === 0) {
      throw new CommandError(
        `group ${groupId} has no committed offsets for those partitions; run 'gofka groups describe ${groupId}' to see its offsets`,
      );
    }
    await confirm(
      `This deletes the committed offsets of ${groupId} for ${counted(chosen.length, "partition")}; consumers will start from auto.offset.reset`,
    );
    const deleted = await deleteGroupOffsets(requests, groupId, chosen);
    return showChanges(
      call,
      deleted.map((each) => ({ group: groupId, ...each })),
    );
  },
});
