// The newest changes of a cluster. Events arrive in overlapping batches. Only the latest ones are
// condensed again for each batch, so the cost doesn't grow with the history.

import type { HistoryEvent } from "../../../../clients/node/src/index.ts";
import type { Change } from "../../../reports/changes.ts";
import { changesOf } from "../../../reports/changes.ts";
import { isInternal } from "../../../reports/event-sentences.ts";

const OPEN_EVENTS_MAX = 1_000;
const CHANGES_MAX = 2_000;

/** Leaves out the requester, which depends on the caller's current permissions. */
const keyOf = (event: HistoryEvent): string => JSON.stringify({ ...event, by: undefined });

export class RecentChanges {
  #completeSinceMs: number | null;
  #isCut: boolean;
  /** Times of the events that the next batch may repeat, by their keys. */
  readonly #seen = new Map<string, number>();
  /** Changes that later events can no longer join. */
  #closed: readonly Change[] = [];
  #open: HistoryEvent[] = [];
  #all: readonly Change[] | undefined;

  constructor(completeSinceMs: number | null, isCut: boolean) {
    this.#completeSinceMs = completeSinceMs;
    this.#isCut = isCut;
  }

  /** The changes, oldest first. Internal topics are left out. */
  read() {
    this.#all ??= [...this.#closed, ...changesOf(this.#open)];
    return { changes: this.#all, completeSinceMs: this.#completeSinceMs, isCut: this.#isCut };
  }

  /** Returns the events that are new. The next batch may repeat those from `nextMs` on. */
  add(events: readonly HistoryEvent[], nextMs: number): readonly HistoryEvent[] {
    const seen = this.#seen;
    const fresh = events.filter((event) => seen.size === 0 || !seen.has(keyOf(event)));
    for (const [key, atMs] of seen) if (atMs < nextMs) seen.delete(key);
    for (const event of fresh) if (event.atMs >= nextMs) seen.set(keyOf(event), event.atMs);
    if (fresh.length === 0) return fresh;
    if (!this.#isCut) this.#completeSinceMs ??= fresh[0]!.atMs;
    if (this.#open.length > OPEN_EVENTS_MAX) this.#close();
    this.#open = [...this.#open, ...fresh.filter((event) => !isInternal(event))].sort(
      (a, b) => a.atMs - b.atMs,
    );
    this.#all = undefined;
    return fresh;
  }

  #close(): void {
    const { changes } = this.read();
    this.#closed = changes.slice(-CHANGES_MAX);
    this.#open = [];
    if (changes.length <= CHANGES_MAX) return;
    this.#isCut = true;
    this.#completeSinceMs = changes.at(-CHANGES_MAX - 1)!.toMs + 1;
  }
}
