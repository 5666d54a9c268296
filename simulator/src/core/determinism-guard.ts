// Makes the real clock, timers and `Math.random` throw while a world runs. Using them would make
// two runs of the same seed differ.

type Forbidden = readonly [owner: object, name: string];

const forbidden: readonly Forbidden[] = [
  [Date, "now"],
  [Math, "random"],
  [globalThis.performance, "now"],
  [globalThis, "setTimeout"],
  [globalThis, "setInterval"],
  [globalThis, "setImmediate"],
  [globalThis, "queueMicrotask"],
];

/** Returns a function that restores the originals. */
export function forbidNondeterminism(): () => void {
  const kept = forbidden.map(([owner, name]) => Object.getOwnPropertyDescriptor(owner, name));
  for (const [owner, name] of forbidden) {
    const forbid = (): never => {
      throw new Error(`${name} was called inside a simulated world`);
    };
    Object.defineProperty(owner, name, { value: forbid, configurable: true, writable: true });
  }
  return () => {
    forbidden.forEach(([owner, name], index) => {
      const descriptor = kept[index];
      if (descriptor === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, descriptor);
    });
  };
}
