// In left and outer stream joins, a record is emitted either in pairs or as unmatched, never both.

import assert from "node:assert/strict";
import { test } from "node:test";
import { StreamsBuilder, text, TopologyTestDriver } from "../src/index.ts";

const texts = { key: text, value: text };

/** `pipe("left", "a", 10)` returns the results that the record causes for the key "a". */
function joined(op: "leftJoin" | "outerJoin", grace: number) {
  const builder = new StreamsBuilder();
  const [left, right] = [builder.stream("left", texts), builder.stream("right", texts)];
  const pair = (a: string | null, b: string | null): string => `${a}+${b}`;
  const options = { within: 5, grace, value: text };
  (op === "leftJoin"
    ? left.leftJoin(right, pair, options)
    : left.outerJoin(right, pair, options)
  ).to("out");
  const driver = new TopologyTestDriver(builder.build());
  const pipe = (topic: "left" | "right", key: string, timestamp: number): unknown[] => {
    driver.pipe(topic, { key, value: `${topic}${timestamp}`, timestamp });
    return driver.read("out").flatMap((record) => (record.key === "a" ? [record.value] : []));
  };
  return { driver, pipe };
}

for (const op of ["leftJoin", "outerJoin"] as const) {
  test(`${op}: an out-of-order record waits for a match until the grace period ends`, () => {
    const { pipe } = joined(op, 100);
    pipe("right", "z", 50);
    assert.deepEqual(pipe("left", "a", 10), []);
    assert.deepEqual(pipe("right", "a", 12), ["left10+right12"]);
    assert.deepEqual(pipe("left", "a", 30), []);
    assert.deepEqual(pipe("right", "z", 135), []);
    assert.deepEqual(pipe("right", "z", 136), ["left30+null"]);
  });

  for (const grace of [0, 20]) {
    const late = op === "outerJoin" ? ["null+right12"] : [];

    test(`${op}: no pair follows an unmatched result, grace ${grace}`, () => {
      const { driver, pipe } = joined(op, grace);
      pipe("left", "a", 10);
      assert.deepEqual(pipe("right", "z", 50), ["left10+null"]);
      driver.restart();
      assert.deepEqual(pipe("right", "a", 12), late);
    });

    test(`${op}: no pair follows for a record that arrived after the grace period, grace ${grace}`, () => {
      const { pipe } = joined(op, grace);
      pipe("right", "z", 50);
      assert.deepEqual(pipe("left", "a", 10), ["left10+null"]);
      assert.deepEqual(pipe("right", "a", 12), late);
    });
  }
}

test("outerJoin: right records also wait until the grace period ends", () => {
  const { pipe } = joined("outerJoin", 100);
  pipe("left", "z", 50);
  assert.deepEqual(pipe("right", "a", 10), []);
  assert.deepEqual(pipe("left", "a", 12), ["left12+right10"]);
});

test("a matched record still pairs with a record that arrives after the grace period", () => {
  const { pipe } = joined("leftJoin", 0);
  pipe("left", "a", 10);
  pipe("right", "a", 11);
  pipe("right", "z", 18);
  assert.deepEqual(pipe("right", "a", 12), ["left10+right12"]);
});
