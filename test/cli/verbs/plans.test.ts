import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { inParts } from "../../../clients/node/src/admin/parts.ts";
import { patternOf } from "../../../src/cli/verbs/choose.ts";
import { csvLines } from "../../../src/cli/verbs/input-file.ts";
import { offsetsInFile } from "../../../src/cli/verbs/groups/reset-plan.ts";
import { planIn } from "../../../src/cli/verbs/partitions/reassign.ts";
import { spread } from "../../../src/reports/spread.ts";
import { durationOf, timeOf } from "../../../src/cli/frame/times.ts";
import { spanText } from "../../../src/reports/text.ts";

const brokers = (...racks: readonly (string | null)[]) =>
  racks.map((rack, at) => ({ nodeId: at + 1, rack }));
const partitions = (count: number, replicas: readonly number[]) =>
  Array.from({ length: count }, (_, partition) => ({ topic: "orders", partition, replicas }));
const counts = (ids: readonly number[]) =>
  [1, 2, 3].map((nodeId) => ids.filter((id) => id === nodeId).length);

describe("replica placement", () => {
  it("balances brokers with the fewest moves", () => {
    const plan = spread(partitions(6, [1]), brokers(null, null, null));
    assert.deepEqual(counts(plan.flatMap(({ replicas }) => replicas)), [2, 2, 2]);
    assert.deepEqual(spread(plan, brokers(null, null, null)), plan);
  });

  it("balances leaders and spreads replicas across racks", () => {
    const plan = spread(partitions(6, [1, 2]), brokers("a", "a", "b"), 2);
    assert.deepEqual(counts(plan.map(({ replicas }) => replicas[0]!)), [2, 2, 2]);
    const grown = spread(partitions(4, [1]), brokers("a", "a", "b"), 2);
    assert.ok(grown.every(({ replicas }) => replicas.includes(3)));
  });

  it("reads a plan from Kafka's tool, and points to an invalid entry", () => {
    const right = { version: 1, partitions: [{ topic: "a", partition: 0, replicas: [2, 1] }] };
    assert.deepEqual(planIn("plan.json", JSON.stringify(right)), right.partitions);
    const wrong = { partitions: [...right.partitions, { topic: "a", partition: 1 }] };
    assert.throws(() => planIn("plan.json", JSON.stringify(wrong)), /entry 2 of "partitions"/);
    assert.throws(() => planIn("plan.json", "{"), /plan\.json is not valid JSON/);
  });
});

describe("input parsing", () => {
  it("parses times as UTC unless they have a zone", () => {
    assert.equal(timeOf("--at", "2026-01-31T08:00:00"), Date.UTC(2026, 0, 31, 8));
    assert.equal(
      timeOf("--at", "2026-01-31T08:00:00.500+01:00"),
      Date.UTC(2026, 0, 31, 7, 0, 0, 500),
    );
    assert.equal(timeOf("--at", "1769846400000"), 1_769_846_400_000);
    assert.throws(() => timeOf("--at", "2026-13-31T08:00:00"), /--at must be a time like/);
  });

  it("parses short and ISO 8601 durations", () => {
    assert.equal(durationOf("--for", "90m"), 5_400_000);
    assert.equal(durationOf("--for", "P1DT2H3M4.5S"), 93_784_500);
    assert.throws(() => durationOf("--for", "P"), /like 90m/);
    assert.deepEqual(
      [spanText(90 * 60_000), spanText(4_200), spanText(5)],
      ["1 h 30 m", "4 s", "5 ms"],
    );
  });

  it("treats only * and ? as wildcards", () => {
    const fits = patternOf(["a.b*", "c?", "exact"]);
    assert.deepEqual(["a.b", "a.bcd", "axb", "c1", "c", "exact"].filter(fits), [
      "a.b",
      "a.bcd",
      "c1",
      "exact",
    ]);
  });

  it("parses CSV with any separator, quotes and comments", () => {
    const text = '# saved\r\na;"b;""c"""\r\n\r\nd;e';
    assert.deepEqual(csvLines("x.csv", text), [
      { number: 2, cells: ["a", 'b;"c"'] },
      { number: 4, cells: ["d", "e"] },
    ]);
    assert.throws(() => csvLines("x.csv", 'a,b\n"c,d'), /x\.csv, line 2: unclosed quote/);
  });

  it("parses exported offsets that a spreadsheet has saved", () => {
    const rows = "group;topic;partition;offset\r\n'=sum;'-orders;3.0;7\r\n;;;\r\n";
    const wanted = [{ group: "=sum", topic: "-orders", partition: 3, offset: 7 }];
    assert.deepEqual(offsetsInFile("x.csv", `sep=;\r\n${rows}`, ["=sum"]), wanted);
    const broken = () => offsetsInFile("x.csv", "=sum,-orders,3,7.5", ["=sum"]);
    assert.throws(broken, /line 1 is not group,topic,partition,offset: "7.5" isn't an integer/);
    assert.throws(() => offsetsInFile("x.csv", "\n", ["a"]), /x\.csv has no offsets/);
  });
});

it("splits a large request into parts", () => {
  const parts = inParts([0.5, 0.5, 0.5, 3, 0.1], (weight) => weight);
  assert.deepEqual(parts, [[0.5, 0.5], [0.5], [3], [0.1]]);
  assert.equal(inParts(Array.from({ length: 2_000 }), () => 1 / 1_000).length, 2);
});
