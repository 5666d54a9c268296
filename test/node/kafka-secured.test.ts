// A Kafka 4.3.1 data directory with ACLs, users and a delegation token. The same credentials work
// in Gofka, with the same permissions.

import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import type { Credentials } from "../../clients/node/src/login.ts";
import { Gofka } from "../../src/library/index.ts";
import { TestClient } from "../support/kafka-client.ts";
import { scratchDirectory } from "../support/scratch.ts";

const fixtures = join(import.meta.dirname, "fixtures/kafka-written");

it("a Kafka data directory keeps its ACLs, SCRAM users and delegation tokens", async (t) => {
  const scratch = scratchDirectory(t);
  const archive = join(fixtures, "secured.tar.gz");
  const unpacked = spawnSync("tar", ["-xzf", archive, "-C", scratch], { encoding: "utf8" });
  assert.equal(unpacked.status, 0, unpacked.stderr);
  const text = readFileSync(join(fixtures, "secured.json"), "utf8");
  const { tokenId, code } = JSON.parse(text) as { tokenId: string; code: string };
  await using node = await Gofka.start({
    dataDir: join(scratch, "data"),
    logLevel: "silent",
    config: {
      listeners: "SASL_PLAINTEXT://127.0.0.1:0",
      "sasl.enabled.mechanisms": "SCRAM-SHA-256,SCRAM-SHA-512",
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "delegation.token.secret.key": "shared",
    },
  });
  const ways: readonly Credentials[] = [
    { mechanism: "SCRAM-SHA-256", username: "ann", password: "hers" },
    { mechanism: "SCRAM-SHA-512", username: "ann", password: "hers" },
    { mechanism: "SCRAM-SHA-256", username: tokenId, password: code, isToken: true },
  ];
  for (const [at, credentials] of ways.entries()) {
    using ann = new TestClient(node.bootstrapServers, { credentials });
    const { topics } = await ann.metadata();
    assert.deepEqual(
      topics.map(({ name }) => name),
      ["orders"],
    );
    await assert.rejects(ann.produce("orders", 0, ["x"]), /refused/);
    await ann.createTopic(`soon-${at}`);
    await assert.rejects(ann.createTopic("secret-plans"), /TOPIC_AUTHORIZATION_FAILED/);
  }
});
