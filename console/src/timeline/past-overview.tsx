// The overview at a past moment: the nodes, the partitions in trouble, and the changes until then.

import type { GofkaClusterMoment, PastPartition } from "../api/operations.ts";
import type { PastProps } from "../kit/index.ts";
import {
  Fact,
  Facts,
  formatCount,
  formatNumber,
  href,
  Loaded,
  Name,
  Table,
  useQuery,
} from "../kit/index.ts";
import { ChangePanel } from "../screens/history/change.tsx";
import { ClusterSentence, NodeTable } from "./past-nodes.tsx";
import { Gap, partitionColumns, PastHeader, pastQuery } from "./past.tsx";

const CHANGES_SHOWN = 6;

const topicHref = ({ topic_name }: PastPartition): string =>
  href(["topics", topic_name, "partitions"]);

function Content({ data }: { readonly data: GofkaClusterMoment }) {
  const { nodes, partitions } = data;
  const troubles =
    partitions === null ? 0 : partitions.offline_count + partitions.under_replicated_count;
  const topic = {
    title: "Topic",
    cell: (each: PastPartition) => (
      <a href={topicHref(each)}>
        <Name>{each.topic_name}</Name>
      </a>
    ),
  };
  return (
    <>
      <ClusterSentence data={data} />
      {partitions && (
        <Facts>
          <Fact label="Topics" value={formatNumber(partitions.topics_count)} />
          <Fact label="Partitions" value={formatNumber(partitions.partitions_count)} />
          <Fact label="Without a leader" value={formatNumber(partitions.offline_count)} />
          <Fact label="Out of sync" value={formatNumber(partitions.under_replicated_count)} />
        </Facts>
      )}
      <NodeTable data={data} />
      {partitions === null && nodes !== null && (
        <Gap what="leaders and replicas" coverage={data.partitions_coverage} atMs={data.at_ms} />
      )}
      {partitions && troubles > 0 && (
        <Table
          label="Partitions in trouble"
          title={
            troubles > partitions.troubled.length
              ? `${partitions.troubled.length} of ${formatCount(troubles, "partition")} in trouble`
              : "Partitions in trouble"
          }
          rows={partitions.troubled}
          rowKey={(each) => `${each.topic_name} ${each.partition_id}`}
          href={topicHref}
          columns={[topic, ...partitionColumns]}
          maxRows={6}
        />
      )}
    </>
  );
}

export function PastOverview({ atMs }: PastProps) {
  const query = useQuery("getClusterMoment", { at_ms: atMs }, pastQuery);
  const changes =
    useQuery("listChanges", { to_ms: atMs, page_size: CHANGES_SHOWN }, pastQuery).data?.data ?? [];
  return (
    <>
      <PastHeader title="Overview" atMs={atMs} />
      <Loaded query={query} what="the cluster's past">
        {(data) => <Content data={data} />}
      </Loaded>
      {query.data && <ChangePanel title="What had changed" changes={changes} />}
    </>
  );
}
