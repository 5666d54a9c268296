// The state of the cluster, a topic or a group at a past moment. A part that the history can't
// prove is null, and its coverage says why and from when on it's recorded.

import Type from "typebox";
import type { Static } from "typebox";
import type {
  DescribedTopic,
  HistoryEvent,
  KafkaAdmin,
} from "../../../../clients/node/src/index.ts";
import { wallMs } from "../../../../protocol/src/base/timers.ts";
import { shortened } from "../../../reports/changes.ts";
import { causeOf, isInternal, reasonOf } from "../../../reports/event-sentences.ts";
import type { PartitionSnapshot } from "../../../reports/past-state.ts";
import { groupAt, nodesAt, partitionsAt, settingsAt } from "../../../reports/past-state.ts";
import { sampleAt, spanFor } from "../../../reports/series.ts";
import type { Caller } from "../../caller.ts";
import { Catalog } from "../../catalog/catalog.ts";
import { isDenial } from "../../errors.ts";
import { clusterRoute } from "../../route.ts";
import { Long, Name, nullable, oneOf, TopicName } from "../../schemas.ts";
import type { History } from "./ask-history.ts";
import { askHistory, missingNodes } from "./ask-history.ts";

const PERMISSION_TIMEOUT_MS = 1_000;
const TROUBLED_MAX = 100;
/** Covers the difference between this machine's clock and the controller's. */
const CLOCK_MARGIN_MS = 5_000;

const Coverage = Type.Object(
  {
    since_ms: nullable(Type.Integer({ description: "This part is recorded from this time on." })),
    gap: nullable(Type.String({ description: "The reason why this part is null." })),
  },
  { title: "HistoryCoverage" },
);

const query = { at_ms: Long };
const Ids = Type.Array(Type.Integer());
/** The change that led to a state. */
const origin = {
  since_ms: nullable(Type.Integer({ description: "Null if that change isn't known." })),
  because: nullable(Type.String()),
};

const PastPartition = Type.Object(
  {
    topic_name: Type.String(),
    partition_id: Type.Integer(),
    leader_id: nullable(Type.Integer()),
    replicas: Ids,
    in_sync_replicas: Ids,
    ...origin,
  },
  { title: "PastPartition" },
);

function coverageOf({ completeSinceMs, isCut }: History, atMs: number): Static<typeof Coverage> {
  const reason = isCut
    ? "Too much has changed since then to work it out."
    : "The history doesn't reach back that far.";
  return { since_ms: completeSinceMs, gap: (completeSinceMs ?? Infinity) <= atMs ? null : reason };
}

function originOf(by: HistoryEvent | undefined) {
  return { since_ms: by?.atMs ?? null, because: by === undefined ? null : reasonOf(by) };
}

function snapshotsOf(topic: DescribedTopic | undefined): PartitionSnapshot[] {
  return (topic?.partitions ?? []).map(({ partition, leader, replicas, isr }) => ({
    partition,
    leader,
    replicas,
    inSync: isr,
    by: undefined,
  }));
}

/** Returns the partitions that existed at `atMs`. */
function existingAt(
  events: readonly HistoryEvent[],
  atMs: number,
  now: DescribedTopic | undefined,
) {
  return partitionsAt(events, atMs, snapshotsOf(now)).filter(({ leader }) => leader !== null);
}

function partitionData(topic: string, each: PartitionSnapshot): Static<typeof PastPartition> {
  return {
    ...{ topic_name: topic, partition_id: each.partition },
    leader_id: each.leader === -1 ? null : each.leader,
    ...{ replicas: [...each.replicas], in_sync_replicas: [...each.inSync], ...originOf(each.by) },
  };
}

// ---------------------------------------------------------------- the cluster

const PastNode = Type.Object(
  { node_id: Type.Integer(), state: oneOf(["starting", "serving", "away"]), ...origin },
  { title: "PastNode" },
);

const PastPartitions = Type.Object(
  {
    topics_count: Type.Integer(),
    partitions_count: Type.Integer(),
    offline_count: Type.Integer(),
    under_replicated_count: Type.Integer(),
    nodes: Type.Array(
      Type.Object({
        node_id: Type.Integer(),
        leaders_count: Type.Integer(),
        replicas_count: Type.Integer(),
      }),
    ),
    troubled: Type.Array(PastPartition, {
      description: "Up to 100 partitions that were offline or under-replicated.",
    }),
  },
  { title: "PastPartitions", description: "Internal topics aren't counted." },
);

