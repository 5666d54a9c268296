// Metrics as text: names from clients cannot break out of their labels, and each reader gets its own format.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { BoundedNames, OTHERS } from "../../src/metrics/cardinality.ts";
import type { Facts } from "../../src/metrics/facts.ts";
import { counter, gauge, labels, untyped } from "../../src/metrics/metric.ts";
import { PartitionLines, Partitions } from "../../src/metrics/partitions.ts";
import { Recent } from "../../src/metrics/recent.ts";
import type { Format } from "../../src/metrics/text.ts";
import { formatFor, writeMetrics } from "../../src/metrics/text.ts";
import { parseMetrics } from "../support/metrics-text.ts";

const noFacts = { partitions: new Partitions([]) } as Facts;
const odd = ['quo"te', "back\\slash", "line\nend", 'all \\" \\n\n', "", "ключ, {}="];

const metrics = [
  counter("asked_total", "Questions.\nMany.", (_, put) => {
    for (const client of odd) put(labels({ client }), 1);
  }),
  gauge("nothing", "It has no samples.", () => {}),
  gauge("infinite", "It is.", (_, put) => put("", Infinity)),
  untyped("state", "Whatever.", (_, put) => put(labels({ state: "up" }), 0.5)),
];

function written(format: Format): string {
  return writeMetrics(metrics, noFacts, new PartitionLines(), format)
    .map((chunk) => new TextDecoder().decode(chunk))
    .join("");
}

describe("metrics as text", () => {
  for (const format of ["prometheus", "openmetrics"] as const) {
    it(`have any text in labels: ${format}`, () => {
      const { samples } = parseMetrics(written(format));
      assert.deepEqual(
        samples.get("asked_total")!.map(({ labels: { client } }) => client),
        odd,
      );
      assert.equal(samples.get("infinite")![0]!.value, Infinity);
      assert.equal(samples.has("nothing"), false);
    });
  }

  it("name counters and their end as each format wants", () => {
    assert.match(
      written("prometheus"),
      /^# HELP asked_total Questions.\\nMany.\n# TYPE asked_total counter\n/,
    );
    assert.match(written("prometheus"), /# TYPE state untyped\n/);
    assert.match(written("openmetrics"), /\n# TYPE asked counter\nasked_total/);
    assert.match(written("openmetrics"), /# TYPE state unknown\n[^#]+\n# EOF\n$/);
  });

  it("come as OpenMetrics to those who ask for it", () => {
    const prometheus =
      "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.6," +
      "application/openmetrics-text;version=0.0.1;q=0.5,text/plain;version=0.0.4;q=0.3,*/*;q=0.2";
    assert.equal(formatFor(prometheus), "openmetrics");
    for (const accept of [
      undefined,
      "",
      "*/*",
      "text/html,*/*;q=0.1",
      "application/openmetrics-text;q=0",
    ])
      assert.equal(formatFor(accept), "prometheus", accept);
    assert.equal(formatFor("application/openmetrics-text;version=0.0.1"), "prometheus");
  });
});

describe("names with series of their own", () => {
  it("are so many, and stay until they are gone", () => {
    const names = new BoundedNames(2);
    names.follow(["a", "b", "c", "d"]);
    assert.deepEqual(
      ["a", "b", "c", "d"].map((name) => names.of(name)),
      ["a", "b", OTHERS, OTHERS],
    );
    assert.equal(names.left, 2);
    names.follow(["0", "d", "b"]);
    assert.deepEqual(
      ["0", "b", "d"].map((name) => names.of(name)),
      ["0", "b", OTHERS],
    );
  });
});

describe("what has come lately", () => {
  it("is what was added since a minute or two", () => {
    const recent = new Recent();
    const told: [atMs: number, count: number, rate: number][] = [
      [10_000, 100, 10],
      [30_000, 300, 10],
      [70_000, 700, 10],
      [80_000, 700, 600 / 70],
      [200_000, 700, 0],
      // It was started anew.
      [230_000, 23, 0.1],
    ];
    for (const [atMs, count, rate] of told) {
      recent.begin(atMs);
      assert.equal(recent.rate("asked", count), rate, `at ${atMs}`);
    }
  });
});
