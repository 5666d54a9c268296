// A minimal replica that implements src/actors/partition/messages.ts: a list of batches, compared
// and truncated by leader epoch (KIP-101, KIP-279).

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ArgsOf } from "../../../src/runtime/actor.ts";
import {
  batchSizeOf,
  leaderEpochOf,
  baseOffsetOf,
  lengthOverhead,
  nextOffsetOf,
  recordsAt,
  stampBaseOffset,
  stampLeaderEpoch,
  writeInt32,
} from "../../../protocol/src/kafka/record-batch.ts";
import {
  batchLengthAt,
  lastOffsetDeltaAt,
} from "../../../protocol/src/kafka/record-batch/header.ts";
import { noBytes, unpooled } from "../../../src/base/lease.ts";
import type {
  FollowerReply,
  PartitionProtocol,
  ReplicaFetchReply,
} from "../../../src/actors/partition/messages.ts";

type Args<K extends keyof PartitionProtocol> = ArgsOf<PartitionProtocol, K>;
export type ModelBatch = {
  readonly base: number;
  readonly end: number;
  readonly epoch: number;
  readonly bytes: Uint8Array;
  /** Batches with the same id are identical. */
  readonly id: string;
};
export type ModelRole = {
  readonly leads: boolean;
  readonly leaderId: number;
  readonly leaderEpoch: number;
};

/**
 * Builds only a header, because records aren't read here. `tag` distinguishes batches with the same
 * epoch and offset.
 */
export function batchOf(
  base: number,
  count: number,
  epoch: number,
  size: number,
  tag = 0,
): ModelBatch {
  const bytes = new Uint8Array(recordsAt + size).fill(tag);
  writeInt32(bytes, batchLengthAt, bytes.length - lengthOverhead);
  writeInt32(bytes, lastOffsetDeltaAt, count - 1);
  stampBaseOffset(bytes, 0, base);
  stampLeaderEpoch(bytes, 0, epoch);
  return batchFrom(bytes);
}

function batchFrom(bytes: Uint8Array): ModelBatch {
  const [base, end, epoch] = [baseOffsetOf(bytes), nextOffsetOf(bytes), leaderEpochOf(bytes)];
  const id = `${base}-${end} of epoch ${epoch}, tag ${bytes[recordsAt - 1]}, ${bytes.length} bytes`;
  return { base, end, epoch, bytes, id };
}

export function batchesIn(bytes: Uint8Array): ModelBatch[] {
  const batches: ModelBatch[] = [];
  for (let at = 0; at < bytes.length; at += batchSizeOf(bytes, at)) {
    batches.push(batchFrom(bytes.slice(at, at + batchSizeOf(bytes, at))));
  }
  return batches;
}

export class ModelPartition {
  batches: ModelBatch[] = [];
  startOffset = 0;
  /** The end offset while the log has no batches. */
  emptyEnd = 0;
  highWatermark = 0;
  role: ModelRole = { leads: false, leaderId: -1, leaderEpoch: -1 };
  watchers = new Set<string>();
  /** Number of reads for followers. */
  reads = 0;
  /** Number of rejected appends. Stays 0 without faults. */
  refused = 0;

  get endOffset(): number {
    return this.batches.at(-1)?.end ?? this.emptyEnd;
  }

  get lastEpoch(): number {
    return this.batches.at(-1)?.epoch ?? -1;
  }

  append(count: number, size: number, tag: number): void {
    this.batches.push(batchOf(this.endOffset, count, this.role.leaderEpoch, size, tag));
  }

  /** Moves the log start, as retention or DeleteRecords would. */
  startAt(offset: number): void {
    this.emptyEnd = Math.max(this.endOffset, offset);
    this.startOffset = Math.max(this.startOffset, offset);
    this.batches = this.batches.filter(({ end }) => end > this.startOffset);
  }

  /** Removes whole batches, as a real log does. */
  truncateTo(offset: number): void {
    const first = this.batches.find(({ end }) => end > offset);
    this.emptyEnd = first?.base ?? Math.min(this.endOffset, Math.max(offset, 0));
    this.batches = this.batches.filter(({ end }) => end <= offset);
    this.startOffset = Math.min(this.startOffset, this.endOffset);
  }

