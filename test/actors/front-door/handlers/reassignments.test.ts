// Starting and listing partition reassignments.

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from "../../../../protocol/src/kafka/messages/45-alter-partition-reassignments.ts";
import {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from "../../../../protocol/src/kafka/messages/46-list-partition-reassignments.ts";
import type { MetadataRecord } from "../../../../protocol/src/kafka/records/metadata-record.ts";
import { brokerRecord, TestDoor, topicId, topicRecords } from "../test-door.ts";

const moving: MetadataRecord = {
  kind: "PartitionChangeRecord",
  value: {
    partitionId: 1,
    topicId: topicId("a"),
    isr: null,
    leader: -2,
    replicas: [2, 1],
    removingReplicas: [],
    addingReplicas: [2],
    leaderRecoveryState: -1,
    directories: null,
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  },
};

describe("reassignments", () => {
  test("are listed while in progress, for named topics or for all", () => {
    const records = [brokerRecord(1), ...topicRecords("a", 3), ...topicRecords("b", 1), moving];
    const client = new TestDoor({ records }).connect();
    const list = (topics: { name: string; partitionIndexes: number[] }[] | null) => {
      client.send(ListPartitionReassignmentsRequest, 0, { topics });
      return client.take(ListPartitionReassignmentsResponse, 0).topics;
    };
    const one = { partitionIndex: 1, replicas: [2, 1], addingReplicas: [2], removingReplicas: [] };
    assert.deepEqual(list(null), [{ name: "a", partitions: [one] }]);
    assert.deepEqual(list([{ name: "a", partitionIndexes: [1, 2, 9] }]), list(null));
    assert.deepEqual(list([{ name: "a", partitionIndexes: [0] }]), []);
    assert.deepEqual(list([{ name: "c", partitionIndexes: [0] }]), []);
  });

  test("are forwarded to the controller, with a result per partition", () => {
    const door = new TestDoor();
    const client = door.connect();
    const partitions = [
      { partitionIndex: 0, replicas: [1, 2] },
      { partitionIndex: 1, replicas: null },
    ];
    client.send(AlterPartitionReassignmentsRequest, 1, { topics: [{ name: "a", partitions }] });
    const { NONE, NO_REASSIGNMENT_IN_PROGRESS } = ErrorCode;
    const results = [
      { index: 0, errorCode: NONE, errorMessage: null },
      { index: 1, errorCode: NO_REASSIGNMENT_IN_PROGRESS, errorMessage: "None." },
    ];
    door.answer("reassignPartitions", { results: [{ name: "a", partitions: results }] });
    const { errorCode, responses } = client.take(AlterPartitionReassignmentsResponse, 1);
    assert.equal(errorCode, NONE);
    assert.deepEqual(
      responses[0]!.partitions.map((each) => [each.partitionIndex, each.errorCode]),
      [
        [0, NONE],
        [1, NO_REASSIGNMENT_IN_PROGRESS],
      ],
    );
  });
});
