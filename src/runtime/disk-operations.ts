export type DirectoryEntry = {
  readonly name: string;
  readonly isDirectory: boolean;
  /** 0 for directories. */
  readonly sizeBytes: number;
};

/**
 * Raw file system operations. Files are addressed by path, either absolute or relative to the
 * adapter's root, and the adapter caches descriptors. Nothing is durable until `datasync` (content)
 * and `syncDirectory` (names) have succeeded.
 *
 * EMFILE and EAGAIN mean that the operation had no effect. Writes of records get ENOSPC before the
 * disk is completely full (see disk-reserve.ts).
 */
export type DiskOperations = {
  /** Creates an empty file. Fails with EEXIST if it exists. */
  create: { args: { path: string }; result: null };
  /**
   * Writes the chunks at `position` in an existing file. The write may be short, for example on a
   * full disk. The next write then reports the error.
   */
  write: {
    args: { path: string; position: number; chunks: readonly Uint8Array[] };
    result: { bytesWritten: number };
  };
  /** Returns up to `length` bytes in their own ArrayBuffer, fewer only at the end of the file. */
  read: {
    args: { path: string; position: number; length: number };
    result: Uint8Array<ArrayBuffer>;
  };
  size: { args: { path: string }; result: number };
  /**
   * Makes the file's content durable. Treat the file as damaged after one EIO: the kernel has
   * marked its pages clean, so a retry would falsely succeed. A full disk is also reported as EIO.
   */
  datasync: { args: { path: string }; result: null };
  truncate: { args: { path: string; size: number }; result: null };
  rename: { args: { from: string; to: string }; result: null };
  unlink: { args: { path: string }; result: null };
  /** Sorted by name in UTF-16 code units, so the order is the same on every system. */
  list: { args: { path: string }; result: readonly DirectoryEntry[] };
  /** Also creates missing parents. Succeeds if the directory exists. */
  makeDirectory: { args: { path: string }; result: null };
  /** Fails with ENOTEMPTY unless the directory is empty. */
  removeDirectory: { args: { path: string }; result: null };
  /** Makes file creations, renames and removals in the directory durable. */
  syncDirectory: { args: { path: string }; result: null };
  /** `ownFreeBytes` includes the space reserved for root, if usable. Default: `freeBytes`. */
  space: {
    args: { path: string };
    result: { totalBytes: number; freeBytes: number; ownFreeBytes?: number };
  };
  /**
   * Identifies the OS boot that caches the path's unsynced writes, or null if unknown. While the ID
   * stays the same, those writes survive a process crash.
   */
  bootId: { args: { path: string }; result: string | null };
};

export type DiskOperation = keyof DiskOperations;
export type DiskArgs<K extends DiskOperation> = DiskOperations[K]["args"];
export type DiskResult<K extends DiskOperation> = DiskOperations[K]["result"];
export type DiskRequest = {
  [K in DiskOperation]: { readonly operation: K; readonly args: DiskArgs<K> };
}[DiskOperation];
