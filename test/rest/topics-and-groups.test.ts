// The routes for topic and group summaries, offset resets, deleting records and search.

import assert from "node:assert/strict";
import { after, describe, it } from "node:test";
import { serveNode } from "./served-api.ts";

const api = await serveNode({ config: { "group.initial.rebalance.delay.ms": 0 } });
const [admin, producer] = [api.kafka.admin(), api.kafka.producer()];
after(async () => {
  await Promise.all([admin.disconnect(), producer.disconnect()]);
  await api.close();
});

type Row = Record<string, unknown>;
const TIME_MS = Date.now() - 60_000;
const get = async (path: string) => (await api.call("GET", path)).body;
const column = (list: { data: Row[] }, name: string) => list.data.map((row) => row[name]);

/** Creates a topic with 10 records in partition 0, a second apart, and none in partition 1. */
async function written(topic: string): Promise<void> {
  await admin.createTopics({ topics: [{ topic, numPartitions: 2 }] });
  const messages = Array.from({ length: 10 }, (_, at) => {
    return { partition: 0, value: `${at}`, timestamp: TIME_MS + at * 1000 };
  });
  await producer.send({ topic, messages });
}

async function committed(groupId: string, topic: string, offset: number): Promise<void> {
  await admin.setGroupOffsets(groupId, [
    { topic, partition: 0, offset },
    { topic, partition: 1, offset: 0 },
  ]);
}

await Promise.all([written("orders"), written("refunds")]);
await admin.createTopics({ topics: [{ topic: "audit" }] });
await committed("billing", "orders", 4);
await committed("billing", "refunds", 9);
await committed("shipping", "orders", 10);

describe("topics", () => {
  it("lists records, sizes and groups, without internal topics", async () => {
    const list = await get("/topic-summaries?sort=-groups_count");
    assert.deepEqual(column(list, "topic_name"), ["orders", "refunds", "audit"]);
    assert.deepEqual(column(list, "records"), [10, 10, 0]);
    assert.deepEqual(column(list, "groups_count"), [2, 1, 0]);
    assert.deepEqual(column(list, "bytes").map(Boolean), [true, true, false]);
    assert.equal(list.totals.topics_count - list.totals.internal_count, 3);
    assert.deepEqual(list.notices, []);
    const internal = await get("/topic-summaries?show=internal&search=offsets");
    assert.deepEqual(column(internal, "topic_name"), ["__consumer_offsets"]);
    assert.deepEqual((await get("/topic-summaries?show=unhealthy")).data, []);
  });

  it("describes one topic and its partitions", async () => {
    const topic = await get("/topic-summaries/orders");
    assert.deepEqual([topic.partitions_count, topic.records, topic.groups_count], [2, 10, 2]);
    const partitions = await get("/topics/orders/partition-summaries");
    assert.deepEqual(column(partitions, "end_offset"), [10, 0]);
    assert.deepEqual(column(partitions, "bytes"), [topic.bytes, 0]);
    assert.deepEqual(await get("/topic-summaries/gone"), {
      error_code: 40403,
      message: 'topic "gone" doesn\'t exist',
    });
    assert.equal((await api.call("GET", "/topic-summaries/%3Cb%3E")).status, 400);
  });

  it("names the producer of an open transaction", async () => {
    await written("ledger");
    await using writer = api.kafka.producer({ transactionalId: "bookkeeper" });
    const transaction = await writer.transaction();
    await transaction.send({ topic: "ledger", messages: [{ partition: 1, value: "x" }] });
    const list = await get("/topics/ledger/producers?sort=-open_partitions");
    assert.equal(list.open_transactions_count, 1);
    assert.deepEqual(column(list, "transactional_id"), ["bookkeeper", null]);
    assert.deepEqual(column(list, "open_partitions"), [[1], []]);
    await transaction.abort();
  });

  it("deletes the previewed records, and spares later ones", async () => {
    await written("trimmed");
    const preview = (before: unknown) =>
      api.call("POST", "/topics/trimmed/records:preview-delete", { before });
    assert.deepEqual(
      column((await preview({ timestamp_ms: TIME_MS + 2500 })).body, "records"),
      [3, 0],
    );
    const { data } = (await preview("latest")).body as { data: Row[] };
    await producer.send({ topic: "trimmed", messages: [{ partition: 0, value: "later" }] });
    const offsets = data.map(({ partition_id, offset }) => ({ partition_id, offset }));
    const remove = (some: unknown) =>
      api.call("POST", "/topics/trimmed/records:delete", { offsets: some });
    assert.equal((await remove([...offsets, { partition_id: 2, offset: 0 }])).status, 404);
    assert.equal((await remove([{ partition_id: 0, offset: 1 }, ...offsets])).status, 400);
    assert.equal((await get("/topic-summaries/trimmed")).records, 11);
    assert.equal((await remove(offsets)).status, 204);
    assert.equal((await get("/topic-summaries/trimmed")).records, 1);
  });
});

