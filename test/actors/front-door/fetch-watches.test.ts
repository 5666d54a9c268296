import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import {
  FetchPartition,
  FetchSet,
  FetchWatches,
  ParkedFetch,
} from "../../../src/actors/front-door/fetch/watches.ts";
import { frontDoorRef } from "../../../src/actors/front-door/messages.ts";
import { partitionRef, placePartition } from "../../../src/actors/partition/messages.ts";
import { fetched, batch, topicId } from "./test-door.ts";

const ID = topicId("a");

class Stage {
  readonly told: string[] = [];
  readonly watches: FetchWatches;
  readonly sets = new Map<FetchPartition, FetchSet>();

  constructor(workerCount = 1) {
    this.watches = new FetchWatches({
      workerIndex: 0,
      workerCount,
      self: frontDoorRef(0),
      tell: (to: { key: string }, kind: string, args: object) => {
        const after = "afterOffset" in args ? ` after ${String(args.afterOffset)}` : "";
        this.told.push(`${kind} ${to.key.slice(-1)}${after}`);
      },
    });
  }

  /** A fetch that has read up to `visibleEnd`, and is parked. */
  park(fetchableEnd: number, { index = 0, readCommitted = false, nowMs = 0 } = {}): FetchPartition {
    const partition = reader(fetchableEnd, index, readCommitted);
    const set = new FetchSet(new Map([["a", partition]]));
    set.park(new ParkedFetch(1, 1));
    this.watches.join(partition, set, nowMs);
    this.sets.set(partition, set);
    return partition;
  }

  isAwake(partition: FetchPartition): boolean {
    return this.sets.get(partition)!.parked!.signal.fired;
  }

  readable(fetchableEnd: number, bytes = 70, errorCode: 0 | 6 = 0): void {
    const partition = `${ID}-0`;
    const args = { partition, readCommitted: false, fetchableEnd, bytes, errorCode };
    this.watches.onReadable(args);
  }
}

function reader(fetchableEnd: number, index = 0, readCommitted = false): FetchPartition {
  const position = {
    fetchOffset: fetchableEnd,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    maxBytes: 100,
  };
  const partition = new FetchPartition({ name: "a", topicId: ID }, index, position);
  partition.locate(partitionRef(ID, index), readCommitted);
  partition.noteFetchableEnd(fetchableEnd);
  return partition;
}

