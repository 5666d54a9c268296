// A TLS listener: client identities, and what happens when its files are replaced.

import { strict as assert } from "node:assert";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { connect } from "node:tls";
import { Gofka } from "../../src/library/index.ts";
import { Authority } from "../support/authority.ts";
import { TestClient, until } from "../support/kafka-client.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

function settingsOf(authority: Authority, node: string): Record<string, string> {
  return {
    listeners: "SSL://127.0.0.1:0",
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": node,
    "ssl.truststore.type": "PEM",
    "ssl.truststore.location": authority.file,
  };
}

const standardAuthorizer = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
};

/** Returns the serial number of the certificate that a new connection gets. */
function shownSerial(port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false }, () => {
      resolve(socket.getPeerCertificate().serialNumber);
      socket.destroy();
    });
    socket.once("error", reject);
  });
}

describe("a listener with TLS", () => {
  it("accepts records and advertises itself to clients", async (t) => {
    const authority = await Authority.create(scratchDirectory(t));
    await using node = await Gofka.start({
      config: settingsOf(authority, await authority.sign("node")),
    });
    using client = new TestClient(node.bootstrapServers, { tls: authority.dial() });
    await client.createTopic("secured");
    await client.produce("secured", 0, ["a", "b".repeat(500_000)]);
    assert.deepEqual(
      (await client.values("secured")).map(({ length }) => length),
      [1, 500_000],
    );
    const { brokers } = await client.metadata();
    assert.deepEqual(
      brokers.map(({ port }) => port),
      [node.port],
    );
  });

  it("identifies users by their certificates", async (t) => {
    const authority = await Authority.create(scratchDirectory(t));
    const config = {
      ...settingsOf(authority, await authority.sign("node")),
      ...standardAuthorizer,
      "ssl.client.auth": "required",
      "ssl.principal.mapping.rules": "RULE:^CN=([a-z]+)$/$1/",
      "super.users": "User:alice",
    };
    await using node = await Gofka.start({ config, logLevel: "silent" });
    const as = async (name: string) =>
      new TestClient(node.bootstrapServers, { tls: authority.dial(await authority.sign(name)) });
    using alice = await as("alice");
    await alice.createTopic("hers");
    using bob = await as("bob");
    await assert.rejects(bob.createTopic("his"), /TOPIC_AUTHORIZATION_FAILED/);
    const own = readFileSync(await authority.sign("UNRULY"));
    const untrusted = connect({ port: node.port, key: own, cert: own, rejectUnauthorized: false });
    untrusted.write(new Uint8Array(8));
    await once(untrusted, "close");
  });

  it("uses replaced files for new connections, and keeps the old ones if they are invalid", async (t) => {
    const directory = scratchDirectory(t);
    const authority = await Authority.create(directory);
    const file = await authority.sign("node");
    const node = runGofka(t, [
      "start",
      "--workers",
      "2",
      "--set",
      `log.dirs=${directory}/data`,
      ...Object.entries(settingsOf(authority, file)).flatMap(([key, value]) => [
        "--set",
        `${key}=${value}`,
      ]),
    ]);
    const address = await node.ready();
    const port = Number(address.split(":").at(-1));
    using client = new TestClient(address, { tls: authority.dial() });
    await client.createTopic("before");

    await authority.sign("node");
    await node.heard(/new connections use the replaced keys/);
    const second = new X509Certificate(readFileSync(file)).serialNumber;
    await until("every worker presents the new certificate", async () => {
      const callers = Array.from({ length: 12 }, () => shownSerial(port));
      return (await Promise.all(callers)).every((serial) => serial === second);
    });
    await client.produce("before", 0, ["the old connection goes on"]);

    writeFileSync(file, "no certificate");
    await node.heard(
      /contains no key or certificate.*"msg":"replaced keys or certificates cannot be used/,
    );
    assert.equal(await shownSerial(port), second);
    await authority.sign("another", {}, "node.pem");
    await node.heard(/it is for CN=another and not for CN=node/);
    rmSync(file);
    await node.heard(/ENOENT/);
    assert.equal(await shownSerial(port), second);
    await authority.sign("node");
    await until(
      "the next certificate is presented",
      async () => (await shownSerial(port)) !== second,
    );
  });

  const refused: readonly [string, (authority: Authority) => Record<string, string>, RegExp][] = [
    ["a missing file", (a) => settingsOf(a, "/nowhere/node.pem"), /listener SSL: ENOENT/],
    [
      "another certificate's key",
      (a) => {
        const text = { "ssl.keystore.certificate.chain": "", "ssl.keystore.key": "" };
        return { ...settingsOf(a, a.file), ...text };
      },
      /there is no private key/,
    ],
    [
      "a JKS store",
      (a) => settingsOf(a, join(import.meta.dirname, "../net/certificates/keytool-trust.jks")),
      /JKS store.*: keytool -importkeystore -srckeystore \S+\.jks -destkeystore \S+\.p12 -deststoretype PKCS12/,
    ],
  ];
  for (const [what, settings, line] of refused) {
    it(`refuses to start with ${what}`, async (t: TestContext) => {
      const authority = await Authority.create(scratchDirectory(t));
      const config = settings(authority);
      await assert.rejects(Gofka.start({ config }), { name: "StartRefused", message: line });
    });
  }
});
