// On every disk some room is left to what a node cannot do without: the metadata log, votes, checkpoints.
// Records do not take it. So a disk that they have filled is one on which topics and records can still be
// deleted, settings changed, and the node started.

import type { DiskResult } from "../runtime/ports.ts";
import { offsetOfFileName } from "./file-names.ts";
import { HISTORY_LOG, NODE_LOGS, partitionOfDirectory } from "./partition-directory.ts";

type Space = DiskResult<"space">;

const RESERVE_BYTES_MAX = 16 * 1024 * 1024;
/** Of a small disk. */
const RESERVE_SHARE = 1 / 20;

export function reserveBytesOf(totalBytes: number): number {
  return Math.min(RESERVE_BYTES_MAX, Math.floor(totalBytes * RESERVE_SHARE));
}

const ROOM_AGAIN_BYTES_MAX = 1024 * 1024 * 1024;
const ROOM_AGAIN_SHARE = 1 / 50;

/** Whether a disk that was full can take more than a few records, so that it won't be full again at once. */
export function hasRoomAgain({ totalBytes, freeBytes, ownFreeBytes = freeBytes }: Space): boolean {
  const needed = Math.min(ROOM_AGAIN_BYTES_MAX, totalBytes * ROOM_AGAIN_SHARE);
  return ownFreeBytes - reserveBytesOf(totalBytes) >= needed;
}

/**
 * Whether it has to find room beside the reserve: segments, with what is derived from them, and new partitions.
 * An empty segment is made in any case, since old ones may be waiting to be deleted behind it.
 */
export function leavesReserve(operation: "write" | "makeDirectory", path: string): boolean {
  const [parent = "", name = ""] = path.split("/").slice(-2);
  const partition = partitionOfDirectory(operation === "write" ? parent : name);
  if (partition === undefined) return false;
  if (partition.topic !== HISTORY_LOG && NODE_LOGS.has(partition.topic)) return false;
  return operation === "makeDirectory" || offsetOfFileName(name.slice(0, 20), "") !== null;
}
