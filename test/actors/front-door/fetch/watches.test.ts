import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import {
  FetchPartition,
  FetchSet,
  FetchWatches,
  ParkedFetch,
} from "../../../../src/actors/front-door/fetch/watches.ts";
import { frontDoorRef } from "../../../../src/actors/front-door/messages.ts";
import { partitionRef, placePartition } from "../../../../src/actors/partition/messages.ts";
import { fetched, batch, topicId } from "../test-door.ts";

const ID = topicId("a");

class Stage {
  readonly sent: string[] = [];
  readonly watches: FetchWatches;
  readonly sets = new Map<FetchPartition, FetchSet>();

  constructor(workerCount = 1) {
    this.watches = new FetchWatches({
      workerIndex: 0,
      workerCount,
      self: frontDoorRef(0),
      tell: (to: { key: string }, kind: string, args: object) => {
        const after = "afterOffset" in args ? ` after ${String(args.afterOffset)}` : "";
        this.sent.push(`${kind} ${to.key.slice(-1)}${after}`);
      },
    });
  }

  /** Parks a fetch that has read up to `fetchableEnd`. */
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
  test("shares one watch between fetches, and removes it if it fires with none parked", () => {
    const it = new Stage();
    const { watches, sent } = it;
    const waiting = [it.park(5), it.park(5), it.park(5)];
    assert.deepEqual(sent, ["watch 0 after 5"]);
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
    assert.deepEqual(sent.slice(1), ["unwatch 0"]);
    assert.equal(watches.size, 0);
  });

  test("wakes exactly the fetches that haven't read the new data", () => {
    const it = new Stage();
    const { sent } = it;
    const behind = it.park(5);
    // This fetch has already read the data that the partition is about to report.
    const ahead = it.park(6);
    assert.deepEqual(
      sent,
      ["watch 0 after 5"],
      "the watch stays at 5 because a fetch still waits for 6",
    );
    it.readable(6);
    assert.deepEqual(
      [behind, ahead].map((each) => it.isAwake(each)),
      [true, false],
    );
    // This fetch read before the notification, but only parks now.
    const late = it.park(5);
    assert.deepEqual(
      sent.slice(1),
      ["watch 0 after 5"],
      "the watch moves back, so the partition fires it immediately",
    );
    it.readable(6);
    assert.deepEqual(
      [late, ahead].map((each) => it.isAwake(each)),
      [true, false],
    );
    it.readable(7);
    assert.ok(it.isAwake(ahead));
  });

  test("marks a partition as due when its watch is removed", () => {
    const it = new Stage();
    // A caught-up session partition between two fetches gets a notification for data it already
    // read.
    const partition = it.park(5);
    const set = it.sets.get(partition)!;
    set.unpark(set.parked!);
    set.due.delete(partition);
    it.readable(5);
    assert.equal(it.watches.size, 0);
    assert.deepEqual(set.due.all(), [partition]);
  });

  test("sets the watch again when a fetch parks after data arrived", () => {
    const it = new Stage();
    const partition = it.park(5);
    const set = it.sets.get(partition)!;
    set.unpark(set.parked!);
    it.readable(6);
    assert.deepEqual(it.sent, ["watch 0 after 5", "unwatch 0"]);
    set.park(new ParkedFetch(1, 1));
    it.watches.join(partition, set, 0);
    assert.deepEqual(it.sent.slice(2), ["watch 0 after 5"]);
  });

  test("doesn't let a stale notification hide data from other fetches", () => {
    const it = new Stage();
    it.park(7);
    // Sent before the partition received the watch for offsets after 7.
    it.readable(5);
    it.park(6);
    assert.deepEqual(it.sent, ["watch 0 after 7", "watch 0 after 6"]);
  });

  test("reuses the last reply for caught-up fetches until there's new data", () => {
    const it = new Stage();
    const { watches } = it;
    const first = it.park(5);
    assert.equal(watches.answerAtEnd(reader(5), 0), undefined, "no reply is cached yet");
    const reply = fetched({ highWatermark: 5 });
    watches.noteAnswer(first, reply);
    assert.equal(watches.answerAtEnd(reader(5), 0), reply);
    assert.equal(watches.answerAtEnd(reader(4), 0), undefined);
    assert.equal(watches.answerAtEnd(reader(5, 0, true), 0), undefined);
    assert.equal(watches.answerAtEnd(reader(5, 1), 0), undefined);
    it.readable(6);
    assert.equal(watches.answerAtEnd(reader(6), 0), undefined);
    // The first read of the new data caches the reply for later fetches.
    watches.noteAnswer(reader(6), fetched({ highWatermark: 6, records: batch() }));
    assert.deepEqual(watches.answerAtEnd(reader(6), 0), fetched({ highWatermark: 6 }));
    // The log start offset moves.
    it.readable(6, 0);
    assert.equal(watches.answerAtEnd(reader(6), 0), undefined);
  });

  test("keeps a local watch indefinitely, but expires one on another worker", () => {
    const it = new Stage(2);
    const { watches, sent } = it;
    const [own, remote] = [0, 1].map((worker) =>
      [0, 1].find((index) => placePartition(`${ID}-${index}`, 2) === worker),
    );
    for (const index of [own, remote]) {
      watches.noteAnswer(it.park(5, { index }), fetched({ highWatermark: 5 }));
    }
    assert.ok(watches.answerAtEnd(reader(5, remote), 4999) !== undefined);
    assert.ok(watches.answerAtEnd(reader(5, remote), 5000) === undefined);
    assert.ok(watches.answerAtEnd(reader(5, own), 1e9) !== undefined);
    sent.length = 0;
    for (const index of [own, remote]) it.park(5, { index, nowMs: 5000 });
    assert.deepEqual(sent, [`watch ${remote} after 5`]);
  });

  test("renews a skipped partition's watch on another worker every few seconds", () => {
    const it = new Stage(2);
    const remote = [0, 1].find((index) => placePartition(`${ID}-${index}`, 2) === 1)!;
    const partition = it.park(5, { index: remote });
    const set = it.sets.get(partition)!;
    set.due.delete(partition);
    it.watches.renew(set, 0);
    it.watches.renew(set, 4999);
    assert.equal(it.sent.length, 1);
    it.watches.renew(set, 5000);
    assert.deepEqual(it.sent.slice(1), [`watch ${remote} after 5`]);
    assert.equal(set.due.size, 0, "the partition isn't read");
  });

  test("keeps one watch per isolation level", () => {
    const it = new Stage();
    const { watches, sent } = it;
    it.park(5);
    it.park(5, { readCommitted: true });
    assert.equal(sent.length, 2);
    assert.equal(watches.size, 2);
  });

  test("wakes all fetches and drops the watch when a partition reports an error", () => {
    const it = new Stage();
    const { watches, sent } = it;
    const waiting = [it.park(5), it.park(5)];
    it.readable(-1, 0, 6);
    assert.deepEqual(
      waiting.map((each) => it.isAwake(each)),
      [true, true],
    );
    assert.equal(watches.size, 0);
    it.readable(7);
    assert.deepEqual(sent, ["watch 0 after 5"]);
  });
});
