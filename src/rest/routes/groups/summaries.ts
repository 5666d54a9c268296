// The list of groups, with their members, topics and lag.

import Type from "typebox";
import type { Static } from "typebox";
import type { ListedGroup } from "../../../../clients/node/src/index.ts";
import { Catalog } from "../../catalog/catalog.ts";
import type { GroupLag } from "../../catalog/group-facts.ts";
import { Notices, noticesOf, Visibility } from "../../catalog/notices.ts";
import type { ListOptions } from "../../lists.ts";
import { listFields, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { nullable, oneOf, TopicName } from "../../schemas.ts";

const TOPICS_SHOWN = 10;

const GroupSummary = Type.Object(
  {
    consumer_group_id: Type.String(),
    type: Type.String({ description: "`classic`, `consumer`, `share` or `streams`." }),
    protocol_type: Type.String({ description: "For example `consumer` or `connect`." }),
    state: Type.String({ description: "Kafka's name, such as `Stable` or `Empty`." }),
    members_count: nullable(Type.Integer()),
    topics_count: nullable(Type.Integer()),
    topic_names: Type.Array(Type.String(), { description: `The first ${TOPICS_SHOWN} topics.` }),
    lag: nullable(Type.Integer({ description: "Unread records. Null without committed offsets." })),
  },
  { title: "GroupSummary" },
);
type GroupSummary = Static<typeof GroupSummary>;

const GroupTotals = Type.Object(
  {
    groups_count: Type.Integer(),
    stable_count: Type.Integer(),
    rebalancing_count: Type.Integer(),
    empty_count: Type.Integer(),
    lagging_count: nullable(Type.Integer()),
    lag: nullable(Type.Integer()),
    furthest_behind: nullable(GroupSummary),
  },
  { title: "GroupTotals", description: "Ignores `search` and `show`." },
);

const filters = {
  stable: (row: GroupSummary) => row.state === "Stable",
  rebalancing: (row: GroupSummary) => /Rebalance$|^Assigning$|^Reconciling$/.test(row.state),
  empty: (row: GroupSummary) => row.state === "Empty",
  lagging: (row: GroupSummary) => (row.lag ?? 0) > 0,
  all: () => true,
};

const list: ListOptions<GroupSummary> = {
  text: (row) => row.consumer_group_id,
  sorts: {
    consumer_group_id: (row) => row.consumer_group_id,
    type: (row) => row.type,
    state: (row) => row.state,
    members_count: (row) => row.members_count,
    topics_count: (row) => row.topics_count,
    lag: (row) => row.lag,
  },
};

export const groupSummaryRoutes = [
  clusterRoute(
    {
      id: "listGroupSummaries",
      method: "GET",
      path: "/group-summaries",
      tag: "Groups",
      summary: "List groups with their members, topics and lag",
      query: {
        ...listQuery(list),
        show: Type.Optional(
          oneOf(["stable", "rebalancing", "empty", "lagging", "all"], { default: "all" }),
        ),
        topic_name: Type.Optional(
          Type.With(TopicName, { description: "Only this topic's groups, and their lag in it." }),
        ),
      },
      response: Type.Object(
        {
          ...listFields("GroupSummaryList", GroupSummary),
          totals: GroupTotals,
          as_of_ms: Type.Integer({ description: "No figure is older than this time." }),
          notices: Notices,
        },
        { title: "GroupSummaryList" },
      ),
    },
    async (request) => {
      const { caller, query } = request;
      const { show = "all", sort = "", topic_name: topic } = query;
      const catalog = caller.state(Catalog);
      const groups = await catalog.groups.all();
      const hidden = await caller.state(Visibility).noticesOf("groups");
      const waits = topic !== undefined || show === "lagging" || /lag|_count/.test(sort);
      const lags = await catalog.lags.soon({ waits });
      await catalog.groups.ensureLoaded();
      const { rows, totals } =
        topic === undefined
          ? catalog.derived(groupsOf, [catalog.groups, catalog.lags])
          : groupsOf(catalog, topic);
      const { metadata, data } = pageOf(request, rows.filter(filters[show]), list);
      const ids = data.map((row) => row.consumer_group_id);
      await Promise.all([catalog.groups.freshen(ids), catalog.lags.freshen(ids)]);
      await catalog.groups.ensureLoaded();
      return {
        kind: "GroupSummaryList" as const,
        metadata,
        data: ids
          .flatMap((id) => catalog.groups.get(id) ?? [])
          .map((group) => summaryOf(group, catalog.lags.get(group.groupId), topic)),
        totals,
        as_of_ms: Math.min(...[groups, lags].flatMap(({ asOfMs }) => asOfMs ?? [])),
        notices: [...hidden, ...noticesOf("groups", groups), ...noticesOf("lags", lags)],
      };
    },
  ),
];

/** Returns all groups, or those that read the topic `only`. */
function groupsOf({ groups, lags }: Catalog, only?: string) {
  const rows: GroupSummary[] = [];
  for (const group of groups.known.values.values()) {
    const figures = lags.get(group.groupId);
    if (only !== undefined && !figures?.topics.some(({ topic }) => topic === only)) continue;
    rows.push(summaryOf(group, figures, only));
  }
  return { rows, totals: totalsOf(rows, lags.known.asOfMs !== null) };
}

/** With `only`, the lag counts that topic alone. */
function summaryOf(
  { groupId, type, protocolType, state }: ListedGroup,
  figures: GroupLag | undefined,
  only: string | undefined,
): GroupSummary {
  const counted =
    only === undefined ? figures : figures?.topics.find(({ topic }) => topic === only);
  return {
    consumer_group_id: groupId,
    type,
    protocol_type: protocolType,
    state,
    members_count: figures?.members ?? null,
    topics_count: figures?.topics.length ?? null,
    topic_names: figures?.topics.slice(0, TOPICS_SHOWN).map(({ topic }) => topic) ?? [],
    lag: counted?.lag ?? null,
  };
}

function totalsOf(rows: readonly GroupSummary[], hasLags: boolean): Static<typeof GroupTotals> {
  const lagging = hasLags ? rows.filter(filters.lagging) : null;
  let [lag, furthest]: [number, GroupSummary | null] = [0, null];
  for (const row of lagging ?? []) {
    lag += row.lag!;
    if (row.lag! > (furthest?.lag ?? 0)) furthest = row;
  }
  return {
    groups_count: rows.length,
    stable_count: rows.filter(filters.stable).length,
    rebalancing_count: rows.filter(filters.rebalancing).length,
    empty_count: rows.filter(filters.empty).length,
    lagging_count: lagging?.length ?? null,
    lag: hasLags ? lag : null,
    furthest_behind: furthest,
  };
}
