// All stores of a task. Writes go to the changelogs and stay in memory until their commit is final.
// Then they're saved to the backend together with their changelog offsets. After any crash, local
// state may be behind but is never ahead, and only the missing part of the changelogs is read.
//
//   task.flush(); state.flush();    // send everything
//   ... wait for delivery, or commit the transaction ...
//   state.commit(nextOffsets);      // or state.discard()
//
// No record may be processed in between. Frequent commits are saved to the backend together.

import type { CacheBudgets } from "./cache-budget.ts";
import { StreamsError } from "../streams-error.ts";
import type { StateBackend } from "./backend.ts";
import { EVERYTHING } from "./backend.ts";
import type { ChangelogRecord, Rows, StoreDefinition } from "./store-definition.ts";
import type { ByteCounter } from "./store-rows.ts";
import { StoreRows } from "./store-rows.ts";

const DEFAULT_BYTES_MAX = 16 * 1024 * 1024;
const SAVE_EVERY_MS = 1_000;
/** Restoring more than this switches the backend to a bulk restore. */
const BULK_RESTORE_BYTES = 64 * 1024 * 1024;

type TaskStateOptions = {
  readonly stores: readonly StoreDefinition[];
  readonly backend: StateBackend;
  /** Called with each record for a store's changelog. */
  readonly changed: (store: string, record: ChangelogRecord) => void;
  /**
   * With a cache, only each key's latest write goes to the changelog, on `flush`. Without one,
   * every write does.
   */
  readonly cache?: CacheBudgets | undefined;
  /** Limit on buffered writes. Default: 16 MiB. */
  readonly bytesMax?: number;
  /** Called when the limit is reached, to request a commit. */
  readonly full?: () => void;
  readonly warn?: (message: string) => void;
  readonly nowMs?: () => number;
};

export type StoreUsage = {
  readonly store: string;
  readonly gets: number;
  readonly puts: number;
  /** Number of changelog records restored. */
  readonly restoredCount: number;
};

