// Takes and installs snapshots, and deletes what they replace. The previous snapshot and the log
// after it are kept, so that nothing is lost if the newest one is damaged.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, need, success } from "../../../protocol/src/base/outcome.ts";
import type { VoterSet } from "../../metadata/control-records.ts";
import type { SnapshotId } from "../../metadata/snapshot-file.ts";
import {
  decodeSnapshot,
  encodeSnapshot,
  SNAPSHOT_BYTES_MAX,
  snapshotName,
  snapshotVoters,
} from "../../metadata/snapshot-file.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, fire, newSignal, waitFor } from "../../runtime/routine.ts";
import type { SerialQueue } from "../../runtime/serial-queue.ts";
import { replaceFile } from "../../storage/disk-steps.ts";
import type { Log } from "../../storage/log.ts";
import type { LogPlace } from "./core/log.ts";
import { UNKNOWN_EPOCH } from "./core/log.ts";
import type { RaftState } from "./core/state.ts";
import { removeSnapshots, writeRecoveryPoint } from "./metadata-store.ts";

export class Snapshots {
  readonly #directory: string;
  readonly #log: Log;
  /** Oldest first. */
  #taken: SnapshotId[];
  /** Size and time of the latest local snapshot. */
  latest = { bytes: 0, atMs: 0 };

  constructor(directory: string, log: Log, taken: readonly SnapshotId[]) {
    this.#directory = directory;
    this.#log = log;
    this.#taken = [...taken];
  }

