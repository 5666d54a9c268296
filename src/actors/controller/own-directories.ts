// Tracks data directories that can't take records: blocked ones, whose disk is full or hanging, and
// failed ones.
//
// Workers report this node's blocked directories every 500 ms. A worker that stops reporting is
// stuck in a system call on some disk. We don't know which, and all of its partitions are waiting,
// so all directories are treated as blocked. The same applies if a disk keeps the node from
// following the metadata, because it would never learn that it should lead.
//
// A directory is unblocked after a few healthy seconds. If it's blocked again soon after, that
// delay doubles, so that replicas don't keep leaving and joining the ISR.

const SILENT_MS = 3_000;
/**
 * Grace period for a stuck metadata log. Skipped if a worker has already reported its disk as
 * blocked.
 */
const METADATA_STUCK_MS = 2_000;
const RETURNS_AFTER_MS = { atLeast: 5_000, atMost: 300_000 };
/** A directory that is blocked again within this time gets a longer delay. */
const RELAPSE_WITHIN_MS = 600_000;

type Directory = {
  isBlocked: boolean;
  /** When workers stopped reporting it as blocked. Undefined while they still do. */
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

  /** `ids` are the directories in use, and `metadataId` is the one that holds the metadata log. */
  constructor(ids: readonly string[], metadataId?: string) {
    this.#ids = ids;
    this.#metadataId = metadataId;
  }

  heard(workerIndex: number, report: Report, nowMs: number): void {
    this.#workers.set(workerIndex, { ...report, heardMs: nowMs });
  }

  /** Records whether committed entries are waiting for the metadata log's disk. */
  metadataStuck(isStuck: boolean, nowMs: number): void {
    this.#stuckSinceMs = isStuck ? nowMs : undefined;
  }

  /** Re-evaluates all directories. Returns true if the set of blocked ones changed. */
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
