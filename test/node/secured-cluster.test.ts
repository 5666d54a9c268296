// Nodes that authenticate each other with certificates. They form a cluster, and reject a node
// whose certificate is from another authority.

import { strict as assert } from "node:assert";
import { join } from "node:path";
import { describe, it } from "node:test";
import { Gofka } from "../../src/library/index.ts";
import { Authority } from "../support/authority.ts";
import { certificateFile } from "../support/certificates.ts";
import { TestClient } from "../support/kafka-client.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

function secured(authority: "authority" | "stranger"): Record<string, string> {
  return {
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL",
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": certificateFile(`${authority}-node`),
    "ssl.truststore.type": "PEM",
    "ssl.truststore.location": certificateFile(authority),
  };
}

describe("a cluster with TLS between its nodes", () => {
  it("accepts changes, and rejects a node signed by another authority", async (t) => {
    await using cluster = await Gofka.startCluster({ nodes: 2, config: secured("authority") });
    using client = new TestClient(cluster.bootstrapServers.split(",")[0]!);
    await client.createTopic("secured", 2);
    await client.produce("secured", 0, ["a"]);

    const voters = cluster.controllerServers.split(",").map((at, index) => `${index + 1}@${at}`);
    const settings = {
      ...secured("stranger"),
      "node.id": "9",
      "process.roles": "broker",
      "controller.quorum.voters": voters.join(),
      listeners: "PLAINTEXT://127.0.0.1:0",
      "log.dirs": join(scratchDirectory(t), "data"),
    };
    const set = Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
    const stranger = runGofka(t, ["start", "--workers", "0", ...set]);
    await stranger.heard(/"fault":"[^"]*certificate[^"]*","msg":"no connection to node"/);
    const view = await cluster.describe();
    assert.ok(view?.members.every(({ nodeId }) => nodeId !== 9));
  });

  it("doesn't start without a key", async (t) => {
    const config = { ...secured("authority"), "ssl.keystore.location": "/nowhere/node.pem" };
    const dataDir = join(scratchDirectory(t), "keyless");
    await assert.rejects(Gofka.startCluster({ nodes: 2, config, dataDir }), {
      name: "StartRefused",
      message: /^node \d did not start: TLS of the controller's listener: ENOENT/,
    });
  });
});

describe("a cluster whose clients use TLS", () => {
  it("also replicates over TLS", async (t) => {
    const authority = await Authority.create(scratchDirectory(t));
    const node = await authority.sign("node");
    const config = {
      "listener.security.protocol.map": "PLAINTEXT:SSL,CONTROLLER:SSL",
      "ssl.keystore.type": "PEM",
      "ssl.keystore.location": node,
      "ssl.truststore.type": "PEM",
      "ssl.truststore.location": authority.file,
      "ssl.client.auth": "required",
      "default.replication.factor": "2",
      "min.insync.replicas": "2",
    };
    await using cluster = await Gofka.startCluster({ nodes: 2, config });
    const tls = authority.dial(await authority.sign("alice"));
    using client = new TestClient(cluster.bootstrapServers.split(",")[0]!, { tls });
    await client.createTopic("copied", 4);
    for (let partition = 0; partition < 4; partition++) {
      await client.produce("copied", partition, ["a"]);
      assert.deepEqual(await client.values("copied", partition), ["a"]);
    }
  });
});