describe("groups", () => {
  const preview = (group: string, body: unknown) =>
    api.call("POST", `/consumer-groups/${group}/offsets:preview-reset`, body);

  it("lists lag in all topics or in one", async () => {
    const list = await get("/group-summaries?sort=-lag");
    assert.deepEqual(column(list, "lag"), [7, 0]);
    assert.deepEqual(column(list, "topic_names"), [["orders", "refunds"], ["orders"]]);
    assert.equal(list.totals.furthest_behind.consumer_group_id, "billing");
    assert.deepEqual(column(await get("/group-summaries?topic_name=refunds"), "lag"), [1]);
    const lagging = await get("/group-summaries?show=lagging");
    assert.deepEqual(column(lagging, "consumer_group_id"), ["billing"]);
    assert.deepEqual(column(await get("/consumer-groups/billing/offsets"), "lag"), [6, 0, 1, 0]);
  });

  it("rejects a reset that names a partition twice", async () => {
    const offsets = [10, 0].map((offset) => ({ topic_name: "orders", partition_id: 0, offset }));
    const { body } = await api.call("POST", "/consumer-groups/shipping/offsets:reset", { offsets });
    assert.equal(body?.message, "the request names partition orders-0 twice");
  });

  it("previews each kind of reset, and says when it misses the target", async () => {
    const topics = [{ topic_name: "orders", partitions: [0] }];
    const cases = [
      ["earliest", 0, null],
      ["latest", 10, null],
      [{ offset: 7 }, 7, null],
      [{ offset: 70 }, 10, "after_end"],
      [{ shift: -1 }, 3, null],
      [{ shift: -9 }, 0, "before_start"],
      [{ timestamp_ms: TIME_MS + 1500 }, 2, null],
      [{ timestamp_ms: TIME_MS + 9001 }, 10, "no_later_record"],
    ] as const;
    for (const [to, offset, adjusted] of cases) {
      const place = { topic_name: "orders", partition_id: 0, current_offset: 4 };
      assert.deepEqual((await preview("billing", { to, topics })).body.data, [
        { ...place, offset, lag: 10 - offset, change: offset - 4, adjusted },
      ]);
    }
    const shifted = await preview("billing", {
      to: { shift: 1 },
      topics: [{ topic_name: "audit" }],
    });
    assert.equal(shifted.body.message, "billing has no committed offset to shift for audit-0");
    assert.equal((await preview("gone", { to: "latest" })).status, 404);
  });

  it("resets and deletes offsets, and deletes the group", async () => {
    const id = "a/<b>:c";
    const path = `/consumer-groups/${encodeURIComponent(id)}`;
    await committed(id, "orders", 1);
    await committed(id, "refunds", 1);
    const reset = (...names: string[]) =>
      api.call("POST", `${path}/offsets:reset`, {
        offsets: names.map((topic_name) => ({ topic_name, partition_id: 0, offset: 8 })),
      });
    assert.equal((await reset("orders", "gone")).status, 404);
    assert.deepEqual(column(await get(`${path}/offsets`), "offset"), [1, 0, 1, 0]);
    assert.equal((await reset("orders", "refunds")).status, 204);
    await api.call("POST", `${path}/offsets:delete`, { topic_names: ["refunds"] });
    assert.deepEqual(column(await get(`${path}/offsets`), "offset"), [8, 0]);
    assert.equal((await api.call("DELETE", path)).status, 204);
    assert.equal((await api.call("GET", `${path}/offsets`)).status, 404);
  });

  it("describes members, and rejects changes while there are any", async () => {
    await committed("busy", "orders", 3);
    await using consumer = api.kafka.consumer({ groupId: "busy" });
    await consumer.subscribe({ topics: ["orders"] });
    const { promise: received, resolve } = Promise.withResolvers<void>();
    await consumer.run({ autoCommit: false, eachMessage: async () => resolve() });
    await received;
    const { state, members } = await get("/group-summaries/busy");
    assert.deepEqual([state, members[0].lag], ["Stable", 7]);
    assert.deepEqual(members[0].assignment, [{ topic_name: "orders", partitions: [0, 1] }]);
    const offsets = [{ topic_name: "orders", partition_id: 0, offset: 0 }];
    const conflict = {
      error_code: 409,
      message: 'group "busy" has 1 member; stop its consumers first',
    };
    const reset = await api.call("POST", "/consumer-groups/busy/offsets:reset", { offsets });
    assert.deepEqual(reset.body, conflict);
    assert.deepEqual((await api.call("DELETE", "/consumer-groups/busy")).body, conflict);
  });
});

it("searches all kinds of names, best match first", async () => {
  await admin.createTopics({ topics: [{ topic: "old-keeper" }, { topic: "keepers" }] });
  await committed("Keeper", "orders", 0);
  const upsertions = [{ user: "goalkeeper-1", mechanism: "SCRAM-SHA-256", password: "p" } as const];
  await admin.alterScramUsers({ upsertions });
  const found = await get("/search?q=keeper");
  assert.deepEqual(column(found, "name"), [
    "Keeper",
    "keepers",
    "old-keeper",
    "bookkeeper",
    "goalkeeper-1",
  ]);
  assert.deepEqual(column(found, "type"), ["group", "topic", "topic", "transaction", "user"]);
  assert.deepEqual(column(await get("/search?q=node"), "type"), ["node"]);
});
