// A group coordinator that has been replaced and doesn't know it has stale offsets. A transaction
// that started from them would duplicate committed records.

import assert from "node:assert/strict";
import { test } from "node:test";
import { CoordinatorLink } from "../../clients/node/src/group/coordinator-link.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from "../../protocol/src/kafka/messages/09-offset-fetch.ts";
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../../protocol/src/kafka/messages/10-find-coordinator.ts";
import { commitStandalone } from "../src/workload/groups/standalone-commit.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const findApi = { request: FindCoordinatorRequest, response: FindCoordinatorResponse };
const offsetsApi = { request: OffsetFetchRequest, response: OffsetFetchResponse };

/** Starts three nodes and a group that has committed offset 1. */
function stage() {
  const settings = { "offsets.topic.replication.factor": "3" };
  const cluster = new SimCluster({ nodes: 3, settings });
  const client = cluster.client(1);
  cluster.createTopic(client, "orders", 1);
  let isKnown = false;
  client.cluster.refresh(["orders"], () => (isKnown = true));
  cluster.until("the topic is known", () => isKnown);
  const link = new CoordinatorLink(client.cluster, "g");
  const commit = (offset: number): void => {
    let isAcked = false;
    const again = (): void =>
      commitStandalone(client.cluster, link, { groupId: "g", topic: "orders", offset }, (is) => {
        isAcked = is;
        if (!is) client.life.after(100, "again", again);
      });
    again();
    cluster.until(`${offset} is committed`, () => isAcked);
  };
  commit(1);
  const finding = { keyType: 0, coordinatorKeys: ["g"] };
  const coordinatorId = cluster.ask(client, findApi, finding).coordinators[0]!.nodeId;
  const reader = cluster.client(coordinatorId);
  /** Sends OffsetFetch to the first coordinator. Returns a function that waits for the response. */
  const read = (requireStable = false): (() => string) => {
    const groups = [{ groupId: "g", topics: null }];
    let told: string | undefined;
    reader.cluster.callAny(offsetsApi, { groups, requireStable }, (outcome) => {
      const [group] = outcome.ok ? outcome.value.groups : [];
      const offset = group?.topics[0]?.partitions[0]?.committedOffset;
      told = group?.errorCode === 0 ? `offset ${offset}` : `error ${group?.errorCode}`;
    });
    return () => {
      cluster.until("an answer", () => told !== undefined);
      return told!;
    };
  };
  assert.equal(read()(), "offset 1");
  return { cluster, coordinatorId, commit, read };
}

test("a coordinator that was paused returns no offsets until it confirms that it still leads", () => {
  const { cluster, coordinatorId, commit, read } = stage();
  cluster.node(coordinatorId).pause();
  commit(2);
  const first = read();
  cluster.pass(10);
  cluster.node(coordinatorId).resume();
  assert.equal(first(), `error ${ErrorCode.NOT_COORDINATOR}`);
});

test("a partitioned coordinator returns no offsets to a request that requires stable ones", () => {
  const { cluster, coordinatorId, commit, read } = stage();
  assert.equal(read(true)(), "offset 1");
  cluster.cutOff(coordinatorId, 60_000);
  commit(2);
  assert.equal(read(true)(), `error ${ErrorCode.NOT_COORDINATOR}`);
  // Other requests get its stale offsets, as in Kafka.
  assert.equal(read()(), "offset 1");
});