const getClusterMoment = clusterRoute(
  {
    id: "getClusterMoment",
    method: "GET",
    path: "/moment",
    tag: "History",
    summary: "Get the nodes, the controller and a summary of all partitions at a past moment",
    query,
    response: Type.Object(
      {
        kind: Type.Literal("GofkaClusterMoment"),
        at_ms: Long,
        controller_id: nullable(
          Type.Integer({ description: "Null if no election is recorded until then." }),
        ),
        nodes: nullable(Type.Array(PastNode)),
        nodes_coverage: Coverage,
        partitions: nullable(PastPartitions),
        partitions_coverage: Coverage,
      },
      { title: "GofkaClusterMoment" },
    ),
  },
  async ({ caller, query: { at_ms: atMs } }) => {
    const { brokers } = await caller.admin.describeBrokers();
    const history = await askHistory(caller.admin, { kinds: ["node", "controller"] });
    const coverage = coverageOf(history, atMs);
    const elections = history.events.filter((event) => event.what === "controller");
    const nodes = nodesAt(history.events, atMs, brokers).map(({ node, is, by }) => ({
      node_id: node,
      state: is,
      ...originOf(by),
    }));
    return {
      ...{ kind: "GofkaClusterMoment" as const, at_ms: atMs },
      controller_id: elections.findLast((event) => event.atMs <= atMs)?.node ?? null,
      nodes: coverage.gap === null ? nodes : null,
      nodes_coverage: coverage,
      ...(await allPartitionsAt(caller, atMs)),
    };
  },
);

async function allPartitionsAt(caller: Caller, atMs: number) {
  const { values: topics, asOfMs } = await caller.state(Catalog).topics.all();
  // The cached topics can be older than the moment. The events in between then bring them forward.
  const fromMs = Math.min(atMs + 1, (asOfMs ?? atMs) - CLOCK_MARGIN_MS);
  const history = await askHistory(caller.admin, { kinds: ["partitions"], fromMs });
  const coverage = coverageOf(history, history.isCut ? fromMs : atMs);
  if (coverage.gap !== null) return { partitions: null, partitions_coverage: coverage };
  const events = history.events
    .filter((event) => event.what === "partitions")
    .filter((event) => !isInternal(event));
  const changes = Map.groupBy(events, ({ topic }) => topic);
  function* past(): Generator<readonly [string, readonly PartitionSnapshot[]]> {
    for (const [name, own] of changes) yield [name, existingAt(own, atMs, topics.get(name))];
    for (const [name, topic] of topics) {
      if (!topic.isInternal && !changes.has(name)) yield [name, snapshotsOf(topic)];
    }
  }
  return { partitions: summaryOf(past()), partitions_coverage: coverage };
}

function summaryOf(
  topics: Iterable<readonly [string, readonly PartitionSnapshot[]]>,
): Static<typeof PastPartitions> {
  const counts = {
    topics_count: 0,
    partitions_count: 0,
    offline_count: 0,
    under_replicated_count: 0,
  };
  const nodes = new Map<
    number,
    { node_id: number; leaders_count: number; replicas_count: number }
  >();
  const troubled: Static<typeof PastPartition>[] = [];
  for (const [topic, partitions] of topics) {
    if (partitions.length > 0) counts.topics_count += 1;
    counts.partitions_count += partitions.length;
    for (const each of partitions) {
      for (const id of each.replicas) {
        if (!nodes.has(id)) nodes.set(id, { node_id: id, leaders_count: 0, replicas_count: 0 });
        const node = nodes.get(id)!;
        node.replicas_count += 1;
        if (id === each.leader) node.leaders_count += 1;
      }
      if (each.leader === -1) counts.offline_count += 1;
      else if (each.inSync.length < each.replicas.length) counts.under_replicated_count += 1;
      else continue;
      if (troubled.length < TROUBLED_MAX) troubled.push(partitionData(topic, each));
    }
  }
  return { ...counts, nodes: [...nodes.values()], troubled };
}

// ---------------------------------------------------------------- a topic

const PastSetting = Type.Object(
  {
    name: Type.String(),
    value: nullable(Type.String()),
    current_value: nullable(Type.String({ description: "Null if the topic no longer sets it." })),
    since_ms: origin.since_ms,
    by: nullable(Type.String()),
  },
  { title: "PastSetting" },
);

const getTopicMoment = clusterRoute(
  {
    id: "getTopicMoment",
    method: "GET",
    path: "/topics/{topic_name}/moment",
    tag: "History",
    summary: "Get a topic's leaders, replicas and settings at a past moment",
    params: { topic_name: TopicName },
    query,
    response: Type.Object(
      {
        kind: Type.Literal("GofkaTopicMoment"),
        at_ms: Long,
        partitions: nullable(
          Type.Array(PastPartition, { description: "Empty if the topic didn't exist." }),
        ),
        partitions_coverage: Coverage,
        settings: nullable(
          Type.Array(PastSetting, { description: "Only those set on the topic itself." }),
        ),
        settings_coverage: Coverage,
      },
      { title: "GofkaTopicMoment" },
    ),
  },
  async ({ caller: { admin }, params: { topic_name: topic }, query: { at_ms: atMs } }) => {
    // The current state comes first, so the history covers any change that follows it.
    const [[now], own] = await Promise.all([
      admin.describeTopics([topic]),
      ownSettings(admin, topic),
    ]);
    if (isDenial(now?.error)) throw now.error;
    const history = await askHistory(admin, { topic });
    const coverage = coverageOf(history, atMs);
    const partitions = existingAt(history.events, atMs, now).map((each) =>
      partitionData(topic, each),
    );
    const settings = partitions.length === 0 ? [] : own && settingsAt(history.events, atMs, own);
    const unknown =
      own === null
        ? "You need DESCRIBE_CONFIGS on the topic to see its settings."
        : "The topic was deleted later, and its creation predates the history.";
    const gap = coverage.gap ?? (settings === null ? unknown : null);
    const data = settings?.map(({ name, value, by }) => ({
      ...{ name, value, current_value: own?.get(name) ?? null },
      ...{ since_ms: by?.atMs ?? null, by: by?.by ?? null },
    }));
    return {
      ...{ kind: "GofkaTopicMoment" as const, at_ms: atMs },
      partitions: coverage.gap === null ? partitions : null,
      partitions_coverage: coverage,
      settings: gap === null ? (data ?? null) : null,
      settings_coverage: { ...coverage, gap },
    };
  },
);

