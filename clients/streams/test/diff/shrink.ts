// Removes inputs and operators from a case as long as the difference remains.

import type { ExampleNode } from "../examples/example.ts";
import type { Case } from "./random-case.ts";

/** Operators that can be removed without changing the types downstream. */
const STATELESS = new Set(["filter", "mapValues", "selectKey", "repartition"]);

export async function shrunk(given: Case, differs: (one: Case) => Promise<boolean>): Promise<Case> {
  let best = given;
  let isSmaller = true;
  while (isSmaller) {
    isSmaller = false;
    for (const smaller of smallerOnes(best)) {
      if (!(await differs(smaller))) continue;
      best = smaller;
      isSmaller = true;
      break;
    }
  }
  return best;
}

function* smallerOnes(one: Case): Iterable<Case> {
  const { inputs, topology } = one;
  for (let count = Math.floor(inputs.length / 2); count >= 1; count = Math.floor(count / 2)) {
    for (let at = 0; at + count <= inputs.length; at += count) {
      const rest = inputs.toSpliced(at, count);
      // Keep the final records, which close all windows.
      if (rest.at(-1)?.key === "z") yield { ...one, inputs: rest };
    }
  }
  for (const node of topology) {
    if (STATELESS.has(node.op)) yield { ...one, topology: without(topology, node) };
  }
}

/** Connects the removed node's children to its parent. */
function without(topology: readonly ExampleNode[], gone: ExampleNode): ExampleNode[] {
  const past = (id: string | undefined): string | undefined => (id === gone.id ? gone.from : id);
  return topology
    .filter((node) => node !== gone)
    .map((node) => ({
      ...node,
      ...(node.from !== undefined && { from: past(node.from)! }),
      ...(node.with !== undefined && { with: past(node.with)! }),
    }));
}
