// Describes and changes share groups and streams groups with `kafka.admin()` against Kafka, and
// checks the errors from a broker that doesn't support them.
//
//   node test/foreign/client-groups.ts [--against gofka|kafka]

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import type { KafkaAdmin } from "../../clients/node/src/index.ts";
import { ClientError, Kafka } from "../../clients/node/src/index.ts";
import {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from "../../protocol/src/kafka/messages/76-share-group-heartbeat.ts";
import {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from "../../protocol/src/kafka/messages/88-streams-group-heartbeat.ts";

import { TestClient, until } from "../support/kafka-client.ts";
import { against, whichBroker } from "./harness.ts";

const shareApi = { request: ShareGroupHeartbeatRequest, response: ShareGroupHeartbeatResponse };
const streamsApi = {
  request: StreamsGroupHeartbeatRequest,
  response: StreamsGroupHeartbeatResponse,
};
const TOPIC = "orders";
const JOINS = 0;
const LEAVES = -1;

const refusals = async (asked: Promise<unknown>): Promise<string> =>
  await asked.then(
    () => "none",
    (error: unknown) => (error instanceof ClientError ? `${error.kind} ${error.code}` : "no error"),
  );

/** Joins a share group. Returns a function that leaves it. */
async function shareMember(client: TestClient, groupId: string): Promise<() => Promise<void>> {
  const memberId = randomUUID();
  const say = async (memberEpoch: number) => {
    const body = { groupId, memberId, memberEpoch, subscribedTopicNames: [TOPIC] };
    return await client.ask(shareApi, body);
  };
  await until("a share group", async () => (await say(JOINS)).errorCode === 0);
  return async () => void (await say(LEAVES));
}

async function streamsMember(client: TestClient, groupId: string): Promise<() => Promise<void>> {
  const memberId = randomUUID();
  const none = { sourceTopicRegex: [], stateChangelogTopics: [], repartitionSinkTopics: [] };
  const subtopology = { subtopologyId: "0", sourceTopics: [TOPIC], ...none };
  const subtopologies = [{ ...subtopology, repartitionSourceTopics: [], copartitionGroups: [] }];
  const common = { groupId, memberId, endpointInformationEpoch: 0 };
  const joining = {
    ...{ ...common, memberEpoch: JOINS, rebalanceTimeoutMs: 60_000, processId: randomUUID() },
    ...{ topology: { epoch: 0, subtopologies }, clientTags: [] },
    ...{ activeTasks: [], standbyTasks: [], warmupTasks: [] },
  };
  await until(
    "a streams group",
    async () => (await client.ask(streamsApi, joining)).errorCode === 0,
  );
  return async () => void (await client.ask(streamsApi, { ...common, memberEpoch: LEAVES }));
}

async function described(admin: KafkaAdmin, groupId: string) {
  const [group] = (await admin.describeGroups([groupId])).groups;
  assert.equal(group!.error, null);
  return group!;
}

await against(async (checks, bootstrap) => {
  await using admin = new Kafka({ brokers: bootstrap }).admin();
  await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: 2 }] });
  const missing = "refused GROUP_ID_NOT_FOUND";

  await checks.check("returns GROUP_ID_NOT_FOUND for an unknown group", async () => {
    const [group] = (await admin.describeGroups(["unknown"])).groups;
    assert.equal(`${group!.error?.kind} ${group!.error?.code}`, missing);
    assert.equal(await refusals(admin.deleteGroups(["unknown"])), missing);
  });

  if (whichBroker() === "gofka") {
    await checks.check(
      "rejects share group offset calls that the broker doesn't support",
      async () => {
        const offsets = [{ topic: TOPIC, partition: 0, offset: 0 }];
        for (const asked of [
          admin.describeShareOffsets("share"),
          admin.setShareOffsets("share", offsets),
          admin.deleteShareOffsets("share", [TOPIC]),
        ]) {
          await assert.rejects(asked, /the broker does not serve \w+ShareGroupOffsets/);
        }
      },
    );
    return;
  }

  using client = new TestClient(bootstrap);
  await checks.check("describes a share group, and sets and deletes its offsets", async () => {
    const leave = await shareMember(client, "share");
    const { type, members, state } = await described(admin, "share");
    assert.deepEqual([type, members.length, state], ["share", 1, "Stable"]);
    await leave();
    const offsets = [0, 1].map((partition) => ({ topic: TOPIC, partition, offset: 0 }));
    await admin.setShareOffsets("share", offsets);
    const found = await admin.describeShareOffsets("share");
    assert.deepEqual(
      found.map(({ lag: _lag, ...each }) => each).toSorted((a, b) => a.partition - b.partition),
      offsets,
    );
    await admin.deleteShareOffsets("share", [TOPIC]);
    assert.deepEqual(await admin.describeShareOffsets("share"), []);
    await admin.deleteGroups(["share"]);
    return JSON.stringify(found[0]);
  });

  await checks.check("describes and deletes a streams group", async () => {
    const leave = await streamsMember(client, "streams");
    const { type, members } = await described(admin, "streams");
    assert.deepEqual([type, members.length], ["streams", 1]);
    const { groups } = await admin.listGroups();
    assert.deepEqual(
      groups.map(({ groupId, protocolType }) => `${groupId} ${protocolType}`),
      ["streams streams"],
    );
    await leave();
    await admin.deleteGroups(["streams"]);
    assert.equal(await refusals(admin.deleteGroups(["streams"])), missing);
  });
});
