// ---------------------------------------------------------------- lag over the last hour

import type { Curves } from "../../../protocol/src/kafka/curves.ts";
import { spans } from "../../../protocol/src/kafka/curves.ts";
import { counted } from "../frame/counted.ts";
import { spanText } from "../verbs/times.ts";

/** A group that is at most this many seconds behind is keeping up. */
const FEW_SECONDS = 5;

export function lagSentences(curves: Curves | undefined): readonly string[] {
  const { lag = [], read = [] } = curves?.values ?? {};
  const known = lag.flatMap((value, at) => (value === null ? [] : [{ value, at }]));
  const [first, last] = [known[0], known.at(-1)];
  if (curves === undefined || first === undefined || last === undefined || first === last)
    return [];
  const { stepMs } = spans[curves.span];
  const since = spanText((lag.length - first.at) * stepMs);
  const reads = read.flatMap((value) => value ?? []);
  const perSecond =
    reads.reduce((sum, value) => sum + value, 0) / (reads.length || 1) / (stepMs / 1_000);
  const few = perSecond * FEW_SECONDS;
  const most = known.reduce((max, each) => (each.value > max.value ? each : max));
  if (most.value <= few) return [`For ${since} it has kept up with what is written.`];
  const ago = spanText((lag.length - most.at) * stepMs);
  if (last.value <= few) {
    return [`It keeps up now. ${ago} ago it was ${counted(most.value, "record")} behind.`];
  }
  if (last.value > first.value * 1.1 && last.value >= most.value * 0.9) {
    return [
      `It falls behind: ${counted(last.value, "record")} now, ${first.value} ${since} ago, while it reads ` +
        `${Math.round(perSecond)} a second. More consumers help, up to one for each partition, or faster ones.`,
    ];
  }
  const way = last.value < most.value * 0.9 ? "and catches up" : "and stays there";
  return [`It is ${counted(last.value, "record")} behind ${way}; ${ago} ago it was ${most.value}.`];
}
