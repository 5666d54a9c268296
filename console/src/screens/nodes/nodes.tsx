// The list of nodes, above the metadata quorum and the feature levels.

import { useState } from "preact/hooks";
import type { Column } from "../../kit/index.ts";
import {
  Button,
  formatBytes,
  formatCount,
  formatNumber,
  FormDialog,
  href,
  mutate,
  Name,
  Notice,
  PageHeader,
  Summary,
  Table,
  toast,
  useQuery,
} from "../../kit/index.ts";
import type { Node } from "./node-state.tsx";
import { DiskUse, fullestOf, NodeTags, problemsOf } from "./node-state.tsx";
import { Features, Quorum } from "./quorum.tsx";

const linkTo = (node: Node): string => href(["nodes", node.node_id]);

const columns: readonly Column<Node>[] = [
  {
    title: "Node",
    width: 88,
    sort: (node) => node.node_id,
    cell: (node) => <a href={linkTo(node)}>Node {node.node_id}</a>,
  },
  { title: "State", width: 164, grow: 1, cell: (node) => <NodeTags node={node} /> },
  {
    title: "Address",
    width: 170,
    grow: 2,
    isOptional: true,
    cell: (node) => (node.address === null ? "–" : <Name>{node.address}</Name>),
  },
  {
    title: "Leaders",
    width: 84,
    isNumber: true,
    sort: (node) => node.leaders_count,
    cell: (node) => formatNumber(node.leaders_count),
  },
  {
    title: "Replicas",
    width: 84,
    isNumber: true,
    isOptional: true,
    sort: (node) => node.replicas_count,
    cell: (node) => formatNumber(node.replicas_count),
  },
];
const diskColumns: readonly Column<Node>[] = [
  {
    title: "Stored",
    isNumber: true,
    isOptional: true,
    sort: (node) => node.size_bytes,
    cell: (node) => formatBytes(node.size_bytes),
  },
  {
    title: "Fullest disk",
    width: 170,
    isOptional: true,
    cell: (node) => <DiskUse directory={fullestOf(node)} />,
  },
];
const rackColumn: Column<Node> = {
  title: "Rack",
  width: 110,
  isOptional: true,
  sort: (node) => node.rack,
  cell: (node) => (node.rack === null ? "–" : <Name>{node.rack}</Name>),
};

export function NodesScreen() {
  const query = useQuery("listNodeSummaries", {});
  const [isElecting, setElecting] = useState(false);
  const nodes = query.data?.data;
  const electable = (nodes ?? []).reduce((sum, node) => sum + node.electable_count, 0);
  const isDenied = nodes?.some((node) => node.directories === null) === true;
  const hasRacks = nodes?.some((node) => node.rack !== null) === true;
  return (
    <>
      <PageHeader
        title="Nodes"
        actions={
          <Button
            writes
            kind={electable > 0 ? "primary" : undefined}
            onClick={() => setElecting(true)}
          >
            Elect preferred leaders
          </Button>
        }
      />
      {nodes ? <NodesSummary nodes={nodes} electable={electable} /> : !query.error && <Summary />}
      {query.data?.notices.map(({ reason, message }) => (
        <Notice key={message} tone={reason === "unavailable" ? "warn" : "info"}>
          {message}
        </Notice>
      ))}
      <Table
        label="Nodes"
        rows={nodes}
        query={query}
        columns={[...columns, ...(isDenied ? [] : diskColumns), ...(hasRacks ? [rackColumn] : [])]}
        rowKey={(node) => node.node_id}
        href={linkTo}
      />
      {nodes && (
        <div class="columns">
          {!isDenied && <Quorum />}
          <Features />
        </div>
      )}
      {isElecting && <ElectDialog count={electable} onClose={() => setElecting(false)} />}
    </>
  );
}

function NodesSummary({
  nodes,
  electable,
}: {
  readonly nodes: readonly Node[];
  readonly electable: number;
}) {
  const problems = nodes.flatMap(problemsOf);
  const worst = problems.find(({ tone }) => tone === "bad") ?? problems[0];
  const balance =
    electable > 0
      ? `The preferred leader can take over again in ${formatCount(electable, "partition")}.`
      : "";
  if (worst === undefined) {
    const subject = nodes.length === 1 ? "The only node is" : `All ${nodes.length} nodes are`;
    return (
      <Summary tone="ok" detail={balance}>
        {subject} up and in sync.
      </Summary>
    );
  }
  const others = problems
    .filter((each) => each !== worst)
    .slice(0, 3)
    .map(({ text }) => text);
  return (
    <Summary tone={worst.tone} detail={[worst.advice, ...others].join(" ")}>
      {worst.text}
    </Summary>
  );
}

async function elect(): Promise<void> {
  const { elected_count: count, failures } = await mutate("electPreferredLeaders", {}, {});
  const done = `Elected the preferred leader of ${formatCount(count, "partition")}.`;
  if (failures.length === 0) return toast(done);
  throw new Error(`${done} ${formatNumber(failures.length)} failed: ${failures[0]!.message}`);
}

function ElectDialog({ count, onClose }: { readonly count: number; readonly onClose: () => void }) {
  return (
    <FormDialog
      title="Elect preferred leaders"
      action="Elect leaders"
      onSubmit={elect}
      onClose={onClose}
    >
      <p>
        {count === 0
          ? "At the last check, no partition could return to its preferred leader."
          : `This moves the leadership of ${formatCount(count, "partition")} back to the first replica.`}
      </p>
      <p class="dim">
        Only replicas that are in sync take over, so no records are lost. Clients reconnect by
        themselves.
      </p>
    </FormDialog>
  );
}
