// Routing and retries of admin requests, including when brokers are down.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { deleteGroups } from "../../src/admin/groups.ts";
import { listOffsets } from "../../src/admin/offsets.ts";
import { AdminRequests } from "../../src/admin/requests.ts";
import { createTopics } from "../../src/admin/topics.ts";
import { describeScramUsers } from "../../src/admin/users.ts";
import { ClientError } from "../../src/client-error.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { FakeBroker } from "../fake-broker.ts";
import { Stage } from "../stage.ts";

/** Sets up two brokers and a topic whose partitions alternate between them. */
function staged(partitions = 4) {
  const stage = new Stage();
  const brokers = [stage.broker(1), stage.broker(2)] as const;
  for (const broker of brokers) {
    broker.brokers = [1, 2].map((nodeId) => ({ nodeId, host: `broker${nodeId}`, port: 9092 }));
    broker.addTopic("orders", partitions);
    broker.leaderOf = (_, index) => (index % 2) + 1;
  }
  const requests = new AdminRequests(stage.cluster(brokers[0], { requestTimeoutMs: 500 }));
  const wanted = Array.from({ length: partitions }, (_, partition) => {
    return { topic: "orders", partition, at: "latest" as const };
  });
  const asked = (broker: FakeBroker, name: string): number =>
    broker.received.filter((request) => request.name === name).length;
  return { stage, brokers, requests, wanted, asked };
}

describe("the admin client", () => {
  it("sends one request per leader, regardless of the partition count", async () => {
    const { stage, brokers, requests, wanted, asked } = staged(1_000);
    const found = await stage.settled(listOffsets(requests, wanted));
    assert.equal(found.filter(({ error, offset }) => error === null && offset === 0).length, 1_000);
    assert.deepEqual(
      brokers.map((broker) => asked(broker, "ListOffsets")),
      [1, 1],
    );
  });

  it("lists all SCRAM users with an empty list, which Apache Kafka can deny", async () => {
    const { stage, brokers, requests } = staged();
    const lists: unknown[] = [];
    for (const broker of brokers) {
      broker.served.set(50, [0, 0]);
      broker.others.set("DescribeUserScramCredentials", ({ users }: { users: unknown }) => {
        lists.push(users);
        return { throttleTimeMs: 0, errorCode: 0, errorMessage: null, results: [] };
      });
    }
    await stage.settled(describeScramUsers(requests));
    assert.deepEqual(lists, [[]]);
  });

  it("retries at the new leader after a leader change", async () => {
    const { stage, brokers, requests, wanted, asked } = staged();
    const [first, second] = brokers;
    first.spoil = ({ name }) => {
      if (name !== "ListOffsets") return undefined;
      for (const broker of brokers) broker.leaderOf = () => 2;
      return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    };
    const found = await stage.settled(listOffsets(requests, wanted));
    assert.ok(found.every(({ error }) => error === null));
    assert.deepEqual([asked(first, "ListOffsets"), asked(second, "ListOffsets")], [1, 2]);
  });

  it("returns the other brokers' results while one broker is down", async () => {
    const { stage, brokers, requests, wanted } = staged();
    brokers[1].spoil = () => "reset before";
    const found = await stage.settled(listOffsets(requests, wanted));
    assert.deepEqual(
      found.map(({ error }) => error === null),
      [true, false, true, false],
    );
  });

  it("applies the timeout to all attempts together when a broker hangs", async () => {
    const { stage, brokers, wanted } = staged();
    const cluster = stage.cluster(brokers[0], { requestTimeoutMs: 3_000 });
    const requests = new AdminRequests(cluster, { timeoutMs: 3_000 });
    brokers[1].spoil = () => "silence";
    const { clock } = stage.ports;
    const beganMs = clock.monotonicMs();
    const both = [listOffsets(requests, wanted), listOffsets(requests, wanted)];
    for (const found of await stage.settled(Promise.all(both))) {
      assert.deepEqual(
        found.map(({ error }) => error?.code),
        [undefined, "timeout", undefined, "timeout"],
      );
    }
    assert.ok(clock.monotonicMs() - beganMs < 3_500);
  });

  it("never retries a change that may have been applied", async () => {
    const { stage, brokers, requests, asked } = staged();
    for (const broker of brokers) {
      broker.others.set("CreateTopics", () => ({ topics: [] }));
      broker.spoil = ({ name }) => (name === "CreateTopics" ? "reset after" : undefined);
    }
    const isUnknown = (error: unknown): boolean =>
      error instanceof ClientError && error.kind === "unknown";
    await assert.rejects(stage.settled(createTopics(requests, [{ topic: "new" }])), isUnknown);
    assert.equal(asked(brokers[0], "CreateTopics") + asked(brokers[1], "CreateTopics"), 1);
  });

  it("reports the overall timeout when a retry runs out of time", async () => {
    const { stage, brokers, requests } = staged();
    const topics = [{ name: "new", errorCode: ErrorCode.NOT_CONTROLLER, errorMessage: null }];
    let tries = 0;
    for (const broker of brokers) {
      broker.others.set("CreateTopics", () => ({ topics }));
      broker.spoil = ({ name }) => (name === "CreateTopics" && ++tries > 1 ? "silence" : undefined);
    }
    await assert.rejects(
      stage.settled(createTopics(requests, [{ topic: "new" }])),
      /no answer to CreateTopicsRequest within 30000 ms$/,
    );
  });

  it("retries a loading coordinator until the timeout", async () => {
    const { stage, brokers, requests, asked } = staged();
    // A new Kafka cluster takes several seconds to create the coordinator's topic.
    let loadingAnswers = 10;
    for (const { others } of brokers) {
      others.set(
        "FindCoordinator",
        ({ coordinatorKeys }: { coordinatorKeys: readonly string[] }) => ({
          coordinators: coordinatorKeys.map((key) => ({
            ...{ key, nodeId: 2, host: "broker2", port: 9092, errorCode: 0, errorMessage: null },
          })),
        }),
      );
      others.set("DeleteGroups", ({ groupsNames }: { groupsNames: readonly string[] }) => {
        const errorCode = loadingAnswers-- > 0 ? ErrorCode.NOT_COORDINATOR : 0;
        return { results: groupsNames.map((groupId) => ({ groupId, errorCode })) };
      });
    }
    const deleted = await stage.settled(deleteGroups(requests, ["a", "b"]));
    assert.deepEqual(deleted, [
      { groupId: "a", error: null },
      { groupId: "b", error: null },
    ]);
    assert.deepEqual(
      brokers.map((broker) => asked(broker, "DeleteGroups")),
      [0, 11],
    );
  });
});
