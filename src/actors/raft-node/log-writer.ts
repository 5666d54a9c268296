// The only writer of the metadata log. It truncates if the leader requires it, appends all queued
// batches, syncs once, and reports the synced offset. Batches that arrive meanwhile form the next
// group.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt } from "../../runtime/routine.ts";
import type { Log } from "../../storage/log.ts";
import { batchInfoAt } from "../../storage/log.ts";
import { writeRecoveryPoint } from "./metadata-store.ts";
import { SpareRoom } from "./spare-room.ts";

type WriterEvents = {
  /** Everything below `end` that was queued in `generation` is on disk. */
  readonly synced: (end: number, generation: number) => void;
  /** The disk is full. The log ends at `end`, and the remaining queued batches were dropped. */
  readonly noRoom: (end: number, fault: Fault) => void;
  /** The disk can no longer be trusted. */
  readonly failed: (fault: Fault) => void;
};

type Queued = {
  readonly bytes: Uint8Array;
  readonly generation: number;
  /** The offset to truncate to before appending. */
  readonly truncateAt: number | null;
};

export class LogWriter {
  readonly #log: Log;
  readonly #events: WriterEvents;
  #queue: Queued[] = [];
  #hasFailed = false;
  readonly #spare: SpareRoom;

  constructor(log: Log, events: WriterEvents) {
    this.#log = log;
    this.#events = events;
    this.#spare = new SpareRoom(log.directory);
  }

  get hasWork(): boolean {
    return this.#queue.length > 0;
  }

  /** Queues a complete batch with its base offset and epoch already set. */
  append(bytes: Uint8Array, generation: number, truncateAt: number | null = null): void {
    if (!this.#hasFailed) this.#queue.push({ bytes, generation, truncateAt });
  }

  /** Writes and syncs until the queue is empty. Only one such routine runs at a time. */
  *run(wallMs: () => number): Routine<void> {
    while (this.#queue.length > 0) {
      const group = this.#nextGroup();
      const { generation } = group[0]!;
      const written = yield* attempt(this.#spare.lend(() => this.#writeGroup(group, wallMs())));
      if (written.ok) {
        this.#events.synced(this.#log.logEndOffset, generation);
        yield* this.#spare.restore();
        continue;
      }
      // Batches queued since depend on the ones that failed.
      this.#queue = [];
      if (written.fault !== "ENOSPC") {
        this.#hasFailed = true;
        return this.#events.failed(written);
      }
      this.#events.noRoom(this.#log.logEndOffset, written);
    }
  }

  /** Takes the batches of one generation. A truncation starts the next one. */
  #nextGroup(): Queued[] {
    const { generation } = this.#queue[0]!;
    const next = this.#queue.findIndex((each) => each.generation !== generation);
    return this.#queue.splice(0, next < 0 ? this.#queue.length : next);
  }

  *#writeGroup(group: readonly Queued[], nowMs: number): Routine<void> {
    const { truncateAt } = group[0]!;
    if (truncateAt !== null) {
      yield* this.#log.truncateTo(truncateAt, nowMs);
      // Lower the recovery point before new entries reuse the truncated offsets.
      yield* writeRecoveryPoint(this.#log);
    }
    const batches = group.map(({ bytes }) => ({ bytes, info: batchInfoAt(bytes) }));
    // On a retry after a full disk, some batches may already be written.
    const missing = batches.filter(({ info }) => info.baseOffset >= this.#log.logEndOffset);
    yield* this.#log.appendAll(missing, nowMs);
    yield* this.#log.sync();
  }
}
