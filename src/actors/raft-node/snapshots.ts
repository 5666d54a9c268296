// Takes and installs snapshots, and deletes what they replace. The previous snapshot and the log
// after it are kept, so that nothing is lost if the newest one is damaged.

import type { Routine } from "../../runtime/routine.ts";
import { disk } from "../../runtime/routine.ts";
import type { VoterSet } from "../../metadata/control-records.ts";
import type { Log } from "../../storage/log.ts";
import { replaceFile } from "../../storage/disk-steps.ts";
import { removeSnapshots, writeRecoveryPoint } from "./metadata-store.ts";
import type { SnapshotId } from "../../metadata/snapshot-file.ts";
import { encodeSnapshot, snapshotName } from "../../metadata/snapshot-file.ts";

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
