// The columns that describe a partition's move, in a plan and in progress.

import type { Column, ResponseOf } from "../../kit/index.ts";
import { formatBytes, Name } from "../../kit/index.ts";

export type Move = ResponseOf<"listPartitionMoves">["data"][number];

export const moveKey = (move: Move): string => `${move.topic_name}-${move.partition_id}`;

export const moveColumns: readonly Column<Move>[] = [
  { title: "Partition", width: 130, grow: 2, cell: (move) => <Name>{moveKey(move)}</Name> },
  {
    title: "From nodes",
    width: 96,
    isOptional: true,
    cell: (move) => <span class="dim">{move.old_replicas.join(", ")}</span>,
  },
  { title: "To nodes", width: 88, cell: (move) => move.replicas.join(", ") },
  {
    title: "To copy",
    isNumber: true,
    isOptional: true,
    cell: (move) => formatBytes(move.total_bytes),
  },
];
