// Random topologies produce the output recorded from Kafka Streams, even across restarts.

import assert from "node:assert/strict";
import { test } from "node:test";
import { differenceOf } from "./diff/compare.ts";
import { randomCase } from "./diff/random-case.ts";
import { digestOf, readRecorded } from "./diff/recorded-cases.ts";
import { isSteady } from "./diff/steadiness.ts";
import { writtenByUs } from "./diff/written.ts";

const again = "record them again: npm run diff:streams -- --record, and the same with --tables";

test("random topologies match the output of Kafka Streams", () => {
  const recorded = readRecorded();
  assert.ok(recorded.length >= 200);
  for (const { seed, isOfTables, case: digest, written } of recorded) {
    const one = randomCase(seed, isOfTables);
    assert.equal(digestOf(one), digest, `the seeds now generate different cases: ${again}`);
    const ours = writtenByUs(one);
    const look = `npm run diff:streams -- --seeds 1 --from ${seed}${isOfTables ? " --tables" : ""}`;
    assert.equal(differenceOf(one, written, ours), undefined, `seed ${seed} differs: ${look}`);
    assert.ok(isSteady(one, ours), `seed ${seed} has different output after a restart`);
  }
});
