import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { withMoreReplicas } from "../../src/metadata/reassignment.ts";

const place = (brokerId: number, rack: string | null = null) => ({ brokerId, rack });

/** Each broker's number of replicas and of preferred leaderships. */
function spread(partitions: readonly (readonly number[])[]): string {
  const brokers = [...new Set(partitions.flat())].sort((a, b) => a - b);
  const count = (ids: readonly number[], id: number): number =>
    ids.filter((each) => each === id).length;
  const firsts = partitions.map(([first = -1]) => first);
  return brokers
    .map((id) => `${id}:${count(partitions.flat(), id)}/${count(firsts, id)}`)
    .join(" ");
}

describe("additional replicas", () => {
  test("go to new nodes, which also get their share of leaders", () => {
    const alone = Array.from({ length: 50 }, () => [1]);
    const two = withMoreReplicas(alone, [place(1), place(2)], 3);
    assert.equal(spread(two), "1:50/25 2:50/25");
    const three = withMoreReplicas(two, [place(1), place(2), place(3)], 3);
    assert.equal(spread(three), "1:50/17 2:50/17 3:50/16");
    assert.deepEqual(withMoreReplicas(three, [place(1), place(2), place(3), place(4)], 3), three);
  });

  test("prefer other racks and less loaded brokers, and never repeat a broker", () => {
    const places = [place(1, "a"), place(2, "a"), place(3, "b"), place(4, "b")];
    assert.deepEqual(withMoreReplicas([[1]], places, 2), [[1, 3]]);
    const grown = withMoreReplicas([[1], [1], [2], [2]], places, 2);
    assert.equal(spread(grown), "1:2/1 2:2/1 3:2/1 4:2/1");
    assert.deepEqual(withMoreReplicas([[1]], places, 9)[0]!.length, 4);
  });

  test("never replace existing replicas, even on absent brokers", () => {
    assert.deepEqual(withMoreReplicas([[9, 8]], [place(1), place(2)], 2), [[9, 8]]);
    assert.deepEqual(withMoreReplicas([[9]], [place(1)], 2), [[9, 1]]);
    assert.deepEqual(withMoreReplicas([[9, 8, 7]], [place(1)], 1), [[9, 8, 7]]);
  });
});
