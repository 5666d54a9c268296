// Counts the error codes in a response: the top-level one and those of its topics, partitions or
// groups, like Kafka's `AbstractResponse.errorCounts`. It runs for every response, so it's compiled
// from the declaration on first use, like the codecs.
//
// Hot path.

import type { Shape } from "../schema.ts";
import { isField } from "./target.ts";

/** `at` is the index of the count for code 0. The count for -1 is just before it. */
export type ErrorCounter = (response: unknown, counts: Float64Array, at: number) => void;

export function errorCounter(shape: Shape): ErrorCounter {
  let compiled: ErrorCounter | undefined;
  return (response, counts, at) => {
    // Safe, because the source is built only from our own declarations.
    // eslint-disable-next-line typescript/no-implied-eval
    compiled ??= new Function("v0", "counts", "at", statements(shape, 0)) as ErrorCounter;
    compiled(response, counts, at);
  };
}

/**
 * Generates the counting code for the struct `v<depth>`. A draft may omit fields that its version
 * lacks.
 */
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
