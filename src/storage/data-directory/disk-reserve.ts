// Reserves space on every disk for the metadata log, votes and checkpoints. Records can't use the
// reserve, so a node with a full disk can still start, change settings, and delete topics and
// records.

import type { DiskResult } from "../../runtime/ports.ts";
import { offsetOfFileName } from "../file-names.ts";
import { HISTORY_LOG, NODE_LOGS, partitionOfDirectory } from "./partition-directory.ts";

type Space = DiskResult<"space">;

const RESERVE_BYTES_MAX = 16 * 1024 * 1024;
/** Caps the reserve on small disks. */
const RESERVE_SHARE = 1 / 20;

export function reserveBytesOf(totalBytes: number): number {
  return Math.min(RESERVE_BYTES_MAX, Math.floor(totalBytes * RESERVE_SHARE));
}

const ROOM_AGAIN_BYTES_MAX = 1024 * 1024 * 1024;
const ROOM_AGAIN_SHARE = 1 / 50;

/** Whether a full disk has enough free space again that it won't fill up right away. */
export function hasRoomAgain({ totalBytes, freeBytes, ownFreeBytes = freeBytes }: Space): boolean {
  const needed = Math.min(ROOM_AGAIN_BYTES_MAX, totalBytes * ROOM_AGAIN_SHARE);
  return ownFreeBytes - reserveBytesOf(totalBytes) >= needed;
}

/**
 * Whether an operation must leave the reserve untouched. That applies to new partitions, segments
 * and their derived files. Creating an empty segment is always allowed, because deleting old
 * segments may require a roll.
 */
export function leavesReserve(operation: "write" | "makeDirectory", path: string): boolean {
  const [parent = "", name = ""] = path.split("/").slice(-2);
  const partition = partitionOfDirectory(operation === "write" ? parent : name);
  if (partition === undefined) return false;
  if (partition.topic !== HISTORY_LOG && NODE_LOGS.has(partition.topic)) return false;
  return operation === "makeDirectory" || offsetOfFileName(name.slice(0, 20), "") !== null;
}
