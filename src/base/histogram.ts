// A compact histogram of non-negative integers, such as bytes or microseconds. There are two
// buckets per power of two, so a percentile is off by at most 50%, and by a few percent with many
// values.
//
// A histogram is `HISTOGRAM_CELLS` consecutive numbers in a Float64Array: the sum, then the
// buckets. Histograms from several workers are merged by adding them cell by cell.
//
// Hot.

/** The first bucket holds all values below 2 to this power. */
const SMALLEST_POWER = 5;
const LARGEST_POWER = 28;
const VALUE_MAX = 2 ** (LARGEST_POWER + 1) - 1;
const BUCKETS = 2 * (LARGEST_POWER - SMALLEST_POWER + 1) + 1;

export const HISTOGRAM_CELLS = 1 + BUCKETS;
/** The cell that counts zeros. */
export const ZEROS_AT = 1;

function bucketOf(value: number): number {
  const whole = value < VALUE_MAX ? value | 0 : VALUE_MAX;
  const power = 31 - Math.clz32(whole);
  if (power < SMALLEST_POWER) return 0;
  return 2 * (power - SMALLEST_POWER) + ((whole >>> (power - 1)) & 1) + 1;
}

/** Returns a bucket's lower bound. Also works for the index after the last bucket. */
function beginOf(bucket: number): number {
  if (bucket === 0) return 0;
  const step = bucket - 1;
  return 2 ** (SMALLEST_POWER + (step >>> 1)) * (step % 2 === 0 ? 1 : 1.5);
}

/** Records a value in the histogram that starts at `cells[at]`. */
export function observe(cells: Float64Array, at: number, value: number): void {
  cells[at]! += value;
  cells[at + 1 + bucketOf(value)]! += 1;
}

export class Histogram {
  readonly sum: number;
  readonly count: number;
  readonly #cells: Float64Array;
  readonly #buckets: Float64Array;

  /** An empty array gives an empty histogram. */
  constructor(given: Float64Array) {
    const cells = given.length === 0 ? new Float64Array(HISTOGRAM_CELLS) : given;
    this.#cells = cells;
    this.sum = cells[0]!;
    this.#buckets = cells.subarray(1);
    this.count = this.#buckets.reduce((sum, each) => sum + each, 0);
  }

  plus(other: Histogram): Histogram {
    return new Histogram(this.#cells.map((count, at) => count + other.#cells[at]!));
  }

  /** Returns the values recorded since an earlier reading. */
  since(before: Histogram): Histogram {
    return new Histogram(this.#cells.map((count, at) => count - before.#cells[at]!));
  }

  /** Counts the values below 2 to this power. */
  below(power: number): number {
    const buckets = Math.max(0, 1 + 2 * (power - SMALLEST_POWER));
    return this.#buckets.subarray(0, buckets).reduce((sum, each) => sum + each, 0);
  }

  /** Estimates a quantile, such as 0.5 for the median. Returns 0 for an empty histogram. */
  percentile(share: number): number {
    let left = share * this.count;
    for (const [bucket, count] of this.#buckets.entries()) {
      if (count > 0 && left <= count) {
        const begin = beginOf(bucket);
        return begin + (left / count) * (beginOf(bucket + 1) - begin);
      }
      left -= count;
    }
    return 0;
  }
}
