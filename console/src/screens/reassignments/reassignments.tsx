// Reassignments in progress. `?plan=TOPIC` opens the planner for a topic.

import { useState } from "preact/hooks";
import type { Column, ResponseOf } from "../../kit/index.ts";
import {
  Button,
  clusterName,
  ConfirmDialog,
  Empty,
  formatBytes,
  formatCount,
  href,
  mutate,
  Notice,
  useQuery,
  PagedTable,
  PageHeader,
  setParameters,
  Summary,
  Table,
  toast,
  useOptionalParameter,
  usePagedList,
} from "../../kit/index.ts";
import { Gauge } from "../nodes/node-state.tsx";
import type { Move } from "./moves.tsx";
import { addedBy, moveColumns, moveKey } from "./moves.tsx";
import { Planner } from "./planner.tsx";

type Bytes = Pick<Move, "copied_bytes" | "total_bytes">;

function Copied({ label, of }: { readonly label: string; readonly of: Bytes }) {
  if (of.copied_bytes === null || of.total_bytes === null) return <span class="dim">Unknown</span>;
  const percent = of.total_bytes === 0 ? 100 : Math.floor((100 * of.copied_bytes) / of.total_bytes);
  return <Gauge label={label} percent={percent} />;
}

const columns: readonly Column<Move>[] = [
  ...moveColumns,
  {
    title: "Copied",
    width: 110,
    grow: 1,
    sort: "progress",
    cell: (move) => <Copied label={`Copied of ${moveKey(move)}`} of={move} />,
  },
];

export function ReassignmentsScreen() {
  const list = usePagedList("listPartitionMoves", {}, { everyMs: 2_000 });
  const planned = useOptionalParameter("plan");
  const [cancel, setCancel] = useState<Omit<CancelProps, "onClose"> | undefined>(undefined);
  const count = list.data?.partitions_count ?? 0;
  const plan = (): void => setParameters({ plan: "" });
  return (
    <>
      <PageHeader
        title="Reassignments"
        actions={
          <>
            {count > 0 && (
              <Button writes kind="danger" onClick={() => setCancel({ count })}>
                Cancel all
              </Button>
            )}
            <Button kind="primary" onClick={plan}>
              Plan a reassignment
            </Button>
          </>
        }
      />
      {list.data ? <Overall totals={list.data} /> : !list.error && <Summary />}
      {count > 0 && <Stalls moves={list.loadedRows} />}
      <PagedTable
        label="Reassignments"
        list={list}
        columns={columns}
        rowKey={moveKey}
        needs="Describe on the cluster"
        selectionActions={(moves, onDone) => (
          <Button
            writes
            kind="danger"
            onClick={() => setCancel({ count: moves.length, moves, onDone })}
          >
            Cancel selected
          </Button>
        )}
        empty={
          <Empty
            title="Nothing is being reassigned"
            action={<Button onClick={plan}>Choose topics</Button>}
          >
            Spread a topic over new nodes, take it off a node, or change its number of replicas. You
            see the plan before anything moves.
          </Empty>
        }
      />
      {planned !== null && (
        <Planner topics={planned} onClose={() => setParameters({ plan: null })} />
      )}
      {cancel && <CancelDialog {...cancel} onClose={() => setCancel(undefined)} />}
    </>
  );
}

function Overall({ totals }: { readonly totals: ResponseOf<"listPartitionMoves"> }) {
  const { partitions_count: count, copied_bytes: copied, total_bytes: total } = totals;
  if (count === 0) return <Summary tone="ok">No partitions are moving.</Summary>;
  const moving = `${formatCount(count, "partition is", "partitions are")} moving`;
  if (copied === null || total === null) {
    return (
      <Summary
        tone="warn"
        detail="Progress is unknown for a partition whose old nodes don't report its size."
      >
        {moving}.
      </Summary>
    );
  }
  const detail = (
    <>
      <p>
        {formatBytes(copied)} of {formatBytes(total)} copied. A partition leaves this list when its
        new replicas are in sync.
      </p>
      <Copied label="Copied overall" of={totals} />
    </>
  );
  return (
    <Summary detail={detail}>
      {moving}, with {formatBytes(total - copied)} left to copy.
    </Summary>
  );
}

/** A move to a node that is down never ends, and the cluster reports no error for it. */
function Stalls({ moves }: { readonly moves: readonly Move[] }) {
  const { data } = useQuery("listNodeSummaries", {});
  const targets = new Set(moves.flatMap(addedBy));
  const down = data?.data.filter((node) => node.is_fenced && targets.has(node.node_id)) ?? [];
  return (
    <>
      {down.map(({ node_id: id }) => (
        <Notice key={id} tone="warn">
          <a href={href(["nodes", id])}>Node {id}</a> is down or fenced, so the moves to it can't
          finish. Start it, or cancel them.
        </Notice>
      ))}
    </>
  );
}

type CancelProps = {
  readonly count: number;
  /** Default: all. */
  readonly moves?: readonly Move[];
  readonly onDone?: () => void;
  readonly onClose: () => void;
};

function CancelDialog({ count, moves, onDone, onClose }: CancelProps) {
  const submit = async (): Promise<void> => {
    const data = moves?.map(({ topic_name, partition_id }) => ({ topic_name, partition_id }));
    const done = await mutate("cancelReassignments", {}, data ? { data } : {});
    toast(`Canceled ${formatCount(done.partitions_count, "reassignment")}.`);
    onDone?.();
  };
  return (
    <ConfirmDialog
      title="Cancel reassignments"
      action="Cancel reassignments"
      name={clusterName.value}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>
        This returns {formatCount(count, "partition")} to the old nodes, and deletes the copies on
        the new ones. Partitions that have finished moving stay where they are.
      </p>
      {moves && (
        <Table
          label="Reassignments to cancel"
          prefix="cancel_"
          rows={moves}
          columns={moveColumns}
          rowKey={moveKey}
          maxRows={6}
        />
      )}
    </ConfirmDialog>
  );
}
