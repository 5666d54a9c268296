// A parked fetch must never miss available records, in any order of read replies, notifications and
// new fetches. The partitions are fakes with real watches. Messages in each direction are delayed
// at random, but stay in order.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import { HighWatermark } from "../../../../src/actors/partition/replica.ts";
import { ConsumerWatches } from "../../../../src/actors/partition/watches.ts";
import { FetchRequest, FetchResponse } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import type { ReceivedMessage } from "../../../support/actor-harness.ts";
import { door, fetchRequest } from "./helpers.ts";
import type { TestClient, TestDoor } from "../test-door.ts";
import { batch, fetched, topicId } from "../test-door.ts";

const PARTITIONS = 3;
const VERSION = 12;

type WatchArgs = Parameters<ConsumerWatches["add"]>[0];

/** The worker that hosts the partitions. */
class RemoteWorker {
  readonly partitions = Array.from({ length: PARTITIONS }, (_, index) => {
    const out = { tell: (_: object, __: string, args: unknown) => this.#say(args) };
    return {
      end: new HighWatermark(5, 0),
      watches: new ConsumerWatches(out, `${topicId("a")}-${index}`),
    };
  });
  readonly #door: TestDoor;
  readonly #toHere: ReceivedMessage[] = [];
  readonly #toDoor: (() => void)[] = [];

  constructor(d: TestDoor) {
    this.#door = d;
  }

  produce(index: number): void {
    const { end, watches } = this.partitions[index]!;
    end.advance(end.offset + 1, 70);
    watches.notifyAll(end, end.offset);
  }

  /** Delivers the next message to a partition, if there is one. */
  deliverToPartition(): boolean {
    this.#toHere.push(...this.#door.harness.take());
    const heard = this.#toHere.shift();
    if (heard === undefined) return false;
    const { end, watches } = this.partitions[Number(heard.who.at(-1))]!;
    if (heard.message === "watch") watches.add(heard.args as WatchArgs, end, end.offset);
    else if (heard.message === "unwatch") watches.remove(heard.args as WatchArgs);
    else {
      const records = Number(heard.args["fetchOffset"]) < end.offset ? batch() : new Uint8Array(0);
      const reply = fetched({ highWatermark: end.offset, records });
      this.#toDoor.push(() => this.#door.harness.act((out) => out.reply(heard.replyTo!, reply)));
    }
    return true;
  }

  /** Delivers the next message to the front door, if there is one. */
  deliverToDoor(): boolean {
    const next = this.#toDoor.shift();
    next?.();
    this.#door.settle();
    return next !== undefined;
  }

  #say(args: unknown): void {
    this.#toDoor.push(() => this.#door.readable(args as Parameters<TestDoor["readable"]>[0]));
  }
}

/** Tails all partitions, with or without a session. */
class Consumer {
  readonly positions = Array.from({ length: PARTITIONS }, () => 5);
  readonly #client: TestClient;
  readonly #hasSession: boolean;
  #sessionId = 0;
  #epoch: number;
  #moved: readonly number[] = this.positions.keys().toArray();

  constructor(d: TestDoor, hasSession: boolean) {
    this.#client = d.connect();
    this.#hasSession = hasSession;
    this.#epoch = hasSession ? 0 : -1;
    this.#fetch();
  }

  /** Takes a response if one has arrived, and sends the next fetch. */
  poll(): boolean {
    if (this.#client.isSilent) return false;
    const { sessionId, responses } = this.#client.take(FetchResponse, VERSION);
    const returned = responses.flatMap(({ partitions }) => partitions);
    for (const { partitionIndex, highWatermark, records } of returned) {
      if (records !== null && records.length > 0) this.positions[partitionIndex] = highWatermark;
    }
    this.#moved = returned.map(({ partitionIndex }) => partitionIndex);
    if (this.#hasSession) this.#epoch += 1;
    else this.#moved = this.positions.keys().toArray();
    this.#sessionId = sessionId;
    this.#fetch();
    return true;
  }

  #fetch(): void {
    const options = { sessionId: this.#sessionId, sessionEpoch: this.#epoch };
    const wanted = this.#moved.map((index): [number, number] => [index, this.positions[index]!]);
    const request = fetchRequest("a", wanted, options);
    const isEmpty = wanted.length === 0;
    this.#client.send(FetchRequest, VERSION, isEmpty ? { ...request, topics: [] } : request);
  }
}

const step = fc.oneof(
  { weight: 2, arbitrary: fc.record({ produce: fc.nat(PARTITIONS - 1) }) },
  { weight: 4, arbitrary: fc.constant("toPartition" as const) },
  { weight: 4, arbitrary: fc.constant("toDoor" as const) },
  { weight: 3, arbitrary: fc.record({ poll: fc.nat(2) }) },
  { weight: 1, arbitrary: fc.record({ wait: fc.constantFrom(100, 500, 5000) }) },
);

test("a parked fetch never misses available records", () => {
  const runs = fc.property(
    fc.array(step, { minLength: 40, maxLength: 150, size: "max" }),
    (steps) => {
      const d = door(PARTITIONS);
      const remote = new RemoteWorker(d);
      const consumers = [true, true, false].map((hasSession) => new Consumer(d, hasSession));
      for (const each of steps) {
        if (each === "toPartition") remote.deliverToPartition();
        else if (each === "toDoor") remote.deliverToDoor();
        else if ("produce" in each) remote.produce(each.produce);
        else if ("poll" in each) consumers[each.poll]!.poll();
        else d.advance(each.wait);
      }
      // Deliver all messages without advancing time. Any fetch that's still parked must be caught
      // up.
      const pollAll = (): boolean => consumers.some((each) => each.poll());
      while (pollAll() || remote.deliverToPartition() || remote.deliverToDoor());
      const ends = remote.partitions.map(({ end }) => end.offset);
      for (const { positions } of consumers) assert.deepEqual(positions, ends);
    },
  );
  fc.assert(runs, { numRuns: 600 });
});
