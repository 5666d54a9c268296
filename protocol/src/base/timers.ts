// The real timers and clocks, captured when this module loads. Test frameworks replace the globals
// with fakes, and a node that a test started must keep running. Adapters and entry points use this
// module. All other code uses the Clock port.
//
// Every entry point imports it first, before fakes can be installed.

export const {
  setTimeout,
  clearTimeout,
  setInterval,
  clearInterval,
  setImmediate,
  queueMicrotask,
} = globalThis;

export const wallMs: () => number = Date.now;
export const monotonicMs: () => number = performance.now.bind(performance);
/** Comparable across threads, unlike `monotonicMs`. */
export const monotonicNs: () => bigint = process.hrtime.bigint.bind(process.hrtime);

export function pause(delayMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, delayMs));
}

/** Keeps the process alive until `work` settles, even if it only waits for unreferenced handles. */
export async function keepAliveDuring<T>(work: Promise<T>): Promise<T> {
  const timer = setInterval(() => {}, 0x7fff_ffff);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}

/** The real `process`. A test runner may give its tests a copy. */
const node = process.getBuiltinModule("node:process");
const nextTick: unknown = Reflect.get(node, "nextTick");

/**
 * Node.js calls `process.nextTick` for every socket event, so no networking works while it's faked.
 */
export function isNextTickFake(): boolean {
  return Reflect.get(node, "nextTick") !== nextTick;
}
