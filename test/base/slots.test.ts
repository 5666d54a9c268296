// Checks Slots against a Map.

import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { Slots } from "../../src/base/slots.ts";

test("keeps each item in its slot until it's removed", () => {
  // Null adds an item. A number removes the item at that index, or adds one if there's no such
  // item.
  const steps = fc.array(fc.option(fc.nat(9), { nil: null }), { maxLength: 200 });
  fc.assert(
    fc.property(steps, (takenOrPut) => {
      const slots = new Slots<{ readonly id: number }>();
      const model = new Map<number, { readonly id: number }>();
      takenOrPut.forEach((taken, id) => {
        const slot = [...model.keys()][taken ?? Infinity];
        if (slot === undefined) {
          const item = { id };
          const given = slots.put(item);
          assert.ok(!model.has(given), `slot ${given} is another's`);
          model.set(given, item);
        } else {
          slots.takeOut(slot);
          model.delete(slot);
          assert.equal(slots.at(slot), undefined);
        }
        assert.equal(slots.size, model.size);
        for (const [at, item] of model) assert.equal(slots.at(at), item);
        const ids = (items: Iterable<{ readonly id: number }>) =>
          Array.from(items, (item) => item.id).toSorted((a, b) => a - b);
        assert.deepEqual(ids(slots.all()), ids(model.values()));
      });
    }),
  );
});

test("throws when an empty slot is emptied again", () => {
  const slots = new Slots<string>();
  const slot = slots.put("a");
  slots.takeOut(slot);
  assert.throws(() => slots.takeOut(slot), /slot 0 is empty/);
});

test("reuses slots after clear", () => {
  const slots = new Slots<string>();
  slots.put("a");
  slots.clear();
  assert.deepEqual([slots.size, slots.all()], [0, []]);
  assert.equal(slots.at(slots.put("b")), "b");
});
