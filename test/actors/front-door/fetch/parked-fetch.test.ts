import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { FetchRequest } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import { stampBaseOffset } from "../../../../protocol/src/kafka/record-batch.ts";
import { asked, door, fetchRequest, readable, takePartitions, watches } from "./helpers.ts";
import { batch, fetched, topicId } from "../test-door.ts";

function batchAt(baseOffset: number, length?: number): Uint8Array {
  const bytes = batch(length);
  stampBaseOffset(bytes, 0, baseOffset);
  return bytes;
}

describe("parked fetches", () => {
  test("parks a fetch until a partition has data", () => {
    const d = door();
    const client = d.connect();
    client.send(
      FetchRequest,
      12,
      fetchRequest("a", [
        [0, 5],
        [1, 3],
      ]),
    );
    d.answer("fetch", fetched({ highWatermark: 5 }));
    d.answer("fetch", fetched({ highWatermark: 3 }));
    assert.ok(client.isSilent);
    assert.equal(d.counters.parkedFetches, 1);
    assert.equal(d.counters.fetchBytesGranted, 0, "a parked fetch holds no memory");
    const set = watches(d);
    assert.deepEqual(
      set.map(({ message, index, args }) => [message, index, args["afterOffset"]]),
      [
        ["watch", 0, 5],
        ["watch", 1, 3],
      ],
    );

    readable(d, 1, 4, 70);
    assert.deepEqual(asked(d), ["1@3 1000 whole"], "only what has changed is read again");
    d.answer("fetch", fetched({ highWatermark: 4, records: batch() }));
    assert.deepEqual(takePartitions(client), ["0: 0 5 0", "1: 0 4 70"]);
    assert.deepEqual(watches(d), [], "the watches remain for the next fetch");
    d.assertAtRest();
  });

  test("responds without another read when max_wait expires", () => {
    const d = door();
    const client = d.connect();
    client.send(FetchRequest, 12, fetchRequest("a", [[0, 5]]));
    d.answer("fetch", fetched({ highWatermark: 5 }));
    d.advance(499);
    assert.ok(client.isSilent);
    d.advance(1);
    assert.deepEqual(asked(d), []);
    assert.deepEqual(takePartitions(client), ["0: 0 5 0"]);
    d.assertAtRest();
  });

  test("doesn't park with max_wait 0, no partitions, or only unknown ones", () => {
    const d = door();
    const client = d.connect();
    client.send(FetchRequest, 12, fetchRequest("a", [[0, 5]], { maxWaitMs: 0 }));
    d.answer("fetch", fetched({ highWatermark: 5 }));
    assert.deepEqual(takePartitions(client), ["0: 0 5 0"]);
    client.send(FetchRequest, 12, fetchRequest("a", []));
    assert.deepEqual(takePartitions(client), []);
    client.send(FetchRequest, 12, fetchRequest("nobody", [[0, 0]]));
    assert.deepEqual(takePartitions(client), ["0: 3 -1 0"]);
  });

  test("counts min_bytes across partitions, each up to its own limit", () => {
    const d = door();
    const client = d.connect();
    client.send(
      FetchRequest,
      12,
      fetchRequest(
        "a",
        [
          [0, 5],
          [1, 3, 100],
        ],
        { minBytes: 250 },
      ),
    );
    d.answer("fetch", fetched({ highWatermark: 6, records: batchAt(5, 80) }));
    d.answer("fetch", fetched({ highWatermark: 3 }));
    // These bytes were already counted by the read.
    readable(d, 0, 6, 80);
    readable(d, 1, 9, 5000);
    assert.equal(d.counters.parkedFetches, 1, "80 and 100 bytes are less than 250");
    readable(d, 0, 7, 70);
    assert.deepEqual(asked(d), ["0@5 1000 whole", "1@3 100"]);
    d.answer("fetch", fetched({ highWatermark: 7, records: batch(150) }));
    d.answer("fetch", fetched({ highWatermark: 9, records: batch(90) }));
    assert.deepEqual(takePartitions(client), ["0: 0 7 150", "1: 0 9 90"]);
  });

  test("respects min_bytes even if max_bytes exceeds the memory budget", () => {
    const d = door();
    const client = d.connect();
    const maxBytes = 55 * 1024 * 1024;
    client.send(FetchRequest, 12, fetchRequest("a", [[0, 5]], { minBytes: 1000, maxBytes }));
    d.answer("fetch", fetched({ highWatermark: 6, records: batchAt(5) }));
    assert.equal(d.counters.parkedFetches, 1);
  });

  test("waits for min_bytes only while more data fits in max_bytes", () => {
    const d = door();
    const client = d.connect();
    const fetch = fetchRequest("a", [[0, 5]], { minBytes: 1000, maxBytes: 1000 });
    client.send(FetchRequest, 12, fetch);
    d.answer("fetch", fetched({ highWatermark: 6, records: batchAt(5, 900) }));
    assert.equal(d.counters.parkedFetches, 1);
    d.advance(500);
    d.answer("fetch", fetched({ highWatermark: 6, records: batchAt(5, 900) }));
    assert.deepEqual(takePartitions(client), ["0: 0 6 900"]);

    // The next batch doesn't fit in the response, so there's nothing to wait for.
    client.send(FetchRequest, 12, fetch);
    d.answer("fetch", fetched({ highWatermark: 7, records: batchAt(5, 900) }));
    assert.deepEqual(takePartitions(client), ["0: 0 7 900"]);
  });

  test("returns less than min_bytes when max_wait expires", () => {
    const d = door();
    const client = d.connect();
    client.send(FetchRequest, 12, fetchRequest("a", [[0, 5]], { minBytes: 1000 }));
    d.answer("fetch", fetched({ highWatermark: 6, records: batchAt(5) }));
    d.advance(500);
    d.answer("fetch", fetched({ highWatermark: 6, records: batch() }));
    assert.deepEqual(takePartitions(client), ["0: 0 6 70"]);
  });

  test("wakes when a partition reports an error", () => {
    const d = door();
    const client = d.connect();
    client.send(
      FetchRequest,
      12,
      fetchRequest("a", [
        [0, 5],
        [1, 5],
      ]),
    );
    d.answer("fetch", fetched({ highWatermark: 5 }));
    d.answer("fetch", fetched({ highWatermark: 5 }));
    d.change({ kind: "RemoveTopicRecord", value: { topicId: topicId("a") } });
    readable(d, 0, -1, 0, 3);
    assert.deepEqual(takePartitions(client), ["0: 3 -1 0", "1: 3 -1 0"]);
    readable(d, 1, -1, 0, 3);
    assert.equal(d.counters.fetchWatches, 0);
  });

  test("drops a parked fetch and its watch when the connection closes", () => {
    const d = door();
    const client = d.connect();
    client.send(FetchRequest, 12, fetchRequest("a", [[0, 5]], { maxWaitMs: 2 ** 31 - 1 }));
    d.answer("fetch", fetched({ highWatermark: 5 }));
    assert.equal(d.counters.fetchWatches, 1);
    client.close();
    assert.equal(d.counters.connections, 0);
    readable(d, 0, 6, 70);
    assert.equal(d.counters.fetchWatches, 0);
    d.assertAtRest();
  });

  test("leaves no session or watch if the connection closes during a read", () => {
    for (const version of [6, 12]) {
      const d = door();
      const client = d.connect();
      client.send(FetchRequest, version, {
        ...fetchRequest("a", [[0, 5]]),
        ...(version < 7 ? {} : { sessionEpoch: 0 }),
      });
      client.close();
      d.answer("fetch", fetched({ highWatermark: 5 }));
      const { fetchWatches, fetchSessions } = d.counters;
      assert.deepEqual({ fetchWatches, fetchSessions }, { fetchWatches: 0, fetchSessions: 0 });
      d.assertAtRest();
    }
  });

  test("answers parked fetches immediately on drain", () => {
    const d = door();
    const client = d.connect();
    client.send(FetchRequest, 12, fetchRequest("a", [[0, 5]], { maxWaitMs: 60_000 }));
    d.answer("fetch", fetched({ highWatermark: 5 }));
    const drained = d.drain(1000);
    assert.deepEqual(takePartitions(client), ["0: 0 5 0"]);
    assert.equal(client.ended, "end");
    d.settle();
    assert.ok(drained.answered);
  });
});
