// Transactional ids that nobody has used for long are forgotten, as many at a time as fit into a batch. While one is
// being removed it counts as dead.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Journal } from "../../coordinator/journal.ts";
import type { TransactionState } from "../messages.ts";
import { isUnderWay } from "../state.ts";
import { tombstone } from "./records.ts";

const BATCH_CHARACTERS_MAX = 128 * 1024;
/** What a record has beside its id. */
const RECORD_BYTES = 16;

export class Expiration {
  readonly #states: Map<string, TransactionState>;
  readonly #journal: Journal;
  readonly #dead = new Set<string>();

  constructor(states: Map<string, TransactionState>, journal: Journal) {
    this.#states = states;
    this.#journal = journal;
  }

  isDead(transactionalId: string): boolean {
    return this.#dead.size > 0 && this.#dead.has(transactionalId);
  }

  /** Of those that were last used at `untilMs` or before. `isLive`: there is an actor for it. */
  begin(untilMs: number, isLive: (transactionalId: string) => boolean): void {
    let ids: string[] = [];
    let characters = 0;
    for (const [transactionalId, state] of this.#states) {
      const isUsed = state.updatedMs > untilMs || isUnderWay(state) || isLive(transactionalId);
      if (isUsed || this.#dead.has(transactionalId)) continue;
      ids.push(transactionalId);
      characters += transactionalId.length + RECORD_BYTES;
      if (characters < BATCH_CHARACTERS_MAX) continue;
      this.#remove(ids);
      ids = [];
      characters = 0;
    }
    if (ids.length > 0) this.#remove(ids);
  }

  #remove(ids: readonly string[]): void {
    for (const id of ids) this.#dead.add(id);
    this.#journal.append(ids.map(tombstone), (errorCode) => {
      for (const id of ids) {
        this.#dead.delete(id);
        if (errorCode === ErrorCode.NONE) this.#states.delete(id);
      }
    });
  }
}
