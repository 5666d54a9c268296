// Polling with a timeout.

import { setTimeout as sleep } from "node:timers/promises";

const POLL_MS = 20;

/** Returns the first value from `found` that isn't undefined. Throws after `withinMs`. */
export async function until<T>(
  what: string,
  withinMs: number,
  found: () => Promise<T | undefined> | T | undefined,
): Promise<T> {
  const deadlineMs = performance.now() + withinMs;
  for (;;) {
    const value = await found();
    if (value !== undefined) return value;
    if (performance.now() > deadlineMs)
      throw new Error(`timed out after ${withinMs} ms waiting until ${what}`);
    await sleep(POLL_MS);
  }
}
