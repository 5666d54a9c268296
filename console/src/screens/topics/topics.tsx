// The screen "Topics": all topics, with their health, records, size and groups.

import { useState } from "preact/hooks";
import type { TopicSummary, TopicTotals } from "../../api/operations.ts";
import type { Column } from "../../kit/index.ts";
import {
  Button,
  Choices,
  Empty,
  formatBytes,
  formatCount,
  formatNumber,
  href,
  Name,
  PagedTable,
  PageHeader,
  Summary,
  Tag,
  usePagedList,
  useParameter,
} from "../../kit/index.ts";
import { Count } from "./count.tsx";
import { CreateTopic } from "./create-topic.tsx";
import { DeleteTopics } from "./delete-topics.tsx";
import { HealthTags, healthOf } from "./health.tsx";
import { Age, ListNotices } from "./list-notices.tsx";

const views = [
  ["regular", "Regular"],
  ["internal", "Internal"],
  ["unhealthy", "Unhealthy"],
  ["all", "All"],
] as const;

const columns: readonly Column<TopicSummary>[] = [
  {
    title: "Topic",
    sort: "topic_name",
    width: 160,
    grow: 5,
    cell: (topic) => (
      <>
        <Name>{topic.topic_name}</Name> {topic.is_internal && <Tag>internal</Tag>}{" "}
        <HealthTags of={topic} />
      </>
    ),
  },
  {
    title: "Records",
    sort: "records",
    isNumber: true,
    grow: 1,
    width: 120,
    cell: (topic) => <Count of={topic.records} />,
  },
  {
    title: "Size",
    sort: "bytes",
    isNumber: true,
    grow: 1,
    isOptional: true,
    cell: (topic) => formatBytes(topic.bytes),
  },
  {
    title: "Partitions",
    sort: "partitions_count",
    isNumber: true,
    grow: 1,
    isOptional: true,
    cell: (topic) => formatNumber(topic.partitions_count),
  },
  {
    title: "Groups",
    sort: "groups_count",
    isNumber: true,
    grow: 1,
    isOptional: true,
    cell: (topic) => <Count of={topic.groups_count} />,
  },
  {
    title: "Replicas",
    sort: "replication_factor",
    isNumber: true,
    grow: 1,
    isOptional: true,
    cell: (topic) => topic.replication_factor,
  },
];

function TopicsSummary({ totals }: { readonly totals: TopicTotals | undefined }) {
  if (totals === undefined) return <Summary detail=" " />;
  const { topics_count, internal_count, partitions_count, records, bytes } = totals;
  const regular = topics_count - internal_count;
  const { tone, problem } = healthOf(totals);
  const figures = [
    formatCount(partitions_count, "partition"),
    records !== null && formatCount(records, "record"),
    bytes !== null && `${formatBytes(bytes)} on disk`,
  ].filter(Boolean);
  const healthy = `${regular === 1 ? "The topic is" : `All ${formatNumber(regular)} topics are`} available, with all replicas in sync.`;
  const detail = (
    <>
      {figures.join(", ")}.{" "}
      {problem && <a href={href(["topics"], { show: "unhealthy" })}>Show the affected topics</a>}
    </>
  );
  return (
    <Summary tone={regular === 0 && !problem ? "info" : tone} detail={detail}>
      {problem ?? (regular === 0 ? "There are no topics to show." : healthy)}
    </Summary>
  );
}

export function TopicsScreen() {
  const [asked, setShow] = useParameter("show", "regular");
  const [show] = views.find(([view]) => view === asked) ?? views[0];
  const list = usePagedList("listTopicSummaries", { show }, { defaultSort: "topic_name" });
  const [isCreating, setCreating] = useState(false);
  const [doomed, setDoomed] = useState<{ topics: readonly TopicSummary[]; clear: () => void }>();
  const create = (kind?: "primary") => (
    <Button writes kind={kind} icon="plus" onClick={() => setCreating(true)}>
      Create topic
    </Button>
  );
  const empty =
    show === "regular" || show === "all" ? (
      <Empty title="No topics yet" action={create()}>
        A topic stores the records that producers write.
      </Empty>
    ) : (
      <Empty
        title={`No ${show} topics`}
        action={<Button onClick={() => setShow("all")}>Show all topics</Button>}
      />
    );
  return (
    <>
      <PageHeader title="Topics" actions={create("primary")}>
        <Age of={list.data} />
      </PageHeader>
      {(list.data || !list.error) && <TopicsSummary totals={list.data?.totals} />}
      <ListNotices notices={list.data?.notices} />
      <PagedTable
        label="Topics"
        list={list}
        columns={columns}
        rowKey={(topic) => topic.topic_name}
        href={(topic) => href(["topics", topic.topic_name])}
        actions={<Choices label="Topics to show" value={show} onChange={setShow} options={views} />}
        selectionActions={(topics, clear) => (
          <Button writes kind="danger" onClick={() => setDoomed({ topics, clear })}>
            Delete {formatCount(topics.length, "topic")}
          </Button>
        )}
        empty={empty}
      />
      {isCreating && <CreateTopic onClose={() => setCreating(false)} />}
      {doomed && (
        <DeleteTopics
          topics={doomed.topics}
          onDeleted={doomed.clear}
          onClose={() => setDoomed(undefined)}
        />
      )}
    </>
  );
}
