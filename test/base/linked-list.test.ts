// Checks the linked list against a Set, which also keeps insertion order.

import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import type { Linked } from "../../src/base/linked-list.ts";
import { LinkedList } from "../../src/base/linked-list.ts";

class Item implements Linked<Item> {
  readonly id: number;
  before: Item | undefined;
  after: Item | undefined;
  isLinked = false;

  constructor(id: number) {
    this.id = id;
  }
}

const idsOf = (items: Iterable<Item>): number[] => Array.from(items, ({ id }) => id);

test("behaves like a Set", () => {
  const step = fc.record({ id: fc.nat(7), isAdded: fc.boolean() });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 100 }), (steps) => {
      const items = Array.from({ length: 8 }, (_, id) => new Item(id));
      const list = new LinkedList<Item>();
      const model = new Set<Item>();
      for (const { id, isAdded } of steps) {
        const item = items[id]!;
        if (isAdded) {
          list.add(item);
          model.add(item);
        } else {
          assert.equal(list.delete(item), model.delete(item));
        }
        assert.equal(list.size, model.size);
        assert.equal(list.first, [...model][0]);
        assert.deepEqual(idsOf(list.all()), idsOf(model));
      }
    }),
  );
});

test("allows removal during iteration, and clears the removed item's links", () => {
  const list = new LinkedList<Item>();
  const items = [0, 1, 2].map((id) => new Item(id));
  for (const item of items) list.add(item);
  const seen: number[] = [];
  for (const item of list.all()) {
    seen.push(item.id);
    list.delete(item);
    assert.deepEqual([item.before, item.after], [undefined, undefined]);
  }
  assert.deepEqual(seen, [0, 1, 2]);
  assert.equal(list.size, 0);
});
