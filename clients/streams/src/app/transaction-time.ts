// For how long a transaction of an application may be open. The cluster aborts one that takes longer, and what was read is
// worked on again.

import type { Topology } from "../topology/topology.ts";
import type { ResolvedSettings } from "./settings.ts";

type Times = Pick<ResolvedSettings, "commitIntervalMs" | "transactionTimeoutMs">;

/** Beside what it waits for. */
const WORK_MS = 10_000;

/** It lasts from one commit to the next, and functions that take their time hold a commit up. */
export function transactionTimeoutOf(
  topology: Topology,
  { commitIntervalMs, transactionTimeoutMs }: Times,
): number {
  const callsMs = [...topology.nodes.values()].map((node) =>
    node.kind === "processor" ? (node.callTimeoutMs ?? 0) : 0,
  );
  return transactionTimeoutMs ?? WORK_MS + commitIntervalMs + 2 * Math.max(0, ...callsMs);
}

/** Where every transaction would be aborted before its commit, nothing ever came out. */
export function checkTransactionTime({
  guarantee,
  commitIntervalMs,
  transactionTimeoutMs = Infinity,
}: Times & Pick<ResolvedSettings, "guarantee">): void {
  if (guarantee !== "exactly-once" || transactionTimeoutMs > commitIntervalMs) return;
  throw new RangeError(
    `a transaction lasts from one commit to the next, so transactionTimeoutMs has to be more than commitIntervalMs, which is ${commitIntervalMs}, and not ${transactionTimeoutMs}`,
  );
}
