// Per-partition metrics from several workers: individual series, sums, and the text cache.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { PartitionsReading } from "../../src/actors/meter/messages.ts";
import { PARTITION_CELLS, partitionCell } from "../../src/actors/meter/messages.ts";
import { BoundedNames } from "../../src/metrics/cardinality.ts";
import { PartitionLines, Partitions } from "../../src/metrics/partitions.ts";

type Row = readonly [topic: string, partition: number, sizeBytes: number];

function reading(rows: readonly Row[]): PartitionsReading {
  const topics = [...new Set(rows.map(([topic]) => topic))];
  const cells = new Float64Array(rows.length * PARTITION_CELLS);
  for (const [row, [topic, partition, sizeBytes]] of rows.entries()) {
    const at = row * PARTITION_CELLS;
    cells[at + partitionCell.topic] = topics.indexOf(topic);
    cells[at + partitionCell.partition] = partition;
    cells[at + partitionCell.sizeBytes] = sizeBytes;
  }
  return { topics, cells: new Uint8Array(cells.buffer) };
}

function partitionsOf(workers: readonly (readonly Row[])[], topicsMax = 100): Partitions {
  const partitions = new Partitions(workers.map(reading));
  const names = new BoundedNames(topicsMax);
  names.follow(partitions.topics);
  partitions.divide(names);
  return partitions;
}

const sizes = (partitions: Partitions) => partitions.exported(({ sizeBytes }) => sizeBytes);

const two = [
  [
    ["orders", 0, 10],
    ["orders", 2, 30],
  ],
  [
    ["refunds", 0, 5],
    ["orders", 1, 20],
  ],
] satisfies Row[][];

describe("a node's partitions", () => {
  it("include those of all workers", () => {
    const partitions = partitionsOf(two);
    assert.deepEqual(partitions.topics, ["orders", "refunds"]);
    const seen: string[] = [];
    partitions.eachExported(({ topic, partition }) => seen.push(`${topic}-${partition}`));
    assert.deepEqual(seen, ["orders-0", "orders-2", "refunds-0", "orders-1"]);
    assert.equal(
      partitions.count(({ topic }) => topic === "orders"),
      3,
    );
    assert.equal(
      partitions.most(({ sizeBytes }) => sizeBytes),
      30,
    );
  });

  it("are summed beyond the topic limit", () => {
    const partitions = partitionsOf(two, 1);
    assert.deepEqual([...sizes(partitions)], [10, 30, 20]);
    assert.equal(partitions.hasOthers, true);
    assert.equal(
      partitions.sumOfOthers(({ sizeBytes }) => sizeBytes),
      5,
    );
  });
});

describe("cached partition lines", () => {
  const textOf = (lines: PartitionLines, partitions: Partitions): string => {
    lines.follow(partitions);
    return new TextDecoder().decode(lines.of("size", sizes(partitions)));
  };

  it("are rebuilt only when a value changes", () => {
    const lines = new PartitionLines();
    const first = partitionsOf([[["a", 0, 1]], [["b", 0, 2 ** 53 - 1]]]);
    const expected =
      'size{partition="0",topic="a"} 1\nsize{partition="0",topic="b"} 9007199254740991\n';
    assert.equal(textOf(lines, first), expected);
    const text = lines.of("size", sizes(first));
    assert.equal(lines.of("size", sizes(first)), text, "unchanged text comes from the cache");
    const grown = partitionsOf([[["a", 0, 1]], [["b", 0, 0.5]]]);
    assert.match(textOf(lines, grown), /"a"} 1\n.*"b"} 0.5\n$/);
    assert.equal(new TextDecoder().decode(text), expected, "returned text is never modified");
    const renamed = partitionsOf([[["a", 0, 1]], [["c", 0, 0.5]]]);
    assert.match(textOf(lines, renamed), /"a"} 1\n.*"c"} 0.5\n$/);
    assert.equal(textOf(lines, partitionsOf([])), "");
    lines.forget();
    assert.equal(textOf(lines, first), expected);
  });

  it("skip partitions without a value", () => {
    const lines = new PartitionLines();
    lines.follow(partitionsOf(two));
    const text = lines.of("led", Float64Array.of(NaN, 1, NaN, NaN));
    assert.equal(new TextDecoder().decode(text), 'led{partition="2",topic="orders"} 1\n');
    assert.equal(lines.of("led", Float64Array.of(NaN, 1, NaN, NaN)), text);
  });

  it("are complete even when they exceed the cache limit", () => {
    const rows = Array.from({ length: 100_000 }, (_, at): Row => ["orders", at, at]);
    const lines = new PartitionLines();
    const partitions = partitionsOf([rows]);
    lines.follow(partitions);
    // Together, these are larger than the cache.
    for (let n = 0; n < 8; n++) {
      const text = new TextDecoder().decode(lines.of(`size_${n}`, sizes(partitions)));
      assert.equal(text.split("\n").length, rows.length + 1);
      assert.ok(text.endsWith('partition="99999",topic="orders"} 99999\n'));
    }
  });
});
