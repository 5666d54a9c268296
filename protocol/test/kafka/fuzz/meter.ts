// Measures the bytes that one call allocates, including garbage, as the growth of V8's heap plus
// external buffers. It takes the minimum of several readings. That works because a decoder
// allocates the same for the same input, while the engine's own allocations vary: first-use
// compilation, background compilers and new heap pages.

import { GCProfiler, getHeapStatistics } from "node:v8";

function allocatedBytes(): number {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

/** Bytes allocated by taking the two readings. */
const OWN_BYTES = 1024;
const ATTEMPTS = 4;
/** Number of measurements before reporting a finding, with pauses for background compilation. */
const PATIENT_ATTEMPTS = 60;
const PATIENCE_MS = 3000;
const REST_MS = 5;

export type Reading = {
  /** Infinity if the garbage collector ran during every reading. */
  readonly bytes: number;
  readonly ms: number;
};
type Bounds = { readonly bytes: number; readonly ms: number };

function exceeds(reading: Reading, { bytes, ms }: Bounds): boolean {
  return reading.bytes > bytes || reading.ms > ms;
}

/**
 * Takes one reading. A garbage collection during it makes it too low: usually negative, but about
 * one time in a hundred it looks valid if the call fills the young generation.
 */
function reading(call: () => unknown): Reading {
  const startedMs = performance.now();
  const before = allocatedBytes();
  call();
  const taken = allocatedBytes() - before - OWN_BYTES;
  const ms = performance.now() - startedMs;
  return { bytes: taken < -OWN_BYTES ? Infinity : Math.max(taken, 0), ms };
}

/**
 * Returns the lower of `least` and a reading that no collection disturbed. Detecting a collection
 * costs more than the reading.
 */
function lesser(call: () => unknown, least: Reading): Reading {
  const collections = new GCProfiler();
  collections.start();
  const { bytes, ms } = reading(call);
  const wasCollected = collections.stop().statistics.length > 0;
  return {
    bytes: Math.min(least.bytes, wasCollected ? Infinity : bytes),
    ms: Math.min(least.ms, ms),
  };
}

const bell = new Int32Array(new SharedArrayBuffer(4));

/**
 * Runs `call` once. Repeats it a few times if it exceeded `expected`, and many times if it exceeded
 * `allowed`. `expected` must not be above `allowed`.
 */
export function measure(call: () => unknown, expected: Bounds, allowed: Bounds): Reading {
  const first = reading(call);
  if (!exceeds(first, expected)) return first;
  let least: Reading = { bytes: Infinity, ms: first.ms };
  for (let attempt = 1; attempt < ATTEMPTS && exceeds(least, expected); attempt++) {
    least = lesser(call, least);
  }
  const endMs = performance.now() + PATIENCE_MS;
  for (let attempt = 0; attempt < PATIENT_ATTEMPTS && exceeds(least, allowed); attempt++) {
    if (performance.now() > endMs) break;
    Atomics.wait(bell, 0, 0, REST_MS);
    least = lesser(call, least);
  }
  return least;
}
