import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Histogram, HISTOGRAM_CELLS, observe } from "../../src/base/histogram.ts";
import { Prng } from "../../src/base/prng.ts";

function histogramOf(values: readonly number[]): Histogram {
  const cells = new Float64Array(HISTOGRAM_CELLS + 6);
  for (const value of values) observe(cells, 3, value);
  assert.deepEqual([...cells.slice(0, 3), ...cells.slice(-3)], [0, 0, 0, 0, 0, 0]);
  return new Histogram(cells.subarray(3, 3 + HISTOGRAM_CELLS));
}

describe("a histogram", () => {
  it("estimates percentiles across seven orders of magnitude", () => {
    const prng = new Prng(1);
    const values = Array.from({ length: 10_000 }, () => 32 * 10 ** (7 * prng.float()));
    const sorted = values.toSorted((a, b) => a - b);
    const histogram = histogramOf(values);
    const offBy = (share: number): number => {
      const actual = sorted[Math.ceil(share * values.length) - 1]!;
      return Math.abs(histogram.percentile(share) / actual - 1);
    };
    for (const share of [0.5, 0.75, 0.95, 0.98]) {
      assert.ok(offBy(share) < 0.1, `${share} is off by ${offBy(share)}`);
    }
    for (const share of [0.99, 0.999, 1]) {
      assert.ok(offBy(share) < 0.5, `${share} is off by ${offBy(share)}`);
    }
  });

  it("tracks the count and sum", () => {
    const { count, sum } = histogramOf([0, 1, 31, 32, 47, 48, 1e6]);
    assert.deepEqual({ count, sum }, { count: 7, sum: 1_000_159 });
  });

  it("accepts values of any size", () => {
    const histogram = histogramOf([2 ** 31, 2 ** 40, Number.MAX_SAFE_INTEGER]);
    assert.equal(histogram.count, 3);
    assert.ok(histogram.percentile(0.5) >= 2 ** 28);
  });

  it("returns 0 for a percentile of no values", () => {
    assert.equal(histogramOf([]).percentile(0.99), 0);
  });
});
