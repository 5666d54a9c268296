// How often values of which size were seen: a sum and a few buckets, from which percentiles can be told.
// Two buckets lie between a power of two and the next, so a percentile is off by half at most, and by a few
// percent where there are many values. They are whole numbers from 0 up: bytes, or microseconds.
//
// A histogram is `HISTOGRAM_CELLS` numbers somewhere in a Float64Array: the sum first, then the buckets.
// Those of several workers are added number by number.
//
// Hot.

/** The first bucket takes all below. */
const SMALLEST_POWER = 5;
const LARGEST_POWER = 28;
const VALUE_MAX = 2 ** (LARGEST_POWER + 1) - 1;
const BUCKETS = 2 * (LARGEST_POWER - SMALLEST_POWER + 1) + 1;

export const HISTOGRAM_CELLS = 1 + BUCKETS;
/** Where values of 0 are counted. */
export const ZEROS_AT = 1;

function bucketOf(value: number): number {
  const whole = value < VALUE_MAX ? value | 0 : VALUE_MAX;
  const power = 31 - Math.clz32(whole);
  if (power < SMALLEST_POWER) return 0;
  return 2 * (power - SMALLEST_POWER) + ((whole >>> (power - 1)) & 1) + 1;
}

/** The least value of a bucket, and the least of none behind the last. */
function beginOf(bucket: number): number {
  if (bucket === 0) return 0;
  const step = bucket - 1;
  return 2 ** (SMALLEST_POWER + (step >>> 1)) * (step % 2 === 0 ? 1 : 1.5);
}

/** Counts a value in the histogram that begins `at` a place of `cells`. */
export function observe(cells: Float64Array, at: number, value: number): void {
  cells[at]! += value;
  cells[at + 1 + bucketOf(value)]! += 1;
}

export class Histogram {
  readonly sum: number;
  readonly count: number;
  readonly #cells: Float64Array;
  readonly #buckets: Float64Array;

  /** Without cells: it has seen nothing. */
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

  /** What has come since an earlier reading of the same. */
  since(before: Histogram): Histogram {
    return new Histogram(this.#cells.map((count, at) => count - before.#cells[at]!));
  }

  /** How many values are below 2 to this power. */
  below(power: number): number {
    const buckets = Math.max(0, 1 + 2 * (power - SMALLEST_POWER));
    return this.#buckets.subarray(0, buckets).reduce((sum, each) => sum + each, 0);
  }

  /** The value that this share of all lies below: 0.5 is the median. 0 when there is none. */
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
