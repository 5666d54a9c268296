import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { FetchPartition, FetchSet } from "../../../../src/actors/front-door/fetch/watches.ts";
import type { FetchSessionCacheOptions } from "../../../../src/actors/front-door/fetch/sessions.ts";
import {
  EVICTION_AFTER_MS,
  FetchSessionCache,
} from "../../../../src/actors/front-door/fetch/sessions.ts";
import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";

function cacheOf(options: Partial<FetchSessionCacheOptions> = {}) {
  let drawn = 1000;
  return new FetchSessionCache({
    slots: 2,
    partitionsMax: 100,
    workerIndex: 0,
    workerCount: 1,
    uint32: () => (drawn += 7919),
    ...options,
  });
}

function partitions(count: number): FetchSet {
  const position = { fetchOffset: 0, currentLeaderEpoch: -1, lastFetchedEpoch: -1, maxBytes: 1 };
  const named = Array.from({ length: count }, (_, index) => {
    const partition = new FetchPartition({ name: "a", topicId: ZERO_UUID }, index, position);
    return [String(index), partition] as const;
  });
  return new FetchSet(new Map(named));
}

describe("fetch session cache", () => {
  test("evicts the least recently used session once it has been idle long enough", () => {
    const cache = cacheOf();
    const [one, two] = [0, 1].map(() => cache.create(partitions(3), true, 0)!);
    assert.equal(cache.create(partitions(9), true, EVICTION_AFTER_MS), undefined);
    cache.touch(one!, 10);
    const three = cache.create(partitions(1), true, EVICTION_AFTER_MS + 1);
    assert.ok(three !== undefined);
    assert.equal(cache.get(two!.id), undefined);
    assert.equal(cache.get(one!.id), one);
    assert.deepEqual([one!.set.isKept, two!.set.isKept], [true, false]);
    assert.equal(cache.evictions, 1);
  });

  test("evicts the smallest old session for a new one that's at least as large", () => {
    const cache = cacheOf();
    const small = cache.create(partitions(3), true, 0)!;
    const large = cache.create(partitions(5), true, 0)!;
    const nowMs = EVICTION_AFTER_MS + 1;
    cache.touch(small, nowMs);
    cache.touch(large, nowMs);
    assert.equal(cache.create(partitions(2), true, nowMs), undefined);
    assert.ok(cache.create(partitions(3), true, nowMs) !== undefined);
    assert.equal(cache.get(small.id), undefined);
    assert.equal(cache.get(large.id), large);
  });

  test("limits the partitions across all sessions", () => {
    const cache = cacheOf({ slots: 10, partitionsMax: 10 });
    const session = cache.create(partitions(6), true, 0)!;
    assert.equal(cache.create(partitions(5), true, 0), undefined);
    assert.equal(cache.hasRoomFor(4), true);
    assert.equal(cache.hasRoomFor(5), false);
    session.set.forget("0");
    cache.touch(session, 0);
    assert.equal(cache.partitionCount, 5);
    cache.remove(session);
    cache.remove(session);
    assert.equal(cache.partitionCount, 0);
  });

  test("encodes the worker in each session id", () => {
    const cache = cacheOf({ slots: 50, workerIndex: 2, workerCount: 3 });
    const ids = Array.from({ length: 50 }, () => cache.create(partitions(1), true, 0)!.id);
    assert.equal(new Set(ids).size, 50);
    for (const id of ids) {
      assert.equal(id % 3, 2);
      assert.ok(id > 0 && id <= 0x7fff_ffff);
    }
  });

  test("creates no sessions with zero slots", () => {
    const cache = cacheOf({ slots: 0 });
    assert.equal(cache.create(partitions(1), true, 0), undefined);
  });
});
