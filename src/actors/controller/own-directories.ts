// Which data directories of this node are blocked: their disk is full or hangs. Workers report every half second.
//
// A worker that reports nothing for a while is inside a system call that waits for a disk. Which disk is unknown, and
// all of its partitions wait, so all directories count as blocked. The same goes for a node that a disk keeps from following the
// metadata: it would never learn that it is to lead.
//
// A directory returns once it has been fine for a few seconds. If it is blocked again soon after, it has to be fine for
// twice as long, or replicas would leave and join the in-sync sets all the time.

const SILENT_MS = 3_000;
/** Applies unless a worker has already found the disk of the metadata log full or hanging. */
const METADATA_STUCK_MS = 2_000;
const RETURNS_AFTER_MS = { atLeast: 5_000, atMost: 300_000 };
/** Blocked again within this time after its return. */
const RELAPSE_WITHIN_MS = 600_000;

type Directory = {
  isBlocked: boolean;
  /** Since when no worker has reported it as blocked; undefined: one does. */
  fineSinceMs: number | undefined;
  returnedMs: number;
  returnsAfterMs: number;
};

type Report = { readonly blocked: readonly string[]; readonly isBehind: boolean };

export class OwnDirectories {
  readonly #ids: readonly string[];
  readonly #directories = new Map<string, Directory>();
  readonly #workers = new Map<number, Report & { readonly heardMs: number }>();
  blocked: readonly string[] = [];
  /** Whether a disk keeps this node from following the metadata. */
  isBehind = false;
  readonly #metadataId: string | undefined;
  #stuckSinceMs: number | undefined;

  /** `ids`: the directories in use. `metadataId`: the one of them that holds the metadata log. */
  constructor(ids: readonly string[], metadataId?: string) {
    this.#ids = ids;
    this.#metadataId = metadataId;
  }

  heard(workerIndex: number, report: Report, nowMs: number): void {
    this.#workers.set(workerIndex, { ...report, heardMs: nowMs });
  }

  /** Whether committed entries wait for the disk of the metadata log. */
  metadataStuck(isStuck: boolean, nowMs: number): void {
    this.#stuckSinceMs = isStuck ? nowMs : undefined;
  }

  /** True if other directories are blocked than before. */
  look(nowMs: number): boolean {
    this.isBehind = this.#isBehind(nowMs);
    const reported = this.#reported(nowMs);
    for (const id of reported) this.#isReported(id, nowMs);
    for (const [id, directory] of this.#directories) {
      if (reported.has(id) || !directory.isBlocked) continue;
      directory.fineSinceMs ??= nowMs;
      if (nowMs - directory.fineSinceMs < directory.returnsAfterMs) continue;
      directory.isBlocked = false;
      directory.returnedMs = nowMs;
    }
    const before = this.blocked;
    this.blocked = [...this.#directories].flatMap(([id, { isBlocked }]) => (isBlocked ? [id] : []));
    return this.blocked.join() !== before.join();
  }

  #isBehind(nowMs: number): boolean {
    const workers = [...this.#workers.values()];
    if (workers.some(({ isBehind }) => isBehind)) return true;
    if (this.#stuckSinceMs === undefined) return false;
    const isKnown = workers.some(({ blocked }) => blocked.some((id) => id === this.#metadataId));
    return isKnown || nowMs - this.#stuckSinceMs >= METADATA_STUCK_MS;
  }

  #reported(nowMs: number): ReadonlySet<string> {
    const workers = [...this.#workers.values()];
    const isSilent = workers.some(({ heardMs }) => nowMs - heardMs > SILENT_MS);
    if (isSilent || this.isBehind) return new Set(this.#ids);
    return new Set(workers.flatMap(({ blocked }) => blocked));
  }

  #isReported(id: string, nowMs: number): void {
    const { atLeast, atMost } = RETURNS_AFTER_MS;
    const directory = this.#directories.get(id);
    if (directory === undefined) {
      const returnsAfterMs = atLeast;
      const fresh = { isBlocked: true, fineSinceMs: undefined, returnedMs: 0, returnsAfterMs };
      return void this.#directories.set(id, fresh);
    }
    directory.fineSinceMs = undefined;
    if (directory.isBlocked) return;
    directory.isBlocked = true;
    const isRelapse = nowMs - directory.returnedMs < RELAPSE_WITHIN_MS;
    directory.returnsAfterMs = isRelapse ? Math.min(atMost, 2 * directory.returnsAfterMs) : atLeast;
  }
}
