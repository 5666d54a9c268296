import { strict as assert } from "node:assert";
import { test } from "node:test";
import {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from "../../../../protocol/src/kafka/messages/27-write-txn-markers.ts";
import { TestDoor, topicRecords } from "../test-door.ts";

test("WriteTxnMarkers writes to local partitions and returns a result for each", () => {
  const d = new TestDoor({ records: [...topicRecords("a", 2), ...topicRecords("b", 1)] });
  const client = d.connect();
  const topics = [
    { name: "a", partitionIndexes: [1, 7, 0] },
    { name: "none", partitionIndexes: [0] },
    { name: "b", partitionIndexes: [0] },
  ];
  const marker = { producerEpoch: 2, transactionResult: false, topics, coordinatorEpoch: 5 };
  client.send(WriteTxnMarkersRequest, 2, {
    markers: [
      { ...marker, producerId: 9, transactionVersion: 2 },
      { ...marker, producerId: 8, topics: [{ name: "b", partitionIndexes: [0] }] },
    ],
  });
  const [first, second] = d.harness.unanswered("writeMarkers");
  const expected = { producerEpoch: 2, coordinatorEpoch: 5, isCommit: false };
  assert.deepEqual(first?.args, {
    marker: { producerId: 9, ...expected, transactionVersion: 2 },
    partitions: [
      { topicName: "a", index: 1 },
      { topicName: "a", index: 0 },
      { topicName: "b", index: 0 },
    ],
  });
  assert.deepEqual(second?.args["partitions"], [{ topicName: "b", index: 0 }]);
  d.harness.answer("writeMarkers", { errorCodes: [0, 47, 6] });
  d.harness.answer("writeMarkers", { errorCodes: [52] });
  const { markers } = client.take(WriteTxnMarkersResponse, 2);
  const codes = markers.map(({ topics: answered }) =>
    answered.map(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
  );
  assert.deepEqual(codes, [[[0, 3, 47], [3], [6]], [[52]]]);
});
