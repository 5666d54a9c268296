// kafka-topics.sh.

import type { DescribedConfig } from "../../../clients/node/src/admin/configs.ts";
import { describeConfigs } from "../../../clients/node/src/admin/configs.ts";
import { listPartitionReassignments } from "../../../clients/node/src/admin/partitions.ts";
import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import type { DescribedTopic } from "../../../clients/node/src/admin/topics.ts";
import {
  createPartitions,
  createTopics,
  deleteTopics,
  describeTopics,
} from "../../../clients/node/src/admin/topics.ts";
import {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
} from "../../../protocol/src/kafka/messages/75-describe-topic-partitions.ts";
import type { Infer } from "../../../protocol/src/kafka/schema.ts";
import { CommandError } from "../frame/errors.ts";
import type { JavaOptions, Tool, ToolCall } from "./tool.ts";

const actions = ["create", "list", "describe", "alter", "delete"] as const;
const PARTITIONS_MAX = 2_000;

export const tool: Tool = {
  options: {
    ...{ create: "flag", list: "flag", describe: "flag", alter: "flag", delete: "flag" },
    ...{ topic: "value", "topic-id": "value", partitions: "value", "replication-factor": "value" },
    ...{ "replica-assignment": "value", config: "value", "delete-config": "value" },
    ...{ "if-exists": "flag", "if-not-exists": "flag", "exclude-internal": "flag" },
    ...{ "under-replicated-partitions": "flag", "unavailable-partitions": "flag" },
    ...{ "under-min-isr-partitions": "flag", "at-min-isr-partitions": "flag" },
    ...{ "topics-with-overrides": "flag", "partition-size-limit-per-response": "value" },
  },
  formatError: (reason) => `Error while executing topic command : ${reason}`,
  async run(call) {
    const asked = actions.filter((action) => call.options.has(action));
    const [action] = asked;
    if (action === undefined || asked.length > 1) {
      throw new CommandError(
        "Command must include exactly one action: --list, --describe, --create, --alter or --delete",
      );
    }
    await { create, list, describe, alter, delete: remove }[action](call);
  },
};

// ---------------------------------------------------------------- topic selection

/** `--topic` is a comma-separated list of regular expressions. */
async function chosen(
  { options, requests }: ToolCall,
  { mustExist }: { readonly mustExist: boolean },
): Promise<readonly DescribedTopic[]> {
  const all = await describeTopics(requests, null);
  const id = options.text("topic-id");
  const wanted = options.text("topic");
  const pattern = wanted === undefined ? /^/ : patternOf(wanted);
  const topics = all
    .filter(({ topicId }) => id === undefined || topicId === id)
    .filter(({ name }) => id !== undefined || pattern.test(name))
    .filter(({ isInternal }) => !isInternal || !options.has("exclude-internal"))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const isNamed = wanted !== undefined || id !== undefined;
  if (topics.length === 0 && isNamed && mustExist && !options.has("if-exists")) {
    const what = id === undefined ? `Topic '${wanted}'` : `TopicId '${id}'`;
    throw new CommandError(`${what} does not exist as expected`);
  }
  return topics;
}

