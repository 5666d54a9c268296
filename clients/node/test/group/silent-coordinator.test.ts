// A coordinator that is cut off from its followers accepts members, but can't store their
// assignments.

import assert from "node:assert/strict";
import { test } from "node:test";
import { CoordinatorLink } from "../../src/group/coordinator-link.ts";
import { GroupConsumer } from "../../src/group/group-consumer.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  HeartbeatRequest,
  HeartbeatResponse,
} from "../../../../protocol/src/kafka/messages/12-heartbeat.ts";
import { Stage } from "../stage.ts";

test("a member whose sync times out looks up the coordinator again and rejoins", () => {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("t", 1);
  let looked = 0;
  broker.others.set("FindCoordinator", (_, errorCode) => {
    looked += 1;
    const found = { nodeId: 1, ...broker.address, errorCode, errorMessage: null };
    return { coordinators: [{ key: "g", ...found }] };
  });
  broker.others.set("JoinGroup", (_, errorCode) => {
    const joined = { generationId: 1, protocolType: "consumer", protocolName: "range" };
    return { errorCode, ...joined, leader: "m", memberId: "m", members: [] };
  });
  broker.others.set("SyncGroup", (_, errorCode) => ({ errorCode, assignment: new Uint8Array(0) }));
  broker.spoil = (api) => (api.name === "SyncGroup" ? "silence" : undefined);
  const cluster = stage.cluster(broker, { requestTimeoutMs: 500 });
  const consumer = new GroupConsumer(cluster, { groupId: "g" });
  consumer.subscribe(["t"]);
  consumer.poll(100, () => {});
  stage.until(() => looked > 1, 5_000);
  assert.ok(looked > 1);
});

test("a failed coordinator lookup is retried at a different broker", () => {
  const stage = new Stage();
  const [cutOff, other] = [stage.broker(1), stage.broker(2)];
  cutOff.brokers = other.brokers = [cutOff, other].map(({ nodeId, address }) => ({
    nodeId,
    ...address,
  }));
  const found = (errorCode: number) => ({
    coordinators: [{ key: "g", nodeId: 2, ...other.address, errorCode, errorMessage: null }],
  });
  cutOff.others.set("FindCoordinator", () => found(ErrorCode.COORDINATOR_NOT_AVAILABLE));
  other.others.set("FindCoordinator", () => found(ErrorCode.NONE));
  const cluster = stage.cluster(cutOff);
  let hasPicture = false;
  cluster.refresh([], () => (hasPicture = true));
  stage.until(() => hasPicture);
  const link = new CoordinatorLink(cluster, "g");
  const heartbeat = { request: HeartbeatRequest, response: HeartbeatResponse };
  const answers: boolean[] = [];
  other.others.set("Heartbeat", (_, errorCode) => ({ errorCode }));
  for (const times of [1, 2]) {
    link.call(
      heartbeat,
      { groupId: "g", generationId: 1, memberId: "m" },
      ({ ok }) => void answers.push(ok),
    );
    stage.until(() => answers.length === times);
  }
  assert.deepEqual(answers, [false, true]);
});

test("a coordinator lookup fails immediately after the client is closed", () => {
  const stage = new Stage();
  const cluster = stage.cluster(stage.broker());
  const link = new CoordinatorLink(cluster, "g");
  cluster.close();
  const heartbeat = { request: HeartbeatRequest, response: HeartbeatResponse };
  const answers: boolean[] = [];
  link.call(heartbeat, { groupId: "g", generationId: 1, memberId: "m" }, ({ ok }) => {
    answers.push(ok);
  });
  assert.deepEqual(answers, [false]);
});
