import assert from "node:assert/strict";
import { test } from "node:test";
import { partitionOfId } from "../../../src/actors/coordinator/partition-of-id.ts";

test("picks the partition from Java's hash of the ID", () => {
  // Expected values are from `Math.floorMod(Utils.abs("...".hashCode()), 50)`.
  assert.equal(partitionOfId("", 50), 0);
  assert.equal(partitionOfId("a", 50), 97 % 50);
  assert.equal(partitionOfId("ab", 50), (97 * 31 + 98) % 50);
  // This string hashes to `Integer.MIN_VALUE`.
  assert.equal(partitionOfId("polygenelubricants", 50), 0);
});
