// Converts between encoded batches of the metadata log and the form that the Raft core uses, and
// caches recently appended batches. Batches from peers are verified by their checksums.

import { leaderChangeBatch, votersBatch, votersIn } from "../../metadata/control-records.ts";
import {
  baseOffsetOf,
  batchSizeAt,
  buildBatch,
  hasExactNumbers,
  isCrcRight,
  leaderEpochOf,
  nextOffsetOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import { WireError } from "../../../protocol/src/kafka/wire.ts";
import type { RaftBatch } from "./core/messages.ts";
import type { RaftEffect, RaftState } from "./core/state.ts";
import { votersOf } from "./core/state.ts";

/** Parses `bytes` into batches. Returns undefined unless they're all complete and valid. */
export function batchesFrom(bytes: Uint8Array): readonly RaftBatch[] | undefined {
  const batches: RaftBatch[] = [];
  for (let at = 0; at < bytes.length;) {
    const size = batchSizeAt(bytes, at);
    if (size <= 0 || !hasExactNumbers(bytes, at) || !isCrcRight(bytes, at)) return undefined;
    try {
      batches.push(batchFrom(bytes.subarray(at, at + size)));
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      return undefined;
    }
    at += size;
  }
  return batches;
}

/** Parses a batch that is known to be valid. */
export function batchFrom(bytes: Uint8Array): RaftBatch {
  return {
    baseOffset: baseOffsetOf(bytes),
    nextOffset: nextOffsetOf(bytes),
    epoch: leaderEpochOf(bytes),
    bytes,
    voters: votersIn(bytes, 0),
  };
}

export type OwnAppend = Extract<
  RaftEffect,
  { effect: "appendLeaderChange" | "appendVoters" | "appendProposal" }
>;

/** Builds a batch that the leader appends. `records` are used only for a proposal. */
export function builtBatch(
  effect: OwnAppend,
  raft: RaftState,
  records: readonly Uint8Array[],
  timestampMs: number,
): RaftBatch {
  const { at: baseOffset, epoch } = effect;
  const place = { baseOffset, epoch, timestampMs };
  if (effect.effect === "appendVoters") return batchFrom(votersBatch(place, effect.voters));
  if (effect.effect === "appendLeaderChange") {
    const voters = votersOf(raft).map(({ nodeId }) => nodeId);
    return batchFrom(leaderChangeBatch(place, raft.nodeId, voters, effect.granting));
  }
  const drafts = records.map((value) => ({ value, timestampMs }));
  return batchFrom(buildBatch(drafts, { baseOffset, leaderEpoch: epoch }));
}

/** The latest batches, without gaps: all that aren't written yet, and some that are. */
export class RecentBatches {
  readonly #bytesMax: number;
  #batches: RaftBatch[] = [];
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Batches past `writtenEnd` exist only in memory, so they're never evicted. */
  append(batch: RaftBatch, writtenEnd: number): void {
    this.#batches.push(batch);
    this.#bytes += batch.bytes.length;
    let drop = 0;
    while (this.#bytes > this.#bytesMax && this.#batches[drop]!.nextOffset <= writtenEnd) {
      this.#bytes -= this.#batches[drop]!.bytes.length;
      drop += 1;
      if (drop === this.#batches.length) break;
    }
    if (drop > 0) this.#batches.splice(0, drop);
  }

  truncate(end: number): void {
    this.#batches = this.#batches.filter(({ nextOffset }) => nextOffset <= end);
    this.#bytes = this.#batches.reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  /**
   * Returns batches from `offset`, at least one and up to `bytesMax`. Undefined if `offset` isn't
   * cached.
   */
  from(offset: number, bytesMax: number): readonly RaftBatch[] | undefined {
    const first = this.#batches.findIndex(({ baseOffset }) => baseOffset === offset);
    if (first < 0) return undefined;
    const found: RaftBatch[] = [];
    let bytes = 0;
    for (const batch of this.#batches.slice(first)) {
      bytes += batch.bytes.length;
      if (found.length > 0 && bytes > bytesMax) break;
      found.push(batch);
    }
    return found;
  }
}
