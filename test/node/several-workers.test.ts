// Nodes of two and three worker threads: whatever connection a client has, it sees one node.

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

/** Enough that no worker of three is left without one: (2/3)^24 times 3 is 1 in 5,600. */
const CLIENTS = 24;
const PARTITIONS = 12;

const metadataApi = { request: MetadataRequest, response: MetadataResponse };
const fetchApi = { request: FetchRequest, response: FetchResponse };

for (const workers of [2, 3]) {
  describe(`a node of ${workers} workers`, () => {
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

    it("listens with all of them", { skip: process.platform !== "linux" }, () => {
      assert.equal(listenersOn(node.port), workers);
    });

    it("spreads a topic's partitions over all of them", async () => {
      await someone(0).createTopic("spread", PARTITIONS);
      const { topicId } = (await someone(0).metadata(["spread"])).topics[0]!;
      const places = Array.from({ length: PARTITIONS }, (_, index) =>
        placePartition(`${topicId}-${index}`, workers),
      );
      assert.deepEqual(new Set(places), new Set(Array.from({ length: workers }, (_, n) => n)));
    });

    it("gives the same records to a crowd of readers, on whatever workers they are", async () => {
      await followedByAll(clients, { repeats: 100, recordsLeast: 3 });
    });

    it("takes and gives records of every partition on every connection", async () => {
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

    it("answers one fetch from partitions of all of them", async () => {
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

    it("wakes a parked fetch for what was produced through another worker", async () => {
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
        const heard = await connection.receive(50_000);
        connection.end();
        assert.ok(typeof heard !== "string", `${String(heard)} instead of an answer`);
      });
      for (let index = 0; index < PARTITIONS; index++) {
        await someone(index * 5).produce("parked", index, ["awake"]);
      }
      await Promise.all(waiting);
    });

    it("lets everyone use what was created as soon as it was answered", async () => {
      for (let round = 0; round < 5; round++) {
        const name = `fresh-${round}`;
        await someone(round).createTopic(name, workers);
        // No client but one has heard of the topic, and each asks at once.
        await Promise.all(
          clients.map(async (client, n) => {
            const { topics } = await client.metadata([name]);
            assert.equal(errorName(topics[0]!.errorCode), "NONE", `connection ${n}`);
            const { errorCode } = await client.fetchOnce(name, n % workers, 0);
            assert.equal(errorName(errorCode), "NONE", `connection ${n}`);
            // Not even once may a client be told to try again.
            await client.produce(name, n % workers, ["x"], { attemptsMax: 1, idempotent: false });
          }),
        );
      }
    });

    it("tells the same of itself on every connection", async () => {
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

describe("a node of 2 workers with a disk", () => {
  it("gives a crowd of readers what is large enough for buffers that are used again", async (t) => {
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

/** One of them writes a record, and all read it; some are a few records behind. */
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
        // Of large ones a fetch gets as many as there is memory for.
        assert.ok(got.length >= Math.min(recordsLeast, texts.length - from), `${got.length}`);
        assert.deepEqual(got, texts.slice(from, from + got.length));
      }),
    );
  }
}

function byName({ name: a }: { name: string | null }, { name: b }: { name: string | null }) {
  return (a ?? "") < (b ?? "") ? -1 : 1;
}
