// A node pauses for longer than its group members' session timeout. On resuming, its timers fire
// before it reads the queued heartbeats. No member may be removed because of that.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { GroupConsumer } from "../../clients/node/src/group/group-consumer.ts";
import type { GroupConsumerOptions } from "../../clients/node/src/group/group-consumer-options.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../protocol/src/kafka/messages/03-metadata.ts";
import {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from "../../protocol/src/kafka/messages/15-describe-groups.ts";
import {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
} from "../../protocol/src/kafka/messages/69-consumer-group-describe.ts";
import type { ClusterClient } from "../src/workload/cluster-clients.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const SESSION_MS = 6_000;
const MEMBERS = 3;
const classicApi = { request: DescribeGroupsRequest, response: DescribeGroupsResponse };
const consumerApi = {
  request: ConsumerGroupDescribeRequest,
  response: ConsumerGroupDescribeResponse,
};
type Protocol = NonNullable<GroupConsumerOptions["protocol"]>;

function member(cluster: SimCluster, protocol: Protocol): ClusterClient {
  const client = cluster.client(1);
  const consumer = new GroupConsumer(client.cluster, {
    groupId: protocol,
    protocol,
    sessionTimeoutMs: SESSION_MS,
    heartbeatIntervalMs: SESSION_MS / 3,
  });
  consumer.subscribe(["orders"]);
  const poll = (): void => consumer.poll(100, () => void client.life.after(1, "poll", poll));
  poll();
  return client;
}

/** Returns the group's members and generation, or undefined while it's rebalancing. */
function portrait(cluster: SimCluster, protocol: Protocol): string[] | undefined {
  const client = cluster.client(1);
  try {
    if (protocol === "classic") {
      const [group] = cluster.ask(client, classicApi, { groups: [protocol] }).groups;
      if (group?.groupState !== "Stable" || group.members.length !== MEMBERS) return undefined;
      return group.members.map(({ memberId }) => memberId).sort();
    }
    const [group] = cluster.ask(client, consumerApi, {
      groupIds: [protocol],
      includeAuthorizedOperations: false,
    }).groups;
    if (group?.groupState !== "Stable" || group.members.length !== MEMBERS) return undefined;
    return group.members.map(({ memberId, memberEpoch }) => `${memberId} ${memberEpoch}`).sort();
  } finally {
    client.life.end();
  }
}

describe("a paused node", () => {
  for (const protocol of ["classic", "consumer"] as const) {
    for (const workers of [1, 3]) {
      it(`keeps its group members (${protocol} protocol, ${workers} workers)`, () => {
        const cluster = new SimCluster({
          nodes: 1,
          workers,
          settings: { "group.consumer.session.timeout.ms": "45000" },
        });
        cluster.createTopic(cluster.client(1), "orders", MEMBERS);
        const members = Array.from({ length: MEMBERS }, () => member(cluster, protocol));
        cluster.until("the group is stable", () => portrait(cluster, protocol) !== undefined);
        const before = portrait(cluster, protocol);
        for (const standsMs of [SESSION_MS + 1, 46_000, 600_000]) {
          cluster.node(1).pause();
          cluster.pass(standsMs);
          cluster.node(1).resume();
          cluster.pass(2 * SESSION_MS);
          assert.deepEqual(portrait(cluster, protocol), before, `after ${standsMs} ms`);
        }
        // A member that really died is still detected.
        members[0]!.life.end();
        cluster.node(1).pause();
        cluster.pass(60_000);
        cluster.node(1).resume();
        cluster.pass(protocol === "classic" ? 2 * SESSION_MS : 50_000);
        assert.equal(portrait(cluster, protocol), undefined);
      });
    }
  }
});

describe("three paused nodes", () => {
  const metadataApi = { request: MetadataRequest, response: MetadataResponse };
  const timeout = { "broker.session.timeout.ms": "3000", "broker.heartbeat.interval.ms": "1000" };

  it("keep their leaders when they all resume, as after a suspended machine wakes", () => {
    const cluster = new SimCluster({ nodes: 3, settings: timeout });
    cluster.createTopic(cluster.client(1), "orders", 3);
    const asker = cluster.client(1);
    const leaders = (): string => {
      const { topics } = cluster.ask(asker, metadataApi, { topics: [{ name: "orders" }] });
      const partitions = topics[0]!.partitions.toSorted(
        (a, b) => a.partitionIndex - b.partitionIndex,
      );
      return partitions.map(({ leaderId, leaderEpoch }) => `${leaderId}/${leaderEpoch}`).join(" ");
    };
    const before = leaders();
    for (const standsMs of [4_000, 60_000]) {
      for (const nodeId of [1, 2, 3]) cluster.node(nodeId).pause();
      cluster.pass(standsMs);
      for (const nodeId of [1, 2, 3]) cluster.node(nodeId).resume();
      cluster.pass(10_000);
      assert.equal(leaders(), before, `after ${standsMs} ms`);
    }
  });
});
