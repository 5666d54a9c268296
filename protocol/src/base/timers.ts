// The process's timers and clocks as they were when this module was loaded. Test frameworks put fake ones in
// their place while a test runs, and a node that the test has started must go on all the same. So adapters
// and entries take time from here; everybody else asks the Clock port.
//
// Each entry loads it before anything else can happen: what is loaded later may see the fake ones.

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
/** The same in all threads, unlike `monotonicMs`. */
export const monotonicNs: () => bigint = process.hrtime.bigint.bind(process.hrtime);

export function pause(delayMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, delayMs));
}

/** Keeps the process alive until the work is settled, although all that it waits for may be unreferenced. */
export async function keepAliveDuring<T>(work: Promise<T>): Promise<T> {
  const timer = setInterval(() => {}, 0x7fff_ffff);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}

/** Node's own: a test runner may give its tests a copy. */
const node = process.getBuiltinModule("node:process");
const nextTick: unknown = Reflect.get(node, "nextTick");

/** Node.js looks it up for every event of a socket, so while it is a fake one no server or client works. */
export function isNextTickFake(): boolean {
  return Reflect.get(node, "nextTick") !== nextTick;
}
