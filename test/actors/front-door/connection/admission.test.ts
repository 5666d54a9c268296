import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import fc from "fast-check";
import {
  AdmissionPool,
  AdmissionPools,
} from "../../../../src/actors/front-door/connection/admission.ts";

describe("admission pools", () => {
  const KIB = 1024;

  test("keeps a separate pool and queue for each frame size class", () => {
    const pools = new AdmissionPools(4_000 * KIB);
    const admitted: number[] = [];
    const take = (id: number, bytes: number): boolean =>
      pools.reserve(id, bytes, () => admitted.push(id));
    assert.equal(take(1, 3_000 * KIB), true);
    assert.equal(take(2, 100 * KIB), false);
    for (let id = 10; id < 21; id++) assert.equal(take(id, 64 * KIB), true);
    assert.equal(take(30, 64 * KIB), false);
    for (let id = 40; id < 102; id++) assert.equal(take(id, 4 * KIB), true);
    assert.equal(take(110, 4 * KIB), false);
    pools.stopWaiting(110);
    assert.equal(pools.waiting, 2);
    assert.equal(pools.bytes, 3_952 * KIB);
    pools.free(64 * KIB);
    assert.deepEqual(admitted, [30]);
    pools.free(3_000 * KIB);
    assert.deepEqual(admitted, [30, 2]);
    pools.stopWaiting(2);
    assert.equal(pools.waiting, 0);
  });
});

describe("admission pool", () => {
  test("admits frames that fit and queues the rest", () => {
    const pool = new AdmissionPool(100);
    const admitted: number[] = [];
    const take = (id: number, bytes: number): boolean =>
      pool.reserve(id, bytes, () => admitted.push(id));
    assert.equal(take(1, 60), true);
    assert.equal(take(2, 60), false);
    // This frame would fit, but an earlier one is waiting.
    assert.equal(take(3, 10), false);
    assert.equal(pool.waiting, 2);
    pool.free(60);
    assert.deepEqual(admitted, [2, 3]);
    assert.equal(pool.bytes, 70);
  });

  test("admits a frame larger than the pool on its own", () => {
    const pool = new AdmissionPool(100);
    const admitted: number[] = [];
    assert.equal(
      pool.reserve(1, 1, () => {}),
      true,
    );
    assert.equal(
      pool.reserve(2, 500, () => admitted.push(2)),
      false,
    );
    assert.equal(
      pool.reserve(3, 1, () => admitted.push(3)),
      false,
    );
    pool.free(1);
    assert.deepEqual(admitted, [2]);
    pool.free(500);
    assert.deepEqual(admitted, [2, 3]);
  });

  test("admits the next frame when a connection stops waiting", () => {
    const pool = new AdmissionPool(100);
    const admitted: number[] = [];
    pool.reserve(1, 50, () => {});
    pool.reserve(2, 80, () => admitted.push(2));
    pool.reserve(3, 50, () => admitted.push(3));
    pool.stopWaiting(2);
    assert.deepEqual(admitted, [3]);
    pool.stopWaiting(2);
    assert.equal(pool.bytes, 100);
  });

  test("admits frames in arrival order and never exceeds its limit", () => {
    fc.assert(
      fc.property(
        fc.array(fc.record({ bytes: fc.integer({ min: 1, max: 150 }), release: fc.boolean() })),
        (steps) => {
          const pool = new AdmissionPool(100);
          const asked: number[] = [];
          const admitted: number[] = [];
          const held: number[] = [];
          steps.forEach(({ bytes, release }, id) => {
            asked.push(id);
            const taken = (): void => {
              admitted.push(id);
              held.push(bytes);
              const total = held.reduce((sum, each) => sum + each, 0);
              assert.ok(total <= 100 || held.length === 1);
              assert.equal(pool.bytes, total);
            };
            if (pool.reserve(id, bytes, taken)) taken();
            if (release && held.length > 0) pool.free(held.shift()!);
          });
          while (held.length > 0) pool.free(held.shift()!);
          assert.deepEqual(admitted, asked);
          assert.equal(pool.waiting, 0);
        },
      ),
    );
  });
});