describe("fetch watches", () => {
  test("one watch serves all who wait; told while nobody does, it is taken off", () => {
    const it = new Stage();
    const { watches, told } = it;
    const waiting = [it.park(5), it.park(5), it.park(5)];
    assert.deepEqual(told, ["watch 0 after 5"]);
    it.readable(6);
    assert.deepEqual(
      waiting.map((each) => it.isAwake(each)),
      [true, true, true],
    );
    for (const each of waiting) {
      const set = it.sets.get(each)!;
      set.unpark(set.parked!);
    }
    assert.equal(watches.size, 1);
    it.readable(7);
    assert.deepEqual(told.slice(1), ["unwatch 0"]);
    assert.equal(watches.size, 0);
  });

  test("nobody is woken for what it has read, nor misses what it has not", () => {
    const it = new Stage();
    const { told } = it;
    const behind = it.park(5);
    // It has read what the partition is about to tell of.
    const ahead = it.park(6);
    assert.deepEqual(told, ["watch 0 after 5"], "it is not moved forwards: one waits for 6");
    it.readable(6);
    assert.deepEqual(
      [behind, ahead].map((each) => it.isAwake(each)),
      [true, false],
    );
    // It has read before that, and parks only now.
    const late = it.park(5);
    assert.deepEqual(
      told.slice(1),
      ["watch 0 after 5"],
      "moved back: told at once by the partition",
    );
    it.readable(6);
    assert.deepEqual(
      [late, ahead].map((each) => it.isAwake(each)),
      [true, false],
    );
    it.readable(7);
    assert.ok(it.isAwake(ahead));
  });

  test("who is not told any more is looked at by the next fetch", () => {
    const it = new Stage();
    // A session's partition at its end, between two fetches; and word of what was read before.
    const partition = it.park(5);
    const set = it.sets.get(partition)!;
    set.unpark(set.parked!);
    set.due.delete(partition);
    it.readable(5);
    assert.equal(it.watches.size, 0);
    assert.deepEqual(set.due.all(), [partition]);
  });

  test("what comes between two fetches, or while one reads, is told again to who parks", () => {
    const it = new Stage();
    const partition = it.park(5);
    const set = it.sets.get(partition)!;
    set.unpark(set.parked!);
    it.readable(6);
    assert.deepEqual(it.told, ["watch 0 after 5", "unwatch 0"]);
    set.park(new ParkedFetch(1, 1));
    it.watches.join(partition, set, 0);
    assert.deepEqual(it.told.slice(2), ["watch 0 after 5"]);
  });

  test("word that is overtaken by a read does not hide what others have not read", () => {
    const it = new Stage();
    it.park(7);
    // Told before the watch was heard of, which asks for what comes after 7.
    it.readable(5);
    it.park(6);
    assert.deepEqual(it.told, ["watch 0 after 7", "watch 0 after 6"]);
  });

  test("what the partition said last is the answer for all at the end, until there is news", () => {
    const it = new Stage();
    const { watches } = it;
    const first = it.park(5);
    assert.equal(watches.answerAtEnd(reader(5), 0), undefined, "nothing has been heard yet");
    const reply = fetched({ highWatermark: 5 });
    watches.noteAnswer(first, reply);
    assert.equal(watches.answerAtEnd(reader(5), 0), reply);
    assert.equal(watches.answerAtEnd(reader(4), 0), undefined);
    assert.equal(watches.answerAtEnd(reader(5, 0, true), 0), undefined);
    assert.equal(watches.answerAtEnd(reader(5, 1), 0), undefined);
    it.readable(6);
    assert.equal(watches.answerAtEnd(reader(6), 0), undefined);
    // Who reads the news learns where the end is, and nobody else has to ask for that.
    watches.noteAnswer(reader(6), fetched({ highWatermark: 6, records: batch() }));
    assert.deepEqual(watches.answerAtEnd(reader(6), 0), fetched({ highWatermark: 6 }));
    // The log starts elsewhere now.
    it.readable(6, 0);
    assert.equal(watches.answerAtEnd(reader(6), 0), undefined);
  });

  test("one on our own worker stands for good, one on another must be set again", () => {
    const it = new Stage(2);
    const { watches, told } = it;
    const [own, remote] = [0, 1].map((worker) =>
      [0, 1].find((index) => placePartition(`${ID}-${index}`, 2) === worker),
    );
    for (const index of [own, remote]) {
      watches.noteAnswer(it.park(5, { index }), fetched({ highWatermark: 5 }));
    }
    assert.ok(watches.answerAtEnd(reader(5, remote), 4999) !== undefined);
    assert.ok(watches.answerAtEnd(reader(5, remote), 5000) === undefined);
    assert.ok(watches.answerAtEnd(reader(5, own), 1e9) !== undefined);
    told.length = 0;
    for (const index of [own, remote]) it.park(5, { index, nowMs: 5000 });
    assert.deepEqual(told, [`watch ${remote} after 5`]);
  });

  test("what a session does not look at is watched anew on another worker every few seconds", () => {
    const it = new Stage(2);
    const remote = [0, 1].find((index) => placePartition(`${ID}-${index}`, 2) === 1)!;
    const partition = it.park(5, { index: remote });
    const set = it.sets.get(partition)!;
    set.due.delete(partition);
    it.watches.renew(set, 0);
    it.watches.renew(set, 4999);
    assert.equal(it.told.length, 1);
    it.watches.renew(set, 5000);
    assert.deepEqual(it.told.slice(1), [`watch ${remote} after 5`]);
    assert.equal(set.due.size, 0, "it is not asked");
  });

  test("isolation levels have a watch each", () => {
    const it = new Stage();
    const { watches, told } = it;
    it.park(5);
    it.park(5, { readCommitted: true });
    assert.equal(told.length, 2);
    assert.equal(watches.size, 2);
  });

  test("a partition that serves nobody any more wakes all, and its watch is gone", () => {
    const it = new Stage();
    const { watches, told } = it;
    const waiting = [it.park(5), it.park(5)];
    it.readable(-1, 0, 6);
    assert.deepEqual(
      waiting.map((each) => it.isAwake(each)),
      [true, true],
    );
    assert.equal(watches.size, 0);
    it.readable(7);
    assert.deepEqual(told, ["watch 0 after 5"]);
  });
});
