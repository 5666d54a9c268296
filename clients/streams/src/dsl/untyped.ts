// Functions on their way into the graph, which knows no types: those of the chain have been checked by then, but for
// programs in JavaScript.

import type { StreamRecord } from "../record.ts";

export type Untyped<F> = F extends (record: never) => infer R ? (record: StreamRecord) => R : never;

/** `call`: how the method is called, `filter(test)`. */
export function untyped<F>(
  call: string,
  given: F,
  name = /\((\w+)/.exec(call)?.[1] ?? call,
): Untyped<F> {
  checkFunctions(call, { [name]: given });
  return given as unknown as Untyped<F>;
}

export function checkFunctions(call: string, functions: Readonly<Record<string, unknown>>): void {
  for (const [name, given] of Object.entries(functions)) {
    if (typeof given === "function") continue;
    throw new TypeError(`${name} has to be a function: the call is ${call}`);
  }
}
