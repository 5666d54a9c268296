// All stores of a task. What is put there leaves for the changelogs, and waits in memory until its commit is final; then it
// goes to the back end together with the offsets up to which it is in the changelogs. So whatever ends a process, the state
// it leaves is behind, never ahead, and only the missing part of the changelogs is read again.
//
//   task.flush(); state.flush();            // everything is on its way
//   ... all is delivered, or the transaction is committed ...
//   state.commit(nextOffsets);              // or state.discard()
//
// No record may be processed in between. The back end gets several commits at once when they come fast.

import type { CacheRoom } from "../cache-room.ts";
import type { StateBackEnd } from "./backend.ts";
import type { ChangelogBounds, StoreMark } from "./checkpoint.ts";
import { continuation, DELETES_TOLD_MS, headerText, readableMark, readHeader } from "./checkpoint.ts";
import type { ChangelogRecord, RowCounts, Rows, StoreDefinition } from "./store-definition.ts";
import type { Tally } from "./write-buffer.ts";
import { EVERYTHING } from "./write-buffer.ts";
import { StoreRows } from "./store-rows.ts";

const DEFAULT_BYTES_MAX = 16 * 1024 * 1024;
const SAVE_EVERY_MS = 1_000;
/** A store that lacks more than this lacks much. */
const MUCH_BYTES = 64 * 1024 * 1024;

export type TaskStateOptions = {
  readonly stores: readonly StoreDefinition[];
  readonly backEnd: StateBackEnd;
  /** For the store's changelog, in the task's partition. */
  readonly changed: (store: string, record: ChangelogRecord) => void;
  /** Of several puts of a key only the latest leaves for the changelog, and only when `flush` is called; left out: all do. */
  readonly cache?: CacheRoom | undefined;
  /** So much may wait for a commit. */
  readonly bytesMax?: number;
  /** More than that waits: a commit is due. */
  readonly full?: () => void;
  readonly warn?: (sentence: string) => void;
  readonly nowMs?: () => number;
};

export type StoreUsage = RowCounts & {
  readonly store: string;
  /** Records of its changelog that were read. */
  readonly restoredCount: number;
};

export class TaskState {
  readonly #backEnd: StateBackEnd;
  readonly #options: TaskStateOptions;
  readonly #bytesMax: number;
  readonly #stores = new Map<string, StoreRows>();
  readonly #marks: Map<string, StoreMark>;
  /** In the back end, and not in the topology any more. */
  readonly #abandoned: string[];
  /** Stores that were not written to for long before they were opened, until they are restored. */
  readonly #old: Set<string>;
  readonly #tally: Tally = { bytes: 0 };
  #isFull = false;
  /** Nothing was ever saved: a power cut has nothing to take that a restore would not bring. */
  #isNew: boolean;
  /** Of changelogs, since the last save: rows are parts of them, and keep them in memory. */
  #fetchedBytes = 0;
  #lastFetched: ArrayBufferLike | undefined;
  #restoredBytes = 0;
  #savedMs: number;
  #trouble = "";

