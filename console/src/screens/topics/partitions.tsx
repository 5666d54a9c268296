// A topic's Partitions tab.

import type { ComponentChildren } from "preact";
import type { PartitionSummary, TopicSummary } from "../../api/operations.ts";
import type { Column } from "../../kit/index.ts";
import {
  formatBytes,
  formatCount,
  formatNumber,
  href,
  PagedTable,
  Summary,
  Tag,
  usePagedList,
} from "../../kit/index.ts";
import { healthOf } from "./health.tsx";
import { ListNotices } from "./list-notices.tsx";

/** A partition with this multiple of the average is worth a remark. */
const SKEW = 2;

function Leader({ leader_id, replicas }: PartitionSummary) {
  if (leader_id === null) return <Tag tone="bad">no leader</Tag>;
  return (
    <>
      <a href={href(["nodes", leader_id])} tabIndex={-1}>
        Node {leader_id}
      </a>{" "}
      {leader_id !== replicas[0] && <span class="dim small">prefers {replicas[0]}</span>}
    </>
  );
}

function Replicas({ replicas, in_sync_replicas }: PartitionSummary) {
  const behind = replicas.filter((id) => !in_sync_replicas.includes(id));
  return (
    <>
      {replicas.length === 1 ? "Node" : "Nodes"} {replicas.join(", ")}{" "}
      {behind.length > 0 && <Tag tone="warn">{behind.join(", ")} out of sync</Tag>}
    </>
  );
}

const figure = { isNumber: true, isOptional: true, width: 124 };
const columns: readonly Column<PartitionSummary>[] = [
  { title: "Partition", sort: "partition_id", width: 96, cell: (row) => row.partition_id },
  { title: "Leader", sort: "leader_id", width: 110, grow: 1, cell: (row) => <Leader {...row} /> },
  {
    title: "Replicas",
    sort: "in_sync_replicas",
    width: 150,
    grow: 2,
    isOptional: true,
    cell: (row) => <Replicas {...row} />,
  },
  {
    title: "Records",
    sort: "records",
    isNumber: true,
    width: 120,
    cell: (row) => formatNumber(row.records),
  },
  { ...figure, title: "Size", sort: "bytes", width: 104, cell: (row) => formatBytes(row.bytes) },
  {
    ...figure,
    title: "Start offset",
    sort: "start_offset",
    cell: (row) => formatNumber(row.start_offset),
  },
  {
    ...figure,
    title: "End offset",
    sort: "end_offset",
    cell: (row) => formatNumber(row.end_offset),
  },
];

function PartitionsSummary({
  topic,
  rows,
}: {
  readonly topic: TopicSummary;
  readonly rows: readonly PartitionSummary[];
}) {
  const { partitions_count: count, replication_factor: replicas, records } = topic;
  const { tone, problem } = healthOf(topic);
  const subject = count === 1 ? "The partition has" : `All ${formatNumber(count)} partitions have`;
  const sentence =
    replicas === 1
      ? `${subject} a leader, but only one replica.`
      : `${subject} a leader, and ${replicas} replicas in sync.`;
  const [fullest] = rows.toSorted((a, b) => (b.records ?? 0) - (a.records ?? 0));
  const share = (fullest?.records ?? 0) / (records ?? 0);
  const skew =
    share * count > SKEW &&
    records! > 100 * count &&
    `Partition ${fullest!.partition_id} holds ${Math.round(100 * share)}% of the ${formatCount(records!, "record")}.`;
  return (
    <Summary tone={tone}>
      {problem ?? sentence} {skew}
    </Summary>
  );
}

type Props = {
  readonly name: string;
  readonly topic: TopicSummary | undefined;
  readonly actions: ComponentChildren;
};

export function PartitionsTab({ name, topic, actions }: Props) {
  const list = usePagedList(
    "listPartitionSummaries",
    { topic_name: name },
    { defaultSort: "partition_id" },
  );
  return (
    <>
      {topic === undefined ? (
        <Summary />
      ) : (
        <PartitionsSummary topic={topic} rows={list.loadedRows} />
      )}
      <ListNotices notices={list.data?.notices} />
      <PagedTable
        label="Partitions"
        list={list}
        columns={columns}
        rowKey={(row) => row.partition_id}
        actions={actions}
      />
    </>
  );
}
