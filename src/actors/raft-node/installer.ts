// A snapshot from the leader is collected in memory and validated as a whole before it replaces the
// log. If it's invalid, the log is left unchanged.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, need, success } from "../../../protocol/src/base/outcome.ts";
import type { SerialQueue } from "../../runtime/serial-queue.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, fire, newSignal, waitFor } from "../../runtime/routine.ts";
import type { Snapshots } from "./snapshots.ts";
import type { VoterSet } from "../../metadata/control-records.ts";
import type { SnapshotId } from "../../metadata/snapshot-file.ts";
import {
  decodeSnapshot,
  SNAPSHOT_BYTES_MAX,
  snapshotVoters,
} from "../../metadata/snapshot-file.ts";

export type WholeSnapshot = {
  readonly id: SnapshotId;
  readonly bytes: Uint8Array;
  readonly records: readonly Uint8Array[];
  readonly voters: VoterSet | null;
};

export class Incoming {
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

  whole(id: SnapshotId): Outcome<WholeSnapshot> {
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
export function* installWhole(
  whole: Outcome<WholeSnapshot>,
  snapshots: Snapshots,
  tellQueue: SerialQueue,
  nowMs: number,
): Routine<WholeSnapshot> {
  const { id, bytes } = need(whole);
  const nobodyReads = newSignal();
  const isDone = newSignal();
  tellQueue.enter(function* hold() {
    fire(nobodyReads);
    yield* waitFor(isDone, Infinity);
  });
  yield* waitFor(nobodyReads, Infinity);
  const installed = yield* attempt(snapshots.install(id, bytes, nowMs));
  fire(isDone);
  need(installed);
  return need(whole);
}
