// kafka-consumer-groups.sh.

import type { DescribedMember } from "../../../clients/node/src/admin/describe-groups.ts";
import { describeGroups } from "../../../clients/node/src/admin/describe-groups.ts";
import {
  deleteGroupOffsets,
  setGroupOffsets,
} from "../../../clients/node/src/admin/group-offsets.ts";
import type { GroupProgress } from "../../../clients/node/src/admin/group-progress.ts";
import { describeProgress } from "../../../clients/node/src/admin/group-progress.ts";
import type { ListedGroup } from "../../../clients/node/src/admin/groups.ts";
import { deleteGroups, listGroups } from "../../../clients/node/src/admin/groups.ts";
import { describeTopics } from "../../../clients/node/src/admin/topics.ts";
import type { ClientError } from "../../../clients/node/src/client-error.ts";
import { CommandError, ExitCode } from "../frame/errors.ts";
import { partitionsOf } from "../verbs/choose.ts";
import type { PlannedOffset } from "../verbs/groups/reset-plan.ts";
import { resetTargetOf } from "../verbs/groups/reset-plan.ts";
import { planFor, planFromFile } from "../verbs/groups/reset.ts";
import { readText } from "../verbs/input-file.ts";
import type { Tool, ToolCall } from "./tool.ts";
import { javaTable, sentenceOf } from "./tool.ts";

const actions = ["list", "describe", "delete", "reset-offsets", "delete-offsets"] as const;

export const tool: Tool = {
  options: {
    ...{ list: "flag", describe: "flag", delete: "flag", "reset-offsets": "flag" },
    ...{ "delete-offsets": "flag", group: "value", "all-groups": "flag", topic: "value" },
    ...{
      "all-topics": "flag",
      members: "flag",
      offsets: "flag",
      verbose: "flag",
      timeout: "value",
    },
    ...{ state: "maybe", type: "maybe", "dry-run": "flag", execute: "flag", export: "flag" },
    ...{ "to-earliest": "flag", "to-latest": "flag", "to-current": "flag", "to-offset": "value" },
    ...{
      "to-datetime": "value",
      "by-duration": "value",
      "shift-by": "value",
      "from-file": "value",
    },
  },
  formatError: (reason) => `\nError: Executing consumer group command failed due to ${reason}`,
  // Kafka's tool exits with 0 on errors, and scripts may rely on that.
  failsWith: ExitCode.OK,
  async run(call) {
    const asked = actions.filter((action) => call.options.has(action));
    const [action] = asked;
    if (action === undefined || asked.length > 1) {
      const all = actions.map((each) => `--${each}`).join(", ");
      throw new CommandError(`Command must include exactly one action: ${all}`);
    }
    switch (action) {
      case "list":
        return await list(call);
      case "describe":
        return await describe(call);
      case "delete":
        return await remove(call);
      case "reset-offsets":
        return await resetOffsets(call, await namedGroups(call));
      case "delete-offsets":
        return await removeOffsets(call);
    }
  },
};

/** `--group` can be repeated. */
async function namedGroups({ options, requests }: ToolCall): Promise<readonly string[]> {
  if (!options.has("all-groups")) {
    const groups = options.all("group");
    if (groups.length > 0) return groups;
    throw new CommandError("--group or --all-groups is required");
  }
  return (await consumerGroups(requests)).map(({ groupId }) => groupId);
}

async function consumerGroups(requests: ToolCall["requests"]): Promise<readonly ListedGroup[]> {
  const { groups } = await listGroups(requests);
  const isReader = ({ type, protocolType }: ListedGroup): boolean =>
    (type === "" || type === "classic" || type === "consumer") &&
    (protocolType === "" || protocolType === "consumer");
  return groups.filter(isReader);
}

async function list({ options, requests, terminal }: ToolCall): Promise<void> {
  const named = (option: string): readonly string[] =>
    (options.text(option) ?? "").toLowerCase().split(",").filter(Boolean);
  const [states, types] = [named("state"), named("type")];
  const groups = (await consumerGroups(requests))
    .filter(({ state }) => states.length === 0 || states.includes(state.toLowerCase()))
    .filter(({ type }) => types.length === 0 || types.includes(type));
  if (!options.has("state") && !options.has("type")) {
    return terminal.write(groups.map(({ groupId }) => `${groupId}\n`).join(""));
  }
  const columns = [
    { head: "GROUP", least: 25, of: ({ groupId }: ListedGroup) => groupId },
    { head: "TYPE", least: 20, of: ({ type }: ListedGroup) => capital(type) },
    { head: "STATE", least: 20, of: ({ state }: ListedGroup) => state },
  ].filter(({ head }) => head === "GROUP" || options.has(head.toLowerCase()));
  const rows = groups.map((group) => columns.map((column) => column.of(group)));
  terminal.write(`${javaTable(columns, rows).join("\n")}\n`);
}

