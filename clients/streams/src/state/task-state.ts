// All stores of a task. What is put there leaves for the changelogs, and waits in memory until its commit is final; then it
// goes to the back end together with the offsets up to which it is in the changelogs. So whatever ends a process, the state
// it leaves is behind, never ahead, and only the missing part of the changelogs is read again.
//
//   task.flush(); state.flush();            // everything is on its way
//   ... all is delivered, or the transaction is committed ...
//   state.commit(nextOffsets);              // or state.discard()
//
// No record may be processed in between. The back end gets several commits at once when they come fast.

import type { CacheBudgets } from "./cache-budget.ts";
import { StreamsError } from "../streams-error.ts";
import type { StateBackend } from "./backend.ts";
import { EVERYTHING } from "./backend.ts";
import type { ChangelogRecord, Rows, StoreDefinition } from "./store-definition.ts";
import type { ByteCounter } from "./store-rows.ts";
import { StoreRows } from "./store-rows.ts";

const DEFAULT_BYTES_MAX = 16 * 1024 * 1024;
const SAVE_EVERY_MS = 1_000;
/** A store that lacks more than this lacks much. */
const BULK_RESTORE_BYTES = 64 * 1024 * 1024;

type TaskStateOptions = {
  readonly stores: readonly StoreDefinition[];
  readonly backend: StateBackend;
  /** For the store's changelog, in the task's partition. */
  readonly changed: (store: string, record: ChangelogRecord) => void;
  /** Of several puts of a key only the latest leaves for the changelog, and only when `flush` is called; left out: all do. */
  readonly cache?: CacheBudgets | undefined;
  /** So much may wait for a commit. */
  readonly bytesMax?: number;
  /** More than that waits: a commit is due. */
  readonly full?: () => void;
  readonly warn?: (message: string) => void;
  readonly nowMs?: () => number;
};

export type StoreUsage = {
  readonly store: string;
  readonly gets: number;
  readonly puts: number;
  /** Records of its changelog that were read. */
  readonly restoredCount: number;
};

export class TaskState {
  readonly #backend: StateBackend;
  readonly #options: TaskStateOptions;
  readonly #bytesMax: number;
  readonly #stores = new Map<string, StoreRows>();
  readonly #checkpoints: Map<string, StoreCheckpoint>;
  /** In the back end, and not in the topology any more. */
  readonly #abandoned: string[];
  /** Stores that were not written to for long before they were opened, until they are restored. */
  readonly #old: Set<string>;
  readonly #byteCounter: ByteCounter = { bytes: 0 };
  #isFull = false;
  /** Nothing was ever saved: a power cut has nothing to take that a restore would not bring. */
  #isNew: boolean;
  /** Of changelogs, since the last save: rows are parts of them, and keep them in memory. */
  #fetchedBytes = 0;
  #lastFetched: ArrayBufferLike | undefined;
  #restoredBytes = 0;
  #savedMs: number;
  #saveError = "";

