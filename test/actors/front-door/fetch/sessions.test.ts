import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { EVICTION_AFTER_MS } from "../../../../src/actors/front-door/fetch/sessions.ts";
import { FetchRequest, FetchResponse } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import type { Wanted } from "./helpers.ts";
import { asked, door, fetchRequest, readable, takePartitions, watches } from "./helpers.ts";
import type { TestClient } from "../test-door.ts";
import { batch, fetched, TestDoor, topicId, topicRecords } from "../test-door.ts";

const VERSION = 12;

function send(
  client: TestClient,
  [sessionId, sessionEpoch]: [number, number],
  wanted: Wanted[],
  forgotten: number[] = [],
): void {
  client.send(FetchRequest, VERSION, {
    ...fetchRequest("a", wanted, { sessionId, sessionEpoch }),
    forgottenTopicsData: forgotten.length === 0 ? [] : [{ topic: "a", partitions: forgotten }],
  });
}

/** Opens a session whose partitions are all caught up at offset 5, and returns its id. */
function openSession(d: TestDoor, client: TestClient, indexes: number[]): number {
  send(
    client,
    [0, 0],
    indexes.map((index) => [index, 5]),
  );
  for (const _ of indexes) d.answer("fetch", fetched({ highWatermark: 5 }));
  d.advance(500);
  const { sessionId } = client.take(FetchResponse, VERSION);
  assert.ok(sessionId > 0);
  d.harness.take();
  return sessionId;
}

function refusal(client: TestClient): { errorCode: number; sessionId: number } {
  const { errorCode, sessionId, responses } = client.take(FetchResponse, VERSION);
  assert.deepEqual(responses, []);
  return { errorCode, sessionId };
}

