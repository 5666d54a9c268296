// The client's transactions against an in-process node, under both protocols. Only committed
// records are visible, exactly once.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { ClientError } from "../src/client-error.ts";
import type { GroupConsumerOptions } from "../src/group/group-consumer-options.ts";
import { Client } from "../src/promises.ts";
import type { Processor } from "../src/transactions/processor.ts";
import { Gofka } from "../../../src/library/index.ts";
import { tcpSockets } from "../../../src/net/sockets.ts";
import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from "../../../protocol/src/kafka/messages/57-update-features.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";

const text = (value: Uint8Array | null) => new TextDecoder().decode(value!);
const SAFE_DOWNGRADE = 2;

for (const level of [2, 1]) {
  describe(`with transaction.version ${level}`, () => {
    let node: Gofka;
    let client: Client;
    let names = 0;

    const connect = (): Client => {
      const bootstrap = [{ host: node.host, port: node.port }];
      return new Client({ sockets: tcpSockets, clock: realClock }, { bootstrap });
    };
    before(async () => {
      node = await Gofka.start();
      const setting = connect();
      if (level < 2) await setTransactionVersion(setting, level);
      setting.close();
      client = connect();
    });
    after(async () => {
      client.close();
      await node.stop();
    });

    async function topic(partitions = 1): Promise<string> {
      const name = `topic-${(names += 1)}`;
      await client.createTopic({ name, partitions });
      return name;
    }

    /** Reads the topic's only partition, which must hold `count` records. */
    async function read(name: string, count: number, readCommitted = true): Promise<string[]> {
      const values: string[] = [];
      const consumer = client.consumer([{ topic: name, partition: 0, offset: 0 }], {
        readCommitted,
      });
      for await (const { value } of consumer) if (values.push(text(value)) === count) break;
      return values;
    }

    function reader(groupId: string, more: Partial<GroupConsumerOptions> = {}) {
      const options = { offsetReset: "earliest", autoCommit: false, readCommitted: true } as const;
      return client.groupConsumer({ groupId, ...options, ...more });
    }

    test("consumers read committed records and skip aborted ones", async () => {
      const to = await topic();
      const producer = client.transactionalProducer({ transactionalId: to });
      const sent = await producer.transaction(async (transaction) => {
        void transaction.send(to, { value: "a" });
        return await transaction.send(to, { value: "b" });
      });
      assert.deepEqual(sent, { partition: 0, offset: 1 });
      const reason = new Error("changed my mind");
      const aborted = producer.transaction(async (transaction) => {
        await transaction.send(to, { value: "aborted" });
        throw reason;
      });
      await assert.rejects(aborted, (thrown) => thrown === reason);
      await producer.transaction(() => {});
      await producer.transaction((transaction) => void transaction.send(to, { value: "c" }));
      assert.deepEqual(await read(to, 3), ["a", "b", "c"]);
      assert.deepEqual(await read(to, 4, false), ["a", "b", "aborted", "c"]);
    });

    test("one failed record aborts the transaction, and the next one succeeds", async () => {
      const to = await topic();
      const producer = client.transactionalProducer({ transactionalId: to });
      await client.setTopicConfigs(to, { "max.message.bytes": "1000" });
      const failing = producer.transaction(async (transaction) => {
        await transaction.send(to, { value: "small" });
        void transaction.send(to, { value: "x".repeat(2_000) });
      });
      await assert.rejects(failing, isRefused("MESSAGE_TOO_LARGE"));
      await producer.transaction((transaction) => void transaction.send(to, { value: "next" }));
      assert.deepEqual(await read(to, 1), ["next"]);
    });

    test("a newer producer with the same id fences the older one permanently", async () => {
      const to = await topic();
      const [older, newer] = [1, 2].map(() =>
        client.transactionalProducer({ transactionalId: to }),
      );
      const write = (producer: typeof older, value: string) =>
        producer!.transaction((transaction) => void transaction.send(to, { value }));
      await write(older, "old");
      await write(newer, "new");
      for (const value of ["zombie", "again"]) {
        await assert.rejects(write(older, value), isRefused("PRODUCER_FENCED"));
      }
      assert.deepEqual([older!.isFenced, newer!.isFenced], [true, false]);
      await write(newer, "newer");
      assert.deepEqual(await read(to, 3), ["old", "new", "newer"]);
    });

    test("group offsets are committed atomically with the transaction", async () => {
      const [from, to] = [await topic(), await topic()];
      await client.producer().send(from, { value: "1" });
      const consumer = reader(from);
      consumer.subscribe([from]);
      while ((await consumer.poll(1_000)).length === 0);
      const producer = client.transactionalProducer({ transactionalId: to });
      const partition = { topic: from, partition: 0 };
      const committed = async () =>
        (await consumer.committed([partition])).get(`${from}-0`)?.offset;
      const reason = new Error("no");
      const aborted = producer.transaction(async (transaction) => {
        await transaction.commitOffsets(consumer);
        // An offset fetch during the transaction gets a retriable error.
        await assert.rejects(committed(), isRefused("UNSTABLE_OFFSET_COMMIT"));
        throw reason;
      });
      await assert.rejects(aborted, reason);
      await producer.transaction((transaction) => void transaction.send(to, { value: "1" }));
      assert.equal(await eventually(committed), undefined);
      await producer.transaction((transaction) => transaction.commitOffsets(consumer));
      assert.equal(await eventually(committed), 1);
      await producer.transaction((transaction) =>
        transaction.commitOffsetsOf("outside", [{ ...partition, offset: 5 }]),
      );
      // A consumer that has left the group can't commit.
      await consumer.close();
      const late = producer.transaction((transaction) =>
        transaction.commitOffsets(consumer, [{ ...partition, offset: 0 }]),
      );
      await assert.rejects(late, isRefused("UNKNOWN_MEMBER_ID"));
    });

    test("rejects offsets from a consumer with auto-commit on", async () => {
      const consumer = reader("both", { autoCommit: true });
      const producer = client.transactionalProducer({ transactionalId: "both" });
      const committing = producer.transaction((transaction) => transaction.commitOffsets(consumer));
      await assert.rejects(committing, /set autoCommit to false/);
      await consumer.close();
    });

    test("processes each record exactly once while members join and leave", async () => {
      const [from, to] = [await topic(4), await topic()];
      const producer = client.producer();
      const count = 1_000;
      const values = Array.from({ length: count }, (_, at) => String(at));
      await Promise.all(values.map((value) => producer.send(from, { key: value, value })));
      const results = reader(`${to}-results`);
      results.subscribe([to]);
      let member = 0;
      const join = (): { processor: Processor; running: Promise<void> } => {
        const options = {
          groupId: from,
          topics: [from],
          transactionalId: `${to}-${(member += 1)}`,
        };
        const how = {
          offsetReset: "earliest",
          maxPollRecords: 20,
          heartbeatIntervalMs: 50,
        } as const;
        const processor = client.processor({ ...options, ...how }, ({ value }, transaction) => {
          void transaction.send(to, { value });
        });
        return { processor, running: processor.run() };
      };
      const members = [join()];
      const found: string[] = [];
      while (found.length < count) {
        const records = await results.poll(1_000);
        found.push(...records.map(({ value }) => text(value)));
        if (found.length > 100 * member && member < 6) members.push(join());
        if (members.length > 2) {
          const { processor, running } = members.shift()!;
          await processor.close();
          await running;
        }
      }
      for (const { processor } of members) await processor.close();
      found.push(...(await results.poll(500)).map(({ value }) => text(value)));
      await results.close();
      assert.deepEqual(
        found.toSorted((a, b) => Number(a) - Number(b)),
        values,
      );
    });

    test("an exception in the process function stops the processor and aborts the transaction", async () => {
      const [from, to] = [await topic(), await topic()];
      await client.producer().send(from, { value: "1" });
      const options = { groupId: from, topics: [from], transactionalId: to } as const;
      const process = (fails: boolean) =>
        client.processor({ ...options, offsetReset: "earliest" }, async (record, transaction) => {
          await transaction.send(to, { value: fails ? "failed" : "done" });
          if (fails) throw new Error(`cannot do ${text(record.value)}`);
        });
      await assert.rejects(process(true).run(), /cannot do 1/);
      const again = process(false);
      const running = again.run();
      assert.deepEqual(await read(to, 1), ["done"]);
      await again.close();
      await running;
    });
  });
}

function isRefused(code: string) {
  return (error: ClientError) => {
    assert.deepEqual([error.kind, error.code], ["refused", code]);
    return true;
  };
}

/** Retries, because markers are written after the commit is acknowledged. */
async function eventually<T>(ask: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      if ((error as ClientError).code !== "UNSTABLE_OFFSET_COMMIT") throw error;
    }
  }
}

async function setTransactionVersion({ cluster }: Client, level: number): Promise<void> {
  const api = { request: UpdateFeaturesRequest, response: UpdateFeaturesResponse };
  const change = { feature: "transaction.version", maxVersionLevel: level };
  const body = {
    timeoutMs: 10_000,
    featureUpdates: [{ ...change, upgradeType: SAFE_DOWNGRADE }],
    validateOnly: false,
  };
  const { promise, resolve } = Promise.withResolvers<unknown>();
  cluster.callAny(api, body, resolve);
  const answer = (await promise) as { ok: boolean; value: { errorCode: number } };
  assert.ok(answer.ok && answer.value.errorCode === 0, JSON.stringify(answer));
}
