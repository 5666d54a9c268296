// The text formats: label escaping, and choosing between Prometheus and OpenMetrics.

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
    it(`escape any label value: ${format}`, () => {
      const { samples } = parseMetrics(written(format));
      assert.deepEqual(
        samples.get("asked_total")!.map(({ labels: { client } }) => client),
        odd,
      );
      assert.equal(samples.get("infinite")![0]!.value, Infinity);
      assert.equal(samples.has("nothing"), false);
    });
  }

  it("use each format's counter names and last line", () => {
    assert.match(
      written("prometheus"),
      /^# HELP asked_total Questions.\\nMany.\n# TYPE asked_total counter\n/,
    );
    assert.match(written("prometheus"), /# TYPE state untyped\n/);
    assert.match(written("openmetrics"), /\n# TYPE asked counter\nasked_total/);
    assert.match(written("openmetrics"), /# TYPE state unknown\n[^#]+\n# EOF\n$/);
  });

  it("use OpenMetrics only when the client asks for it", () => {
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

describe("names with their own series", () => {
  it("are limited in number, and keep their series while they exist", () => {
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

describe("a recent rate", () => {
  it("covers the last minute or two", () => {
    const recent = new Recent();
    const readings: [atMs: number, count: number, rate: number][] = [
      [10_000, 100, 10],
      [30_000, 300, 10],
      [70_000, 700, 10],
      [80_000, 700, 600 / 70],
      [200_000, 700, 0],
      // The worker has restarted.
      [230_000, 23, 0.1],
    ];
    for (const [atMs, count, rate] of readings) {
      recent.begin(atMs);
      assert.equal(recent.rate("asked", count), rate, `at ${atMs}`);
    }
  });
});
