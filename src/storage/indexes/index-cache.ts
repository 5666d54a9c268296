// LRU cache for the indexes of inactive segments. All logs on a worker share one cache per kind of
// index, so that one limit bounds their memory.

import type { SegmentIndexes } from "../log/segment.ts";

type Sized = SegmentIndexes | { readonly memoryBytes: number };

export const INDEX_CACHE_BYTES_DEFAULT = 16 * 1024 * 1024;

export class IndexCache<Index extends Sized = SegmentIndexes> {
  readonly bytesMax: number;
  private readonly byPath = new Map<string, Index>();
  private bytes = 0;

  constructor(bytesMax = INDEX_CACHE_BYTES_DEFAULT) {
    this.bytesMax = bytesMax;
  }

  get bytesUsed(): number {
    return this.bytes;
  }

  /** `path` is the segment's log file. */
  get(path: string): Index | undefined {
    const found = this.byPath.get(path);
    if (found === undefined) return undefined;
    // A Map keeps insertion order, so reinserting marks the entry as most recently used.
    this.byPath.delete(path);
    this.byPath.set(path, found);
    return found;
  }

  put(path: string, indexes: Index): void {
    this.drop(path);
    this.byPath.set(path, indexes);
    this.bytes += bytesOfIndexes(indexes);
    for (const oldest of this.byPath.keys()) {
      if (this.bytes <= this.bytesMax || this.byPath.size === 1) return;
      this.drop(oldest);
    }
  }

  drop(path: string): void {
    const found = this.byPath.get(path);
    if (found === undefined) return;
    this.byPath.delete(path);
    this.bytes -= bytesOfIndexes(found);
  }
}

function bytesOfIndexes(indexes: Sized): number {
  if ("memoryBytes" in indexes) return indexes.memoryBytes;
  return indexes.offsets.memoryBytes + indexes.times.memoryBytes;
}