function patternOf(text: string): RegExp {
  const alternatives = text.trim().replaceAll(/[ "']/g, "").replaceAll(",", "|");
  try {
    return new RegExp(`^(?:${alternatives})$`);
  } catch {
    throw new CommandError(`${text} is an invalid regex.`);
  }
}

async function list(call: ToolCall): Promise<void> {
  const topics = await chosen(call, { mustExist: false });
  call.terminal.write(topics.map(({ name }) => `${name}\n`).join(""));
}

// ---------------------------------------------------------------- changes

async function create({ options, requests, terminal }: ToolCall): Promise<void> {
  const topic = options.text("topic");
  if (topic === undefined) throw new CommandError('Missing required argument "[topic]"');
  if (/[._]/.test(topic)) {
    terminal.write(
      "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') " +
        "could collide. To avoid issues it is best to use either, but not both.\n",
    );
  }
  const partitions = options.number("partitions");
  const replicationFactor = options.number("replication-factor");
  if (partitions !== undefined && partitions < 1) {
    throw new CommandError("The partitions must be greater than 0");
  }
  if (replicationFactor !== undefined && (replicationFactor < 1 || replicationFactor > 32_767)) {
    throw new CommandError("The replication factor must be between 1 and 32767 inclusive");
  }
  const assignment = assignmentOf(options);
  const plan = {
    topic,
    partitions,
    replicationFactor,
    assignment,
    configs: options.pairs("config"),
  };
  const [created] = await createTopics(requests, [plan]);
  const error = created?.error ?? null;
  if (error === null) return terminal.write(`Created topic ${topic}.\n`);
  if (error.code !== "TOPIC_ALREADY_EXISTS" || !options.has("if-not-exists")) throw error;
}

/** Parses `1:2,2:3`, the brokers of each partition. */
function assignmentOf(options: JavaOptions): readonly (readonly number[])[] | undefined {
  return options
    .text("replica-assignment")
    ?.split(",")
    .map((replicas) => replicas.split(":").map(Number));
}

async function alter(call: ToolCall): Promise<void> {
  const count = call.options.number("partitions");
  if (count === undefined) throw new CommandError('Missing required argument "[partitions]"');
  const topics = await chosen(call, { mustExist: true });
  const assignment = assignmentOf(call.options);
  const plans = topics.map(({ name, partitions }) => {
    return { topic: name, count, assignment: assignment?.slice(partitions.length) };
  });
  for (const { error } of await createPartitions(call.requests, plans)) {
    if (error !== null) throw error;
  }
}

async function remove(call: ToolCall): Promise<void> {
  const topics = await chosen(call, { mustExist: true });
  const names = topics.map(({ name }) => name);
  for (const { error } of await deleteTopics(call.requests, names)) if (error !== null) throw error;
}

// ---------------------------------------------------------------- describe

type PartitionDescription = {
  readonly partition: number;
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** Null if the cluster doesn't report it. */
  readonly elr: readonly number[] | null;
  readonly lastKnownElr: readonly number[] | null;
};

async function describe(call: ToolCall): Promise<void> {
  const { options, requests, terminal } = call;
  const topics = await chosen(call, { mustExist: true });
  const names = topics.map(({ name }) => name);
  const [described, configs, moving] = await Promise.all([
    describePartitions(requests, names),
    describeConfigs(
      requests,
      names.map((name) => ({ type: "topic", name })),
    ),
    listPartitionReassignments(requests),
  ]);
  const isFiltered = filters.some(([name]) => options.has(name));
  const onlyOverrides = options.has("topics-with-overrides");
  for (const [at, { name, topicId }] of topics.entries()) {
    const partitions = described.get(name) ?? [];
    const own = (configs[at]?.configs ?? []).filter(({ source }) => source !== "default");
    const overrides = own.map((config) => `${config.name}=${config.value ?? ""}`).join();
    if (!isFiltered && (!onlyOverrides || own.length > 0)) {
      const first = partitions[0]?.replicas.length ?? 0;
      terminal.write(
        `Topic: ${name}\tTopicId: ${topicId}\tPartitionCount: ${partitions.length}` +
          `\tReplicationFactor: ${first}\tConfigs: ${overrides}\n`,
      );
    }
    if (onlyOverrides) continue;
    const wanted = filters.filter(([filter]) => options.has(filter)).map(([, is]) => is);
    for (const partition of partitions) {
      if (!wanted.every((is) => is(partition, minimumOf(own, configs[at]?.configs ?? []))))
        continue;
      const move = moving.find(
        (each) => each.topic === name && each.partition === partition.partition,
      );
      terminal.write(`${lineOf(name, partition, move)}\n`);
    }
  }
}

const filters: readonly (readonly [
  string,
  (partition: PartitionDescription, minIsr: number) => boolean,
])[] = [
  ["under-replicated-partitions", ({ isr, replicas }) => isr.length < replicas.length],
  ["unavailable-partitions", ({ leader }) => leader < 0],
  ["under-min-isr-partitions", ({ isr }, minIsr) => isr.length < minIsr],
  ["at-min-isr-partitions", ({ isr }, minIsr) => isr.length === minIsr],
];

function minimumOf(own: readonly DescribedConfig[], all: readonly DescribedConfig[]): number {
  const found = [...own, ...all].find(({ name }) => name === "min.insync.replicas");
  return Number(found?.value ?? 1);
}

type Move = {
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
};

function lineOf(topic: string, described: PartitionDescription, move: Move | undefined): string {
  const { partition, leader, replicas, isr, elr, lastKnownElr } = described;
  const moving =
    move === undefined
      ? ""
      : `\tAdding Replicas: ${move.addingReplicas.join()}\tRemoving Replicas: ${move.removingReplicas.join()}`;
  return (
    `\tTopic: ${topic}\tPartition: ${partition}\tLeader: ${leader < 0 ? "none" : leader}` +
    `\tReplicas: ${replicas.join()}\tIsr: ${isr.join()}${moving}` +
    `\tElr: ${elr?.join() ?? "N/A"}\tLastKnownElr: ${lastKnownElr?.join() ?? "N/A"}`
  );
}

const describeApi = {
  request: DescribeTopicPartitionsRequest,
  response: DescribeTopicPartitionsResponse,
};

/** Pages through the partitions with the broker's cursor. */
async function describePartitions(
  requests: AdminRequests,
  names: readonly string[],
): Promise<ReadonlyMap<string, readonly PartitionDescription[]>> {
  const described = new Map<string, PartitionDescription[]>(names.map((name) => [name, []]));
  if (names.length === 0) return described;
  const topics = names.map((name) => ({ name }));
  let cursor: { readonly topicName: string; readonly partitionIndex: number } | null = null;
  do {
    const body = { topics, responsePartitionLimit: PARTITIONS_MAX, cursor };
    const answer: Described = await requests.any(describeApi, body, { mayRepeat: true });
    for (const { name, partitions } of answer.topics) {
      for (const each of partitions) {
        described.get(name ?? "")?.push({
          partition: each.partitionIndex,
          leader: each.leaderId,
          replicas: each.replicaNodes,
          isr: each.isrNodes,
          elr: each.eligibleLeaderReplicas,
          lastKnownElr: each.lastKnownElr,
        });
      }
    }
    cursor = answer.nextCursor;
  } while (cursor !== null);
  return described;
}

type Described = Infer<typeof DescribeTopicPartitionsResponse>;