  constructor(options: TaskStateOptions) {
    const { backend, stores, cache, bytesMax = DEFAULT_BYTES_MAX } = options;
    this.#backend = backend;
    this.#options = options;
    this.#bytesMax = bytesMax;
    this.#savedMs = this.#nowMs();
    this.#isNew = backend.header === undefined;
    this.#checkpoints = readHeader(backend.header);
    const events = { changed: options.changed, grown: () => this.#grown() };
    for (const definition of stores) {
      const checkpoint = usableCheckpoint(definition, this.#checkpoints.get(definition.name));
      const given = {
        valueBudget: cache?.values,
        latestMs: checkpoint?.latestMs ?? -1,
        byteCounter: this.#byteCounter,
      };
      const rows = new StoreRows(definition, backend, events, given);
      this.#stores.set(definition.name, rows);
      // Nobody knows what such rows lack.
      if (checkpoint?.nextOffset === undefined) this.forget(definition.name);
    }
    this.#abandoned = [...this.#checkpoints.keys()].filter((name) => !this.#stores.has(name));
    for (const name of this.#abandoned) this.#checkpoints.delete(name);
    this.#old = new Set((backend.idleMs ?? 0) < TOMBSTONE_RETENTION_MS ? [] : this.#stores.keys());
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
      return { store, gets: counts.gets, puts: counts.puts, restoredCount };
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
    for (const [store, nextOffset] of nextOffsets) this.#checkpoint(store, { nextOffset });
    this.#isFull = false;
    const isDue = Math.abs(this.#nowMs() - this.#savedMs) >= SAVE_EVERY_MS;
    if (isDue || this.#byteCounter.bytes > this.#bytesMax / 4) this.save();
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
      this.#checkpoint(definition.name, { latestMs: committedMs });
    }
    const stores = changed.map((rows) => rows.changes);
    for (const store of this.#abandoned) {
      stores.push({ store, deletedBelow: EVERYTHING, written: [] });
    }
    const outcome = this.#backend.commit({ stores, header: headerText(this.#checkpoints) });
    if (!outcome.ok) return this.#saveFailed(outcome.detail);
    this.#saveError = "";
    this.#fetchedBytes = 0;
    this.#lastFetched = undefined;
    this.#abandoned.length = 0;
    for (const rows of changed) rows.saved();
  }

  #saveFailed(detail: string): void {
    if (this.#saveError === detail) return;
    this.#saveError = detail;
    this.#options.warn?.(
      `the state of a task cannot be saved, and waits in memory until it can: ${detail}`,
    );
  }

  /** False: so much waits for the back end that no more records may be processed, or restored, until `save` has worked. */
  get hasRoom(): boolean {
    return this.#saveError === "" || this.#waitingBytes < this.#bytesMax;
  }

  get #waitingBytes(): number {
    return Math.max(this.#byteCounter.bytes, this.#fetchedBytes);
  }

  #grown(): void {
    if (this.#isFull || this.#byteCounter.bytes < this.#bytesMax) return;
    this.#isFull = true;
    this.#options.full?.();
  }

  #nowMs(): number {
    return this.#options.nowMs?.() ?? 0;
  }

  #checkpoint(store: string, changes: Partial<StoreCheckpoint>): void {
    const { rowOrder, keyFormat } = this.#rowsOf(store).definition.layout ?? {};
    const before = this.#checkpoints.get(store);
    this.#checkpoints.set(store, { latestMs: -1, ...before, rowOrder, keyFormat, ...changes });
  }

  /** What is not committed is lost. */
  close(): void {
    // From now on nobody can tell how old they are.
    for (const store of this.#old) this.forget(store);
    this.discard();
    this.save();
    this.#backend.close();
  }

  // ------------------------------------------------------------ restoring, and standing by

  /** Which offset of the store's changelog comes next; undefined: all of it has to be read. */
  nextOffsetOf(store: string): number | undefined {
    return this.#checkpoints.get(store)?.nextOffset;
  }

  /**
   * Where to read on in a changelog of these bounds. A store begins anew if what it lacks is there no more. Throws a
   * StreamsError where the changelog is not the one that the store was written with.
   */
  restoreFrom(store: string, changelog: ChangelogBounds): number {
    const { topicId, startOffset } = changelog;
    const isOld = this.#old.delete(store);
    const nextOffset = resumeOffset(store, this.#checkpoints.get(store) ?? {}, changelog, isOld);
    if (nextOffset === undefined) this.forget(store);
    this.#checkpoint(store, { topicId, nextOffset: nextOffset ?? startOffset });
    return nextOffset ?? startOffset;
  }

  /** Read from the changelog, where they come behind all that is committed here. */
  restore(store: string, records: readonly ChangelogRecord[], nextOffset: number): void {
    this.#rowsOf(store).restore(records);
    this.#checkpoint(store, { nextOffset });
    this.#countFetched(records);
    if (this.#waitingBytes <= this.#bytesMax / 4) return;
    if (this.#isNew || this.#restoredBytes > BULK_RESTORE_BYTES) this.#backend.beginRestore();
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
    this.#backend.endRestore();
  }

  /** The store begins anew. */
  forget(store: string): void {
    this.#rowsOf(store).reset();
    this.#checkpoints.set(store, { latestMs: -1 });
  }
}

// What a back end keeps beside the rows of a task: for each store how far its changelog is in them.

type StoreCheckpoint = {
  /** Behind the last record of the changelog that is in the rows. */
  readonly nextOffset?: number | undefined;
  /** Of the changelog: another topic of the same name has another. */
  readonly topicId?: string | undefined;
  /** As the store's layout names them. */
  readonly rowOrder?: string | undefined;
  readonly keyFormat?: string | undefined;
  /** The latest timestamp that was ever put. */
  readonly latestMs: number;
};

const FORMAT = 1;

function headerText(checkpoints: ReadonlyMap<string, StoreCheckpoint>): string {
  return JSON.stringify({ format: FORMAT, stores: Object.fromEntries(checkpoints) });
}

/** Of a later release, or not ours: nothing is known then, and the stores are restored from their changelogs. */
function readHeader(text: string | undefined): Map<string, StoreCheckpoint> {
  if (text === undefined) return new Map();
  const header = parsed(text);
  if (header?.format !== FORMAT) return new Map();
  return new Map(Object.entries(header.stores));
}

/**
 * Undefined: the rows are in another order than the store's, and have to be restored. Throws where its changelog, too, is
 * that of another kind of store.
 */
function usableCheckpoint(
  { name, layout }: StoreDefinition,
  checkpoint: StoreCheckpoint | undefined,
): StoreCheckpoint | undefined {
  if (checkpoint === undefined || checkpoint.nextOffset === undefined) return undefined;
  if (checkpoint.keyFormat !== layout?.keyFormat) {
    throw new StreamsError(
      `the store ${name} was one of another kind: its rows had ${checkpoint.keyFormat ?? "nothing"} beside their keys, and now have ${layout?.keyFormat ?? "nothing"}. Give it another name, or reset the application`,
    );
  }
  return checkpoint.rowOrder === layout?.rowOrder ? checkpoint : undefined;
}

function parsed(
  text: string,
): { format: number; stores: Record<string, StoreCheckpoint> } | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

// From where a store is restored, given what its state and its changelog know of each other.

type ChangelogBounds = {
  readonly startOffset: number;
  /** Behind its last record. */
  readonly endOffset: number;
  /** Left out by brokers that have none. */
  readonly topicId?: string | undefined;
};

/** Kafka's default of `delete.retention.ms`: a compacted changelog tells of a row that was deleted for so long only. */
const TOMBSTONE_RETENTION_MS = 86_400_000;

/**
 * Undefined: from the start, and without the rows that are there. `isOld`: they may have been deleted, and the changelog may
 * not tell that any more. Throws where the changelog has lost records.
 */
function resumeOffset(
  store: string,
  { nextOffset, topicId }: Partial<StoreCheckpoint>,
  changelog: ChangelogBounds,
  isOld: boolean,
): number | undefined {
  // What was deleted from the front may have been the end of rows that are still here.
  if (nextOffset === undefined || nextOffset < changelog.startOffset) return undefined;
  const isOther =
    topicId !== undefined && changelog.topicId !== undefined && topicId !== changelog.topicId;
  if (!isOther && nextOffset <= changelog.endOffset) {
    // The end of a transaction has an offset, too.
    const lacksRecords = nextOffset + 1 < changelog.endOffset;
    return isOld && lacksRecords ? undefined : nextOffset;
  }
  const what = isOther
    ? "is another topic than the one that its local state was written with"
    : `ends at offset ${changelog.endOffset}, and its local state has it up to ${nextOffset}`;
  throw new StreamsError(
    `the changelog of the store ${store} ${what}: it was deleted, or has lost records. To go on with what it has now, remove the local state of this task; to compute the store from its inputs again, reset the application`,
  );
}
