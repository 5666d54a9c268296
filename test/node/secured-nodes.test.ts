// Nodes set up by `gofka secure`. Their certificates carry node ids, so a client certificate can't
// be used to join the cluster.

import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { TestClient } from "../support/kafka-client.ts";
import { freePorts } from "../support/node-cluster.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

/** Sets up the listed nodes of a three-node cluster. Each gets a folder in `secrets`. */
async function secureThree(t: TestContext, made = [1, 2, 3]) {
  const scratch = scratchDirectory(t);
  const secrets = join(scratch, "secrets");
  const ports = await freePorts(6);
  const voters = [1, 2, 3].map((id) => `${id}@127.0.0.1:${ports[id + 2]}`).join();
  for (const id of made) {
    const words = ["--dir", secrets, "--node", `${id}`, "--port", `${ports[id - 1]}`];
    const command = runGofka(t, ["secure", ...words, "--voters", voters]);
    assert.equal((await command.ended()).code, 0, command.stderr);
  }
  const start = (id: number, settings: Readonly<Record<string, string>> = {}) => {
    const all = {
      listeners: `SASL_SSL://127.0.0.1:${ports[id - 1]}`,
      "log.dirs": join(scratch, `data-${id}`),
      "default.replication.factor": "2",
      "min.insync.replicas": "2",
      ...settings,
    };
    const set = Object.entries(all).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
    const file = join(secrets, `node-${id}/server.properties`);
    return runGofka(t, ["start", file, "--workers", "0", ...set]);
  };
  return { secrets, start, address: `127.0.0.1:${ports[0]}` };
}

function adminOf(secrets: string, address: string): TestClient {
  const file = readFileSync(join(secrets, "client-python.json"), "utf8");
  const given = JSON.parse(file) as Record<string, string>;
  const credentials = {
    mechanism: "SCRAM-SHA-512",
    username: given["sasl_plain_username"]!,
    password: given["sasl_plain_password"]!,
  } as const;
  const tls = { authorities: { file: given["ssl_cafile"]!, password: null }, checksHost: true };
  return new TestClient(address, { tls, credentials });
}

describe("three nodes set up by gofka secure", () => {
  it("reject a node that presents a client certificate", async (t) => {
    const { secrets, start, address } = await secureThree(t);
    const theirs = "listener.name.controller.ssl.keystore.location";
    const stranger = start(3, { [theirs]: join(secrets, "node-3/listener.pem") });
    const members = [start(1), start(2)];
    await Promise.all(members.map((each) => each.ready()));

    using admin = adminOf(secrets, address);
    await admin.createTopic("copied", 2);
    for (const partition of [0, 1]) {
      await admin.produce("copied", partition, ["a"]);
      assert.deepEqual(await admin.values("copied", partition), ["a"]);
    }
    const refused =
      /127\.0\.0\.1:\d+","reason":"the authority for nodes has not signed its certificate for CN=node-3/;
    await Promise.all(members.map((each) => each.heard(refused)));
    await stranger.heard(/nodes aren't identified by certificate/);
    await stranger.heard(/not trust this node's certificate.*no connection to node/);
    for (const each of members)
      assert.equal(each.stderr.match(new RegExp(refused, "g"))?.length, 1);
  });

  it("refuse to start with another node's certificate", async (t) => {
    const { secrets, start } = await secureThree(t, [2, 3]);
    const theirs = "listener.name.controller.ssl.keystore.location";
    const node = start(3, { [theirs]: join(secrets, "node-2/peer.pem") });
    assert.equal((await node.ended()).code, 1);
    assert.match(node.stderr, /has the certificate of node 2, and node\.id is 3/);
  });
});