function capital(word: string): string {
  return word.slice(0, 1).toUpperCase() + word.slice(1);
}

// ---------------------------------------------------------------- describe

async function describe(call: ToolCall): Promise<number | void> {
  const { options, requests, terminal } = call;
  const names = await namedGroups(call);
  const groups = await describeProgress(requests, names);
  const missing = groups.find(({ state, error }) => error !== null || state === "Dead");
  if (missing !== undefined) {
    throw new CommandError(`${classOf("GROUP_ID_NOT_FOUND")}: Group ${missing.groupId} not found.`);
  }
  for (const group of groups) {
    const shown = options.has("state")
      ? await stateOf(group, requests)
      : options.has("members")
        ? membersOf(group, options.has("verbose"))
        : offsetsOf(group);
    if (!options.has("state")) warnOfState(group, terminal);
    if (shown !== undefined) terminal.write(`\n${shown.join("\n")}\n`);
  }
  return ExitCode.OK;
}

function warnOfState({ groupId, state }: GroupProgress, terminal: ToolCall["terminal"]): void {
  if (state === "Empty") {
    terminal.writeError(`\nConsumer group '${groupId}' has no active members.\n`);
  } else if (/^(PreparingRebalance|CompletingRebalance|Assigning|Reconciling)$/.test(state)) {
    terminal.writeError(`\nWarning: Consumer group '${groupId}' is rebalancing.\n`);
  }
}

const MISSING = "-";

function offsetsOf({ groupId, partitions }: GroupProgress): readonly string[] | undefined {
  if (partitions.length === 0) return undefined;
  const columns = [
    ...[column("GROUP", 15), column("TOPIC", 15), column("PARTITION", 10)],
    ...[column("CURRENT-OFFSET", 15), column("LOG-END-OFFSET", 15), column("LAG", 15)],
    ...[column("CONSUMER-ID", 15), column("HOST", 15), column("CLIENT-ID", 0)],
  ];
  const rows = partitions.map(({ topic, partition, committed, end, lag, member }) => [
    ...[groupId, topic, String(partition)],
    ...[committed, end, lag].map((number) => String(number ?? MISSING)),
    ...[member?.memberId ?? MISSING, hostOf(member), member?.clientId ?? MISSING],
  ]);
  return javaTable(columns, rows);
}

/** Java prints an address without a host name with a leading slash. */
function hostOf(member: DescribedMember | null): string {
  return member === null ? MISSING : `/${member.host}`;
}

function column(head: string, least: number) {
  return { head, least };
}

function membersOf(group: GroupProgress, isVerbose: boolean): readonly string[] | undefined {
  if (group.members.length === 0) return undefined;
  const columns = [
    ...[column("GROUP", 15), column("CONSUMER-ID", 15), column("HOST", 15)],
    ...[column("CLIENT-ID", 15), column("#PARTITIONS", 15)],
    // Members of classic groups have no epochs.
    ...(isVerbose ? [column("CURRENT-EPOCH", 15), column("CURRENT-ASSIGNMENT", 20)] : []),
    ...(isVerbose ? [column("TARGET-EPOCH", 15), column("TARGET-ASSIGNMENT", 20)] : []),
  ];
  const rows = group.members.map((member) => {
    const { memberId, clientId, assignment } = member;
    const count = assignment.reduce((sum, { partitions }) => sum + partitions.length, 0);
    const topics = assignment.map(({ topic, partitions }) => `${topic}:${partitions.join()}`);
    const cells = [group.groupId, memberId, hostOf(member), clientId, String(count)];
    return isVerbose ? [...cells, MISSING, topics.join(";") || MISSING, MISSING, MISSING] : cells;
  });
  return javaTable(columns, rows);
}

