// Topics with their health, records, size and groups: as a list, and one at a time.

import Type from "typebox";
import type { Static } from "typebox";
import type { DescribedTopic } from "../../../../clients/node/src/index.ts";
import { Catalog } from "../../catalog/catalog.ts";
import { Notices, noticesOf, Visibility } from "../../catalog/notices.ts";
import type { TopicOffsets, TopicSizes } from "../../catalog/topic-facts.ts";
import type { ListOptions } from "../../lists.ts";
import { listFields, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { nullable, oneOf, TopicName } from "../../schemas.ts";
import { describeTopic, figuresOf } from "./current-topics.ts";

const figure = (description: string) => nullable(Type.Integer({ description }));
const counts = {
  partitions_count: Type.Integer(),
  under_replicated_count: Type.Integer({ description: "Partitions with a replica out of sync." }),
  offline_count: Type.Integer({ description: "Partitions without a leader." }),
  records: figure("End minus start offsets. Includes compacted records and transaction markers."),
  bytes: figure("Size on disk, of all replicas."),
};
const summaryFields = {
  topic_name: Type.String(),
  is_internal: Type.Boolean(),
  replication_factor: Type.Integer(),
  ...counts,
  groups_count: figure("Groups that are assigned to the topic or have offsets in it."),
};
const TopicSummary = Type.Object(summaryFields, { title: "TopicSummary" });
type TopicSummary = Static<typeof TopicSummary>;

const TopicTotals = Type.Object(
  { topics_count: Type.Integer(), internal_count: Type.Integer(), ...counts },
  {
    title: "TopicTotals",
    description:
      "Ignores `search` and `show`. Partitions, records and bytes leave out internal topics.",
  },
);

const filters = {
  regular: (row: TopicSummary) => !row.is_internal,
  internal: (row: TopicSummary) => row.is_internal,
  unhealthy: (row: TopicSummary) => row.under_replicated_count + row.offline_count > 0,
  all: () => true,
};

const list: ListOptions<TopicSummary> = {
  text: (row) => row.topic_name,
  sorts: {
    topic_name: (row) => row.topic_name,
    partitions_count: (row) => row.partitions_count,
    replication_factor: (row) => row.replication_factor,
    under_replicated_count: (row) => row.under_replicated_count,
    offline_count: (row) => row.offline_count,
    records: (row) => row.records,
    bytes: (row) => row.bytes,
    groups_count: (row) => row.groups_count,
  },
};

const listTopicSummaries = clusterRoute(
  {
    id: "listTopicSummaries",
    method: "GET",
    path: "/topic-summaries",
    tag: "Topics",
    summary: "List topics with their health, records, size and groups",
    query: {
      ...listQuery(list),
      show: Type.Optional(
        oneOf(["regular", "internal", "unhealthy", "all"], { default: "regular" }),
      ),
    },
    response: Type.Object(
      {
        ...listFields("TopicSummaryList", TopicSummary),
        totals: TopicTotals,
        as_of_ms: Type.Integer({ description: "No figure is older than this time." }),
        notices: Notices,
      },
      { title: "TopicSummaryList" },
    ),
  },
  async (request) => {
    const { caller, query } = request;
    const catalog = caller.state(Catalog);
    const topics = await catalog.topics.all();
    const hidden = await caller.state(Visibility).noticesOf("topics");
    const column = query.sort?.replace(/^-/, "");
    const [offsets, sizes, lags] = await Promise.all([
      catalog.offsets.soon({ waits: column === "records" }),
      catalog.sizes.soon({ waits: column === "bytes" }),
      catalog.lags.soon({ waits: column === "groups_count", isIncidental: true }),
      // Finds a topic that another client has just created.
      catalog.topics.freshen(/^[\w.-]{1,249}$/.test(query.search ?? "") ? [query.search!] : []),
    ]);
    await catalog.topics.ensureLoaded();
    const sources = [catalog.topics, catalog.offsets, catalog.sizes, catalog.lags];
    const { rows, totals } = catalog.derived(allTopics, sources);
    const { metadata, data } = pageOf(request, rows.filter(filters[query.show ?? "regular"]), list);
    const names = data.map((row) => row.topic_name);
    await Promise.all(
      [catalog.topics, catalog.offsets, catalog.sizes].map((facts) => facts.freshen(names)),
    );
    await catalog.topics.ensureLoaded();
    return {
      kind: "TopicSummaryList" as const,
      metadata,
      data: names.flatMap((name) => catalog.topics.get(name) ?? []).map(summarizer(catalog)),
      totals: {
        ...totals,
        ...(offsets.asOfMs === null && { records: null }),
        ...(sizes.asOfMs === null && { bytes: null }),
      },
      as_of_ms: Math.min(...[topics, offsets, sizes, lags].flatMap(({ asOfMs }) => asOfMs ?? [])),
      notices: [
        ...hidden,
        ...noticesOf("offsets", offsets),
        ...noticesOf("sizes", sizes),
        ...noticesOf("lags", lags),
      ],
    };
  },
);

const getTopicSummary = clusterRoute(
  {
    id: "getTopicSummary",
    method: "GET",
    path: "/topic-summaries/{topic_name}",
    tag: "Topics",
    summary: "Describe a topic's health, records, size and groups",
    params: { topic_name: TopicName },
    response: Type.Object(
      {
        kind: Type.Literal("TopicDetails"),
        topic_id: nullable(Type.String()),
        ...summaryFields,
        notices: Notices,
      },
      { title: "TopicDetails" },
    ),
  },
  async ({ caller, params }) => {
    const topic = await describeTopic(caller.admin, params.topic_name);
    const catalog = caller.state(Catalog);
    const [{ offsets, sizes, notices }] = await Promise.all([
      figuresOf(caller.admin, topic),
      catalog.lags.soon({ isIncidental: true }),
    ]);
    const summary = summaryOf(
      topic,
      offsets,
      sizes,
      catalog.derived(groupCounter, [catalog.lags])(topic.name),
    );
    return { kind: "TopicDetails" as const, topic_id: topic.topicId, ...summary, notices };
  },
);

export const topicSummaryRoutes = [listTopicSummaries, getTopicSummary];

function allTopics(catalog: Catalog) {
  const rows = Array.from(catalog.topics.known.values.values(), summarizer(catalog));
  return { rows, totals: totalsOf(rows) };
}

/** Returns a function that summarizes a topic with the cached figures. */
function summarizer(catalog: Catalog): (topic: DescribedTopic) => TopicSummary {
  const { offsets, sizes, lags } = catalog;
  const groupsOf = catalog.derived(groupCounter, [lags]);
  return (topic) =>
    summaryOf(topic, offsets.get(topic.name), sizes.get(topic.name), groupsOf(topic.name));
}

function summaryOf(
  { name, isInternal, partitions }: DescribedTopic,
  offsets: TopicOffsets | undefined,
  sizes: TopicSizes | undefined,
  groups: number | null,
): TopicSummary {
  let [underReplicated, offline] = [0, 0];
  for (const { leader, isr, replicas } of partitions) {
    if (leader < 0) offline++;
    else if (isr.length < replicas.length) underReplicated++;
  }
  return {
    topic_name: name,
    is_internal: isInternal,
    replication_factor: partitions[0]?.replicas.length ?? 0,
    partitions_count: partitions.length,
    under_replicated_count: underReplicated,
    offline_count: offline,
    records: offsets?.records ?? null,
    bytes: sizes?.bytes ?? null,
    groups_count: groups,
  };
}

/** Returns a function that counts the groups of a topic. */
function groupCounter({ lags }: Catalog): (topic: string) => number | null {
  const { values, asOfMs } = lags.known;
  if (asOfMs === null) return () => null;
  const groups = new Map<string, number>();
  for (const { topics } of values.values()) {
    for (const { topic } of topics) groups.set(topic, (groups.get(topic) ?? 0) + 1);
  }
  return (topic) => groups.get(topic) ?? 0;
}

function totalsOf(rows: readonly TopicSummary[]): Static<typeof TopicTotals> {
  const regular = rows.filter(filters.regular);
  const sum = (some: readonly TopicSummary[], count: keyof typeof counts): number =>
    some.reduce((total, row) => total + (row[count] ?? 0), 0);
  return {
    topics_count: rows.length,
    internal_count: rows.length - regular.length,
    partitions_count: sum(regular, "partitions_count"),
    under_replicated_count: sum(rows, "under_replicated_count"),
    offline_count: sum(rows, "offline_count"),
    records: sum(regular, "records"),
    bytes: sum(regular, "bytes"),
  };
}
