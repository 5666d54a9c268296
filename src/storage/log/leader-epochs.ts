// The start offset of each leader epoch, in memory and on disk (Kafka's `LeaderEpochFileCache`,
// KIP-101, KIP-279). Replicas use it to find where their logs diverge. Entries ascend by both epoch
// and start offset.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";
import { decodeCheckpoint, encodeCheckpoint } from "../data-directory/checkpoints.ts";
import { wholeNumber } from "../data-directory/text-file.ts";

export type EpochEntry = { readonly epoch: number; readonly startOffset: number };

/** Returned by `endOffsetFor` for an unknown epoch. */
const UNDEFINED_EPOCH = -1;
const UNDEFINED_EPOCH_OFFSET = -1;

export type EpochEnd = { readonly epoch: number; readonly endOffset: number };

export class LeaderEpochCache {
  private list: EpochEntry[];
  private changes = 0;

  /** Ignores everything from the first entry that isn't ascending. */
  constructor(entries: readonly EpochEntry[] = []) {
    this.list = [];
    for (const { epoch, startOffset } of entries) {
      if (!this.mayFollow(epoch, startOffset)) break;
      this.list.push({ epoch, startOffset });
    }
  }

  get entries(): readonly EpochEntry[] {
    return this.list;
  }

  /** Incremented on every change, so that callers can detect a stale copy. */
  get version(): number {
    return this.changes;
  }

  /** -1 if the cache is empty. */
  get latestEpoch(): number {
    return this.list.at(-1)?.epoch ?? UNDEFINED_EPOCH;
  }

  /**
   * Records that `epoch` starts at `startOffset`, and drops conflicting entries, whose records a
   * later leader has replaced. Does nothing if the epoch already starts at or before that offset.
   */
  assign(epoch: number, startOffset: number): void {
    const latest = this.list.at(-1);
    if (latest !== undefined && latest.epoch === epoch && latest.startOffset <= startOffset) return;
    while (this.list.length > 0 && !this.mayFollow(epoch, startOffset)) this.list.pop();
    this.list.push({ epoch, startOffset });
    this.changes += 1;
  }

  /** Returns the epoch of the record at `offset`, or -1 if it precedes all entries. */
  epochFor(offset: number): number {
    for (let at = this.list.length - 1; at >= 0; at--) {
      const entry = this.list[at]!;
      if (entry.startOffset <= offset) return entry.epoch;
    }
    return UNDEFINED_EPOCH;
  }

  /**
   * Returns the end offset of `epoch`, or of the latest epoch before it (Kafka's
   * `LeaderEpochFileCache.endOffsetFor`). An epoch newer than all known ones is undefined.
   */
  endOffsetFor(epoch: number, logEndOffset: number): EpochEnd {
    const latest = this.list.at(-1);
    if (epoch === UNDEFINED_EPOCH || latest === undefined || epoch > latest.epoch) {
      return { epoch: UNDEFINED_EPOCH, endOffset: UNDEFINED_EPOCH_OFFSET };
    }
    if (epoch === latest.epoch) return { epoch, endOffset: logEndOffset };
    const next = this.list.findIndex((entry) => entry.epoch > epoch);
    const endOffset = this.list[next]!.startOffset;
    const own = this.list[next - 1];
    return { epoch: own?.epoch ?? epoch, endOffset };
  }

  /** Drops the epochs that start at or after `endOffset`. */
  truncateFromEnd(endOffset: number): void {
    const kept = this.list.filter((entry) => entry.startOffset < endOffset);
    if (kept.length !== this.list.length) this.replace(kept);
  }

  /**
   * Drops the epochs that ended before `startOffset`, and moves the current one's start up to it.
   */
  truncateFromStart(startOffset: number): void {
    const first = this.list.findLastIndex((entry) => entry.startOffset <= startOffset);
    if (first < 0 || (first === 0 && this.list[0]!.startOffset === startOffset)) return;
    this.replace([{ epoch: this.list[first]!.epoch, startOffset }, ...this.list.slice(first + 1)]);
  }

  clear(): void {
    if (this.list.length > 0) this.replace([]);
  }

  private replace(entries: EpochEntry[]): void {
    this.list = entries;
    this.changes += 1;
  }

  private mayFollow(epoch: number, startOffset: number): boolean {
    const latest = this.list.at(-1);
    return latest === undefined || (epoch > latest.epoch && startOffset > latest.startOffset);
  }
}

// ------------------------------------------------------------ leader-epoch-checkpoint
//
// A partition's checkpoint (Kafka's `LeaderEpochCheckpointFile`): one line per epoch, with its
// start offset.

export const LEADER_EPOCH_FILE = "leader-epoch-checkpoint";
export const LEADER_EPOCH_BYTES_MAX = 16 * 1024 * 1024;

export function encodeLeaderEpochs(entries: readonly EpochEntry[]): Uint8Array {
  return encodeCheckpoint(entries.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`));
}

/** Also rejects entries that aren't ascending (KAFKA-16541). */
export function decodeLeaderEpochs(bytes: Uint8Array): Outcome<EpochEntry[]> {
  const decoded = decodeCheckpoint(bytes, parseEntry);
  if (!decoded.ok) return decoded;
  for (const [at, entry] of decoded.value.entries()) {
    const before = decoded.value[at - 1];
    if (before === undefined) continue;
    if (entry.epoch <= before.epoch || entry.startOffset <= before.startOffset) {
      return failure(
        "corrupt",
        `leader epoch ${entry.epoch} or its start offset is not above the one before it`,
      );
    }
  }
  return decoded;
}

function parseEntry(line: string): EpochEntry | undefined {
  const [epochText, offsetText, ...rest] = line.split(/\s+/);
  const epoch = wholeNumber(epochText);
  const startOffset = wholeNumber(offsetText);
  if (rest.length > 0 || epoch === null || startOffset === null) return undefined;
  if (epoch < 0 || epoch > 0x7fff_ffff || startOffset < 0) return undefined;
  return { epoch, startOffset };
}
