// The reports behind the metrics, in a simulated cluster. Each node reports its own partitions and
// groups, including lag in partitions that other nodes lead.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { PartitionsReading } from "../../../src/actors/meter/messages.ts";
import { groupRows, PartitionRows } from "../../../src/actors/meter/rows.ts";
import { Producer } from "../../../clients/node/src/producer.ts";
import type { NodeReport } from "../../../src/node/node-report.ts";
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from "../../../protocol/src/kafka/messages/08-offset-commit.ts";
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../../../protocol/src/kafka/messages/10-find-coordinator.ts";
import {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from "../../../protocol/src/kafka/messages/21-delete-records.ts";
import { SimCluster } from "../../support/sim-cluster.ts";

const NODES = 3;
const RECORDS = 10;
const GROUP = "readers";
const commitApi = { request: OffsetCommitRequest, response: OffsetCommitResponse };
const deleteApi = { request: DeleteRecordsRequest, response: DeleteRecordsResponse };
const findApi = { request: FindCoordinatorRequest, response: FindCoordinatorResponse };

/**
 * Creates `orders` with one partition per node and `RECORDS` in each. The group has read 1, 2 and
 * 3.
 */
function clusterWithGroup() {
  const cluster = new SimCluster({ nodes: NODES });
  const client = cluster.client(1);
  cluster.createTopic(client, "orders", NODES);
  const producer = new Producer(client.cluster, { lingerMs: 0, attemptsMax: 100 });
  let delivered = 0;
  for (let n = 0; n < NODES * RECORDS; n++) {
    const record = { key: null, value: new Uint8Array(100), headers: [], timestampMs: 0 };
    producer.send("orders", n % NODES, record, (delivery) => {
      assert.equal(delivery.kind, "ok");
      delivered += 1;
    });
  }
  cluster.until("all records are delivered", () => delivered === NODES * RECORDS);

  let coordinator = 0;
  cluster.until("the group has a coordinator", () => {
    const { coordinators } = cluster.ask(client, findApi, { coordinatorKeys: [GROUP] });
    coordinator = coordinators[0]!.errorCode === 0 ? coordinators[0]!.nodeId : 0;
    return coordinator > 0;
  });
  const partitions = Array.from({ length: NODES }, (_, partitionIndex) => ({
    partitionIndex,
    committedOffset: BigInt(partitionIndex + 1),
    committedMetadata: "",
  }));
  const topicId = client.cluster.topic("orders")!.topicId;
  cluster.until("the group has committed", () => {
    const { topics } = cluster.ask(cluster.client(coordinator), commitApi, {
      groupId: GROUP,
      generationIdOrMemberEpoch: -1,
      memberId: "",
      topics: [{ name: "orders", topicId, partitions }],
    });
    return topics[0]!.partitions.every(({ errorCode }) => errorCode === 0);
  });
  return { cluster, coordinator };
}

function rowsOf(reading: PartitionsReading) {
  const rows = new PartitionRows([reading]);
  return Array.from({ length: rows.length }, (_, index) => {
    const { topic, partition, leader, isLeader, inSync, replicas } = rows.at(index);
    const { highWatermark, logEndOffset, sizeBytes } = rows.at(index);
    const log = { highWatermark, logEndOffset, sizeBytes };
    return { topic, partition, leader, isLeader, inSync, replicas, ...log };
  });
}

function read(cluster: SimCluster, nodeId: number): NodeReport {
  let report: NodeReport | undefined;
  cluster.node(nodeId).read((reported) => (report = reported));
  cluster.until("the node has reported", () => report !== undefined);
  return report!;
}

describe("a cluster's reports", () => {
  const { cluster, coordinator } = clusterWithGroup();
  const reports = Array.from({ length: NODES }, (_, at) => read(cluster, at + 1));

  it("list each partition on its leader", () => {
    const rows = reports.flatMap(({ nodeId, workers }) =>
      workers.flatMap((worker) =>
        rowsOf(worker!.partitions)
          .filter(({ topic }) => topic === "orders")
          .map((row) => ({ ...row, nodeId })),
      ),
    );
    assert.deepEqual(new Set(rows.map(({ partition }) => partition)), new Set([0, 1, 2]));
    assert.equal(rows.length, NODES);
    for (const row of rows) {
      const { nodeId, leader, isLeader, inSync, replicas, highWatermark, logEndOffset } = row;
      assert.deepEqual(
        { leader, isLeader, inSync, replicas, highWatermark, logEndOffset },
        {
          leader: nodeId,
          isLeader: 1,
          inSync: 1,
          replicas: 1,
          highWatermark: RECORDS,
          logEndOffset: RECORDS,
        },
      );
      assert.ok(row.sizeBytes > 100 * RECORDS);
    }
  });

  it("include a group's lag in partitions on other nodes", () => {
    const groups = reports.flatMap(({ nodeId, groups: reported }) =>
      reported.flatMap((each) => groupRows(each).map((row) => ({ ...row, nodeId }))),
    );
    assert.deepEqual(
      groups.toSorted((a, b) => a.partition - b.partition),
      Array.from({ length: NODES }, (_, partition) => ({
        nodeId: coordinator,
        groupId: GROUP,
        topic: "orders",
        partition,
        committedOffset: partition + 1,
        endOffset: RECORDS,
        lag: RECORDS - partition - 1,
      })),
    );
  });

  it("show one active controller, which knows all brokers", () => {
    const active = reports.filter(({ metadata }) => metadata!.controller.isActive);
    assert.equal(active.length, 1);
    const { controller, raft } = active[0]!.metadata!;
    assert.equal(raft!.role, "leader");
    assert.equal(controller.brokers.length, NODES);
    assert.equal(controller.offlinePartitions, 0);
    for (const { metadata } of reports) assert.equal(metadata!.raft!.leaderId, active[0]!.nodeId);
  });

  it("don't count deleted records as lag", () => {
    const logStart = RECORDS / 2;
    for (let partitionIndex = 0; partitionIndex < NODES; partitionIndex++) {
      const partitions = [{ partitionIndex, offset: logStart }];
      const nodeId = reports.find(({ workers }) =>
        workers.some((worker) => {
          const rows = rowsOf(worker!.partitions);
          return rows.some(
            ({ topic, partition: at }) => topic === "orders" && at === partitionIndex,
          );
        }),
      )!.nodeId;
      const body = { topics: [{ name: "orders", partitions }], timeoutMs: 1_000 };
      const { topics } = cluster.ask(cluster.client(nodeId), deleteApi, body);
      assert.equal(topics[0]!.partitions[0]!.errorCode, 0);
    }
    const [reported] = read(cluster, coordinator).groups;
    const lags = groupRows(reported!).map(({ lag }) => lag);
    assert.deepEqual(
      lags,
      Array.from({ length: NODES }, () => RECORDS - logStart),
    );
  });

  it("mark the lag as unknown only for partitions on a node that is down", () => {
    const gone = (coordinator % NODES) + 1;
    cluster.node(gone).staysDown = true;
    cluster.node(gone).kill();
    const [reported] = read(cluster, coordinator).groups;
    const lags = groupRows(reported!).map(({ partition, lag }) => [partition, lag < 0]);
    assert.equal(lags.filter(([, isUnknown]) => isUnknown).length, 1);
  });
});
