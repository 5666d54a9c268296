// Log file names, as in Kafka's `LogFileUtils`: a 20-digit base offset and a suffix.

export const LOG_SUFFIX = ".log";
export const OFFSET_INDEX_SUFFIX = ".index";
export const TIME_INDEX_SUFFIX = ".timeindex";
export const TRANSACTION_INDEX_SUFFIX = ".txnindex";
export const SNAPSHOT_SUFFIX = ".snapshot";
/** Gofka's companion file to a producer snapshot. See producers/snapshot-format.ts. */
export const EARLIER_BATCHES_SUFFIX = ".producers";

/** Marked for deletion. Unlinked after `file.delete.delay.ms`, or at the next startup. */
export const DELETED_SUFFIX = ".deleted";
/** Incomplete compaction output. Safe to delete. */
export const CLEANED_SUFFIX = ".cleaned";
/** Complete compaction output that hasn't yet replaced its source segments. */
export const SWAP_SUFFIX = ".swap";
/** New content of a file that is being replaced atomically. */
export const TEMPORARY_SUFFIX = ".tmp";
/** A partition directory that is being deleted. */
export const DELETED_DIRECTORY_SUFFIX = "-delete";

/** All files of a segment, in deletion order. Once the log file is gone, the rest are orphans. */
export const SEGMENT_SUFFIXES = [
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
] as const;

export function offsetFileName(offset: number, suffix: string): string {
  return String(offset).padStart(20, "0") + suffix;
}

/** Parses the offset from a name such as `00000000000000000042.log`, or returns null. */
export function offsetOfFileName(name: string, suffix: string): number | null {
  if (name.length !== 20 + suffix.length || !name.endsWith(suffix)) return null;
  const digits = name.slice(0, 20);
  if (!/^\d{20}$/.test(digits)) return null;
  const offset = Number(digits);
  return Number.isSafeInteger(offset) ? offset : null;
}

export function parentOf(path: string): string {
  const slash = path.lastIndexOf("/");
  return slash <= 0 ? path.slice(0, slash + 1) : path.slice(0, slash);
}
