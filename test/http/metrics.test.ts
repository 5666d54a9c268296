// Scrapes a running node. Client activity appears under Kafka's names, and frequent scrapes share a
// reading.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { setTimeout } from "node:timers/promises";
import { Kafka, logLevel } from "kafkajs";
import { Gofka } from "../../src/library/index.ts";
import { processFacts } from "../../src/http/routes/metrics.ts";
import { metrics } from "../../src/metrics/index.ts";
import { certificateFile } from "../support/certificates.ts";
import { TestClient } from "../support/kafka-client.ts";
import { freePorts } from "../support/node-cluster.ts";
import type { Scraped } from "../support/metrics-text.ts";
import { parseMetrics } from "../support/metrics-text.ts";

async function scrape(node: Gofka): Promise<Scraped> {
  const { port } = node["node"].http!;
  const answer = await fetch(`http://127.0.0.1:${port}/metrics`);
  assert.equal(answer.status, 200);
  return parseMetrics(await answer.text());
}

/** Returns the value of the only series with exactly these labels. */
function valueOf({ samples }: Scraped, name: string, wanted: Record<string, string> = {}): number {
  const found = (samples.get(name) ?? []).filter(
    ({ labels }) => JSON.stringify(labels) === JSON.stringify(wanted),
  );
  assert.equal(found.length, 1, `${name} ${JSON.stringify(wanted)}`);
  return found[0]!.value;
}

for (const workers of [0, 2]) {
  describe(`the metrics of a node with ${workers} worker threads`, () => {
    it("report client activity by topic and in total", async () => {
      const config = { "gofka.http.port": 0, "gofka.metrics.topics.max": 2 };
      await using node = await Gofka.start({ workers, config });
      using client = new TestClient(node.bootstrapServers, { clientId: 'a "client"\n\\' });
      for (const topic of ["orders", "payments", "refunds"]) {
        await client.createTopic(topic, 2);
        await client.produce(topic, 1, ["one", "two", "three"]);
      }
      const scraped = await scrape(node);
      for (const { name, when, type } of metrics) {
        if (when !== undefined || type === "histogram") continue;
        assert.ok(scraped.samples.has(name), `${name} is missing`);
      }
      const messagesIn = "kafka_server_brokertopicmetrics_messagesin_total";
      assert.equal(valueOf(scraped, messagesIn), 9);
      const byTopic = scraped.samples.get(messagesIn)!.slice(1);
      assert.equal(byTopic.length, 3);
      assert.ok(byTopic.some(({ labels }) => labels["topic"] === "(others)"));
      assert.ok(byTopic.every(({ value }) => value === 3));

      const sizes = scraped.samples.get("kafka_log_log_size")!;
      const topics = sizes.map(({ labels }) => `${labels["topic"]} ${labels["partition"]}`);
      assert.equal(topics.filter((topic) => topic === "(others) (others)").length, 1);
      assert.equal(topics.length, 1 + 2 * 2 + 1, "the metadata, two topics, and the rest");
      assert.equal(valueOf(scraped, "kafka_server_replicamanager_leadercount"), 6);
      assert.equal(valueOf(scraped, "kafka_controller_kafkacontroller_activecontrollercount"), 1);
      const sumOf = (name: string): number =>
        scraped.samples.get(name)!.reduce((sum, { value }) => sum + value, 0);
      const sockets = "kafka_server_socket_server_metrics";
      assert.ok(sumOf(`${sockets}_connection_count`) > 0);
      assert.equal(sumOf(`${sockets}_connection_count`), sumOf(`${sockets}_connections_software`));
      assert.equal(
        sumOf(`${sockets}_successful_authentication_total`),
        0,
        "no logins are required",
      );
      const clients = scraped.samples.get("gofka_client_bytes_total")!;
      assert.ok(clients.some(({ labels }) => labels["client_id"] === 'a "client"\n\\'));
    });

    it("share one reading between scrapes within a second", async () => {
      await using node = await Gofka.start({ workers, config: { "gofka.http.port": 0 } });
      const readings = await Promise.all(Array.from({ length: 20 }, () => scrape(node)));
      const took = readings.map((each) => valueOf(each, "gofka_collect_duration_seconds"));
      assert.equal(new Set(took).size, 1);
    });
  });
}

it("counts the members of a group, even before it has committed an offset", async () => {
  await using node = await Gofka.start({ config: { "gofka.http.port": 0 }, logLevel: "silent" });
  const kafka = new Kafka({ brokers: [node.bootstrapServers], logLevel: logLevel.NOTHING });
  using client = new TestClient(node.bootstrapServers);
  await client.createTopic("orders", 1);
  const consumer = kafka.consumer({ groupId: "readers", maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topics: ["orders"] });
  await consumer.run({ autoCommit: false, eachMessage: async () => {} });
  const members = async () =>
    valueOf(await scrape(node), "kafka_consumergroup_members", { consumergroup: "readers" });
  try {
    assert.equal(await members(), 1);
  } finally {
    await consumer.disconnect();
  }
  // Readings are reused for a second.
  while ((await members()) !== 0) await setTimeout(100);
});

it("reports the expiration of certificates between nodes", async () => {
  const [port] = await freePorts(1);
  const config = {
    "gofka.http.port": 0,
    listeners: `PLAINTEXT://127.0.0.1:0,QUORUM://127.0.0.1:${port}`,
    "controller.listener.names": "QUORUM",
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,QUORUM:SSL",
    "ssl.keystore.location": certificateFile("authority-node"),
    "ssl.truststore.location": certificateFile("authority"),
  };
  await using node = await Gofka.start({ config, logLevel: "silent" });
  const { samples } = await scrape(node);
  const [only] = samples.get("gofka_certificate_expires_timestamp_seconds")!;
  assert.deepEqual(only!.labels, { listener: "QUORUM" });
});

it("reports the same process start time on every scrape", () => {
  const begun = new Set(Array.from({ length: 100 }, () => processFacts().startedMs));
  assert.equal(begun.size, 1);
});
