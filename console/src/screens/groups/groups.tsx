// Lists of groups: the screen "Groups", and a topic's Groups tab.

import type { ComponentChildren } from "preact";
import type { GroupSummary, GroupSummaryList, GroupTotals } from "../../api/operations.ts";
import type { Column, PagedList } from "../../kit/index.ts";
import {
  Button,
  Choices,
  Command,
  Empty,
  formatCount,
  formatNumber,
  href,
  Name,
  PagedTable,
  PageHeader,
  Summary,
  usePagedList,
  useParameter,
} from "../../kit/index.ts";
import { Count } from "../topics/count.tsx";
import { Age, ListNotices } from "../topics/list-notices.tsx";
import { StateTag } from "./state-tag.tsx";

const views = [
  ["all", "All"],
  ["lagging", "Behind"],
  ["rebalancing", "Rebalancing"],
  ["empty", "Empty"],
] as const;

function Topics({ topic_names, topics_count, protocol_type }: GroupSummary) {
  if (topic_names.length === 0)
    return <span class="dim">{protocol_type === "connect" ? "Kafka Connect workers" : "–"}</span>;
  const more = topics_count! - topic_names.length;
  return (
    <span class="dim">
      {topic_names.join(", ")}
      {more > 0 && ` and ${formatNumber(more)} more`}
    </span>
  );
}

const columns: readonly Column<GroupSummary>[] = [
  {
    title: "Group",
    sort: "consumer_group_id",
    width: 160,
    grow: 1,
    cell: (group) => <Name>{group.consumer_group_id}</Name>,
  },
  {
    title: "State",
    sort: "state",
    width: 124,
    isOptional: true,
    cell: (group) => <StateTag state={group.state} />,
  },
  {
    title: "Behind by",
    sort: "lag",
    isNumber: true,
    width: 120,
    cell: (group) => <Count of={group.lag} />,
  },
  {
    title: "Members",
    sort: "members_count",
    isNumber: true,
    isOptional: true,
    cell: (group) => <Count of={group.members_count} />,
  },
  {
    title: "Reads",
    sort: "topics_count",
    width: 160,
    grow: 1,
    isOptional: true,
    cell: (group) => <Topics {...group} />,
  },
  {
    title: "Type",
    sort: "type",
    width: 104,
    isOptional: true,
    cell: (group) => <span class="dim">{group.type}</span>,
  },
];

function sentenceOf({
  groups_count: count,
  lagging_count: lagging,
  furthest_behind: furthest,
}: GroupTotals): ComponentChildren {
  if (count === 0) return "There are no groups to show.";
  if (lagging === null)
    return `There ${count === 1 ? "is" : "are"} ${formatCount(count, "group")}.`;
  if (furthest === null) return "No group is behind.";
  const id = furthest.consumer_group_id;
  const link = (
    <a href={href(["groups", id])}>
      <Name>{id}</Name>
    </a>
  );
  const records = formatCount(furthest.lag!, "record");
  if (lagging === 1)
    return (
      <>
        {link} is {records} behind.
      </>
    );
  return (
    <>
      {formatNumber(lagging)} of {formatCount(count, "group")} are behind. {link} is furthest, by{" "}
      {records}.
    </>
  );
}

function GroupsSummary({ totals }: { readonly totals: GroupTotals | undefined }) {
  if (totals === undefined) return <Summary detail=" " />;
  const states = [
    [totals.stable_count, "is running", "are running"],
    [totals.rebalancing_count, "is rebalancing", "are rebalancing"],
    [totals.empty_count, "has no members", "have no members"],
  ] as const;
  const parts = states.flatMap(([count, one, many]) =>
    count > 0 ? [formatCount(count, one, many)] : [],
  );
  const isFine = totals.groups_count > 0 && totals.lagging_count === 0;
  return (
    <Summary tone={isFine ? "ok" : "info"} detail={parts.length > 0 && `${parts.join(", ")}.`}>
      {sentenceOf(totals)}
    </Summary>
  );
}

type ListProps = {
  readonly list: PagedList<GroupSummary, GroupSummaryList>;
  readonly actions?: ComponentChildren;
  readonly empty: ComponentChildren;
};

function GroupList({ list, actions, empty }: ListProps) {
  return (
    <>
      {(list.data || !list.error) && <GroupsSummary totals={list.data?.totals} />}
      <ListNotices notices={list.data?.notices} />
      <PagedTable
        label="Groups"
        {...{ list, columns, actions, empty }}
        rowKey={(group) => group.consumer_group_id}
        href={(group) => href(["groups", group.consumer_group_id])}
      />
    </>
  );
}

function NoGroups({ title, topic }: { readonly title: string; readonly topic: string }) {
  return (
    <Empty title={title} action={<Command>{`gofka consume ${topic} --group my-group`}</Command>}>
      A group appears when its first consumer joins.
    </Empty>
  );
}

export function GroupsScreen() {
  const [asked, setShow] = useParameter("show", "all");
  const [show, title] = views.find(([view]) => view === asked) ?? views[0];
  const list = usePagedList("listGroupSummaries", { show }, { defaultSort: "consumer_group_id" });
  const showAll = <Button onClick={() => setShow("all")}>Show all groups</Button>;
  return (
    <>
      <PageHeader title="Groups">
        <Age of={list.data} />
      </PageHeader>
      <GroupList
        list={list}
        actions={<Choices label="Groups to show" value={show} onChange={setShow} options={views} />}
        empty={
          show === "all" ? (
            <NoGroups title="No groups yet" topic="TOPIC" />
          ) : (
            <Empty title={`No group is ${title.toLowerCase()}`} action={showAll} />
          )
        }
      />
    </>
  );
}

export function TopicGroupsTab({ topic }: { readonly topic: string }) {
  const list = usePagedList("listGroupSummaries", { topic_name: topic }, { defaultSort: "-lag" });
  // The name is part of a shell command, and comes from the address.
  const word = /^\w[\w.-]*$/.test(topic) ? topic : "TOPIC";
  return (
    <GroupList
      list={list}
      actions={<Age of={list.data} />}
      empty={<NoGroups title="No group reads this topic" topic={word} />}
    />
  );
}
