// What is asked of transactions once nothing is broken any more: each comes to an end within a bound, whoever began it;
// nothing is torn; and when the nodes start again, what they tell of transactions is the same.

import type { Verdict } from "../verdict.ts";
import type { Portrait } from "./portraits.ts";
import { TransactionPortraits } from "./portraits.ts";
import type { TransactionWork } from "./transaction-work.ts";
import type { TransactionalClient } from "./transactional-client.ts";
import type { Watching } from "./watching.ts";

/** Beside its own timeout, until the last of its markers is written. */
const ENDED_WITHIN_MS = 10_000;
const READ_WITHIN_MS = 20_000;
const COPIED_WITHIN_MS = 60_000;
const TOLD_WITHIN_MS = 30_000;
const AT_REST_WITHIN_MS = 30_000;

/** What the world lends. */
export type TransactionStage = {
  readonly verdict: Verdict;
  newClient(): TransactionalClient;
  /** `instead`: how things are when it has not. */
  mustHappen(
    what: string,
    condition: () => boolean,
    withinMs: number,
    instead?: () => string,
  ): void;
  /** All nodes at once. */
  restart(): void;
};

export function transactionEpilogue(work: TransactionWork, stage: TransactionStage): void {
  const { verdict } = stage;
  const reader = readToTheEnd(stage, work);
  const isCopied = (): boolean => reader.isWhole && work.isCopied(reader);
  stage.mustHappen("all that was committed is copied", isCopied, COPIED_WITHIN_MS, () => {
    return `${work.copied}; ${reader.delay}`;
  });
  // A change that is durable and not yet answered is told by nobody before a restart, and by all after it.
  work.end();
  const isAtRest = (): boolean => work.isAtRest;
  stage.mustHappen("every copier comes to rest", isAtRest, AT_REST_WITHIN_MS);
  // The last copies may have been committed since the reader looked.
  const last = readToTheEnd(stage, work);
  if (verdict.violation !== undefined) return;
  work.check(verdict, last);
  const before = portraitsOf(stage, work);
  stage.restart();
  const after = portraitsOf(stage, work);
  for (const [transactionalId, portrait] of before) {
    const [was, is] = [JSON.stringify(portrait), JSON.stringify(after.get(transactionalId))];
    verdict.hold(was === is, "what a coordinator replays is what it had", () => {
      return `${was}\n  is now ${is}`;
    });
  }
}

function readToTheEnd(stage: TransactionStage, work: TransactionWork): Watching {
  const reader = work.newReader(stage.newClient());
  const withinMs = work.draw.timeoutMs + ENDED_WITHIN_MS + READ_WITHIN_MS;
  const isWhole = (): boolean => reader.isWhole;
  stage.mustHappen("no transaction stays open", isWhole, withinMs, () => reader.delay);
  return reader;
}

function portraitsOf(
  stage: TransactionStage,
  { transactionalIds, draw }: TransactionWork,
): ReadonlyMap<string, Portrait> {
  const portraits = new TransactionPortraits(stage.newClient(), transactionalIds);
  const areTaken = (): boolean => portraits.taken === transactionalIds.length;
  const withinMs = draw.timeoutMs + TOLD_WITHIN_MS;
  stage.mustHappen("coordinators have ended all transactions", areTaken, withinMs, () => {
    return JSON.stringify([...portraits.latest.values()]);
  });
  return portraits.latest;
}
