// The nodes at a past moment, with the partitions that each of them led.

import type { GofkaClusterMoment, PastNode } from "../api/operations.ts";
import type { Column, PastProps } from "../kit/index.ts";
import {
  Empty,
  formatCount,
  formatNumber,
  formatTime,
  Loaded,
  Summary,
  Table,
  Tag,
  useQuery,
} from "../kit/index.ts";
import { Gap, originColumns, PastHeader, pastQuery } from "./past.tsx";

type Props = { readonly data: GofkaClusterMoment };

const states = {
  serving: <Tag tone="ok">serving</Tag>,
  starting: <Tag tone="warn">starting</Tag>,
  away: <Tag tone="bad">down</Tag>,
};

/** The cluster's state in one sentence. */
export function ClusterSentence({ data: { at_ms, nodes, partitions } }: Props) {
  const at = `At ${formatTime(at_ms)}`;
  if (nodes === null) return <Summary>{at}, the cluster's state wasn't recorded.</Summary>;
  const away = nodes.filter(({ state }) => state !== "serving").map(({ node_id }) => node_id);
  const { offline_count: offline = 0, under_replicated_count: lacking = 0 } = partitions ?? {};
  const troubles = [
    away.length > 0 &&
      (away.length === 1
        ? `node ${away[0]!} wasn't serving`
        : `nodes ${away.join(", ")} weren't serving`),
    offline > 0 && `${formatCount(offline, "partition")} had no leader`,
    lacking > 0 && `${formatCount(lacking, "partition")} had replicas out of sync`,
  ].filter((each) => each !== false);
  if (troubles.length > 0)
    return (
      <Summary tone={offline > 0 ? "bad" : "warn"}>
        {at}, {new Intl.ListFormat("en").format(troubles)}.
      </Summary>
    );
  if (nodes.length === 0) return <Summary>{at}, no node had started yet.</Summary>;
  const serving =
    nodes.length === 1 ? "the node was serving" : `all ${nodes.length} nodes were serving`;
  return (
    <Summary tone="ok">
      {at}, {serving}
      {partitions?.partitions_count ? ", and every replica was in sync" : ""}.
    </Summary>
  );
}

export function NodeTable({ data }: Props) {
  const { nodes, partitions, controller_id: controller } = data;
  if (nodes === null) return <Gap what="nodes" coverage={data.nodes_coverage} atMs={data.at_ms} />;
  const count = (id: number, field: "leaders_count" | "replicas_count"): string =>
    formatNumber(
      partitions && (partitions.nodes.find(({ node_id }) => node_id === id)?.[field] ?? 0),
    );
  const columns: readonly Column<PastNode>[] = [
    {
      title: "Node",
      width: 150,
      cell: ({ node_id: id }) => (
        <>
          node {id} {id === controller && <Tag>controller</Tag>}
        </>
      ),
    },
    { title: "State", width: 90, cell: ({ state }) => states[state] },
    {
      title: "Leaders",
      isNumber: true,
      width: 84,
      cell: ({ node_id }) => count(node_id, "leaders_count"),
    },
    {
      title: "Replicas",
      isNumber: true,
      isOptional: true,
      cell: ({ node_id }) => count(node_id, "replicas_count"),
    },
    ...originColumns("Since"),
  ];
  return (
    <Table
      label="Nodes"
      title="Nodes"
      rows={nodes}
      rowKey={(node) => node.node_id}
      columns={columns}
      empty={
        <Empty icon="clock" title="No nodes at this moment">
          Pick a later moment.
        </Empty>
      }
    />
  );
}

export function PastNodes({ atMs }: PastProps) {
  const query = useQuery("getClusterMoment", { at_ms: atMs }, pastQuery);
  return (
    <>
      <PastHeader title="Nodes" atMs={atMs} />
      <Loaded query={query} what="the nodes' past">
        {(data) => (
          <>
            <ClusterSentence data={data} />
            <NodeTable data={data} />
          </>
        )}
      </Loaded>
    </>
  );
}
