// Nodes with two or three worker threads. Every connection sees the same node.

import { strict as assert } from "node:assert";
import { after, before, describe, it } from "node:test";
import { placePartition } from "../../src/actors/partition/messages.ts";
import { Gofka } from "../../src/library/index.ts";
import { FetchRequest, FetchResponse } from "../../protocol/src/kafka/messages/01-fetch.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../protocol/src/kafka/messages/03-metadata.ts";
import { recordsFrom } from "../../protocol/src/kafka/record-batch.ts";
import { RawConnection } from "../foreign/raw-connection.ts";
import { listenersOn } from "../support/kernel-listeners.ts";
import { errorName, TestClient } from "../support/kafka-client.ts";
import { scratchDirectory } from "../support/scratch.ts";

/** Enough to reach all three workers. The chance of missing one is 3 * (2/3)^24, or 1 in 5,600. */
const CLIENTS = 24;
const PARTITIONS = 12;

const metadataApi = { request: MetadataRequest, response: MetadataResponse };
const fetchApi = { request: FetchRequest, response: FetchResponse };

for (const workers of [2, 3]) {
  describe(`a node with ${workers} workers`, () => {
    let node: Gofka;
    let clients: TestClient[];

    before(async () => {
      node = await Gofka.start({ workers, logLevel: "silent" });
      clients = Array.from({ length: CLIENTS }, () => new TestClient(node.bootstrapServers));
    });

    after(async () => {
      for (const client of clients) client.close();
      await node.stop();
    });

    const someone = (n: number): TestClient => clients[n % CLIENTS]!;

    it("listens on every worker", { skip: process.platform !== "linux" }, () => {
      assert.equal(listenersOn(node.port), workers);
    });

    it("spreads a topic's partitions over all workers", async () => {
      await someone(0).createTopic("spread", PARTITIONS);
      const { topicId } = (await someone(0).metadata(["spread"])).topics[0]!;
      const places = Array.from({ length: PARTITIONS }, (_, index) =>
        placePartition(`${topicId}-${index}`, workers),
      );
      assert.deepEqual(new Set(places), new Set(Array.from({ length: workers }, (_, n) => n)));
    });

    it("returns the same records to many consumers on different workers", async () => {
      await followedByAll(clients, { repeats: 100, recordsLeast: 3 });
    });

    it("accepts and serves records for every partition on every connection", async () => {
      await someone(0).createTopic("crossing", PARTITIONS);
      await Promise.all(
        clients.map(async (client, n) => {
          for (let index = 0; index < PARTITIONS; index++) {
            await client.produce("crossing", index, [`from ${n}`], { idempotent: n % 2 === 0 });
          }
        }),
      );
      const expected = new Set(clients.map((_, n) => `from ${n}`));
      await Promise.all(
        clients.map(async (client, n) => {
          const values = await client.values("crossing", n % PARTITIONS);
          assert.equal(values.length, CLIENTS);
          assert.deepEqual(new Set(values), expected);
        }),
      );
    });

    it("answers a single fetch with partitions from all workers", async () => {
      await someone(1).createTopic("together", PARTITIONS);
      for (let index = 0; index < PARTITIONS; index++) {
        await someone(index).produce("together", index, [`in ${index}`]);
      }
      const { topicId } = (await someone(1).metadata(["together"])).topics[0]!;
      const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({
        partition,
        fetchOffset: 0,
        partitionMaxBytes: 1_000_000,
      }));
      const connection = await RawConnection.open(node.bootstrapServers);
      const { responses } = await connection.ask(fetchApi, 17, {
        maxWaitMs: 60_000,
        minBytes: 1,
        topics: [{ topicId, partitions }],
        forgottenTopicsData: [],
      });
      connection.end();
      const values = responses[0]!.partitions.map(({ errorCode, records }) => {
        assert.equal(errorName(errorCode), "NONE");
        return [...recordsFrom(records!, 0)].map(({ value }) => Buffer.from(value!).toString());
      });
      assert.deepEqual(
        values,
        partitions.map(({ partition }) => [`in ${partition}`]),
      );
    });

    it("wakes a waiting fetch when a record is produced through another worker", async () => {
      await someone(2).createTopic("parked", PARTITIONS);
      const { topicId } = (await someone(2).metadata(["parked"])).topics[0]!;
      const waiting = clients.map(async (_, n) => {
        const connection = await RawConnection.open(node.bootstrapServers);
        connection.send(
          connection.frameOf(FetchRequest, 17, {
            maxWaitMs: 60_000,
            minBytes: 1,
            topics: [
              {
                topicId,
                partitions: [
                  { partition: n % PARTITIONS, fetchOffset: 0, partitionMaxBytes: 1_000_000 },
                ],
              },
            ],
            forgottenTopicsData: [],
          }),
        );
        const received = await connection.receive(50_000);
        connection.end();
        assert.ok(typeof received !== "string", `${String(received)} instead of an answer`);
      });
      for (let index = 0; index < PARTITIONS; index++) {
        await someone(index * 5).produce("parked", index, ["awake"]);
      }
      await Promise.all(waiting);
    });

    it("makes a topic usable on every connection as soon as its creation is acknowledged", async () => {
      for (let round = 0; round < 5; round++) {
        const name = `fresh-${round}`;
        await someone(round).createTopic(name, workers);
        // Only one client knows about the topic, and all of them request it at once.
        await Promise.all(
          clients.map(async (client, n) => {
            const { topics } = await client.metadata([name]);
            assert.equal(errorName(topics[0]!.errorCode), "NONE", `connection ${n}`);
            const { errorCode } = await client.fetchOnce(name, n % workers, 0);
            assert.equal(errorName(errorCode), "NONE", `connection ${n}`);
            // No client may get a retriable error.
            await client.produce(name, n % workers, ["x"], { attemptsMax: 1, idempotent: false });
          }),
        );
      }
    });

    it("describes itself identically on every connection", async () => {
      await someone(3).createTopic("alike", 3, { "retention.ms": "12345678" });
      const answers = await Promise.all(
        clients.map(async () => {
          const connection = await RawConnection.open(node.bootstrapServers);
          const body = { topics: null, allowAutoTopicCreation: false };
          const answer = await connection.ask(metadataApi, 12, body);
          connection.end();
          return answer;
        }),
      );
      for (const answer of answers) {
        assert.deepEqual(answer.topics.toSorted(byName), answers[0]!.topics.toSorted(byName));
        assert.deepEqual({ ...answer, topics: [] }, { ...answers[0]!, topics: [] });
      }
    });
  });
}

