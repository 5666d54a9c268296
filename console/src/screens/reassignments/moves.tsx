// The columns that describe a partition's move, in a plan and in progress.

import type { Column, ResponseOf } from "../../kit/index.ts";
import { formatBytes, Name } from "../../kit/index.ts";

export type Move = ResponseOf<"listPartitionMoves">["data"][number];

export const moveKey = (move: Move): string => `${move.topic_name}-${move.partition_id}`;

export const addedBy = (move: Move): number[] =>
  move.replicas.filter((id) => !move.old_replicas.includes(id));

/** Emphasizes the nodes that get a new replica. */
function Targets({ move }: { readonly move: Move }) {
  const added = addedBy(move);
  return (
    <>
      {move.replicas.map((id, at) => [
        at > 0 && ", ",
        added.includes(id) ? <strong>{id}</strong> : <span class="dim">{id}</span>,
      ])}
    </>
  );
}

export const moveColumns: readonly Column<Move>[] = [
  { title: "Partition", width: 112, grow: 2, cell: (move) => <Name>{moveKey(move)}</Name> },
  {
    title: "From nodes",
    width: 96,
    isOptional: true,
    cell: (move) => <span class="dim">{move.old_replicas.join(", ")}</span>,
  },
  { title: "To nodes", width: 88, cell: (move) => <Targets move={move} /> },
  {
    title: "To copy",
    isNumber: true,
    isOptional: true,
    cell: (move) =>
      addedBy(move).length === 0 && move.replicas.length === move.old_replicas.length ? (
        <span class="dim">Order only</span>
      ) : (
        formatBytes(move.total_bytes)
      ),
  },
];
