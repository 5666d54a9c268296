// A producer that writes timestamps in nanoseconds. A topic without timestamp limits accepts them
// on every worker, and all APIs return them without losing digits.

import { strict as assert } from "node:assert";
import { it } from "node:test";
import { Gofka } from "../../src/library/index.ts";
import { ProduceRequest, ProduceResponse } from "../../protocol/src/kafka/messages/00-produce.ts";
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from "../../protocol/src/kafka/messages/02-list-offsets.ts";
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from "../../protocol/src/kafka/messages/61-describe-producers.ts";
import {
  baseTimestampAt,
  buildBatch,
  maxTimestampAt,
  stampCrc,
  writeTimestamp,
} from "../../protocol/src/kafka/record-batch.ts";
import { RawConnection } from "../foreign/raw-connection.ts";
import { TestClient } from "../support/kafka-client.ts";

const PARTITIONS = 3;
const NANOSECONDS = 1_700_000_000_000_000_001n;

function batchAt(timestamp: bigint): Uint8Array {
  const records = [{ value: Buffer.from("precise"), timestampMs: 0 }];
  const batch = buildBatch(records, { producerId: 7, producerEpoch: 0, baseSequence: 0 });
  writeTimestamp(batch, baseTimestampAt, timestamp);
  writeTimestamp(batch, maxTimestampAt, timestamp);
  stampCrc(batch);
  return batch;
}

it("stores, looks up and returns nanosecond timestamps exactly", async () => {
  await using node = await Gofka.start({ workers: 2, logLevel: "error" });
  using client = new TestClient(node.bootstrapServers);
  const unbounded = { "message.timestamp.after.max.ms": "9223372036854775807" };
  await client.createTopic("precise", PARTITIONS, unbounded);
  await client.createTopic("bounded");
  assert.equal(await client.produceRaw("bounded", 0, batchAt(NANOSECONDS)), "INVALID_TIMESTAMP");
  const connection = await RawConnection.open(node.bootstrapServers);
  for (let index = 0; index < PARTITIONS; index++) {
    const produceApi = { request: ProduceRequest, response: ProduceResponse };
    const partitionData = [{ index, records: batchAt(NANOSECONDS) }];
    const body = { acks: -1, timeoutMs: 10_000, topicData: [{ name: "precise", partitionData }] };
    // The second request is a duplicate, so its response has the first one's timestamp.
    const answers = [
      await connection.ask(produceApi, 9, body),
      await connection.ask(produceApi, 9, body),
    ].map(({ responses }) => responses[0]!.partitionResponses[0]!);
    assert.deepEqual(
      answers.map(({ errorCode, baseOffset, logAppendTimeMs }) => [
        errorCode,
        baseOffset,
        logAppendTimeMs,
      ]),
      [
        [0, 0, -1],
        [0, 0, NANOSECONDS],
      ],
    );

    const listApi = { request: ListOffsetsRequest, response: ListOffsetsResponse };
    const find = async (timestamp: bigint) => {
      const partitions = [{ partitionIndex: index, timestamp }];
      const topics = [{ name: "precise", partitions }];
      const answer = await connection.ask(listApi, 7, { replicaId: -1, topics });
      const { offset, timestamp: found } = answer.topics[0]!.partitions[0]!;
      return [offset, found];
    };
    assert.deepEqual(await find(NANOSECONDS), [0, NANOSECONDS]);
    assert.deepEqual(await find(NANOSECONDS + 1n), [-1, -1]);
    assert.deepEqual(await find(-3n), [0, NANOSECONDS]);

    const describeApi = { request: DescribeProducersRequest, response: DescribeProducersResponse };
    const topics = [{ name: "precise", partitionIndexes: [index] }];
    const described = await connection.ask(describeApi, 0, { topics });
    const [producer] = described.topics[0]!.partitions[0]!.activeProducers;
    assert.equal(producer?.lastTimestamp, NANOSECONDS);
    const [record] = await client.records("precise", index);
    assert.equal(record?.timestamp, Number(NANOSECONDS));
  }
  connection.end();
});
