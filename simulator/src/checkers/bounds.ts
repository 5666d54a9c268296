// No counter is above its bound: what waits in a worker's mailboxes is bounded at all times, and once
// nobody asks for anything nothing waits at all.

import type { WorkerStats } from "../../../src/runtime/ports.ts";
import type { Verdict } from "../core/verdict.ts";

/** Far above what a world of this size may ever have under way, far below what would hurt. */
const MESSAGES_MAX = 20_000;
const BYTES_MAX = 512 * 1024 * 1024;
const CALLS_MAX = 20_000;

export function checkBounds(verdict: Verdict, workers: readonly WorkerStats[]): void {
  for (const { mailboxMessages, mailboxBytes, pendingCalls } of workers) {
    const counts = (): string => JSON.stringify({ mailboxMessages, mailboxBytes, pendingCalls });
    const within =
      mailboxMessages <= MESSAGES_MAX && mailboxBytes <= BYTES_MAX && pendingCalls <= CALLS_MAX;
    verdict.hold(within, "no counter is above its bound", counts);
    const sane = mailboxMessages >= 0 && mailboxBytes >= 0 && pendingCalls >= 0;
    verdict.hold(sane, "no counter is below zero", counts);
    verdict.hold(mailboxMessages > 0 || mailboxBytes === 0, "counters agree", counts);
  }
}

/** With all clients gone; now and then a worker has work of its own under way, but not for long. */
export function isIdle(workers: readonly WorkerStats[]): boolean {
  return workers.every(({ mailboxMessages, mailboxBytes, pendingCalls }) => {
    return mailboxMessages === 0 && mailboxBytes === 0 && pendingCalls === 0;
  });
}
