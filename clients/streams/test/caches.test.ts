// Neither caching, with any commit timing, nor shared topics change a table's final rows.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Prng } from "../../../src/base/prng.ts";
import { TopologyTestDriver, bytes } from "../src/index.ts";
import type { TestDriverOptions } from "../src/driver/topology-test-driver.ts";
import type { Case } from "./diff/random-case.ts";
import { randomCase } from "./diff/random-case.ts";
import { topologyOf } from "./examples/run.ts";

type Bytes = Uint8Array | null;

/** Runs the case and returns the final rows of its output table. */
function tableOf(
  { topology, inputs }: Case,
  { isOptimized = false, ...options }: TestDriverOptions & { readonly isOptimized?: boolean },
): Map<string, string> {
  const driver = new TopologyTestDriver(topologyOf(topology, isOptimized), options);
  for (const { topic, key, value, ts } of inputs) driver.pipe(topic, { key, value, timestamp: ts });
  driver.commit();
  const rows = new Map<string, string>();
  for (const { key, value } of driver.read<Bytes, Bytes>("out", { key: bytes, value: bytes })) {
    const name = String(key);
    if (value === null) rows.delete(name);
    // The order in which a group is aggregated isn't defined.
    else rows.set(name, Buffer.from(value).sort().toString("latin1"));
  }
  return rows;
}

/**
 * If both sides of a join derive from one topic, each can see an update before the other has
 * processed it, as in Kafka Streams.
 */
function joinsRelatives({ topology }: Case): boolean {
  const origins = new Map<string, Set<string>>();
  const of = (id: string | undefined): Set<string> => origins.get(id ?? "") ?? new Set();
  for (const { id = "", from, with: other, topic } of topology) {
    if (other !== undefined && [...of(from)].some((topic) => of(other).has(topic))) return true;
    origins.set(id, new Set([...of(from), ...of(other), ...(topic === undefined ? [] : [topic])]));
  }
  return false;
}

test("random tables have the same rows with and without a cache", () => {
  // A group created and emptied between two commits has a count of 0 without a cache, and no row
  // with one.
  const isComparable = (one: Case): boolean =>
    !joinsRelatives(one) &&
    !one.topology.some(({ op, topic }) => topic === "stream" || op === "count");
  for (let seed = 1; seed <= 300; seed += 1) {
    const one = randomCase(seed, true);
    if (!isComparable(one)) continue;
    const commitEvery = new Prng(seed, "commits").between(2, 20);
    const cached = tableOf(one, { cacheBytesMax: 1_000_000, commitEvery });
    const message = `seed ${seed}: ${one.topology.map((node) => JSON.stringify(node)).join("\n")}`;
    const plain = tableOf(one, {});
    assert.deepEqual(cached, plain, message);
    assert.deepEqual(tableOf(one, { isOptimized: true }), plain, `optimized, ${message}`);
  }
});