async function stateOf(
  { groupId, coordinator, assignor, state, members }: GroupProgress,
  requests: ToolCall["requests"],
): Promise<readonly string[]> {
  const { brokers } = await requests.metadata([]);
  const broker = brokers.find(({ nodeId }) => nodeId === coordinator);
  const where = `${broker?.host ?? ""}:${broker?.port ?? -1}  (${coordinator})`;
  const columns = [
    ...[column("GROUP", 15), column("COORDINATOR (ID)", 25), column("ASSIGNMENT-STRATEGY", 20)],
    ...[column("STATE", 20), column("#MEMBERS", 0)],
  ];
  return javaTable(columns, [[groupId, where, assignor, state, String(members.length)]]);
}

// ---------------------------------------------------------------- changes

async function remove(call: ToolCall): Promise<number> {
  const names = await namedGroups(call);
  const deleted = await deleteGroups(call.requests, names);
  const quoted = (some: readonly { readonly groupId: string }[]): string =>
    some.map(({ groupId }) => `'${groupId}'`).join(", ");
  const failed = deleted.filter(({ error }) => error !== null);
  const done = deleted.filter(({ error }) => error === null);
  if (failed.length === 0) {
    call.terminal.write(
      `Deletion of requested consumer groups (${quoted(done)}) was successful.\n`,
    );
    return ExitCode.OK;
  }
  const reasons = failed.map(({ groupId, error }) => {
    return `* Group '${groupId}' could not be deleted due to: ${classOf(error!.code)}: ${reasonOf(error!)}`;
  });
  call.terminal.write(`\nError: Deletion of some consumer groups failed:\n${reasons.join("\n")}\n`);
  if (done.length > 0) {
    call.terminal.write(`\nThese consumer groups were deleted successfully: ${quoted(done)}\n`);
  }
  return ExitCode.OK;
}

/** Maps GROUP_ID_NOT_FOUND to GroupIdNotFoundException. */
function classOf(code: string): string {
  const words = code.toLowerCase().split("_").map(capital);
  return `org.apache.kafka.common.errors.${words.join("")}Exception`;
}

const reasons: Readonly<Record<string, string>> = {
  GROUP_ID_NOT_FOUND: "The group id does not exist.",
  NON_EMPTY_GROUP: "The group is not empty.",
};

function reasonOf(error: ClientError): string {
  return reasons[error.code] ?? sentenceOf(error);
}

async function removeOffsets({ options, requests, terminal }: ToolCall): Promise<number> {
  const group = options.text("group");
  if (group === undefined) throw new CommandError("--group is required");
  const named = options.all("topic").map(partitionsOf);
  const described = await describeTopics(
    requests,
    named.map(({ topic }) => topic),
  );
  const partitions = named.flatMap(({ topic, partitions: some }, at) => {
    const all = described[at]?.partitions.map(({ partition }) => partition) ?? [];
    return (some ?? all).map((partition) => ({ topic, partition }));
  });
  const results = await deleteGroupOffsets(requests, group, partitions);
  const isWell = results.every(({ error }) => error === null);
  terminal.write(
    isWell
      ? `Request succeeded for deleting offsets from group ${group}.\n`
      : "Encountered some partition-level error, see the follow-up details.\n",
  );
  const columns = [column("TOPIC", 15), column("PARTITION", 10), column("STATUS", 15)];
  const rows = results.map(({ topic, partition, error }) => [
    ...[topic, String(partition)],
    error === null ? "Successful" : `Error: ${sentenceOf(error)}`,
  ]);
  terminal.write(`\n${javaTable(columns, rows).join("\n")}\n`);
  return isWell ? ExitCode.OK : ExitCode.FAILED;
}

// ---------------------------------------------------------------- reset-offsets

export async function resetOffsets(call: ToolCall, groups: readonly string[]): Promise<void> {
  const { options, requests, terminal } = call;
  const target = resetTargetOf({
    called: "kafka-consumer-groups --reset-offsets",
    has: (name) => options.has(name.slice(2)),
    text: (name) => options.text(name.slice(2)),
  });
  const topics = options.all("topic").map(partitionsOf);
  if (topics.length === 0 && !options.has("all-topics") && !("file" in target)) {
    throw new CommandError("One of the reset scopes should be defined: --all-topics, --topic.");
  }
  for (const { groupId, state, members } of await describeGroups(requests, groups)) {
    if (members.length === 0) continue;
    throw new CommandError(
      `Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`,
    );
  }
  const plan =
    "file" in target
      ? await planFromFile(requests, groups, target.file, await readText(target.file, terminal))
      : await planFor(requests, groups, topics, target);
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
