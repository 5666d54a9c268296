// What a disk can be asked for: the operations of the Disk port (ports.ts).

export type DirectoryEntry = {
  readonly name: string;
  readonly isDirectory: boolean;
  /** 0 for directories. */
  readonly sizeBytes: number;
};

/**
 * The raw operations of a file system. Files are addressed by path; an adapter keeps its own bounded
 * cache of open descriptors. Nothing is durable before `datasync` (content) and `syncDirectory`
 * (names) have succeeded. Paths are absolute, or relative to whatever root the adapter was given.
 * EMFILE and EAGAIN say that the operation has not happened. Records find no room (ENOSPC) while some is left for
 * the rest: `storage/disk-reserve.ts`.
 */
export type DiskOperations = {
  /** Makes an empty file. EEXIST when it is there. */
  create: { args: { path: string }; result: null };
  /** Writes all chunks at `position`. The result may be short (disk full); then the rest did not
   * happen and the next write will tell why. Never creates a file. */
  write: {
    args: { path: string; position: number; chunks: readonly Uint8Array[] };
    result: { bytesWritten: number };
  };
  /** Up to `length` bytes in an ArrayBuffer of their own; fewer only at the end of the file. */
  read: {
    args: { path: string; position: number; length: number };
    result: Uint8Array<ArrayBuffer>;
  };
  size: { args: { path: string }; result: number };
  /** Makes the file's content durable. After one EIO the file must be taken for damaged: the kernel has
   * marked its pages clean and a second call would lie. That it found no room is told as EIO, too. */
  datasync: { args: { path: string }; result: null };
  truncate: { args: { path: string; size: number }; result: null };
  rename: { args: { from: string; to: string }; result: null };
  unlink: { args: { path: string }; result: null };
  /** Sorted by name (UTF-16 code units), so that the order never depends on the system. */
  list: { args: { path: string }; result: readonly DirectoryEntry[] };
  /** Makes missing parents too; no error when it is there. */
  makeDirectory: { args: { path: string }; result: null };
  /** ENOTEMPTY when it holds anything. */
  removeDirectory: { args: { path: string }; result: null };
  /** Makes creations, renames and removals of the directory's names durable. */
  syncDirectory: { args: { path: string }; result: null };
  /** `ownFreeBytes`: what this process may use, where some is kept for root. Default: `freeBytes`. */
  space: {
    args: { path: string };
    result: { totalBytes: number; freeBytes: number; ownFreeBytes?: number };
  };
  /**
   * Which run of the system holds what was written below this directory and not synced. As long as the answer is the
   * same nothing of that is lost with a process; null: nobody can tell.
   */
  bootId: { args: { path: string }; result: string | null };
};

export type DiskOperation = keyof DiskOperations;
export type DiskArgs<K extends DiskOperation> = DiskOperations[K]["args"];
export type DiskResult<K extends DiskOperation> = DiskOperations[K]["result"];
export type DiskRequest = {
  [K in DiskOperation]: { readonly operation: K; readonly args: DiskArgs<K> };
}[DiskOperation];
