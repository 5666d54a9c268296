// The parts that the views of the past share.

import type { ComponentChildren } from "preact";
import type { HistoryCoverage, PastPartition } from "../api/operations.ts";
import type { QueryOptions } from "../api/queries.ts";
import type { Column } from "../kit/index.ts";
import {
  asSentence,
  Button,
  Empty,
  formatAgo,
  formatTime,
  PageHeader,
  setMoment,
  Tag,
  Time,
  visibleText,
} from "../kit/index.ts";

/** The past rarely changes. The previous moment stays on the page while the next one loads. */
export const pastQuery: QueryOptions = { everyMs: 60_000, keepsPrevious: true };

export function PastHeader({
  title,
  atMs,
}: {
  readonly title: ComponentChildren;
  readonly atMs: number;
}) {
  return (
    <PageHeader
      title={title}
      actions={
        <span class="hide-small">
          <Button onClick={() => setMoment(null)}>Return to the present</Button>
        </span>
      }
    >
      <span class="dim">
        as it was at{" "}
        <b>
          <Time ms={atMs} />
        </b>
        , {formatAgo(atMs)}
      </span>
    </PageHeader>
  );
}

type GapProps = {
  readonly what: string;
  readonly coverage: HistoryCoverage;
  readonly atMs: number;
};

/** Says why a part of the past is unknown, and from when on it's recorded. */
export function Gap({ what, coverage: { gap, since_ms: sinceMs }, atMs }: GapProps) {
  const isLater = sinceMs !== null && sinceMs > atMs;
  const action = isLater && (
    <Button onClick={() => setMoment(sinceMs)}>Go to {formatTime(sinceMs)}</Button>
  );
  return (
    <div class="panel">
      <Empty icon="clock" title={`The ${what} at this moment aren't known`} action={action}>
        {gap}{" "}
        {isLater && (
          <>
            The history starts at <Time ms={sinceMs} />.
          </>
        )}
      </Empty>
    </div>
  );
}

type Origin = Pick<PastPartition, "since_ms" | "because">;

/** Columns for the change that led to a row's state. */
export function originColumns<Row extends Origin>(title: string): readonly Column<Row>[] {
  return [
    {
      title,
      width: 170,
      isOptional: true,
      cell: ({ since_ms }) => (
        <span class="dim">
          <Time ms={since_ms} />
        </span>
      ),
    },
    {
      title: "Cause",
      width: 200,
      grow: 3,
      isOptional: true,
      cell: ({ because }) =>
        because && (
          <span class="dim" title={because}>
            {visibleText(asSentence(because))}
          </span>
        ),
    },
  ];
}

export const isLacking = ({ replicas, in_sync_replicas }: PastPartition): boolean =>
  in_sync_replicas.length < replicas.length;

function InSync({ partition }: { readonly partition: PastPartition }) {
  const { replicas, in_sync_replicas: inSync } = partition;
  const missing = replicas.filter((id) => !inSync.includes(id));
  return (
    <>
      {replicas.filter((id) => inSync.includes(id)).join(", ")}{" "}
      {missing.length > 0 && <Tag tone="warn">without {missing.join(", ")}</Tag>}
    </>
  );
}

export const partitionColumns: readonly Column<PastPartition>[] = [
  {
    title: "Partition",
    isNumber: true,
    width: 88,
    sort: (each) => each.partition_id,
    cell: (each) => each.partition_id,
  },
  {
    title: "Leader",
    width: 104,
    sort: (each) => each.leader_id,
    cell: ({ leader_id: id }) => (id === null ? <Tag tone="bad">none</Tag> : `node ${id}`),
  },
  { title: "In sync", width: 130, grow: 1, cell: (partition) => <InSync partition={partition} /> },
  {
    title: "Replicas",
    width: 100,
    grow: 1,
    isOptional: true,
    cell: (each) => each.replicas.join(", "),
  },
];
