// Partitions go to members in the same rack as a replica, as far as balance allows (KIP-881).

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import fc from "fast-check";
import type { Assignments, GroupMember } from "../../../src/group/assignors/assignor.ts";
import { clientAssignors } from "../../../src/group/assignors/index.ts";
import type { PartitionRacks } from "../../../src/group/assignors/racks.ts";
import { keyOf } from "../../../src/group/topic-partition.ts";

const { range, sticky, "cooperative-sticky": cooperative } = clientAssignors;

function member(memberId: string, rackId: string | null, topics: readonly string[]): GroupMember {
  const nothing = { owned: [], generationId: -1, userData: null };
  return { memberId, instanceId: null, topics, rackId, ...nothing };
}

type Layout = Readonly<Record<string, readonly (readonly string[])[]>>;

/** Builds the assignor's input from the racks of each partition's replicas. */
function laidOut(layout: Layout): {
  counts: Map<string, number>;
  racks: PartitionRacks;
} {
  const entries = Object.entries(layout);
  const counts = new Map(entries.map(([topic, partitions]) => [topic, partitions.length]));
  const racks = new Map(
    entries.flatMap(([topic, partitions]) =>
      partitions.map((each, partition) => [keyOf({ topic, partition }), new Set(each)] as const),
    ),
  );
  return { counts, racks };
}

const shown = (assigned: Assignments): Record<string, string> =>
  Object.fromEntries([...assigned].map(([id, list]) => [id, list.map(keyOf).sort().join(" ")]));

const matches = (members: readonly GroupMember[], racks: PartitionRacks, assigned: Assignments) =>
  members.flatMap(({ memberId, rackId }) =>
    assigned
      .get(memberId)!
      .filter((each) => rackId === null || racks.get(keyOf(each))!.has(rackId)),
  ).length;

const rack = fc.constantFrom("r0", "r1", "r2");
const partitions = fc.array(fc.uniqueArray(rack, { minLength: 1, maxLength: 3 }), {
  minLength: 1,
  maxLength: 9,
});
const anyLayout: fc.Arbitrary<Layout> = fc.record({ a: partitions, b: partitions });
const anyRacks = fc.array(fc.option(rack), { minLength: 1, maxLength: 6 });

describe("range", () => {
  // The expected assignments come from running Kafka 4.3.1's RangeAssignor on the same input.
  it("assigns same-rack partitions first, and the rest in order", () => {
    const { counts, racks } = laidOut({ t: [["r1"], ["r0"], ["r1"], ["r0"], ["r2"]] });
    const members = [member("a", "r0", ["t"]), member("b", "r1", ["t"])];
    const assigned = shown(range.assign(members, counts, racks));
    assert.deepEqual(assigned, { a: "t-1 t-3 t-4", b: "t-0 t-2" });
  });

  it("keeps co-partitioned topics aligned", () => {
    const { counts, racks } = laidOut({
      t: [["r1"], ["r0"], ["r1"], ["r0"]],
      u: [["r1"], ["r0"], ["r0"], ["r1"]],
    });
    const members = [member("a", "r0", ["t", "u"]), member("b", "r1", ["t", "u"])];
    const assigned = shown(range.assign(members, counts, racks));
    assert.deepEqual(assigned, { a: "t-1 t-2 u-1 u-2", b: "t-0 t-3 u-0 u-3" });
  });

  it("ignores racks when they make no difference", () => {
    const { counts, racks } = laidOut({
      t: [
        ["r0", "r1"],
        ["r0", "r1"],
        ["r1", "r0"],
      ],
    });
    const members = [member("b", "r1", ["t"]), member("a", "r0", ["t"])];
    const assigned = range.assign(members, counts, racks);
    assert.deepEqual(shown(assigned), { a: "t-0 t-1", b: "t-2" });
  });
});

describe("sticky", () => {
  it("moves a partition from outside its owner's rack to a member in its rack", () => {
    const { counts, racks } = laidOut({ t: [["r0"], ["r1"], ["r0"], ["r1"]] });
    for (const assignor of [sticky, cooperative]) {
      const t = (partition: number) => ({ topic: "t", partition });
      const holding = (id: string, rackId: string, ...partitionsHeld: number[]): GroupMember => {
        const last = { partitions: partitionsHeld.map(t), generationId: 1 };
        const userData = assignor.userDataFor!(last);
        return { ...member(id, rackId, ["t"]), owned: last.partitions, generationId: 1, userData };
      };
      const members = [holding("a", "r0", 0, 1), holding("b", "r1", 2, 3)];
      const free = shown(sticky.assign(members, counts, racks));
      if (assignor === sticky) assert.deepEqual(free, { a: "t-0 t-2", b: "t-1 t-3" });
      // The partitions are revoked first, and reassigned in the next rebalance.
      else assert.deepEqual(shown(assignor.assign(members, counts, racks)), { a: "t-0", b: "t-3" });
    }
  });

  it("stays as balanced as without racks, and is stable across rebalances", () => {
    fc.assert(
      fc.property(anyLayout, anyRacks, (layout, racksOfMembers) => {
        const { counts, racks } = laidOut(layout);
        const members = racksOfMembers.map((rackId, at) => member(`m${at}`, rackId, ["a", "b"]));
        const assigned = sticky.assign(members, counts, racks);
        const sizes = [...assigned.values()].map(({ length }) => length);
        assert.ok(Math.max(...sizes) - Math.min(...sizes) <= 1);
        const all = [...assigned.values()].flat().map(keyOf);
        assert.deepEqual([new Set(all).size, all.length], [racks.size, racks.size]);
        const again = members.map((each) => {
          const last = { partitions: assigned.get(each.memberId)!, generationId: 1 };
          return { ...each, userData: sticky.userDataFor!(last) };
        });
        assert.deepEqual(shown(sticky.assign(again, counts, racks)), shown(assigned));
      }),
    );
  });

  it("prefers the matching rack for unassigned partitions when subscriptions differ", () => {
    const { counts, racks } = laidOut({ a: [["r1"], ["r0"]], b: [["r0"]] });
    const members = [member("x", "r0", ["a"]), member("y", "r1", ["a"]), member("z", "r0", ["b"])];
    const assigned = sticky.assign(members, counts, racks);
    assert.deepEqual(shown(assigned), { x: "a-1", y: "a-0", z: "b-0" });
    assert.equal(matches(members, racks, assigned), 3);
  });
});
