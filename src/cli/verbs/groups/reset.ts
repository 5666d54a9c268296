// `gofka groups reset`.

import { describeGroups } from "../../../../clients/node/src/admin/describe-groups.ts";
import type { GroupOffsets } from "../../../../clients/node/src/admin/group-offsets.ts";
import {
  fetchGroupOffsets,
  setGroupOffsets,
} from "../../../../clients/node/src/admin/group-offsets.ts";
import type { AdminRequests, TopicPartition } from "../../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { clamped } from "../../../reports/reset-plan.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import { textOfRows } from "../../frame/output.ts";
import { verb } from "../../frame/verb.ts";
import type { ChosenPartitions } from "../choose.ts";
import { counted } from "../../../reports/text.ts";
import { chooseNames, partitionsOf } from "../choose.ts";
import { readText } from "../input-file.ts";
import type { PlannedOffset } from "./reset-plan.ts";
import { boundsOf, offsetsInFile, planReset, resetTargetOf, resetOptions } from "./reset-plan.ts";

const ROWS_SHOWN = 30;

export const command = verb({
  description: "reset the committed offsets of groups",
  takes: "GROUP...",
  names: "groups",
  options: {
    ...resetOptions,
    "--topic": {
      description: "only reset this topic (default: all topics with committed offsets)",
      value: "TOPIC[:PARTITION,...]",
      isMany: true,
      names: "topics",
    },
    "--dry-run": { description: "show the new offsets without committing them" },
  },
  gives: {
    group: "group ID",
    topic: "topic name",
    partition: "partition number",
    before: "previous offset; null if none",
    offset: "new offset",
    lag: "lag after the reset",
    ...errorField,
  },
  changes: true,
  confirms: true,
  details: `Stop the group's consumers first. Offsets outside a partition's range are clamped to it. To save
the current offsets for --from-file, use --to-current --dry-run --format csv.`,
  examples: [
    "groups reset billing --to-earliest --dry-run",
    "groups reset billing --topic orders:0,1 --to-datetime 2026-01-31T08:00:00Z",
  ],
  async run(call) {
    const { args, terminal, say, confirm } = call;
    const target = resetTargetOf(args);
    if ("file" in target && args.has("--topic")) {
      throw usageError("--from-file can't be used with --topic");
    }
    const requests = await call.requests();
    const groups = [...new Set(args.words)];
    const plan =
      "file" in target
        ? await planFromFile(requests, groups, target.file, await readText(target.file, terminal))
        : await planFor(requests, groups, args.all("--topic").map(partitionsOf), target);
    const rows = plan.map(({ group, topic, partition, before, offset, end }) => ({
      ...{ group, topic, partition, before, offset },
      lag: end - offset,
    }));
    if (args.has("--dry-run")) {
      const code = showChanges(
        call,
        rows.map((row) => ({ ...row, error: null })),
      );
      say("dry run: nothing was changed");
      return code;
    }
    await refuseIfRead(requests, groups);
    const { error: _, ...fields } = command.gives!;
    const some = textOfRows(fields, rows.slice(0, ROWS_SHOWN), {
      isWide: false,
      columns: terminal.columns,
    });
    const rest = rows.length > ROWS_SHOWN ? `and ${rows.length - ROWS_SHOWN} more\n` : "";
    await confirm(
      `${some}${rest}This resets the offsets of ${counted(groups.length, "group")} as shown.`,
    );
    const errors = new Map<string, Awaited<ReturnType<typeof setGroupOffsets>>[number]["error"]>();
    for (const groupId of groups) {
      const own = plan.filter(({ group }) => group === groupId);
      if (own.length === 0) continue;
      for (const each of await setGroupOffsets(requests, groupId, own)) {
        errors.set(`${groupId} ${each.topic} ${each.partition}`, each.error);
      }
    }
    return showChanges(
      call,
      rows.map((row) => ({
        ...row,
        error: errors.get(`${row.group} ${row.topic} ${row.partition}`) ?? null,
      })),
    );
  },
});

async function refuseIfRead(requests: AdminRequests, groups: readonly string[]): Promise<void> {
  for (const { groupId, members, state } of await describeGroups(requests, groups)) {
    if (members.length === 0) continue;
    throw new CommandError(
      `group ${groupId} is ${state} and has ${counted(members.length, "member")}; stop its consumers first ('gofka groups describe ${groupId}' lists them)`,
    );
  }
}

export async function planFor(
  requests: AdminRequests,
  groups: readonly string[],
  chosen: readonly ChosenPartitions[],
  target: Parameters<typeof planReset>[1],
): Promise<PlannedOffset[]> {
  const stored = await fetchGroupOffsets(requests, groups);
  const named = chosen.length === 0 ? undefined : await namedPartitions(requests, chosen);
  const plans: PlannedOffset[] = [];
  for (const group of stored) {
    if (group.error !== null) throw group.error;
    plans.push(...(await planReset(requests, target, group, named ?? ownPartitions(group))));
  }
  return plans;
}

function ownPartitions({ groupId, offsets }: GroupOffsets): readonly TopicPartition[] {
  if (offsets.length === 0) {
    throw new CommandError(
      `group "${groupId}" doesn't exist or has no committed offsets; use --topic to set its first offsets`,
    );
  }
  return offsets
    .map(({ topic, partition }) => ({ topic, partition }))
    .sort((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1));
}

async function namedPartitions(
  requests: AdminRequests,
  chosen: readonly ChosenPartitions[],
): Promise<readonly TopicPartition[]> {
  const topics = await describeTopics(requests, null);
  return chosen.flatMap(({ topic: word, partitions: some }) => {
    const names = new Set(
      chooseNames(
        "topic",
        [word],
        topics.map(({ name }) => name),
      ),
    );
    return topics
      .filter(({ name }) => names.has(name))
      .flatMap(({ name: topic, partitions }) => {
        const all = partitions.map(({ partition }) => partition);
        const missing = some?.find((partition) => !all.includes(partition));
        if (missing !== undefined) {
          throw new CommandError(
            `${topic} has no partition ${missing}; it has ${counted(all.length, "partition")}`,
          );
        }
        return (some ?? all).map((partition) => ({ topic, partition }));
      });
  });
}

export async function planFromFile(
  requests: AdminRequests,
  groups: readonly string[],
  file: string,
  text: string,
): Promise<PlannedOffset[]> {
  const offsets = offsetsInFile(file, text, groups);
  const [bounds, stored] = await Promise.all([
    boundsOf(requests, offsets),
    fetchGroupOffsets(requests, groups),
  ]);
  const committed = new Map(
    stored.flatMap(({ groupId, offsets: own }) =>
      own.map((each) => [`${groupId} ${each.topic} ${each.partition}`, each.offset]),
    ),
  );
  return offsets.map(({ group, topic, partition, offset }, at) => {
    const before = committed.get(`${group} ${topic} ${partition}`) ?? null;
    return { group, topic, partition, before, ...bounds[at]!, ...clamped(offset, bounds[at]!) };
  });
}