describe("a node with 2 workers and a disk", () => {
  it("serves many consumers with responses large enough to use pooled buffers", async (t) => {
    const node = await Gofka.start({
      workers: 2,
      logLevel: "silent",
      dataDir: scratchDirectory(t),
    });
    const clients = Array.from({ length: CLIENTS }, () => new TestClient(node.bootstrapServers));
    try {
      await followedByAll(clients, { repeats: 8_500, recordsLeast: 1 });
    } finally {
      for (const client of clients) client.close();
      await node.stop();
    }
  });
});

/** One client produces a record and all clients read it. Some lag a few records behind. */
async function followedByAll(
  clients: readonly TestClient[],
  { repeats, recordsLeast }: { repeats: number; recordsLeast: number },
): Promise<void> {
  await clients[0]!.createTopic("followed", 1);
  const texts: string[] = [];
  for (let round = 0; round < 20; round++) {
    texts.push(`round ${round} `.repeat(repeats));
    await clients[round % clients.length]!.produce("followed", 0, texts.slice(-1));
    await Promise.all(
      clients.map(async (client, n) => {
        const from = Math.max(0, round - (n % 3));
        const { records } = await client.fetchOnce("followed", 0, from);
        const read = [...recordsFrom(records ?? new Uint8Array(0), from)];
        const got = read.map(({ value }) => Buffer.from(value ?? []).toString());
        // A fetch returns only as many large records as memory allows.
        assert.ok(got.length >= Math.min(recordsLeast, texts.length - from), `${got.length}`);
        assert.deepEqual(got, texts.slice(from, from + got.length));
      }),
    );
  }
}

function byName({ name: a }: { name: string | null }, { name: b }: { name: string | null }) {
  return (a ?? "") < (b ?? "") ? -1 : 1;
}