describe("fetch sessions", () => {
  test("a full fetch returns every partition and creates a session unless its epoch is -1", () => {
    const d = door();
    const client = d.connect();
    send(
      client,
      [0, 0],
      [
        [0, 5],
        [1, 5],
      ],
    );
    d.answer("fetch", fetched({ highWatermark: 5 }));
    d.answer("fetch", fetched({ highWatermark: 6, records: batch() }));
    const { sessionId, responses } = client.take(FetchResponse, VERSION);
    assert.ok(sessionId > 0);
    assert.equal(responses[0]!.partitions.length, 2);
    assert.equal(d.counters.fetchSessions, 1);

    send(client, [0, -1], [[1, 5]]);
    d.answer("fetch", fetched({ highWatermark: 6, records: batch() }));
    assert.equal(client.take(FetchResponse, VERSION).sessionId, 0);
    assert.equal(d.counters.fetchSessions, 1);
  });

  test("an incremental fetch returns only partitions that changed", () => {
    const d = door();
    const client = d.connect();
    const id = openSession(d, client, [0, 1, 2]);
    readable(d, 1, 8, 210);
    send(client, [id, 1], [[1, 6]]);
    assert.deepEqual(asked(d), ["1@6 1000 whole"], "the others are watched");
    d.answer("fetch", fetched({ highWatermark: 8, records: batch() }));
    assert.deepEqual(takePartitions(client), ["1: 0 8 70"]);

    // A new high watermark or log start offset is also a change.
    send(client, [id, 2], [[1, 9]]);
    d.answer("fetch", fetched({ highWatermark: 9, logStartOffset: 0 }));
    d.advance(500);
    assert.deepEqual(takePartitions(client), ["1: 0 9 0"]);
    readable(d, 1, 9, 0);
    send(client, [id, 3], []);
    d.answer("fetch", fetched({ highWatermark: 9, logStartOffset: 4 }));
    d.advance(500);
    assert.deepEqual(takePartitions(client), ["1: 0 9 0"]);
  });

  test("a caught-up client causes no reads or watch messages", () => {
    const d = door();
    const client = d.connect();
    const id = openSession(d, client, [0, 1, 2, 3]);
    for (let epoch = 1; epoch <= 5; epoch++) {
      send(client, [id, epoch], []);
      assert.ok(client.isSilent, "it waits on the session's partitions");
      d.advance(500);
      assert.deepEqual(takePartitions(client), []);
    }
    assert.deepEqual(d.harness.take(), []);
  });

  test("a new record wakes the fetch, and the next fetch parks without a read", () => {
    const d = door();
    const client = d.connect();
    send(client, [0, 0], [[0, 5]]);
    d.answer("fetch", fetched({ highWatermark: 5 }));
    d.advance(500);
    const { sessionId } = client.take(FetchResponse, VERSION);
    for (let offset = 5, epoch = 1; offset < 10; offset++, epoch++) {
      send(client, [sessionId, epoch], offset === 5 ? [] : [[0, offset]]);
      assert.deepEqual(asked(d), [], "a caught-up partition isn't read");
      readable(d, 0, offset + 1, 70);
      assert.deepEqual(asked(d), [`0@${offset} 1000 whole`]);
      d.answer("fetch", fetched({ highWatermark: offset + 1, records: batch() }));
      assert.deepEqual(takePartitions(client), [`0: 0 ${offset + 1} 70`]);
    }
    assert.equal(watches(d).length, 1, "one watch has served them all");
  });

  test("records that arrive between fetches are read by the next one", () => {
    const d = door();
    const client = d.connect();
    send(client, [0, 0], [[0, 5]]);
    d.answer("fetch", fetched({ highWatermark: 5 }));
    d.advance(500);
    const { sessionId } = client.take(FetchResponse, VERSION);
    readable(d, 0, 6, 70);
    assert.deepEqual(
      watches(d).map(({ message }) => message),
      ["watch", "unwatch"],
      "a partition that is read all the time is not watched",
    );
    // This notification was sent before the unwatch arrived.
    readable(d, 0, 7, 70);
    send(client, [sessionId, 1], []);
    assert.deepEqual(asked(d), ["0@5 1000 whole"]);
  });

  test("a wrong epoch, unknown id, or switch to topic ids fails the whole request", () => {
    const d = door();
    const client = d.connect();
    const id = openSession(d, client, [0]);
    send(client, [id, 2], []);
    assert.deepEqual(refusal(client), { errorCode: 71, sessionId: 0 });
    send(client, [id + 1, 1], []);
    assert.deepEqual(refusal(client), { errorCode: 70, sessionId: 0 });
    send(client, [0, 1], []);
    assert.deepEqual(refusal(client), { errorCode: 70, sessionId: 0 });
    client.send(FetchRequest, 13, {
      ...fetchRequest("a", [], { sessionId: id, sessionEpoch: 1 }),
      topics: [],
    });
    assert.equal(client.take(FetchResponse, 13).errorCode, 106);
    send(client, [id, 1], []);
    d.advance(500);
    assert.deepEqual(takePartitions(client), [], "the session is unaffected");
  });

  test("epoch 0 replaces the session, and -1 closes it", () => {
    const d = door();
    const client = d.connect();
    const first = openSession(d, client, [0]);
    send(client, [first, 0], [[1, 5]]);
    d.answer("fetch", fetched({ highWatermark: 6, records: batch() }));
    const second = client.take(FetchResponse, VERSION).sessionId;
    assert.notEqual(second, first);
    assert.equal(d.counters.fetchSessions, 1);
    readable(d, 0, 6, 70);
    assert.equal(d.counters.fetchWatches, 0, "the first session's watch is removed");

    send(client, [second, -1], []);
    assert.deepEqual(takePartitions(client), []);
    assert.equal(d.counters.fetchSessions, 0);
  });

  test("forgotten partitions are removed, and an empty session is closed", () => {
    const d = door();
    const client = d.connect();
    const id = openSession(d, client, [0, 1]);
    send(client, [id, 1], [], [0]);
    assert.equal(d.counters.fetchSessionPartitions, 1);
    readable(d, 0, 6, 70);
    assert.ok(client.isSilent, "a forgotten partition doesn't wake the fetch");
    assert.deepEqual(
      watches(d).map(({ message, index }) => `${message} ${index}`),
      ["unwatch 0"],
    );
    d.advance(500);
    assert.deepEqual(takePartitions(client), []);
    send(client, [id, 2], [], [1]);
    assert.equal(client.take(FetchResponse, VERSION).sessionId, 0);
    assert.equal(d.counters.fetchSessions, 0);
  });

  test("a partition is sent again after it recovers from an error", () => {
    const d = door();
    const client = d.connect();
    const id = openSession(d, client, [0]);
    send(client, [id, 1], [[0, 99]]);
    d.answer("fetch", fetched({ errorCode: 1, highWatermark: -1, logStartOffset: -1 }));
    assert.deepEqual(takePartitions(client), ["0: 1 -1 0"]);
    send(client, [id, 2], [[0, 5]]);
    d.advance(500);
    assert.deepEqual(
      takePartitions(client),
      ["0: 0 5 0"],
      "sent although it's the same as before the error",
    );
  });

  test("a partition that returned data moves behind the others", () => {
    const d = door();
    const client = d.connect();
    const id = openSession(d, client, [0, 1, 2]);
    const one = (index: number): [number, number] => [index, 4];
    send(client, [id, 1], [one(0), one(1), one(2)]);
    d.answer("fetch", fetched({ highWatermark: 5, records: batch() }));
    d.answer("fetch", fetched({ highWatermark: 5 }));
    d.answer("fetch", fetched({ highWatermark: 5 }));
    assert.deepEqual(takePartitions(client), ["0: 0 5 70"]);
    send(client, [id, 2], [[0, 4]]);
    assert.deepEqual(asked(d), ["1@4 1000 whole", "2@4 1000", "0@4 1000"]);
  });

  test("an unknown topic id stays in the session until the topic exists", () => {
    const d = door();
    d.change(...topicRecords("b", 1));
    const client = d.connect();
    const later = {
      topicId: topicId("later"),
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 10 }],
    };
    client.send(FetchRequest, 13, {
      ...fetchRequest("", [], { sessionEpoch: 0 }),
      topics: [later],
    });
    const { sessionId, responses } = client.take(FetchResponse, 13);
    assert.equal(responses[0]!.partitions[0]!.errorCode, 100);
    d.change(...topicRecords("later", 1));
    client.send(FetchRequest, 13, {
      ...fetchRequest("", [], { sessionId, sessionEpoch: 1 }),
      topics: [],
    });
    // No puppet plays this partition. The error shows that it was read.
    assert.equal(client.take(FetchResponse, 13).responses[0]!.partitions[0]!.errorCode, 6);
  });

  test("a missing partition is reported in every response, whatever its offset", () => {
    const d = door(1);
    const client = d.connect();
    send(client, [0, 0], [[7, -1]]);
    const { sessionId, responses } = client.take(FetchResponse, VERSION);
    assert.equal(responses[0]!.partitions[0]!.errorCode, 3);
    send(client, [sessionId, 1], []);
    assert.deepEqual(takePartitions(client), ["7: 3 -1 0"]);
  });

  test("a fetch reads only the partitions that changed", () => {
    const d = door(4);
    const client = d.connect();
    const id = openSession(d, client, [0, 1, 2, 3]);
    readable(d, 2, 6, 70);
    send(client, [id, 1], []);
    assert.deepEqual(asked(d), ["2@5 1000 whole"]);
    d.answer("fetch", fetched({ highWatermark: 6, records: batch() }));
    assert.deepEqual(takePartitions(client), ["2: 0 6 70"]);
  });

  test("concurrent use of a session fails the older fetch", () => {
    const d = door();
    const [one, other] = [d.connect(), d.connect()];
    const id = openSession(d, one, [0]);
    send(one, [id, 1], []);
    send(other, [id, 2], []);
    d.advance(500);
    assert.deepEqual(refusal(one), { errorCode: 71, sessionId: id });
    assert.deepEqual(takePartitions(other), []);
  });

  test("an evicted session still answers its parked fetch", () => {
    const properties = { "max.incremental.fetch.session.cache.slots": "1" };
    const d = new TestDoor({ records: topicRecords("a", 2), properties });
    const [client, newcomer] = [d.connect(), d.connect()];
    const id = openSession(d, client, [0]);
    d.advance(EVICTION_AFTER_MS);
    client.send(FetchRequest, VERSION, {
      ...fetchRequest("a", [], { sessionId: id, sessionEpoch: 1, maxWaitMs: 60_000 }),
    });
    openSession(d, newcomer, [1]);
    assert.equal(d.counters.fetchSessionEvictions, 1);
    readable(d, 0, 6, 70);
    d.answer("fetch", fetched({ highWatermark: 6, records: batch() }));
    assert.deepEqual(takePartitions(client), ["0: 0 6 70"]);
    readable(d, 0, 7, 70);
    assert.equal(d.counters.fetchWatches, 1, "the evicted session's watch is removed");
  });

  test("a session outlives its connection", () => {
    const d = door();
    const client = d.connect();
    const id = openSession(d, client, [0]);
    client.close();
    const again = d.connect();
    send(again, [id, 1], []);
    readable(d, 0, 6, 70);
    assert.deepEqual(asked(d), ["0@5 1000 whole"]);
  });
});