  /** Mirrors Kafka's `LeaderEpochFileCache.endOffsetFor`. */
  endOffsetFor(epoch: number): { epoch: number; endOffset: number } {
    const later = this.batches.find((batch) => batch.epoch > epoch);
    const known = this.batches.filter((batch) => batch.epoch <= epoch).at(-1);
    return { epoch: known?.epoch ?? epoch, endOffset: later?.base ?? this.endOffset };
  }

  #epochError(leaderEpoch: number): ErrorCode {
    if (leaderEpoch < this.role.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
    return leaderEpoch > this.role.leaderEpoch ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NONE;
  }

  // ------------------------------------------------------------ as a leader

  replicaFetch({
    leaderEpoch,
    offset,
    lastEpoch,
    maxBytes,
  }: Args<"replicaFetch">): ReplicaFetchReply {
    this.reads += 1;
    const { startOffset: logStartOffset, endOffset: logEndOffset, highWatermark } = this;
    const ends = { highWatermark, logStartOffset, logEndOffset };
    const answer = {
      errorCode: ErrorCode.NONE,
      records: noBytes,
      divergingEpoch: null,
      ...ends,
    };
    const errorCode = this.role.leads
      ? this.#epochError(leaderEpoch)
      : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (errorCode !== ErrorCode.NONE) return { ...answer, errorCode };
    if (lastEpoch >= 0 && offset >= logStartOffset) {
      const ours = this.endOffsetFor(lastEpoch);
      if (ours.epoch < lastEpoch || ours.endOffset < offset)
        return { ...answer, divergingEpoch: ours };
    }
    if (offset < logStartOffset || offset > logEndOffset) {
      return { ...answer, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE };
    }
    const wanted = this.batches.filter(({ end }) => end > offset);
    let bytes = 0;
    const read = wanted.filter(
      ({ bytes: { length } }, at) => (bytes += length) <= maxBytes || at === 0,
    );
    return {
      ...answer,
      records: unpooled(Buffer.concat(read.map((batch) => batch.bytes)).subarray()),
    };
  }

  // ------------------------------------------------------------ as a follower

  /** A replica that isn't a follower in that epoch doesn't report its position. */
  #position(errorCode: ErrorCode): FollowerReply {
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE) {
      return { errorCode, endOffset: -1, lastEpoch: -1, logStartOffset: -1 };
    }
    const { endOffset, lastEpoch, startOffset: logStartOffset } = this;
    return { errorCode, endOffset, lastEpoch, logStartOffset };
  }

  replicate(args: Args<"replicate">): FollowerReply {
    const epochError = this.role.leads
      ? ErrorCode.NOT_LEADER_OR_FOLLOWER
      : this.#epochError(args.leaderEpoch);
    const isNext = args.from === this.endOffset;
    const errorCode =
      epochError === ErrorCode.NONE && !isNext ? ErrorCode.OFFSET_OUT_OF_RANGE : epochError;
    if (errorCode !== ErrorCode.NONE) {
      this.refused += 1;
      return this.#position(errorCode);
    }
    this.batches.push(...batchesIn(args.batches));
    this.leaderAt(args);
    return this.#position(ErrorCode.NONE);
  }

  leaderAt(args: Args<"leaderAt">): void {
    if (this.role.leads || this.#epochError(args.leaderEpoch) !== ErrorCode.NONE) return;
    this.highWatermark = Math.min(args.highWatermark, this.endOffset);
    if (args.logStartOffset > this.startOffset && args.logStartOffset <= this.endOffset) {
      this.startAt(args.logStartOffset);
    }
  }

  truncate({ leaderEpoch, divergingEpoch, startAt }: Args<"truncate">): FollowerReply {
    const errorCode = this.role.leads
      ? ErrorCode.NOT_LEADER_OR_FOLLOWER
      : this.#epochError(leaderEpoch);
    if (errorCode !== ErrorCode.NONE) return this.#position(errorCode);
    if (startAt !== null) {
      this.batches = [];
      this.startOffset = startAt;
      this.emptyEnd = startAt;
    } else if (divergingEpoch !== null) {
      const ours = this.endOffsetFor(divergingEpoch.epoch);
      const isShared = ours.epoch === divergingEpoch.epoch;
      this.truncateTo(
        isShared ? Math.min(ours.endOffset, divergingEpoch.endOffset) : ours.endOffset,
      );
    }
    return this.#position(ErrorCode.NONE);
  }
}
