// Metadata must not wait for data. A node whose data worker or data disk is stalled keeps leading
// the cluster and committing changes. Each of the three nodes has one data worker and one metadata
// worker.

import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { closeSync, existsSync, openSync, statSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../protocol/src/kafka/messages/22-init-producer-id.ts";
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from "../../protocol/src/kafka/messages/55-describe-quorum.ts";
import { eventually, NODES, threeNodes } from "../support/node-cluster.ts";
import type { TestClient } from "../support/kafka-client.ts";
import { settled, until } from "../support/kafka-client.ts";
import { scratchDirectory } from "../support/scratch.ts";

const quorumApi = { request: DescribeQuorumRequest, response: DescribeQuorumResponse };
const producerIdApi = { request: InitProducerIdRequest, response: InitProducerIdResponse };

/** Several times longer than a silent leader keeps its leadership. */
const HANG_MS = 14_000;
const ELECTION_TIMEOUT_MS = 4_000;
const POOL_THREADS = 8;
/** Half of the pool is for data, and half of that is for syncs. */
const SYNCS_MAX = 2;
const PARTITIONS = 18;

async function started(t: TestContext) {
  const cluster = await threeNodes(
    t,
    { "controller.quorum.election.timeout.ms": ELECTION_TIMEOUT_MS },
    { workers: 1, env: { UV_THREADPOOL_SIZE: String(POOL_THREADS) } },
  );
  const clients = Array.from({ length: NODES }, (_, at) => cluster.client(at));
  await clients[0]!.createTopic("spread", PARTITIONS);
  for (const client of clients) {
    await eventually("every node reports the topic", async () => {
      const { brokers, topics } = await client.metadata(["spread"]);
      return brokers.length === NODES && topics[0]?.partitions.length === PARTITIONS;
    });
    await new Promise<void>((resolve) => client.cluster.refresh(["spread"], () => resolve()));
  }
  const before = await quorumOf(clients[0]!, 1);
  const leader = before.leaderId - 1;
  const [other = 0, calm = 0] = [0, 1, 2].filter((at) => at !== leader);
  return { cluster, clients, before, leader, other, calm };
}

async function quorumOf(client: TestClient, nodeId: number) {
  const topics = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
  const answer = await settled<DescribeQuorumResponse>((done) =>
    client.cluster.callBroker(nodeId, quorumApi, { topics }, done),
  );
  const { leaderId, leaderEpoch, highWatermark } = answer.topics[0]!.partitions[0]!;
  return { leaderId, leaderEpoch, highWatermark };
}

/** Returns the partitions that the node leads. */
async function partitionsOf(client: TestClient, nodeId: number): Promise<number[]> {
  const { topics } = await client.metadata(["spread"]);
  const led = topics[0]!.partitions.filter(({ leaderId }) => leaderId === nodeId);
  return led.map(({ partitionIndex }) => partitionIndex);
}

describe("the metadata of a cluster", () => {
  it("keeps its leader while that node's data worker is stalled", async (t) => {
    const { cluster, clients, before, leader, calm } = await started(t);
    const [index = 0] = await partitionsOf(clients[leader]!, leader + 1);
    const faults = cluster.faults[leader]!;
    faults.arm({ kind: "hang", pathHas: "/spread-", forMs: HANG_MS });
    let isOver = false;
    const produced = clients[leader]!.produce("spread", index, ["late"]).then(() => {
      isOver = true;
    });
    await until("the worker is stalled", () => faults.hasStruck);
    let asked = 0;
    while (!isOver) {
      const { leaderId, leaderEpoch } = await quorumOf(clients[calm]!, calm + 1);
      assert.deepEqual([leaderId, leaderEpoch], [before.leaderId, before.leaderEpoch]);
      asked += 1;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    await produced;
    assert.ok(asked > 1, "the others were answered meanwhile");
    assert.deepEqual(await clients[calm]!.values("spread", index), ["late"]);
  });

  it("is committed by nodes whose data disks are stalled", async (t) => {
    if (process.platform === "win32") return t.skip("there is no mkfifo");
    const { cluster, clients, before, leader, other, calm } = await started(t);
    const pipe = join(scratchDirectory(t), "pipe");
    execFileSync("mkfifo", [pipe]);
    const writes: Promise<unknown>[] = [];
    for (const at of [leader, other]) {
      cluster.faults[at]!.arm({ kind: "syncs hang", pathHas: "", pipe });
      for (const index of await partitionsOf(clients[at]!, at + 1)) {
        writes.push(clients[at]!.produce("spread", index, ["late"]));
      }
    }
    const stuck = (): number => (existsSync(`${pipe}.log`) ? statSync(`${pipe}.log`).size : 0);
    await until("all data threads are blocked", () => stuck() >= 2 * SYNCS_MAX);
    // Allocating producer ids writes a metadata record, which one of the two must persist.
    const body = { transactionalId: null, transactionTimeoutMs: 1000 };
    const { errorCode } = await settled<InitProducerIdResponse>((done) =>
      clients[calm]!.cluster.callBroker(calm + 1, producerIdApi, body, done),
    );
    assert.equal(errorCode, ErrorCode.NONE);
    assert.equal(stuck(), 2 * SYNCS_MAX, "syncs stay within their share of the pool");
    const { leaderId, leaderEpoch, highWatermark } = await quorumOf(clients[calm]!, calm + 1);
    assert.deepEqual([leaderId, leaderEpoch], [before.leaderId, before.leaderEpoch]);
    assert.ok(highWatermark > before.highWatermark);
    for (const at of [leader, other]) cluster.faults[at]!.lift();
    const writer = openSync(pipe, "w");
    await Promise.all(writes);
    closeSync(writer);
  });
});
