// Checks that mailboxes and pending calls stay bounded, and drain once the clients are gone.

import type { WorkerStats } from "../../../src/runtime/ports.ts";
import type { Verdict } from "../core/verdict.ts";

/** Far more than a world of this size needs, and far less than would exhaust memory. */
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

/** Even without clients a worker is sometimes briefly busy, so callers should poll this. */
export function isIdle(workers: readonly WorkerStats[]): boolean {
  return workers.every(({ mailboxMessages, mailboxBytes, pendingCalls }) => {
    return mailboxMessages === 0 && mailboxBytes === 0 && pendingCalls === 0;
  });
}
