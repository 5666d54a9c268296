// Reads a segment for compaction in bounded chunks of whole batches, and hashes their keys.
// Compressed chunks are decompressed and rebuilt on a job thread. Uncompressed chunks are small and
// are handled here, yielding to requests in between: one takes under 0.5 ms, which is less than the
// measured round trip to a job thread.

import type { HashKey } from "../../../protocol/src/base/half-sip-hash.ts";
import { failure, FaultRaised, need } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { disk, giveWay, runJob, sleep } from "../../runtime/routine.ts";
import type { KeyDigests } from "../../../protocol/src/kafka/record-batch.ts";
import {
  batchSizeAt,
  batchSizeOf,
  codecOf,
  digestKeys,
  DigestWriter,
  hasKeys,
  impossibleBatch,
  readKeyDigests,
  rebuildBatches,
  recordsAt,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { Lease } from "../../base/lease.ts";
import { narrow } from "../../base/lease.ts";
import type { Fates } from "./filter.ts";
import { LOG_SUFFIX } from "../file-names.ts";
import type { Segment } from "../log/segment.ts";

export type CompactionLimits = {
  /** Bytes to read at a time, unless a batch is larger. */
  readonly chunkBytes: number;
  /** Memory limit for the key map. */
  readonly mapBytes: number;
  /** Maximum load factor of the key map, below 1. */
  readonly mapLoadFactor: number;
  /** Throttle for reads and writes combined. */
  readonly bytesPerSecondMax: number;
};

/** `inflatedBytesMax` limits the decompressed size of a batch. */
export type ChunkLimits = CompactionLimits & { readonly inflatedBytesMax: number };

/** Chunk size for uncompressed batches, which are processed on this thread. */
const PLAIN_CHUNK_BYTES = 64 * 1024;
/** If requests are waiting, pause after this many chunks. */
const CHUNKS_PER_REST = 4;
const REST_MS = 1;
/** Long pauses are split up, so that a throttled compaction still stops promptly. */
const PAUSE_MS_MAX = 100;
/** Timers would overshoot shorter pauses. */
const PAUSE_MS_MIN = 5;

export class ChunkReader {
  private readonly limits: ChunkLimits;
  private readonly keys: readonly [HashKey, HashKey];
  private readonly shouldContinue: () => boolean;
  /** Key digests of the current chunk. */
  private readonly digests = new DigestWriter();
  /** Whether the last chunk was compressed, in which case the next one probably is too. */
  private isCompressed = false;
  private chunks = 0;
  /** Throttle time not yet slept. */
  private owedMs = 0;

  constructor(
    limits: ChunkLimits,
    keys: readonly [HashKey, HashKey],
    shouldContinue: () => boolean,
  ) {
    this.limits = limits;
    this.keys = keys;
    this.shouldContinue = shouldContinue;
  }

  /** Reads as many whole batches from `position` as fit in a chunk, and at least one. */
  *read(segment: Segment, position: number): Routine<Lease> {
    this.throwIfStopped();
    const path = segment.path(LOG_SUFFIX);
    const bytesLeft = segment.sizeBytes - position;
    const { chunkBytes } = this.limits;
    const bytesMax = this.isCompressed ? chunkBytes : Math.min(chunkBytes, PLAIN_CHUNK_BYTES);
    let wanted = Math.min(bytesMax, bytesLeft);
    for (;;) {
      const bytes = yield* disk("read", { path, position, length: wanted });
      yield* this.pace(bytes.length);
      const whole = wholeBatches(bytes);
      if (whole > 0) return narrow(bytes, 0, whole);
      const size = bytes.length < recordsAt ? recordsAt : batchSizeOf(bytes);
      if (bytes.length < wanted || size <= wanted || size > bytesLeft) {
        const detail = `${path} has no complete record batch at byte ${position}`;
        throw new FaultRaised(failure("corrupt", detail));
      }
      wanted = size;
    }
  }

  *digest(batches: Uint8Array): Routine<KeyDigests> {
    const { keys, digests } = this;
    const bytesMax = this.limits.inflatedBytesMax;
    this.isCompressed = isAnyCompressed(batches);
    if (!this.isCompressed) {
      yield* this.pass();
      digestKeys(batches, keys, bytesMax, digests);
      return digests;
    }
    const [[key0, key1], [key2, key3]] = keys;
    const options = { key0, key1, key2, key3, bytesMax };
    const answer = yield* runJob({ name: "digestKeys", input: batches, options });
    this.throwIfStopped();
    return readKeyDigests(need(answer));
  }

  /** Yields to other work after a chunk, whether or not the chunk needed hashing. */
  *pass(): Routine<undefined> {
    this.chunks += 1;
    yield* giveWay(this.chunks % CHUNKS_PER_REST === 0 ? REST_MS : 0);
    this.throwIfStopped();
    return undefined;
  }

  *rebuild(batches: Uint8Array, fates: Fates, deleteHorizonMs: number): Routine<Uint8Array> {
    const bytesMax = this.limits.inflatedBytesMax;
    const made = isAnyCompressed(batches)
      ? yield* this.rebuildInJob(batches, fates, deleteHorizonMs)
      : rebuildBatches(batches, fates.bytes, deleteHorizonMs, bytesMax);
    yield* this.pace(made.length);
    return made;
  }

  private *rebuildInJob(
    batches: Uint8Array,
    fates: Fates,
    deleteHorizonMs: number,
  ): Routine<Uint8Array> {
    const input = new Uint8Array(batches.length + fates.bytes.length);
    input.set(batches);
    input.set(fates.bytes, batches.length);
    const bytesMax = this.limits.inflatedBytesMax;
    const options = { batchesBytes: batches.length, deleteHorizonMs, bytesMax };
    const answer = need(yield* runJob({ name: "rebuildBatches", input, options }));
    this.throwIfStopped();
    return answer;
  }

  throwIfStopped(): void {
    if (!this.shouldContinue()) throw new FaultRaised(failure("stopped", "compaction was stopped"));
  }

  private *pace(bytes: number): Routine<void> {
    this.owedMs += (bytes * 1000) / this.limits.bytesPerSecondMax;
    while (this.owedMs >= PAUSE_MS_MIN) {
      const pauseMs = Math.min(this.owedMs, PAUSE_MS_MAX);
      this.owedMs -= pauseMs;
      yield* sleep(pauseMs);
      this.throwIfStopped();
    }
  }
}

/** Ignores batches without keys, since those are never decompressed. */
function isAnyCompressed(batches: Uint8Array): boolean {
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
    if (codecOf(batches, at) !== 0 && hasKeys(batches, at)) return true;
  }
  return false;
}

function wholeBatches(bytes: Uint8Array): number {
  let at = 0;
  for (;;) {
    const size = batchSizeAt(bytes, at);
    if (size === 0) return at;
    if (size === impossibleBatch) {
      throw new FaultRaised(
        failure("corrupt", "the segment has bytes that are not a record batch"),
      );
    }
    at += size;
  }
}
