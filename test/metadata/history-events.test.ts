// History events derived from committed records.

import assert from "node:assert/strict";
import { test } from "node:test";
import { advanceWithHistory } from "../../src/metadata/history-events.ts";
import { MetadataImage, ResourceType } from "../../src/metadata/image.ts";
import type { MetadataRecord } from "../../protocol/src/kafka/records/metadata-record.ts";
import {
  decodeMetadataRecord,
  encodeMetadataRecord,
} from "../../protocol/src/kafka/records/metadata-record.ts";

const topicId = "TTTTTTTTTTTTTTTTTTTTTA";

const partition = (partitionId: number, leader: number): MetadataRecord =>
  decoded("PartitionRecord", {
    partitionId,
    topicId,
    replicas: [1, 2],
    isr: [1, 2],
    removingReplicas: [],
    addingReplicas: [],
    leader,
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: [],
  });
const why = (explains: number, because: string, askedBy = ""): MetadataRecord =>
  decoded("NoOpRecord", { explains, writtenAtMs: 1_000, because, askedBy });

function decoded(kind: MetadataRecord["kind"], value: object): MetadataRecord {
  const record = decodeMetadataRecord(encodeMetadataRecord({ kind, value } as never));
  assert.ok(record.kind !== "unknown");
  return record;
}

class Log {
  readonly image = new MetadataImage();
  #next = 0;

  commit(...records: readonly MetadataRecord[]) {
    const offsets = records.map(() => this.#next++);
    return advanceWithHistory(this.image, { records, lastOffset: this.#next - 1 }, offsets);
  }
}

const withTopic = (): Log => {
  const log = new Log();
  const topic = decoded("TopicRecord", { name: "orders", topicId });
  log.commit(topic, partition(0, 1), partition(1, 2), partition(2, 1));
  return log;
};

test("partitions that change the same way become one event, with the requester and reason", () => {
  const log = new Log();
  const topic = decoded("TopicRecord", { name: "orders", topicId });
  const records = [topic, partition(0, 1), partition(1, 2), partition(2, 1)];
  const events = log.commit(...records, why(4, "the topic was created", "User:alice"));
  const same = { what: "partitions", topic: "orders", atMs: 1_000, offset: 4 } as const;
  const sets = { inSync: [[], [1, 2]], replicas: [[], [1, 2]] };
  const asked = { because: "the topic was created", by: "User:alice" };
  assert.deepEqual(events, [
    { ...same, partitions: "0,2", leader: [null, 1], ...sets, ...asked },
    { ...same, partitions: "1", leader: [null, 2], ...sets, ...asked },
  ]);
});

test("a reason applies to its own batch, not to the previous one", () => {
  const log = withTopic();
  const change = (partitionId: number, leader: number, isr: readonly number[]) =>
    decoded("PartitionChangeRecord", { partitionId, topicId, leader, isr });
  const events = log.commit(change(0, -2, [1]), change(1, 1, [1]), why(1, "node 2 was stopped"));
  assert.deepEqual(
    events.map(({ because, offset, atMs }) => [because, offset, atMs]),
    [
      [undefined, 4, 0],
      ["node 2 was stopped", 6, 1_000],
    ],
  );
  assert.deepEqual(log.image.topicByName("orders")!.partitions[1]!.isr, [1]);
  assert.equal(log.image.lastOffset, 6);
});

test("deleting a topic reports its partitions' last leaders", () => {
  const events = withTopic().commit(decoded("RemoveTopicRecord", { topicId }));
  assert.deepEqual(
    events.map((event) => event.what === "partitions" && [event.partitions, event.leader]),
    [
      ["0,2", [1, null]],
      ["1", [2, null]],
    ],
  );
});

test("config changes include the old value, except for secrets", () => {
  const log = withTopic();
  const set = (type: number, resourceName: string, name: string, value: string | null) =>
    decoded("ConfigRecord", { resourceType: type, resourceName, name, value });
  log.commit(set(ResourceType.TOPIC, "orders", "retention.ms", "1"));
  const events = log.commit(
    set(ResourceType.TOPIC, "orders", "retention.ms", "2"),
    set(ResourceType.BROKER, "1", "ssl.key.password", "hush"),
    set(ResourceType.BROKER, "", "some.plugin.token", "hush"),
    set(ResourceType.TOPIC, "orders", "retention.ms", null),
    set(ResourceType.TOPIC, "orders", "retention.ms", null),
  );
  assert.deepEqual(
    events.map((event) => event.what === "setting" && [event.of, event.key, ...event.value]),
    [
      ["topic", "retention.ms", "1", "2"],
      ["broker", "ssl.key.password", null, "[hidden]"],
      ["broker", "some.plugin.token", null, "[hidden]"],
      ["topic", "retention.ms", "2", null],
    ],
  );
});

test("nodes start, serve, go away and are removed", () => {
  const log = new Log();
  const broker = {
    ...{ brokerId: 3, incarnationId: topicId, brokerEpoch: 0, rack: null },
    ...{ endPoints: [], features: [], logDirs: [] },
  };
  const change = (fenced: number) =>
    decoded("BrokerRegistrationChangeRecord", { brokerId: 3, brokerEpoch: 0, fenced });
  const events = log.commit(
    decoded("RegisterBrokerRecord", { ...broker, fenced: true }),
    change(-1),
    change(0),
    change(1),
    decoded("UnregisterBrokerRecord", { brokerId: 3, brokerEpoch: 0 }),
  );
  assert.deepEqual(
    events.map((event) => event.what === "node" && event.is),
    ["starting", "serving", "away", "removed"],
  );
});
