// The history's files: compressed record batches, in segments of about 1 MiB. The oldest segment is
// deleted when the total gets too large. Files aren't synced, so a power failure can lose the
// newest events.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import {
  batchSizeAt,
  BatchBuilder,
  isCrcRight,
  maxTimestampOf,
  nextOffsetOf,
  recordsOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../runtime/routine.ts";
import { borrowing, disk, tryDisk } from "../../runtime/routine.ts";
import { writeAll } from "../../storage/disk-steps.ts";
import { LOG_SUFFIX, offsetFileName, offsetOfFileName } from "../../storage/file-names.ts";

export type HistoryBounds = { readonly bytesMax: number; readonly segmentBytesMax: number };
export const historyBounds: HistoryBounds = {
  bytesMax: 64 * 1024 * 1024,
  segmentBytesMax: 1024 * 1024,
};
/** Limit on a batch's decompressed size. Real batches are far smaller. */
export const INFLATED_MAX = 16 * 1024 * 1024;

export type StoredEvent = {
  readonly what: string;
  readonly atMs: number;
  readonly offset?: number;
};

export type Segment = {
  readonly path: string;
  bytes: number;
  /** Times of the first and the newest event, once known. They let a search skip reading the file. */
  firstMs?: number;
  newestMs?: number;
};
/** First record of each segment: the last metadata log offset that earlier segments cover. */
type Mark = { readonly what: "segment"; readonly offset: number };

const utf8 = new TextDecoder();

export class HistoryFile {
  readonly #directory: string;
  readonly #bounds: HistoryBounds;
  readonly #hasOffsets: boolean;
  /** Oldest first. Undefined until the directory has been read. */
  #segments: Segment[] | undefined;
  #nextOffset = 0;
  /** The highest metadata log offset ever written, now and at startup. */
  #followed = -1;
  #followedBefore = -1;

  /** Without `hasOffsets`, opening doesn't search the files for a metadata log offset. */
  constructor(directory: string, bounds: HistoryBounds, { hasOffsets = true } = {}) {
    this.#hasOffsets = hasOffsets;
    this.#directory = directory;
    this.#bounds = bounds;
  }

  get isOpen(): boolean {
    return this.#segments !== undefined;
  }

  get segments(): readonly Segment[] {
    return this.#segments ?? [];
  }

  /** Returns true if the event is already stored. A node replays its metadata log at startup. */
  has({ offset = Infinity }: StoredEvent): boolean {
    return offset <= this.#followedBefore;
  }

  /** Finds the existing segments. Raises a fault if the directory is unusable. */
  *open(): Routine<void> {
    if (this.#segments !== undefined) return;
    const directory = this.#directory;
    yield* disk("makeDirectory", { path: directory });
    const entries = yield* disk("list", { path: directory });
    const segments = entries
      .filter(({ name }) => offsetOfFileName(name, LOG_SUFFIX) !== null)
      .map(({ name, sizeBytes: bytes }) => ({ path: `${directory}/${name}`, bytes }));
    const last = segments.at(-1)?.path.slice(directory.length + 1) ?? "";
    this.#nextOffset = offsetOfFileName(last, LOG_SUFFIX) ?? 0;
    // The last segment may be empty.
    for (const segment of segments.toReversed()) {
      yield* this.#recover(segment);
      if (this.#followed >= 0 || !this.#hasOffsets) break;
    }
    this.#followedBefore = this.#followed;
    this.#segments = segments;
  }

  /** Truncates a torn write, and finds the segment's last metadata log offset. */
  *#recover(segment: Segment): Routine<void> {
    const { path } = segment;
    const length = Math.min(segment.bytes, 2 * this.#bounds.segmentBytesMax);
    const read = yield* disk("read", { path, position: 0, length });
    yield* borrowing(read, (bytes) => this.#recoverFrom(bytes, segment));
  }

  *#recoverFrom(bytes: Uint8Array, segment: Segment): Routine<void> {
    const { path } = segment;
    const starts: number[] = [];
    let end = 0;
    for (let size = batchSizeAt(bytes, 0); size > 0; size = batchSizeAt(bytes, end)) {
      if (end + size > bytes.length || !isCrcRight(bytes.subarray(end, end + size))) break;
      starts.push(end);
      this.#nextOffset = Math.max(this.#nextOffset, nextOffsetOf(bytes, end));
      end += size;
    }
    if (end < segment.bytes) {
      yield* disk("truncate", { path, size: end });
      segment.bytes = end;
    }
    if (!this.#hasOffsets) return;
    for (const at of starts.toReversed()) {
      for (const { value } of recordsOf(bytes, at, INFLATED_MAX)) {
        const { offset = -1 } = eventIn(value) ?? {};
        this.#followed = Math.max(this.#followed, offset);
      }
      if (this.#followed >= 0) break;
    }
  }

  /** `texts` holds the events as JSON. Events should be roughly in time order. */
  *append(events: readonly StoredEvent[], texts: readonly string[]): Routine<Outcome<null>> {
    const segment = yield* this.#segmentFor();
    if (!segment.ok) return segment;
    const { path, bytes: position } = segment.value;
    const builder = new BatchBuilder({ compression: "zstd", baseOffset: this.#nextOffset });
    if (position === 0) {
      const mark: Mark = { what: "segment", offset: this.#followed };
      builder.write(null, JSON.stringify(mark), undefined, events[0]!.atMs);
    }
    events.forEach(({ atMs }, at) => builder.write(null, texts[at]!, undefined, atMs));
    const batch = builder.build();
    const written = yield* writeAll(path, position, [batch]);
    if (!written.ok) {
      yield* tryDisk("truncate", { path, size: position });
      return written;
    }
    segment.value.bytes += batch.length;
    if (segment.value.newestMs !== undefined) {
      segment.value.newestMs = Math.max(segment.value.newestMs, Number(maxTimestampOf(batch, 0)));
    }
    this.#nextOffset += builder.recordCount;
    for (const { offset = -1 } of events) this.#followed = Math.max(this.#followed, offset);
    return success(null);
  }

  /** Returns the last segment, or creates one if that is full, deleting old ones to make room. */
  *#segmentFor(): Routine<Outcome<Segment>> {
    const segments = this.#segments!;
    const { bytesMax, segmentBytesMax } = this.#bounds;
    const last = segments.at(-1);
    if (last !== undefined && last.bytes < segmentBytesMax) return success(last);
    let total = segments.reduce((sum, { bytes }) => sum + bytes, 0);
    // The last batch can overshoot the segment size.
    while (segments.length > 0 && total + 2 * segmentBytesMax > bytesMax) {
      const gone = yield* tryDisk("unlink", { path: segments[0]!.path });
      if (!gone.ok && gone.fault !== "ENOENT") return gone;
      total -= segments.shift()!.bytes;
    }
    const path = `${this.#directory}/${offsetFileName(this.#nextOffset, LOG_SUFFIX)}`;
    const created = yield* tryDisk("create", { path });
    if (!created.ok) return created;
    const segment = { path, bytes: 0, newestMs: 0 };
    segments.push(segment);
    return success(segment);
  }
}

/** Returns undefined if the record isn't valid JSON. */
export function eventIn(value: Uint8Array | null): StoredEvent | undefined {
  if (value === null) return undefined;
  try {
    return JSON.parse(utf8.decode(value)) as StoredEvent;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
