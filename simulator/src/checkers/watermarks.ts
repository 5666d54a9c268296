// Checks that a reader never sees the high watermark or the log start offset decrease. The
// exception: a worker crash may undo a deletion that wasn't acknowledged yet.

import type { PartitionHistory } from "../workload/history.ts";
import type { Verdict } from "../core/verdict.ts";

type Marks = {
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly lossGeneration: number;
};

/** Use one checker per reader, because responses to different readers can overtake each other. */
export class WatermarkChecker {
  private readonly verdict: Verdict;
  private readonly reader: string;
  private readonly marks = new Map<string, Marks>();

  constructor(verdict: Verdict, reader: string) {
    this.verdict = verdict;
    this.reader = reader;
  }

  /** `deaths` is the number of worker crashes before this response. */
  check(
    partition: PartitionHistory,
    { highWatermark, logStartOffset }: { highWatermark: number; logStartOffset: number },
    deaths: number,
  ): void {
    const { name, lossGeneration, deletedUpTo } = partition;
    const before = this.marks.get(name);
    this.marks.set(name, { highWatermark, logStartOffset, lossGeneration });
    const where = (from: number, to: number) => (): string =>
      `${name}, read by ${this.reader}: from ${from} to ${to}`;
    this.verdict.hold(
      logStartOffset <= highWatermark,
      "the log start is not above the high watermark",
      where(logStartOffset, highWatermark),
    );
    if (before === undefined || before.lossGeneration !== lossGeneration) return;
    this.verdict.hold(
      before.highWatermark <= highWatermark,
      "the high watermark only moves forward",
      where(before.highWatermark, highWatermark),
    );
    // A deletion can be visible before it's checkpointed and acknowledged. A crash then undoes it.
    const unanswered = deaths > 0 && before.logStartOffset > deletedUpTo;
    this.verdict.hold(
      before.logStartOffset <= logStartOffset || unanswered,
      "the log start only moves forward",
      where(before.logStartOffset, logStartOffset),
    );
  }

  forget(): void {
    this.marks.clear();
  }
}
