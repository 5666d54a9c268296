// The series actor samples the meter every ten seconds, and returns the samples by topic and by
// group.

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  GROUP_CELLS,
  groupCell,
  PARTITION_CELLS,
  partitionCell,
} from "../../../src/actors/meter/messages.ts";
import { seriesRef } from "../../../src/actors/series/messages.ts";
import type { SeriesQuestion } from "../../../src/actors/series/messages.ts";
import { seriesActor } from "../../../src/actors/series/series.ts";
import { ActorHarness } from "../../support/actor-harness.ts";

const rows = <Cell extends object>(width: number, places: Cell, all: readonly Partial<Cell>[]) => {
  const cells = new Float64Array(all.length * width);
  all.forEach((row, at) => {
    for (const [name, value] of Object.entries(row)) {
      cells[at * width + Number(places[name as keyof Cell])] = Number(value);
    }
  });
  return new Uint8Array(cells.buffer);
};

test("records sizes, rates and lag by topic and by group", () => {
  const harness = new ActorHarness({ kinds: [seriesActor], puppets: [["meter", "0"]] });
  harness.spawn(seriesActor, "0", {});
  for (let step = 1; step <= 3; step++) {
    harness.advance(10_000);
    const led = { isLeader: 1, sizeBytes: 1_000, logEndOffset: 5 * step };
    harness.answer("readPartitions", {
      topics: ["other", "orders"],
      cells: rows(PARTITION_CELLS, partitionCell, [
        { topic: 1, partition: 0, ...led },
        { topic: 1, partition: 1, ...led },
        { topic: 1, partition: 2, ...led, isLeader: 0 },
        { topic: 0, partition: 0, ...led, sizeBytes: 7 },
      ] as never),
    });
    harness.advance(0);
    assert.deepEqual(harness.unanswered("readGroups")[0]!.args, {
      only:
        step === 1
          ? { groupIds: [], othersMax: 1_200 }
          : { groupIds: ["billing"], othersMax: 1_199 },
    });
    harness.answer("readGroups", {
      groups: [{ groupId: "billing" }],
      topics: ["orders"],
      cells: rows(GROUP_CELLS, groupCell, [
        { partition: 0, committedOffset: 10 * step, endOffset: 50, lag: step },
        { partition: 1, committedOffset: 0, endOffset: -1, lag: -1 },
      ] as never),
    });
  }
  const read = (question: Omit<SeriesQuestion, "span">) => {
    const curves = harness.ask(seriesRef(0), "read", { ...question, span: "hour" }).value;
    const values = Object.entries(curves?.values ?? {});
    return Object.fromEntries(values.map(([name, all]) => [name, all.slice(-3)]));
  };
  assert.deepEqual(read({ topic: "orders" }), {
    bytes: [2_000, 2_000, 2_000],
    records: [null, 10, 10],
  });
  assert.deepEqual(read({ topic: "other" }), { bytes: [7, 7, 7], records: [null, 5, 5] });
  assert.deepEqual(read({}), { bytes: [2_007, 2_007, 2_007], records: [0, 15, 15] });
  assert.deepEqual(read({ group: "billing" }), { lag: [1, 2, 3], read: [null, 10, 10] });
  assert.deepEqual(read({ group: "nobody" }), {});
});
