// Computes the recent rates, averages and percentiles that Kafka reports. Workers count from their
// start, so this class keeps their values from one to two minutes ago and subtracts them.

import type { Histogram } from "../base/histogram.ts";

const WINDOW_MS = 60_000;

type Sample<T> = { readonly atMs: number; readonly value: T };
type Kept<T> = { older: Sample<T> | undefined; newer: Sample<T> };

export class Recent {
  readonly #numbers = new Map<string, Kept<number>>();
  readonly #histograms = new Map<string, Kept<Histogram>>();
  #nowMs = 0;

  /**
   * Starts a reading, `nowMs` after counting started. Drops keys that haven't been used for ten
   * minutes.
   */
  begin(nowMs: number): void {
    this.#nowMs = nowMs;
    for (const kept of [this.#numbers, this.#histograms]) {
      for (const [key, { newer }] of kept) {
        if (nowMs - newer.atMs > 10 * WINDOW_MS) kept.delete(key);
      }
    }
  }

  /** Returns a counter's increase per second. */
  rate(key: string, value: number): number {
    const before = this.#before(this.#numbers, key, value);
    const spanMs = this.#nowMs - (before?.atMs ?? 0);
    return spanMs <= 0 ? 0 : (1000 * (value - (before?.value ?? 0))) / spanMs;
  }

  /** Returns the share of `part` in the recent increase of `part + rest`. */
  share(key: string, part: number, rest: number): number {
    const parts = this.#before(this.#numbers, `${key} part`, part)?.value ?? 0;
    const rests = this.#before(this.#numbers, `${key} rest`, rest)?.value ?? 0;
    const all = part - parts + rest - rests;
    return all <= 0 ? 0 : (part - parts) / all;
  }

  histogram(key: string, histogram: Histogram): Histogram {
    const before = this.#before(this.#histograms, key, histogram);
    return before === undefined ? histogram : histogram.since(before.value);
  }

  /** Returns the sample from at least one window ago, or undefined to measure from the start. */
  #before<T extends number | Histogram>(
    all: Map<string, Kept<T>>,
    key: string,
    value: T,
  ): Sample<T> | undefined {
    const sample = { atMs: this.#nowMs, value };
    const kept = all.get(key);
    if (kept === undefined) {
      all.set(key, { older: undefined, newer: sample });
      return undefined;
    }
    // A restarted worker counts from zero again.
    if (countOf(value) < countOf(kept.newer.value)) {
      all.set(key, { older: undefined, newer: sample });
      return undefined;
    }
    if (sample.atMs - kept.newer.atMs >= WINDOW_MS) {
      kept.older = kept.newer;
      kept.newer = sample;
    }
    return kept.older;
  }
}

function countOf(value: number | Histogram): number {
  return typeof value === "number" ? value : value.count;
}
