// A node's history, queried over Kafka's protocol and over HTTP.

import assert from "node:assert/strict";
import { it } from "node:test";
import { Kafka, logLevel } from "kafkajs";
import { Gofka } from "../../src/library/index.ts";
import type { HistoryEvent } from "../../protocol/src/kafka/history-event.ts";

it("reports who created, changed and deleted a topic, and rejects invalid queries", async () => {
  await using node = await Gofka.start({ config: { "gofka.http.port": "0" }, logLevel: "silent" });
  const kafka = new Kafka({
    clientId: 'ops "\n\\',
    brokers: [node.bootstrapServers],
    logLevel: logLevel.NOTHING,
  });
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: "orders", numPartitions: 2 }] });
  const configEntries = [{ name: "retention.ms", value: "5" }];
  const resources = [{ type: 2, name: "orders", configEntries }];
  await admin.alterConfigs({ validateOnly: false, resources });
  await admin.deleteTopics({ topics: ["orders"] });
  await admin.disconnect();
  const { port } = node["node"].http!;
  const ask = async (query: string) => await fetch(`http://127.0.0.1:${port}/api/history?${query}`);
  const answer = await ask("topic=orders&limit=10");
  const { events } = (await answer.json()) as { readonly events: readonly HistoryEvent[] };
  const summaries = events.map((event) =>
    event.what === "partitions"
      ? [event.partitions, ...event.leader, event.because]
      : event.what === "setting" && [event.key, ...event.value],
  );
  assert.deepEqual(summaries, [
    ["0-1", null, 1, "the topic was created"],
    ["retention.ms", null, "5"],
    ["0-1", 1, null, "the topic was deleted"],
  ]);
  assert.match(events[0]!.by!, /^User:ANONYMOUS, client ops "\n\\, from 127\.0\.0\.1$/);
  for (const query of [
    "topic=a&topics=b",
    "limit=many",
    "curves=week",
    "node=x",
    "group=g&assignment=true",
    "curves=hour&total=true",
    "kinds=node",
  ]) {
    const refused = await ask(query);
    assert.equal(refused.status, 400, query);
    assert.match(await refused.text(), /accepts topic=NAME/);
  }
});