/** Returns the settings that are set on the topic itself, or null if the caller may not see them. */
async function ownSettings(admin: KafkaAdmin, name: string) {
  const [found] = await admin.describeResourceConfigs([{ type: "topic", name }]);
  if (isDenial(found?.error)) return null;
  const own = found?.configs.filter(({ source }) => source === "topic") ?? [];
  return new Map(own.map((config) => [config.name, config.value]));
}

// ---------------------------------------------------------------- a group

const PastMember = Type.Object(
  {
    consumer_id: Type.String(),
    client_id: Type.String(),
    host: Type.String(),
    instance_id: nullable(Type.String()),
    topics: Type.Array(
      Type.Object({
        topic_name: Type.String(),
        partitions: Type.String({ description: "Ranges, such as `0-3,7`." }),
      }),
    ),
  },
  { title: "PastMember" },
);

const getGroupMoment = clusterRoute(
  {
    id: "getGroupMoment",
    method: "GET",
    path: "/consumer-groups/{consumer_group_id}/moment",
    tag: "History",
    summary: "Get a group's members and their partitions at a past moment",
    params: { consumer_group_id: Name },
    query,
    response: Type.Object(
      {
        kind: Type.Literal("GofkaGroupMoment"),
        at_ms: Long,
        rebalance_cause: nullable(
          Type.String({
            description:
              "Set if the group was rebalancing. `members` is then the assignment before it.",
          }),
        ),
        assigned_ms: nullable(Long),
        generation: nullable(Type.Integer()),
        lag: nullable(
          Type.Number({ description: "The last sample until then. Nodes keep them for a day." }),
        ),
        members: nullable(Type.Array(PastMember)),
        members_coverage: Coverage,
        hides_topics: Type.Boolean({
          description: "Topics that you may not describe are left out.",
        }),
      },
      { title: "GofkaGroupMoment" },
    ),
  },
  async ({ caller: { admin }, params: { consumer_group_id: group }, query: { at_ms: atMs } }) => {
    await checkMayDescribe(admin, group);
    const history = await askHistory(admin, { group, curves: spanFor(wallMs() - atMs) });
    const { assignment, assignmentsSinceMs = 0 } = await askHistory(admin, {
      group,
      assignment: true,
      fromMs: Number.MAX_SAFE_INTEGER,
      toMs: atMs,
    });
    const past = groupAt(history.events, atMs, assignment, await missingNodes(admin, history));
    const first = history.events.find(
      ({ what, atMs: ms }) => what === "shared" && ms >= assignmentsSinceMs,
    );
    return {
      ...{ kind: "GofkaGroupMoment" as const, at_ms: atMs },
      rebalance_cause: past.rebalance === undefined ? null : shortened(causeOf(past.rebalance)),
      assigned_ms: past.finished?.atMs ?? null,
      generation: past.finished?.generation ?? null,
      lag: sampleAt(history.curves, "lag", atMs),
      members:
        past.members?.map(({ member, client, host, instance, topics }) => ({
          ...{ consumer_id: member, client_id: client, host, instance_id: instance },
          topics: topics.map(({ topic, partitions }) => ({ topic_name: topic, partitions })),
        })) ?? null,
      members_coverage: { since_ms: first?.atMs ?? null, gap: past.gap },
      hides_topics: past.members === assignment?.members && assignment.hidesTopics === true,
    };
  },
);

/** The history omits a group that the caller may not describe, which would look like no data. */
async function checkMayDescribe(admin: KafkaAdmin, group: string): Promise<void> {
  // The past is available even while the group's coordinator isn't, so other errors are ignored.
  const error = await admin
    .withTimeout(PERMISSION_TIMEOUT_MS)
    .describeGroups([group])
    .then(
      ({ groups }) => groups[0]?.error,
      (failure: unknown) => failure,
    );
  if (isDenial(error)) throw error;
}

export const momentRoutes = [getClusterMoment, getTopicMoment, getGroupMoment];
