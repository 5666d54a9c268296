// The groups that a reading covers.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Inventory } from "../../../src/actors/broker/messages.ts";
import { GroupReader } from "../../../src/actors/meter/groups.ts";
import type { GroupChoice } from "../../../src/actors/meter/messages.ts";
import type { RemoteOffsets } from "../../../src/actors/meter/remote-offsets.ts";

/** The coordinator lists four groups. Every other question finds nothing. */
function groupsRead(only?: GroupChoice): readonly string[] {
  const remote = {
    *of() {
      return new Map();
    },
  } as unknown as RemoteOffsets;
  const inventory = { coordinators: [["topic-id", 0]], brokers: [] } as unknown as Inventory;
  const reading = new GroupReader(1, 0, remote).read(inventory, only);
  reading.next();
  const groups = ["a", "b", "c", "d"].map((groupId) => ({ groupId }));
  let step = reading.next({ ok: true, value: { groups } } as never);
  while (step.done !== true) {
    const answer = step.value.effect === "all" ? { ok: true, value: [] } : { ok: false };
    step = reading.next(answer as never);
  }
  return step.value.groups.map(({ groupId }) => groupId);
}

test("reads the named groups, and no more others than asked for", () => {
  assert.deepEqual(groupsRead(), ["a", "b", "c", "d"]);
  assert.deepEqual(groupsRead({ groupIds: ["c"], othersMax: 1 }), ["a", "c"]);
  assert.deepEqual(groupsRead({ groupIds: ["d", "gone"], othersMax: 0 }), ["d"]);
});
