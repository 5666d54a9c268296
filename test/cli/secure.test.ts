// `gofka secure` creates everything that a node and its first client need, and overwrites nothing.

import { strict as assert } from "node:assert";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { clientFiles, MECHANISM, nodeProperties } from "../../src/cli/secure/settings-files.ts";
import { parseProperties } from "../../protocol/src/properties/server-properties.ts";
import type { Credentials } from "../../clients/node/src/login.ts";
import { TestClient } from "../support/kafka-client.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

async function secure(t: TestContext, ...words: readonly string[]) {
  const program = runGofka(t, ["secure", ...words]);
  const { code } = await program.ended();
  return { code, stdout: program.stdout, stderr: program.stderr };
}

describe("gofka secure", () => {
  it("escapes Windows paths in properties files", () => {
    const path = (name: string): string => String.raw`C:\Users\Jörg\node-1` + `\\${name}`;
    const places = {
      ...{ node: path("listener.pem"), peer: path("peer.pem") },
      ...{ clientsAuthority: path("clients.pem"), nodesAuthority: path("nodes.pem") },
    };
    const admin = { mechanism: MECHANISM, name: "admin", iterations: 1 } as const;
    const user = { ...admin, salt: "", stored: "", server: "" };
    const ofNode = nodeProperties({ nodeId: 1, port: 9092, voters: null }, places, user);
    const java = clientFiles({ name: "a", password: "b" }, path("ca.pem"), "")[
      "client-java.properties"
    ]!;
    for (const [text, wanted] of [
      [ofNode, Object.values(places)],
      [java, [path("ca.pem")]],
    ] as const) {
      // Java reads these files as Latin-1.
      const parsed = parseProperties(Buffer.from(text).toString("latin1"));
      assert.ok("properties" in parsed);
      const paths = Object.entries(parsed.properties).filter(([key]) => key.endsWith(".location"));
      assert.deepEqual(new Set(paths.map(([, value]) => value)), new Set(wanted));
    }
  });

  it("sets up a node that only the admin can use", async (t) => {
    const scratch = scratchDirectory(t);
    const folder = join(scratch, "secrets");
    const made = await secure(t, "--dir", folder, "--port", "0");
    assert.equal(made.code, 0, made.stderr);
    const settings = join(folder, "node-1/server.properties");
    assert.ok(made.stdout.includes(`gofka start ${settings}`));
    assert.equal(statSync(settings).mode & 0o077, 0, "others can read it");

    const node = runGofka(t, [
      "start",
      settings,
      "--workers",
      "0",
      "--data-dir",
      join(scratch, "data"),
    ]);
    const address = await node.ready();
    const supplied = JSON.parse(readFileSync(join(folder, "client-python.json"), "utf8")) as Record<
      string,
      string
    >;
    const password = supplied["sasl_plain_password"]!;
    assert.ok(
      !readFileSync(settings, "utf8").includes(password),
      "the settings contain the password",
    );
    const tls = {
      authorities: { file: supplied["ssl_cafile"]!, password: null },
      checksHost: true,
    };
    const as = (secret: string): TestClient => {
      const credentials: Credentials = {
        mechanism: "SCRAM-SHA-512",
        username: "admin",
        password: secret,
      };
      return new TestClient(address, { tls, credentials });
    };
    using admin = as(password);
    await admin.createTopic("mine");
    using stranger = as("guess");
    await assert.rejects(stranger.metadata(), /authentication failed|connection/);
    assert.doesNotMatch(node.stderr, /this listener has no authentication/);
  });

  it("reuses the authorities for more nodes, and overwrites nothing", async (t) => {
    const folder = join(scratchDirectory(t), "secrets");
    assert.equal((await secure(t, "--dir", folder)).code, 0);
    const read = (name: string): string => readFileSync(join(folder, name), "utf8");
    const [authority, client] = [read("node-1/clients-authority.pem"), read("client-python.json")];
    const again = await secure(t, "--dir", folder);
    assert.equal(again.code, 1);
    assert.match(again.stderr, /node-1 already exists; use another --dir, or --node/);
    assert.equal(
      (await secure(t, "--dir", folder, "--node", "2", "--host", "two.example")).code,
      0,
    );
    assert.equal(read("node-2/clients-authority.pem"), authority);
    const voters = "1@one.example:9093,2@two.example:9093";
    assert.equal((await secure(t, "--dir", folder, "--node", "3", "--voters", voters)).code, 0);
    const third = readFileSync(join(folder, "node-3/server.properties"), "utf8");
    assert.match(third, /^process\.roles=broker$/m);
    assert.ok(third.includes(`controller.quorum.voters=${voters}\n`));
    assert.equal(read("client-python.json"), client);
    const users = /^gofka\.initial\.users=.*$/m;
    const [one, two] = ["node-1", "node-2"].map(
      (node) => users.exec(read(`${node}/server.properties`))?.[0],
    );
    assert.ok(one !== undefined && one === two);
  });

  for (const [words, line] of [
    [["--port", "1"], /--dir is required/],
    [["--dir", "x", "--host", "a b"], /--host must be a host name or an address/],
    [["--dir", "x", "--voters", "one:9093"], /--voters must be ID@HOST:PORT/],
    [["--dir", "x", "y"], /takes only options/],
  ] as const) {
    it(`rejects ${words.join(" ")}`, async (t) => {
      const { code, stderr } = await secure(t, ...words);
      assert.equal(code, 1);
      assert.match(stderr, line);
    });
  }
});