  /**
   * Must run in the log queue, because it trims the log. Does nothing unless the snapshot is the
   * newest.
   */
  *take(
    id: SnapshotId,
    records: readonly Uint8Array[],
    voters: VoterSet | null,
    nowMs: number,
  ): Routine<void> {
    const newest = this.#taken.at(-1);
    if (newest !== undefined && newest.endOffset >= id.endOffset) return;
    const encoded = encodeSnapshot(id, records, nowMs, voters);
    yield* replaceFile(this.pathOf(id), encoded);
    this.latest = { bytes: encoded.length, atMs: nowMs };
    this.#taken.push(id);

    const old = this.#taken.slice(0, -2);
    const previous = this.#taken.at(-2);
    if (old.length > 0) {
      yield* removeSnapshots(this.#directory, old);
      yield* disk("syncDirectory", { path: this.#directory });
      this.#taken = this.#taken.slice(-2);
    }
    if (previous !== undefined) {
      yield* this.#log.advanceLogStart(previous.endOffset, nowMs);
      yield* this.#log.unlinkDue(nowMs);
    }
    yield* writeRecoveryPoint(this.#log);
  }

  /** Replaces the log with the leader's snapshot. Must run in the log queue. */
  *install(id: SnapshotId, bytes: Uint8Array, nowMs: number): Routine<void> {
    yield* replaceFile(this.pathOf(id), bytes);
    // After a crash from here on, startup finds the new snapshot and discards the old log.
    yield* this.#log.truncateFullyAndStartAt(id.endOffset, nowMs);
    yield* writeRecoveryPoint(this.#log);
    yield* removeSnapshots(this.#directory, this.#taken);
    yield* disk("syncDirectory", { path: this.#directory });
    this.#taken = [id];
  }

  pathOf(id: SnapshotId): string {
    return `${this.#directory}/${snapshotName(id)}`;
  }

  get newest(): SnapshotId | undefined {
    return this.#taken.at(-1);
  }

  /** The snapshot that ends at the log's start. */
  get atLogStart(): SnapshotId | undefined {
    return this.#taken.find(({ endOffset }) => endOffset === this.#log.logStartOffset);
  }
}

export function placeOf({ endOffset: offset, epoch }: SnapshotId): LogPlace {
  return { offset, epoch };
}

/**
 * The log's start. If the log was trimmed, its preceding epoch is that of the snapshot that ends
 * there.
 */
export function placeOfStart(log: Log, { atLogStart }: Snapshots): LogPlace {
  const offset = log.logStartOffset;
  if (offset === 0) return { offset, epoch: 0 };
  return { offset, epoch: atLogStart?.epoch ?? UNKNOWN_EPOCH };
}

/**
 * Returns undefined if a leader's snapshot has replaced the log meanwhile, or if the entries aren't
 * all written yet.
 */
function snapshotIdAt(raft: RaftState, log: Log, endOffset: number): SnapshotId | undefined {
  const epoch = raft.log.epochBefore(endOffset);
  if (epoch === undefined || endOffset > log.logEndOffset) return undefined;
  return { endOffset, epoch: Math.max(0, epoch) };
}

/** Returns null if the voters still come from the configuration instead of the log. */
function votersBefore(raft: RaftState, endOffset: number): VoterSet | null {
  const { offset, voters } = raft.voterHistory.before(endOffset);
  return offset < 0 ? null : voters;
}

export type RaftStorage = {
  readonly raft: RaftState;
  readonly log: Log;
  readonly snapshots: Snapshots;
};

/** Takes a local snapshot if possible, and returns the newest snapshot and the log's start. */
export function* takeSnapshot(
  { raft, log, snapshots }: RaftStorage,
  endOffset: number,
  records: readonly Uint8Array[],
  nowMs: number,
): Routine<{ snapshot: LogPlace; logStart: LogPlace } | undefined> {
  const id = snapshotIdAt(raft, log, endOffset);
  if (id === undefined) return undefined;
  yield* snapshots.take(id, records, votersBefore(raft, endOffset), nowMs);
  const { newest } = snapshots;
  if (newest === undefined) return undefined;
  return { snapshot: placeOf(newest), logStart: placeOfStart(log, snapshots) };
}

// A snapshot from the leader is collected in memory and validated as a whole before it replaces the
// log. If it's invalid, the log is left unchanged.

type ReceivedSnapshot = {
  readonly id: SnapshotId;
  readonly bytes: Uint8Array;
  readonly records: readonly Uint8Array[];
  readonly voters: VoterSet | null;
};

export class IncomingSnapshot {
  #chunks: Uint8Array[] = [];
  #bytes = 0;

  keep(position: number, chunk: Uint8Array): void {
    if (position === 0) this.drop();
    this.#bytes += chunk.length;
    // Stop buffering a snapshot that is too large anyway.
    if (this.#bytes <= SNAPSHOT_BYTES_MAX) this.#chunks.push(chunk);
  }

  drop(): void {
    this.#chunks = [];
    this.#bytes = 0;
  }

  whole(id: SnapshotId): Outcome<ReceivedSnapshot> {
    if (this.#bytes > SNAPSHOT_BYTES_MAX) {
      return failure("tooLarge", `a snapshot of ${this.#bytes} bytes`);
    }
    const bytes = new Uint8Array(this.#bytes);
    let at = 0;
    for (const chunk of this.#chunks) {
      bytes.set(chunk, at);
      at += chunk.length;
    }
    this.drop();
    const records = decodeSnapshot(bytes, id);
    if (!records.ok) return records;
    return success({ id, bytes, records: records.value, voters: snapshotVoters(bytes) });
  }
}

/**
 * Runs in the log queue, and blocks the apply queue so that the log isn't read while it's replaced.
 */
export function* installReceived(
  whole: Outcome<ReceivedSnapshot>,
  snapshots: Snapshots,
  applyQueue: SerialQueue,
  nowMs: number,
): Routine<ReceivedSnapshot> {
  const { id, bytes } = need(whole);
  const isApplierIdle = newSignal();
  const isDone = newSignal();
  applyQueue.enter(function* hold() {
    fire(isApplierIdle);
    yield* waitFor(isDone, Infinity);
  });
  yield* waitFor(isApplierIdle, Infinity);
  const installed = yield* attempt(snapshots.install(id, bytes, nowMs));
  fire(isDone);
  need(installed);
  return need(whole);
}
