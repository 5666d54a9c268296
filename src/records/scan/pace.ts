// Shares the thread between scans and other requests. However many scans are running, together they
// keep the event loop busy for one slice per turn.

import { monotonicMs, setImmediate } from "../../../protocol/src/base/timers.ts";

const SLICE_MS = 5;

const waiting: (() => void)[] = [];
let sliceEndMs = 0;

/** Returns a promise to await if the current slice is used up. */
export function pace(): Promise<void> | undefined {
  if (monotonicMs() < sliceEndMs) return undefined;
  return new Promise((resolve) => {
    if (waiting.push(resolve) === 1) setImmediate(startSlice);
  });
}

function startSlice(): void {
  sliceEndMs = monotonicMs() + SLICE_MS;
  waiting.shift()!();
  if (waiting.length > 0) setImmediate(startSlice);
}
