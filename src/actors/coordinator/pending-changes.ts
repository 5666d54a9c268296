// Changes to a coordinator's state that aren't durable yet. A change applies immediately, so the
// next request can build on it, but its reply and all replies that depend on it wait until it's
// durable. If a write fails, that change and all later ones are rolled back in reverse order.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Journal } from "./journal.ts";
import type { CoordinatorRecord } from "./records.ts";

type Settle = (errorCode: ErrorCode) => void;

export interface PendingChange {
  /** Called when the batch is built. */
  toStore(): readonly CoordinatorRecord[];
  readonly onStored?: (() => void) | undefined;
  /** Restores the previous state. */
  rollBack(errorCode: ErrorCode): void;
}

type Entry = {
  /** Undefined for a read that saw changes that aren't durable yet. */
  readonly change: PendingChange | undefined;
  readonly settle: Settle;
  isVoid: boolean;
};

export class PendingChanges {
  readonly #journal: Journal;
  readonly #onRolledBack: () => void;
  /** Oldest first. */
  readonly #entries: Entry[] = [];

  /** `onRolledBack` runs after a rollback, before any `settle` callback. */
  constructor(journal: Journal, onRolledBack: () => void = () => {}) {
    this.#journal = journal;
    this.#onRolledBack = onRolledBack;
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** Stores a change that is already applied. Calls `settle` when it's durable or rolled back. */
  store(change: PendingChange, settle: Settle): void {
    this.#enter(change, settle);
  }

  /** Calls `settle` when all current changes are durable or rolled back. Use it for reads. */
  whenStored(settle: Settle): void {
    if (this.isEmpty) settle(ErrorCode.NONE);
    else this.#enter(undefined, settle);
  }

  #enter(change: PendingChange | undefined, settle: Settle): void {
    const entry: Entry = { change, settle, isVoid: false };
    this.#entries.push(entry);
    this.#journal.appendLate(
      () => (entry.isVoid ? [] : (change?.toStore() ?? [])),
      (errorCode) => this.#settled(entry, errorCode),
    );
  }

  #settled(entry: Entry, errorCode: ErrorCode): void {
    if (entry.isVoid) return;
    if (errorCode !== ErrorCode.NONE) return this.#rollBack(entry, errorCode);
    this.#entries.splice(this.#entries.indexOf(entry), 1);
    entry.change?.onStored?.();
    entry.settle(ErrorCode.NONE);
  }

  #rollBack(from: Entry, errorCode: ErrorCode): void {
    const gone = this.#entries.splice(this.#entries.indexOf(from));
    for (const entry of gone.toReversed()) {
      entry.isVoid = true;
      entry.change?.rollBack(errorCode);
    }
    this.#onRolledBack();
    for (const { settle } of gone) settle(errorCode);
  }
}
