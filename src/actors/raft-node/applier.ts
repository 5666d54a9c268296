// Delivers committed entries to the controller in log order: first the snapshot that the node
// started from, then every entry, from memory if this run appended it and from disk otherwise. A
// snapshot from the leader restarts the sequence. Notifications that must follow an entry, such as
// a proposal's reply or a leadership change, wait in the same queue.

import { assert } from "../../../protocol/src/base/assert.ts";
import { failure, need } from "../../../protocol/src/base/outcome.ts";
import {
  baseOffsetOf,
  batchSizeAt,
  isControl,
  nextOffsetOf,
  recordsOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import type { Log } from "../../storage/log.ts";
import { controllerRef } from "../controller/messages.ts";
import type { CommittedEntry, RaftNodeProtocol } from "./messages.ts";
import type { RaftMeter } from "./raft-meter.ts";
import type { SnapshotId } from "../../metadata/snapshot-file.ts";

const READ_BYTES = 1024 * 1024;
const READS_MAX = 10;

export type StartingImage = { readonly id: SnapshotId; readonly records: readonly Uint8Array[] };

/** A batch that this run has appended. */
type Appended = {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly bytes: Uint8Array;
};

type Step =
  | { readonly commitEnd: number }
  | { readonly callback: () => void }
  | { readonly image: StartingImage };

export class Applier {
  readonly #out: Pick<Outbox<RaftNodeProtocol>, "tell">;
  readonly #log: Log;
  readonly #meter: Pick<RaftMeter, "appended" | "committed"> | undefined;
  /** The next offset to deliver. */
  #next: number;
  readonly #steps: Step[] = [];
  /** Batches not delivered yet, in order and without gaps. */
  #appended: Appended[] = [];

  constructor(
    out: Pick<Outbox<RaftNodeProtocol>, "tell">,
    log: Log,
    snapshot: StartingImage | null,
    meter?: Pick<RaftMeter, "appended" | "committed">,
  ) {
    this.#meter = meter;
    this.#out = out;
    this.#log = log;
    this.#next = snapshot?.id.endOffset ?? 0;
    if (snapshot !== null) this.#steps.push({ image: snapshot });
  }

  get hasWork(): boolean {
    return this.#steps.length > 0;
  }

  commit(end: number): void {
    this.#meter?.committed(end);
    this.#steps.push({ commitEnd: end });
  }

  /** Queues a callback to run once everything committed so far has been delivered. */
  afterCommitted(callback: () => void): void {
    this.#steps.push({ callback });
  }

  appended(batch: Appended): void {
    this.#meter?.appended(batch);
    // A leader whose disk was full may have delivered entries that it didn't store, and then
    // receive them again.
    if (batch.nextOffset > this.#next) this.#appended.push(batch);
  }

  /** Restarts after a snapshot that replaced the log. Must not be called while `run` is active. */
  resetTo(image: StartingImage): void {
    this.#appended = [];
    this.#next = image.id.endOffset;
    this.#steps.push({ image });
  }

  /** Drops the batches that were truncated from the log. */
  truncate(end: number): void {
    this.#appended = this.#appended.filter(({ nextOffset }) => nextOffset <= end);
  }

  /** Works through the queue. Only one such routine runs at a time. */
  *run(): Routine<void> {
    for (let step = this.#steps.shift(); step !== undefined; step = this.#steps.shift()) {
      if ("callback" in step) step.callback();
      else if ("image" in step) this.#deliverSnapshot(step.image);
      else while (this.#next < step.commitEnd) yield* this.#deliverSome(step.commitEnd);
    }
  }

  #deliverSnapshot({ id, records }: StartingImage): void {
    const lastOffset = id.endOffset - 1;
    const entries = records.map((record) => ({ offset: lastOffset, record }));
    this.#out.tell(controllerRef(), "committed", { snapshot: true, entries, lastOffset });
  }

  *#deliverSome(commitEnd: number): Routine<void> {
    const first = this.#appended[0];
    const inMemory = first !== undefined && first.baseOffset <= this.#next;
    const { entries, nextOffset } = inMemory
      ? this.#fromMemory(commitEnd)
      : yield* this.#fromDisk(Math.min(commitEnd, first?.baseOffset ?? Infinity));
    assert(nextOffset > this.#next, "delivering committed entries makes progress");
    this.#next = nextOffset;
    const lastOffset = nextOffset - 1;
    this.#out.tell(controllerRef(), "committed", { snapshot: false, entries, lastOffset });
  }

  #fromMemory(commitEnd: number): { entries: CommittedEntry[]; nextOffset: number } {
    const entries: CommittedEntry[] = [];
    let nextOffset = this.#next;
    while (this.#appended[0] !== undefined && this.#appended[0].nextOffset <= commitEnd) {
      const batch = this.#appended.shift()!;
      addEntries(entries, batch.bytes, 0, this.#next);
      ({ nextOffset } = batch);
    }
    return { entries, nextOffset };
  }

  *#fromDisk(end: number): Routine<{ entries: CommittedEntry[]; nextOffset: number }> {
    let bytes = yield* this.#log.read(this.#next, READ_BYTES, end, true);
    // A read returns nothing if the log is truncated meanwhile. Committed entries are still there,
    // so retry.
    for (let more = READS_MAX; bytes.length === 0 && more > 0; more--) {
      bytes = yield* this.#log.read(this.#next, READ_BYTES, end, true);
    }
    const entries: CommittedEntry[] = [];
    let nextOffset = this.#next;
    for (let at = 0; at < bytes.length; at += batchSizeAt(bytes, at)) {
      nextOffset = nextOffsetOf(bytes, at);
      addEntries(entries, bytes, at, this.#next);
    }
    if (bytes.length === 0) need(failure("corrupt", `the metadata log ends at ${this.#next}`));
    return { entries, nextOffset };
  }
}

/** Adds the records of the batch at `at`, starting at offset `from`. Skips control batches. */
export function addEntries(
  entries: CommittedEntry[],
  bytes: Uint8Array,
  at: number,
  from: number,
): void {
  if (isControl(bytes, at)) return;
  for (const { offset, value } of recordsOf(bytes, at)) {
    if (value === null) {
      const where = `the batch of offset ${baseOffsetOf(bytes, at)}`;
      need(failure("corrupt", `the metadata log holds an empty record in ${where}`));
    } else if (offset >= from) {
      entries.push({ offset, record: value });
    }
  }
}
