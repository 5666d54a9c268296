// Resolves where a scan starts and ends to a span of offsets in each partition.

import type { Positions } from "./cursor.ts";
import type { Span, TopicLog } from "./topic-log.ts";

/** The `until` bounds are exclusive. */
export type Bounds = {
  readonly isBackward: boolean;
  readonly fromOffset?: number | undefined;
  readonly untilOffset?: number | undefined;
  readonly fromMs?: number | undefined;
  readonly untilMs?: number | undefined;
};

/** `resumed` has the positions of a cursor. */
export async function spansOf(log: TopicLog, bounds: Bounds, resumed: Positions): Promise<Span[]> {
  const { isBackward, fromOffset, untilOffset = Infinity, fromMs, untilMs } = bounds;
  const atTime = async (timeMs?: number) => (timeMs === undefined ? null : log.offsets(timeMs));
  const [starts, ends, since, before] = await Promise.all([
    log.offsets("earliest"),
    log.ends(),
    atTime(fromMs),
    atTime(untilMs),
  ]);
  return [...ends].flatMap(([partition, end]) => {
    const start = starts.get(partition);
    const first = since === null ? 0 : since.get(partition);
    const last = before === null ? end : before.get(partition);
    if (start === undefined || first === undefined || last === undefined) return [];
    const position = resumed.get(partition);
    // A cursor is at the end of a partition that hadn't reached `fromOffset` yet.
    const asked =
      isBackward || position === undefined
        ? (fromOffset ?? start)
        : Math.max(position, fromOffset ?? 0);
    if (asked < start) log.noticeDeleted(partition, start);
    const high = Math.min(end, last, untilOffset, (isBackward ? position : undefined) ?? Infinity);
    return [{ partition, low: Math.min(high, Math.max(start, first, asked)), high }];
  });
}
