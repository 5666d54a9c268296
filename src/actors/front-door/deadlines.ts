// How long a request may take, from what its client says.

/** Less would say "timed out" of what is only on its way. */
const LEAST_MS = 500;
/** What a timer can hold. */
const MOST_MS = 0x7fff_ffff;

/** A span of time that a client may give as it likes: what is too long to count with is long enough. */
export function spanOf(ms: number): number {
  return Math.min(Math.max(ms, -1), 2 ** 50);
}

export function deadlineOf(timeoutMs: number): number {
  return Math.min(Math.max(timeoutMs, LEAST_MS), MOST_MS);
}
