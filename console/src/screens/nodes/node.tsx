// One node, with its data directories and its settings.

import type { Column, ScreenProps } from "../../kit/index.ts";
import {
  Empty,
  Fact,
  Facts,
  formatBytes,
  formatCount,
  formatNumber,
  href,
  Loaded,
  Name,
  Notice,
  PageHeader,
  Panel,
  Summary,
  Table,
  Tabs,
  Tag,
  useQuery,
  visibleText,
} from "../../kit/index.ts";
import { NodeSettings } from "./node-settings.tsx";
import type { Directory, Node } from "./node-state.tsx";
import { DiskUse, NodeTags, problemsOf } from "./node-state.tsx";

export function NodeScreen({ name, tab }: ScreenProps) {
  const id = /^\d{1,9}$/.test(name) ? Number(name) : null;
  const query = useQuery("getNodeSummary", id === null ? null : { node_id: id });
  const tabs = [
    { title: "Overview", href: href(["nodes", name]), isCurrent: tab !== "settings" },
    { title: "Settings", href: href(["nodes", name, "settings"]), isCurrent: tab === "settings" },
  ];
  return (
    <>
      <PageHeader title={`Node ${visibleText(name)}`}>
        {query.data && <NodeTags node={query.data} />}
        {query.data?.rack && (
          <Tag>
            Rack <Name>{query.data.rack}</Name>
          </Tag>
        )}
        {query.data?.address && (
          <span class="dim">
            <Name>{query.data.address}</Name>
          </span>
        )}
      </PageHeader>
      {id === null ? (
        <Empty icon="search" title="Can't find this node">
          A node's id is a number.
        </Empty>
      ) : (
        <Loaded query={query} what="this node">
          {(node) => (
            <>
              <NodeSummary node={node} />
              <Tabs label="Node" tabs={tabs} />
              {tab === "settings" ? <NodeSettings id={id} /> : <Disks node={node} />}
            </>
          )}
        </Loaded>
      )}
    </>
  );
}

function NodeSummary({ node }: { readonly node: Node }) {
  const [problem] = problemsOf(node);
  return (
    <Summary tone={problem?.tone ?? "ok"} detail={problem?.advice}>
      {problem?.text ??
        `Node ${node.node_id} is up, and leads ${formatNumber(node.leaders_count)} of its ${formatCount(node.replicas_count, "partition")}.`}
    </Summary>
  );
}

function Disks({ node }: { readonly node: Node }) {
  const { directories } = node;
  if (directories === null) {
    return (
      <Empty icon="lock" title="You don't have permission to see the disks">
        Ask an administrator for Describe on the cluster.
      </Empty>
    );
  }
  if (directories.every(({ path }) => path === "")) {
    return (
      <Empty icon="warn" title="The node doesn't report its disks">
        They appear here when the node responds again.
      </Empty>
    );
  }
  return (
    <>
      <Facts>
        <Fact label="Leaders" value={formatNumber(node.leaders_count)} />
        <Fact label="Replicas" value={formatNumber(node.replicas_count)} />
        <Fact label="Out of sync" value={formatNumber(node.out_of_sync_count)} />
        <Fact label="Stored" value={formatBytes(node.size_bytes)} />
      </Facts>
      <div class="columns">
        {directories.map((directory) => (
          <DirectoryPanel key={directory.path} directory={directory} />
        ))}
      </div>
    </>
  );
}

const replicaColumns: readonly Column<Directory["largest_replicas"][number]>[] = [
  {
    title: "Largest replicas",
    cell: ({ topic_name }) => (
      <a href={href(["topics", topic_name, "partitions"])}>
        <Name>{topic_name}</Name>
      </a>
    ),
  },
  { title: "Partition", width: 84, isNumber: true, cell: (replica) => replica.partition_id },
  { title: "Size", isNumber: true, cell: (replica) => formatBytes(replica.size_bytes) },
];

function DirectoryPanel({ directory }: { readonly directory: Directory }) {
  const { path, error, volume_bytes: volume } = directory;
  return (
    <Panel
      title={<Name>{path}</Name>}
      actions={directory.is_cordoned && <Tag tone="warn">Gets no new partitions</Tag>}
    >
      {error !== null && <Notice tone="bad">{visibleText(error)}</Notice>}
      <div class="padded node-volume">
        <p>
          {formatBytes(directory.size_bytes)} of replicas
          {volume !== null && (
            <span class="dim">
              , {formatBytes(directory.free_bytes)} free of {formatBytes(volume)}
            </span>
          )}
        </p>
        {volume !== null && <DiskUse directory={directory} />}
      </div>
      {directory.largest_replicas.length > 0 && (
        <Table
          label={`Largest replicas in ${path}`}
          rows={directory.largest_replicas}
          columns={replicaColumns}
          maxRows={directory.largest_replicas.length}
          rowKey={(replica) => `${replica.topic_name} ${replica.partition_id}`}
          href={(replica) => href(["topics", replica.topic_name, "partitions"])}
        />
      )}
    </Panel>
  );
}