  constructor(options: TaskStateOptions) {
    const { backEnd, stores, cache, bytesMax = DEFAULT_BYTES_MAX } = options;
    this.#backEnd = backEnd;
    this.#options = options;
    this.#bytesMax = bytesMax;
    this.#savedMs = this.#nowMs();
    this.#isNew = backEnd.header === undefined;
    this.#marks = readHeader(backEnd.header);
    const events = { changed: options.changed, grown: () => this.#grown() };
    for (const definition of stores) {
      const mark = readableMark(definition, this.#marks.get(definition.name));
      const given = {
        valueRoom: cache?.values,
        latestMs: mark?.latestMs ?? -1,
        tally: this.#tally,
      };
      const rows = new StoreRows(definition, backEnd, events, given);
      this.#stores.set(definition.name, rows);
      // Nobody knows what such rows lack.
      if (mark?.nextOffset === undefined) this.forget(definition.name);
    }
    this.#abandoned = [...this.#marks.keys()].filter((name) => !this.#stores.has(name));
    for (const name of this.#abandoned) this.#marks.delete(name);
    this.#old = new Set((backEnd.idleMs ?? 0) < DELETES_TOLD_MS ? [] : this.#stores.keys());
  }

  get storeNames(): string[] {
    return [...this.#stores.keys()];
  }

  /** A store of these names has something. */
  hasRows(stores: readonly string[]): boolean {
    return stores.some((store) => !this.#rowsOf(store).isEmpty);
  }

  rowsOf(store: StoreDefinition): Rows {
    return this.#rowsOf(store.name);
  }

  #rowsOf(store: string): StoreRows {
    const rows = this.#stores.get(store);
    if (rows !== undefined) return rows;
    const names = [...this.#stores.keys()].join(", ") || "none";
    throw new RangeError(`the task has no store named ${store}; it has ${names}`);
  }

  get usage(): StoreUsage[] {
    return [...this.#stores].map(([store, { counts, restoredCount }]) => {
      return { store, ...counts, restoredCount };
    });
  }

  // ------------------------------------------------------------ commits

  /** What has not left for the changelogs leaves now. */
  flush(): void {
    for (const rows of this.#stores.values()) rows.flush();
  }

  /** `nextOffsets`: by store, behind the last record of its changelog. Left out are those that got none. */
  commit(nextOffsets: ReadonlyMap<string, number>): void {
    for (const rows of this.#stores.values()) rows.commit();
    for (const [store, nextOffset] of nextOffsets) this.#mark(store, { nextOffset });
    this.#isFull = false;
    const isDue = Math.abs(this.#nowMs() - this.#savedMs) >= SAVE_EVERY_MS;
    if (isDue || this.#tally.bytes > this.#bytesMax / 4) this.save();
  }

  /** What was put since the last commit never was. */
  discard(): void {
    for (const rows of this.#stores.values()) rows.discard();
    this.#isFull = false;
  }

  /**
   * Takes what is committed to the back end. Where that has no room now, it goes on waiting in memory: a commit does
   * not fail for it.
   */
  save(): void {
    this.#savedMs = this.#nowMs();
    const changed = [...this.#stores.values()].filter((rows) => !rows.isSaved);
    for (const { definition, committedMs } of changed) {
      this.#mark(definition.name, { latestMs: committedMs });
    }
    const stores = changed.map((rows) => rows.changes);
    for (const store of this.#abandoned) {
      stores.push({ store, goneBelow: EVERYTHING, written: [] });
    }
    const outcome = this.#backEnd.commit({ stores, header: headerText(this.#marks) });
    if (!outcome.ok) return this.#troubled(outcome.detail);
    this.#trouble = "";
    this.#fetchedBytes = 0;
    this.#lastFetched = undefined;
    this.#abandoned.length = 0;
    for (const rows of changed) rows.saved();
  }

  #troubled(detail: string): void {
    if (this.#trouble === detail) return;
    this.#trouble = detail;
    this.#options.warn?.(
      `the state of a task cannot be saved, and waits in memory until it can: ${detail}`,
    );
  }

  /** False: so much waits for the back end that no more records may be processed, or restored, until `save` has worked. */
  get hasRoom(): boolean {
    return this.#trouble === "" || this.#waitingBytes < this.#bytesMax;
  }

  get #waitingBytes(): number {
    return Math.max(this.#tally.bytes, this.#fetchedBytes);
  }

  #grown(): void {
    if (this.#isFull || this.#tally.bytes < this.#bytesMax) return;
    this.#isFull = true;
    this.#options.full?.();
  }

  #nowMs(): number {
    return this.#options.nowMs?.() ?? 0;
  }

  #mark(store: string, news: Partial<StoreMark>): void {
    const { rowOrder, keyFormat } = this.#rowsOf(store).definition.layout ?? {};
    const before = this.#marks.get(store);
    this.#marks.set(store, { latestMs: -1, ...before, rowOrder, keyFormat, ...news });
  }

  /** What is not committed is lost. */
  close(): void {
    // From now on nobody can tell how old they are.
    for (const store of this.#old) this.forget(store);
    this.discard();
    this.save();
    this.#backEnd.close();
  }

  // ------------------------------------------------------------ restoring, and standing by

  /** Which offset of the store's changelog comes next; undefined: all of it has to be read. */
  nextOffsetOf(store: string): number | undefined {
    return this.#marks.get(store)?.nextOffset;
  }

  /**
   * Where to read on in a changelog of these bounds. A store begins anew if what it lacks is there no more. Throws a
   * StreamsError where the changelog is not the one that the store was written with.
   */
  restoreFrom(store: string, changelog: ChangelogBounds): number {
    const { topicId, startOffset } = changelog;
    const isOld = this.#old.delete(store);
    const nextOffset = continuation(store, this.#marks.get(store) ?? {}, changelog, isOld);
    if (nextOffset === undefined) this.forget(store);
    this.#mark(store, { topicId, nextOffset: nextOffset ?? startOffset });
    return nextOffset ?? startOffset;
  }

  /** Read from the changelog, where they come behind all that is committed here. */
  restore(store: string, records: readonly ChangelogRecord[], nextOffset: number): void {
    this.#rowsOf(store).restore(records);
    this.#mark(store, { nextOffset });
    this.#countFetched(records);
    if (this.#waitingBytes <= this.#bytesMax / 4) return;
    if (this.#isNew || this.#restoredBytes > MUCH_BYTES) this.#backEnd.beginRestore();
    this.save();
  }

  /** Rows of one fetch keep all of it in memory. */
  #countFetched(records: readonly ChangelogRecord[]): void {
    for (const { value } of records) {
      if (value === null || value.buffer === this.#lastFetched) continue;
      this.#lastFetched = value.buffer;
      this.#fetchedBytes += value.buffer.byteLength;
      this.#restoredBytes += value.buffer.byteLength;
    }
  }

  /** Everything that was missing. */
  restored(): void {
    if (this.#fetchedBytes > 0) this.save();
    this.#isNew = false;
    this.#restoredBytes = 0;
    this.#backEnd.endRestore();
  }

  /** The store begins anew. */
  forget(store: string): void {
    this.#rowsOf(store).reset();
    this.#marks.set(store, { latestMs: -1 });
  }
}
