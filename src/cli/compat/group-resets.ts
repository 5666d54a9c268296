// ---------------------------------------------------------------- reset-offsets

import { describeGroups } from "../../../clients/node/src/admin/describe-groups.ts";
import { setGroupOffsets } from "../../../clients/node/src/admin/group-offsets.ts";
import { Complaint } from "../frame/exit-codes.ts";
import { partitionsOf } from "../verbs/choose.ts";
import { planFor, planFromFile } from "../verbs/groups/reset.ts";
import type { PlannedOffset } from "../verbs/groups/reset-plan.ts";
import { wayOf } from "../verbs/groups/reset-plan.ts";
import { readText } from "../verbs/input-file.ts";
import type { ToolCall } from "./tool.ts";
import { javaTable } from "./java-table.ts";

export async function resetOffsets(call: ToolCall, groups: readonly string[]): Promise<void> {
  const { options, requests, terminal } = call;
  const way = wayOf({
    called: "kafka-consumer-groups --reset-offsets",
    has: (name) => options.has(name.slice(2)),
    text: (name) => options.text(name.slice(2)),
  });
  const topics = options.all("topic").map(partitionsOf);
  if (topics.length === 0 && !options.has("all-topics") && !("file" in way)) {
    throw new Complaint("One of the reset scopes should be defined: --all-topics, --topic.");
  }
  for (const { groupId, state, members } of await describeGroups(requests, groups)) {
    if (members.length === 0) continue;
    throw new Complaint(
      `Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`,
    );
  }
  const plan =
    "file" in way
      ? await planFromFile(requests, groups, way.file, await readText(way.file, terminal))
      : await planFor(requests, groups, topics, way);
  if (options.has("execute")) {
    for (const group of groups) {
      const own = plan.filter((each) => each.group === group);
      if (own.length === 0) continue;
      for (const { error } of await setGroupOffsets(requests, group, own)) {
        if (error !== null) throw error;
      }
    }
  }
  terminal.write(options.has("export") ? exported(plan, groups.length === 1) : shown(plan));
}

/** Formats a file for `--from-file`. The group column is omitted for a single group. */
function exported(plan: readonly PlannedOffset[], isOneGroup: boolean): string {
  const lines = plan.map(({ group, topic, partition, offset }) => {
    return [...(isOneGroup ? [] : [group]), topic, partition, offset].join();
  });
  return `${lines.join("\n")}\n\n`;
}

function shown(plan: readonly PlannedOffset[]): string {
  const columns = [
    ...[
      { head: "GROUP", least: 30 },
      { head: "TOPIC", least: 30 },
    ],
    ...[
      { head: "PARTITION", least: 10 },
      { head: "NEW-OFFSET", least: 0 },
    ],
  ];
  const rows = plan.map(({ group, topic, partition, offset }) => {
    return [group, topic, String(partition), String(offset)];
  });
  return `\n${javaTable(columns, rows).join("\n")}\n`;
}
