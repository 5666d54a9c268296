import assert from "node:assert/strict";
import { describe, test } from "node:test";
import {
  formatBytes,
  formatCompact,
  formatDuration,
  formatNumber,
  formatRanges,
  shellWord,
  visibleText,
} from "../src/kit/formats.ts";

describe("formats", () => {
  test("show numbers, sizes and durations at a glance", () => {
    assert.deepEqual([1_204_331, -999.6, 4.126, null].map(formatNumber), [
      "1,204,331",
      "-1,000",
      "4.13",
      "–",
    ]);
    assert.deepEqual([0, 1_500, 2_400_000].map(formatCompact), ["0", "1.5k", "2.4M"]);
    assert.deepEqual([0, 1_023, 1_536, 2 ** 40].map(formatBytes), [
      "0 B",
      "1,023 B",
      "1.5 KiB",
      "1 TiB",
    ]);
    const durations = [38, 1_240, 59_700, 372_000, 604_800_000].map(formatDuration);
    assert.deepEqual(durations, ["38 ms", "1.2 s", "1 min", "6 min 12 s", "7 d"]);
    assert.equal(formatRanges([7, 1, 0, 2, 10]), "0-2, 7, 10");
  });

  test("reveal control characters and those that reorder text", () => {
    assert.equal(visibleText("a\u202eb\0\n\tü"), "a\\u202eb\\u0000\n\tü");
  });
});

test("quotes an address that a shell would expand", () => {
  assert.equal(shellWord("node-1.example:9092"), "node-1.example:9092");
  assert.equal(shellWord("[::1]:9092"), "'[::1]:9092'");
  assert.equal(shellWord("a'; b"), String.raw`'a'\''; b'`);
});
