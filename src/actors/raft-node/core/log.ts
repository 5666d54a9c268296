// Raft's view of a log: its start, its end, and each entry's epoch. The entries are stored
// elsewhere. This view includes entries that are still queued for writing.

import { assert } from "../../../../protocol/src/base/assert.ts";
import type { EpochEntry } from "../../../storage/log/leader-epochs.ts";
import { LeaderEpochCache } from "../../../storage/log/leader-epochs.ts";

/** A position in a log: an offset, and the epoch of the entry before it. */
export type LogPlace = { readonly offset: number; readonly epoch: number };

/** The epoch before the log's start if no snapshot ends there. */
export const UNKNOWN_EPOCH = -1;

export class RaftLog {
  #start: LogPlace;
  #end: number;
  readonly #epochs: LeaderEpochCache;

  constructor(start: LogPlace, end: number, epochs: readonly EpochEntry[]) {
    this.#start = start;
    this.#end = end;
    this.#epochs = new LeaderEpochCache(epochs);
  }

  /** Earlier entries are in a snapshot, or never existed. */
  get start(): LogPlace {
    return this.#start;
  }

  get end(): number {
    return this.#end;
  }

  /** The epoch of the last entry, or 0 if there has never been one. */
  get lastEpoch(): number {
    if (this.#end === this.#start.offset) return Math.max(0, this.#start.epoch);
    return this.#epochs.latestEpoch;
  }

  /** The epoch of the entry before `offset`, or undefined if it's unknown. */
  epochBefore(offset: number): number | undefined {
    const { offset: start, epoch } = this.#start;
    if (offset === start) return epoch === UNKNOWN_EPOCH ? undefined : epoch;
    return offset < start || offset > this.#end ? undefined : this.#epochs.epochFor(offset - 1);
  }

  /** Whether this log matches another up to this position (Raft 5.3, log matching). */
  has({ offset, epoch }: LogPlace): boolean {
    return this.epochBefore(offset) === epoch;
  }

  append(baseOffset: number, nextOffset: number, epoch: number): void {
    assert(baseOffset === this.#end && nextOffset > baseOffset, "entries are contiguous");
    assert(epoch >= this.lastEpoch, "epochs never decrease along a log");
    this.#epochs.assign(epoch, baseOffset);
    this.#end = nextOffset;
  }

  truncateTo(offset: number): void {
    assert(offset >= this.#start.offset, "entries in a snapshot are never truncated");
    this.#end = Math.min(this.#end, offset);
    this.#epochs.truncateFromEnd(this.#end);
  }

  /** Discards all entries. The log continues after a snapshot. */
  resetTo(place: LogPlace): void {
    this.#start = place;
    this.#end = place.offset;
    this.#epochs.clear();
  }

  /** Discards the entries before `place`. */
  trimTo(place: LogPlace): void {
    if (place.offset <= this.#start.offset || place.offset > this.#end) return;
    this.#start = place;
    this.#epochs.truncateFromStart(place.offset);
    if (place.offset === this.#end) this.#epochs.clear();
  }

  /**
   * Finds the last position, at or before the given one, where the two logs could match: its epoch
   * is no higher than the given one. Skips whole epochs at a time. Returns undefined if that is
   * before the log's start.
   */
  agreement({ offset, epoch }: LogPlace): LogPlace | undefined {
    let at = Math.min(offset, this.#end);
    while (at > this.#start.offset) {
      const epochHere = this.#epochs.epochFor(at - 1);
      if (epochHere <= epoch) return { offset: at, epoch: epochHere };
      const entry = this.#epochs.entries.findLast((each) => each.epoch === epochHere);
      at = Math.max(this.#start.offset, Math.min(at - 1, entry?.startOffset ?? 0));
    }
    return at === this.#start.offset && this.#start.epoch <= epoch ? this.#start : undefined;
  }
}