export class TaskState {
  readonly #backend: StateBackend;
  readonly #options: TaskStateOptions;
  readonly #bytesMax: number;
  readonly #stores = new Map<string, StoreRows>();
  readonly #checkpoints: Map<string, StoreCheckpoint>;
  /** Stores in the backend that the topology no longer has. */
  readonly #abandoned: string[];
  /** Stores that were idle for longer than tombstones are kept, until they're restored. */
  readonly #old: Set<string>;
  readonly #byteCounter: ByteCounter = { bytes: 0 };
  #isFull = false;
  /**
   * True if nothing had been saved before this restore, so a power loss can't lose earlier state.
   */
  #isNew: boolean;
  /** Size of the fetch buffers that unsaved restored rows keep alive. */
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
      // Without an offset, there's no way to know which records the rows lack.
      if (checkpoint?.nextOffset === undefined) this.forget(definition.name);
    }
    this.#abandoned = [...this.#checkpoints.keys()].filter((name) => !this.#stores.has(name));
    for (const name of this.#abandoned) this.#checkpoints.delete(name);
    this.#old = new Set((backend.idleMs ?? 0) < TOMBSTONE_RETENTION_MS ? [] : this.#stores.keys());
  }

  get storeNames(): string[] {
    return [...this.#stores.keys()];
  }

  /** True if any of these stores has a row. */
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

  /** Sends all unsent writes to the changelogs. */
  flush(): void {
    for (const rows of this.#stores.values()) rows.flush();
  }

  /**
   * `nextOffsets` has the offset after the last changelog record, for each store that wrote any.
   */
  commit(nextOffsets: ReadonlyMap<string, number>): void {
    for (const rows of this.#stores.values()) rows.commit();
    for (const [store, nextOffset] of nextOffsets) this.#checkpoint(store, { nextOffset });
    this.#isFull = false;
    const isDue = Math.abs(this.#nowMs() - this.#savedMs) >= SAVE_EVERY_MS;
    if (isDue || this.#byteCounter.bytes > this.#bytesMax / 4) this.save();
  }

  /** Discards all writes since the last commit. */
  discard(): void {
    for (const rows of this.#stores.values()) rows.discard();
    this.#isFull = false;
  }

  /**
   * Saves committed writes to the backend. If that fails, they stay in memory and the commit still
   * stands.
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
    this.#options.warn?.(`can't save a task's state; keeping it in memory and retrying: ${detail}`);
  }

  /**
   * False if saving has failed and the buffer is full. Processing and restoring must wait until
   * `save` succeeds.
   */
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

  /** Discards uncommitted writes. */
  close(): void {
    // Saving resets the file's age, so the next open couldn't detect that these stores are stale.
    for (const store of this.#old) this.forget(store);
    this.discard();
    this.save();
    this.#backend.close();
  }

  // ------------------------------------------------------------ restoring and standbys

  /** Next changelog offset to read, or undefined to read it all. */
  nextOffsetOf(store: string): number | undefined {
    return this.#checkpoints.get(store)?.nextOffset;
  }

  /**
   * Returns the offset to restore from. Clears the store if the records it lacks are gone. Throws a
   * StreamsError if the changelog isn't the one that the store was written with.
   */
  restoreFrom(store: string, changelog: ChangelogBounds): number {
    const { topicId, startOffset } = changelog;
    const isOld = this.#old.delete(store);
    const nextOffset = resumeOffset(store, this.#checkpoints.get(store) ?? {}, changelog, isOld);
    if (nextOffset === undefined) this.forget(store);
    this.#checkpoint(store, { topicId, nextOffset: nextOffset ?? startOffset });
    return nextOffset ?? startOffset;
  }

  /** Applies changelog records that follow the committed rows. */
  restore(store: string, records: readonly ChangelogRecord[], nextOffset: number): void {
    this.#rowsOf(store).restore(records);
    this.#checkpoint(store, { nextOffset });
    this.#countFetched(records);
    if (this.#waitingBytes <= this.#bytesMax / 4) return;
    if (this.#isNew || this.#restoredBytes > BULK_RESTORE_BYTES) this.#backend.beginRestore();
    this.save();
  }

  /** Any row from a fetch keeps that whole buffer in memory. */
  #countFetched(records: readonly ChangelogRecord[]): void {
    for (const { value } of records) {
      if (value === null || value.buffer === this.#lastFetched) continue;
      this.#lastFetched = value.buffer;
      this.#fetchedBytes += value.buffer.byteLength;
      this.#restoredBytes += value.buffer.byteLength;
    }
  }

  /** Call once all stores have caught up. */
  restored(): void {
    if (this.#fetchedBytes > 0) this.save();
    this.#isNew = false;
    this.#restoredBytes = 0;
    this.#backend.endRestore();
  }

  /** Clears a store and its checkpoint. */
  forget(store: string): void {
    this.#rowsOf(store).reset();
    this.#checkpoints.set(store, { latestMs: -1 });
  }
}

// ------------------------------------------------------------ checkpoints

/**
 * How much of its changelog a store contains. The backend saves it in its header, with the rows.
 */
type StoreCheckpoint = {
  /** Offset after the last changelog record in the store. */
  readonly nextOffset?: number | undefined;
  /** Id of the changelog topic, to detect one that was deleted and recreated. */
  readonly topicId?: string | undefined;
  /** From the store's layout. */
  readonly rowOrder?: string | undefined;
  readonly keyFormat?: string | undefined;
  /** Highest timestamp ever written. */
  readonly latestMs: number;
};

const FORMAT = 1;

function headerText(checkpoints: ReadonlyMap<string, StoreCheckpoint>): string {
  return JSON.stringify({ format: FORMAT, stores: Object.fromEntries(checkpoints) });
}

/**
 * Returns no checkpoints for an unknown format, so the stores are restored from their changelogs.
 */
function readHeader(text: string | undefined): Map<string, StoreCheckpoint> {
  if (text === undefined) return new Map();
  const header = parsed(text);
  if (header?.format !== FORMAT) return new Map();
  return new Map(Object.entries(header.stores));
}

/**
 * Returns undefined if the row order has changed and the store must be restored. Throws if the
 * changelog belongs to another kind of store.
 */
function usableCheckpoint(
  { name, layout }: StoreDefinition,
  checkpoint: StoreCheckpoint | undefined,
): StoreCheckpoint | undefined {
  if (checkpoint === undefined || checkpoint.nextOffset === undefined) return undefined;
  if (checkpoint.keyFormat !== layout?.keyFormat) {
    throw new StreamsError(
      `the store ${name} has changed its kind: its rows had ${checkpoint.keyFormat ?? "nothing"} after their keys, and now have ${layout?.keyFormat ?? "nothing"}. Give it another name, or reset the application`,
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

type ChangelogBounds = {
  readonly startOffset: number;
  /** Offset after the last record. */
  readonly endOffset: number;
  /** Undefined if the broker has no topic ids. */
  readonly topicId?: string | undefined;
};

/**
 * Kafka's default `delete.retention.ms`. A compacted changelog may drop tombstones after this long.
 */
const TOMBSTONE_RETENTION_MS = 86_400_000;

/**
 * Returns the offset to resume a restore from, or undefined to clear the store and start over.
 * `isOld` means that tombstones the store needs may be gone. Throws if the changelog has lost
 * records.
 */
function resumeOffset(
  store: string,
  { nextOffset, topicId }: Partial<StoreCheckpoint>,
  changelog: ChangelogBounds,
  isOld: boolean,
): number | undefined {
  // Records deleted from the front may have included tombstones for rows that are still here.
  if (nextOffset === undefined || nextOffset < changelog.startOffset) return undefined;
  const isOther =
    topicId !== undefined && changelog.topicId !== undefined && topicId !== changelog.topicId;
  if (!isOther && nextOffset <= changelog.endOffset) {
    // A transaction marker takes up one offset.
    const lacksRecords = nextOffset + 1 < changelog.endOffset;
    return isOld && lacksRecords ? undefined : nextOffset;
  }
  const what = isOther
    ? "isn't the topic that its local state was written with"
    : `ends at offset ${changelog.endOffset}, but its local state is at offset ${nextOffset}`;
  throw new StreamsError(
    `the changelog of the store ${store} ${what}: it was deleted or has lost records. To continue with what it has now, remove the local state of this task; to recompute the store from its inputs, reset the application`,
  );
}
