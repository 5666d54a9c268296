// Changes of a coordinator's state on their way into the log. A change is in force at once, so that the
// next request builds on it, and heard of when it is durable: its answer waits, and so does every answer
// that rests on it. When it is refused, it and all that came after it are taken back, the latest first.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Journal } from "./journal.ts";
import type { CoordinatorRecord } from "./records.ts";

type Settle = (errorCode: ErrorCode) => void;

export interface PendingChange {
  /** Asked for when the batch leaves. */
  toStore(): readonly CoordinatorRecord[];
  readonly onStored?: (() => void) | undefined;
  /** Makes the state what it was before. */
  rollBack(errorCode: ErrorCode): void;
}

type Entry = {
  /** Undefined: nothing was changed, yet what was seen was not durable. */
  readonly change: PendingChange | undefined;
  readonly settle: Settle;
  isVoid: boolean;
};

export class PendingChanges {
  readonly #journal: Journal;
  readonly #onRolledBack: () => void;
  /** In the order in which they were made. */
  readonly #entries: Entry[] = [];

  /** `onTakenBack` is called when all that had to be is taken back, and before anybody hears of it. */
  constructor(journal: Journal, onRolledBack: () => void = () => {}) {
    this.#journal = journal;
    this.#onRolledBack = onRolledBack;
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** The change is in force. `settle` hears what came of it and of all before it. */
  store(change: PendingChange, settle: Settle): void {
    this.#enter(change, settle);
  }

  /** For answers that rest on what is in force: `settle` hears when that is durable, or taken back. */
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
