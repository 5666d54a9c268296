import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from "../../../../protocol/src/kafka/messages/18-api-versions.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../../../protocol/src/kafka/messages/22-init-producer-id.ts";
import * as listOffsets from "../../../../protocol/src/kafka/messages/02-list-offsets.ts";
import * as deleteRecords from "../../../../protocol/src/kafka/messages/21-delete-records.ts";
import * as epochs from "../../../../protocol/src/kafka/messages/23-offset-for-leader-epoch.ts";
import * as logDirs from "../../../../protocol/src/kafka/messages/35-describe-log-dirs.ts";
import * as producers from "../../../../protocol/src/kafka/messages/61-describe-producers.ts";
import { TestDoor, topicRecords } from "../test-door.ts";

function door(): TestDoor {
  return new TestDoor({ records: [...topicRecords("a", 2), ...topicRecords("b", 1)] });
}

describe("ListOffsets", () => {
  test("passes each version's fields to the partition", () => {
    for (let version = 1; version <= 11; version++) {
      const d = door();
      const client = d.connect();
      const partitions = [
        { partitionIndex: 1, timestamp: -2n, ...(version >= 4 ? { currentLeaderEpoch: 3 } : {}) },
      ];
      client.send(listOffsets.ListOffsetsRequest, version, {
        replicaId: -1,
        topics: [{ name: "a", partitions }],
        ...(version >= 2 ? { isolationLevel: 1 } : {}),
      });
      assert.deepEqual(d.asked("listOffset")[0]!.args, {
        timestamp: -2,
        readCommitted: version >= 2,
        currentLeaderEpoch: version >= 4 ? 3 : -1,
        version,
      });
      d.answer("listOffset", { errorCode: 0, timestamp: 9, offset: 8, leaderEpoch: 7 });
      const response = client.take(listOffsets.ListOffsetsResponse, version);
      assert.deepEqual(response.topics[0]!.partitions, [
        {
          partitionIndex: 1,
          errorCode: 0,
          timestamp: 9,
          offset: 8,
          leaderEpoch: version >= 4 ? 7 : -1,
        },
      ]);
    }
  });

  test("accepts any int64 timestamp", () => {
    const d = door();
    const client = d.connect();
    for (const asked of [0x7fff_ffff_ffff_ffffn, -0x8000_0000_0000_0000n]) {
      client.send(listOffsets.ListOffsetsRequest, 10, {
        replicaId: -1,
        isolationLevel: 0,
        timeoutMs: 1000,
        topics: [{ name: "a", partitions: [{ partitionIndex: 1, timestamp: asked }] }],
      });
      assert.equal(d.asked("listOffset").at(-1)!.args.timestamp, asked);
      d.answer("listOffset", { errorCode: 0, timestamp: -1, offset: -1, leaderEpoch: -1 });
      assert.equal(client.take(listOffsets.ListOffsetsResponse, 10).topics.length, 1);
    }
  });

  test("returns errors for unknown, unresponsive and duplicated partitions", () => {
    const d = door();
    const client = d.connect();
    const wanted = (...indexes: number[]) =>
      indexes.map((partitionIndex) => ({ partitionIndex, timestamp: -1n }));
    client.send(listOffsets.ListOffsetsRequest, 10, {
      replicaId: -1,
      isolationLevel: 0,
      timeoutMs: 1000,
      topics: [
        { name: "nobody", partitions: wanted(0) },
        { name: "a", partitions: wanted(0, 5, 0, 1) },
      ],
    });
    d.advance(1000);
    const response = client.take(listOffsets.ListOffsetsResponse, 10);
    assert.deepEqual(
      response.topics.map(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
      [[3], [42, 3, 7]],
    );
    assert.equal(response.topics[1]!.partitions[2]!.offset, -1);
  });

  test("rejects an invalid isolation level", () => {
    const d = door();
    const client = d.connect();
    const topics = [{ name: "a", partitions: [{ partitionIndex: 1, timestamp: -1n }] }];
    client.send(listOffsets.ListOffsetsRequest, 9, { replicaId: -1, isolationLevel: 2, topics });
    const response = client.take(listOffsets.ListOffsetsResponse, 9);
    assert.equal(response.topics[0]!.partitions[0]!.errorCode, -1);
    assert.deepEqual(d.asked("listOffset"), []);
  });
});

describe("per-partition queries", () => {
  test("DeleteRecords merges duplicates and returns the low watermarks", () => {
    const d = door();
    const client = d.connect();
    client.send(deleteRecords.DeleteRecordsRequest, 2, {
      topics: [
        {
          name: "a",
          partitions: [
            { partitionIndex: 0, offset: 3 },
            { partitionIndex: 7, offset: 4 },
          ],
        },
        { name: "a", partitions: [{ partitionIndex: 0, offset: -1 }] },
        { name: "b", partitions: [] },
      ],
      timeoutMs: 1000,
    });
    assert.deepEqual(d.asked("deleteRecords")[0]!.args, { offset: -1 });
    d.answer("deleteRecords", { errorCode: 0, lowWatermark: 12 });
    // As in Kafka, the last entry for a duplicated partition wins.
    const partitions = [
      { partitionIndex: 0, lowWatermark: 12, errorCode: 0 },
      { partitionIndex: 7, lowWatermark: -1, errorCode: 3 },
    ];
    const { topics } = client.take(deleteRecords.DeleteRecordsResponse, 2);
    assert.deepEqual(topics, [{ name: "a", partitions }]);
  });

  test("OffsetForLeaderEpoch returns the partition's reply in every version", () => {
    for (const version of [2, 3, 4]) {
      const d = door();
      const client = d.connect();
      client.send(epochs.OffsetForLeaderEpochRequest, version, {
        topics: [
          { topic: "a", partitions: [{ partition: 1, currentLeaderEpoch: 5, leaderEpoch: 4 }] },
          { topic: "c", partitions: [{ partition: 0, leaderEpoch: 4 }] },
        ],
      });
      assert.deepEqual(d.asked("offsetForLeaderEpoch")[0]!.args, {
        leaderEpoch: 4,
        currentLeaderEpoch: 5,
      });
      d.answer("offsetForLeaderEpoch", { errorCode: 0, leaderEpoch: 3, endOffset: 20 });
      assert.deepEqual(client.take(epochs.OffsetForLeaderEpochResponse, version).topics, [
        { topic: "a", partitions: [{ errorCode: 0, partition: 1, leaderEpoch: 3, endOffset: 20 }] },
        {
          topic: "c",
          partitions: [{ errorCode: 3, partition: 0, leaderEpoch: -1, endOffset: -1 }],
        },
      ]);
    }
  });

  test("DescribeProducers returns producers, or errors for unknown and invalid topics", () => {
    const d = door();
    const client = d.connect();
    client.send(producers.DescribeProducersRequest, 0, {
      topics: ["b", "nobody", "no/body"].map((name) => ({ name, partitionIndexes: [0] })),
    });
    const producer = {
      producerId: 5,
      producerEpoch: 1,
      lastSequence: 9,
      lastTimestampMs: 1000,
      coordinatorEpoch: -1,
      currentTransactionStartOffset: -1,
    };
    d.answer("describeProducers", { errorCode: 0, producers: [producer] });
    const partitions = client
      .take(producers.DescribeProducersResponse, 0)
      .topics.flatMap((topic) => topic.partitions);
    assert.deepEqual(
      partitions.map(({ errorCode }) => errorCode),
      [0, 3, 17],
    );
    assert.deepEqual(partitions[0]!.activeProducers, [
      {
        producerId: 5,
        producerEpoch: 1,
        lastSequence: 9,
        lastTimestamp: 1000,
        coordinatorEpoch: -1,
        currentTxnStartOffset: -1,
      },
    ]);
  });

  test("DescribeLogDirs combines volume space with partition sizes", () => {
    for (let version = 1; version <= 5; version++) {
      const d = door();
      const client = d.connect();
      client.send(logDirs.DescribeLogDirsRequest, version, {
        topics: [
          { topic: "a", partitions: [1, 9] },
          { topic: "a", partitions: [1] },
          { topic: "nobody", partitions: [0] },
        ],
      });
      d.answer("describeLogDirectories", {
        directories: [{ path: "/d", failed: false, totalBytes: 100, freeBytes: 40 }],
      });
      d.answer("describeLog", { errorCode: 0, logDirectory: "/d", sizeBytes: 33, offsetLag: 0 });
      if (version >= 5) d.answer("blockedDirectories", ["/d"]);
      const { results } = client.take(logDirs.DescribeLogDirsResponse, version);
      assert.deepEqual(results, [
        {
          errorCode: 0,
          logDir: "/d",
          topics: [
            {
              name: "a",
              partitions: [
                { partitionIndex: 1, partitionSize: 33, offsetLag: 0, isFutureKey: false },
              ],
            },
          ],
          totalBytes: version >= 4 ? 100 : -1,
          usableBytes: version >= 4 ? 40 : -1,
          isCordoned: version >= 5,
        },
      ]);
    }
  });

  test("DescribeLogDirs groups all partitions by directory and reports a failed one", () => {
    const d = door();
    const client = d.connect();
    client.send(logDirs.DescribeLogDirsRequest, 4, { topics: null });
    const space = { totalBytes: 1, freeBytes: 1 };
    d.answer("describeLogDirectories", {
      directories: [
        { path: "/d", failed: false, ...space },
        { path: "/e", failed: false, ...space },
        { path: "/f", failed: true, ...space },
      ],
    });
    assert.equal(d.asked("describeLog").length, 3);
    const homes = ["/d", "", "/e"];
    homes.forEach((logDirectory, i) => {
      const errorCode = logDirectory === "" ? 56 : 0;
      d.answer("describeLog", { errorCode, logDirectory, sizeBytes: i, offsetLag: 0 });
    });
    const { results } = client.take(logDirs.DescribeLogDirsResponse, 4);
    assert.deepEqual(
      results.map(({ errorCode, logDir, topics }) => [
        errorCode,
        logDir,
        ...topics.map(({ name, partitions }) => `${name} ${partitions.length}`),
      ]),
      [
        [0, "/d", "a 1"],
        [0, "/e", "b 1"],
        [56, "/f"],
      ],
    );
  });
});

describe("InitProducerId", () => {
  const plain = { transactionalId: null, transactionTimeoutMs: 60_000 };

  test("hands out ids from a block that concurrent requests share", () => {
    const d = door();
    const clients = [d.connect(), d.connect(), d.connect()];
    for (const client of clients) client.send(InitProducerIdRequest, 4, plain);
    assert.equal(d.asked("allocateProducerIds").length, 1);
    d.answer("allocateProducerIds", { errorCode: 0, firstProducerId: 1000, count: 2 });
    const responses = clients.map((client) => client.take(InitProducerIdResponse, 4));
    assert.deepEqual(
      responses.map(({ errorCode, producerId, producerEpoch }) => [
        errorCode,
        producerId,
        producerEpoch,
      ]),
      [
        [0, 1000, 0],
        [0, 1001, 0],
        [14, -1, -1],
      ],
    );
    clients[2]!.send(InitProducerIdRequest, 0, plain);
    d.answer("allocateProducerIds", { errorCode: 0, firstProducerId: 2000, count: 1000 });
    assert.equal(clients[2]!.take(InitProducerIdResponse, 0).producerId, 2000);
  });

  test("returns a retriable error if no block arrives in time", () => {
    const d = door();
    const client = d.connect();
    client.send(InitProducerIdRequest, 2, plain);
    d.advance(10_000);
    assert.equal(client.take(InitProducerIdResponse, 2).errorCode, 14);
  });

  test("rejects a partial identity, an empty transactional id, and invalid timeouts", () => {
    const d = door();
    const client = d.connect();
    const cases = [
      [{ ...plain, transactionalId: "t", transactionTimeoutMs: 0 }, 50],
      [{ ...plain, transactionalId: "t", transactionTimeoutMs: 900_001 }, 50],
      [{ ...plain, transactionalId: "" }, 42],
      [{ ...plain, producerId: 5 }, 42],
      [{ ...plain, producerEpoch: 5 }, 42],
    ] as const;
    for (const [request, errorCode] of cases) {
      client.send(InitProducerIdRequest, 4, request);
      assert.equal(client.take(InitProducerIdResponse, 4).errorCode, errorCode);
    }
  });
});

describe("ApiVersions", () => {
  const software = { clientSoftwareName: "librdkafka", clientSoftwareVersion: "2.15.0" };

  test("lists the supported APIs, and advertises Produce from v0", () => {
    const d = door();
    d.change({ kind: "FeatureLevelRecord", value: { name: "metadata.version", featureLevel: 30 } });
    const client = d.connect();
    for (let version = 0; version <= 4; version++) {
      client.send(ApiVersionsRequest, version, version >= 3 ? software : {});
      const response = client.take(ApiVersionsResponse, version);
      assert.equal(response.errorCode, 0);
      const ranges = new Map(
        response.apiKeys.map(({ apiKey, minVersion, maxVersion }) => [
          apiKey,
          `${minVersion}-${maxVersion}`,
        ]),
      );
      assert.equal(ranges.get(0), "0-13");
      assert.equal(ranges.get(1), "4-18");
      assert.equal(ranges.get(22), "0-5");
      assert.equal(ranges.get(24), "0-5");
      if (version < 3) continue;
      assert.deepEqual(response.finalizedFeatures, [
        { name: "gofka.version", maxVersionLevel: 1, minVersionLevel: 1 },
        { name: "metadata.version", maxVersionLevel: 30, minVersionLevel: 30 },
      ]);
      assert.equal(response.finalizedFeaturesEpoch, 11);
    }
  });

  test("answers an unknown version with UNSUPPORTED_VERSION in v0, without reading the body", () => {
    const d = door();
    const client = d.connect();
    const frame = Uint8Array.of(0, 0, 0, 11, 0, 18, 0, 99, 0, 0, 0, 5, 0xff, 0xff, 0xff);
    client.sendBytes(frame);
    const { correlationId, body } = client.takeAny(ApiVersionsResponse, 0);
    assert.equal(correlationId, 5);
    assert.equal(body.errorCode, 35);
    assert.deepEqual(body.apiKeys, [{ apiKey: 18, minVersion: 0, maxVersion: 4 }]);
    client.send(ApiVersionsRequest, 0, {});
    assert.equal(client.take(ApiVersionsResponse, 0).errorCode, 0);
  });

  test("rejects an invalid client software name", () => {
    const d = door();
    const client = d.connect();
    for (const clientSoftwareName of ["", "-x", "x-", "a b", "a\n"]) {
      client.send(ApiVersionsRequest, 3, { ...software, clientSoftwareName });
      assert.equal(client.take(ApiVersionsResponse, 3).errorCode, 42, clientSoftwareName);
    }
  });
});
