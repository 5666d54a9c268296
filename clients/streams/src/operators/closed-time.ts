// Up to which stream time windows have been closed, kept for the next life of a task: a late record must not open them again,
// and those behind it are still owed a result. Kafka Streams keeps the same under the same name, as the latest end of such a
// window.

import type { OperatorContext } from "../operator-context.ts";
import type { WindowTable } from "./window-results.ts";

/** `timeOf`: undefined for nothing to keep. Returns what was kept: -1 for a new task, `undefined` where nothing was. */
export function keepClosedTime<K, A>(
  context: Pick<OperatorContext, "keepTime">,
  { store, graceMs }: WindowTable<K, A>,
  timeOf: () => number | undefined,
): number | undefined {
  const endMs = context.keepTime(store.name, () => {
    const streamTimeMs = timeOf();
    return streamTimeMs === undefined ? undefined : Math.max(-1, streamTimeMs - graceMs);
  });
  return endMs === undefined || endMs < 0 ? endMs : endMs + graceMs;
}
