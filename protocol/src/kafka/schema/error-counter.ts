// Counts the error codes of a response, wherever its declaration has them: its own, and those of the topics,
// partitions or groups that it lists, as Kafka does (`AbstractResponse.errorCounts`). Compiled from the
// declaration like the codecs, at the first response, since it runs for every one.
//
// Hot.

import type { Shape } from "../schema.ts";
import { isField } from "./target.ts";

/** `at` is where the count of code 0 stands; that of -1 is before it. */
export type ErrorCounter = (response: unknown, counts: Float64Array, at: number) => void;

export function errorCounter(shape: Shape): ErrorCounter {
  let compiled: ErrorCounter | undefined;
  return (response, counts, at) => {
    // Its text is made of our own declarations and nothing else.
    // eslint-disable-next-line typescript/no-implied-eval
    compiled ??= new Function("v0", "counts", "at", statements(shape, 0)) as ErrorCounter;
    compiled(response, counts, at);
  };
}

/** For the struct `v<depth>`. A draft may leave out what its version lacks. */
function statements(shape: Shape, depth: number): string {
  const struct = `v${depth}`;
  const own = `if (${struct}.errorCode !== undefined) counts[at + ${struct}.errorCode] += 1;\n`;
  const lists = Object.entries(shape).map(([name, { spec }]) => {
    const { element } = spec;
    if (spec.wire !== "array" || element === undefined || isField(element)) return "";
    const inner = statements(element, depth + 1);
    if (inner === "") return "";
    return `for (const v${depth + 1} of ${struct}.${name} ?? []) {\n${inner}}\n`;
  });
  return ("errorCode" in shape ? own : "") + lists.join("");
}
