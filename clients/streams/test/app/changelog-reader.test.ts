// ChangelogReader reads to the high watermark, not just the last stable offset, and delivers each
// record once, in order.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Gofka } from "../../../../src/library/index.ts";
import { ChangelogReader } from "../../src/app/changelog-reader.ts";
import { Bench } from "./bench.ts";

let node: Gofka;
let bench: Bench;
before(async () => {
  node = await Gofka.start();
  bench = new Bench(node);
});
after(async () => {
  bench.close();
  await node.stop();
});

test("catches up only after open transactions have ended", async () => {
  const topic = await bench.topic(1);
  await bench.write(topic, [{ value: "first" }]);
  const reader = new ChangelogReader(bench.client.cluster, { readCommitted: true });
  const producer = bench.client.transactionalProducer({ transactionalId: "slow" });
  const read: string[] = [];
  let isCaughtUp = false;
  const caughtUp = Promise.withResolvers<void>();
  await producer.transaction(async (transaction) => {
    await transaction.send(topic, { value: "second" });
    const first = Promise.withResolvers<void>();
    reader.read(
      { topic, partition: 0 },
      {
        found: (startOffset) => startOffset,
        records: (records) => {
          read.push(...records.map(({ value }) => Buffer.from(value!).toString()));
          first.resolve();
        },
        caughtUp: () => {
          isCaughtUp = true;
          caughtUp.resolve();
        },
        failed: (reason) => caughtUp.reject(reason),
      },
    );
    await first.promise;
    assert.deepEqual([read, isCaughtUp], [["first"], false]);
  });
  await caughtUp.promise;
  assert.deepEqual(read, ["first", "second"]);
  reader.close();
  producer.close();
});

test("reads a log across many fetches in order, and resumes after a stop", async () => {
  const topic = await bench.topic(1);
  const value = new Uint8Array(200_000);
  await bench.write(
    topic,
    Array.from({ length: 40 }, () => ({ value })),
  );
  const reader = new ChangelogReader(bench.client.cluster, { readCommitted: false });
  const offsets: number[] = [];
  const readFrom = (from: number, max: number): Promise<void> => {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const stop = reader.read(
      { topic, partition: 0 },
      {
        found: () => from,
        records(records, nextOffset) {
          offsets.push(...records.map(({ offset }) => offset));
          assert.equal(nextOffset, offsets.length);
          if (offsets.length < max) return;
          stop();
          resolve();
        },
        caughtUp: () => resolve(),
        failed: reject,
      },
    );
    return promise;
  };
  await readFrom(0, 12);
  assert.ok(offsets.length < 40);
  await readFrom(offsets.length, Infinity);
  assert.deepEqual(
    offsets,
    Array.from({ length: 40 }, (_, at) => at),
  );
  reader.close();
});
