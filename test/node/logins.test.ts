// Logins on a running node: each mechanism with Gofka's client, users created at runtime, and
// rotated token keys.

import { strict as assert } from "node:assert";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { Credentials } from "../../clients/node/src/login.ts";
import { Gofka } from "../../src/library/index.ts";
import {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from "../../protocol/src/kafka/messages/51-alter-user-scram-credentials.ts";
import { saltedPassword } from "../../protocol/src/sasl/scram-keys.ts";
import { TestClient, until } from "../support/kafka-client.ts";
import { scratchDirectory } from "../support/scratch.ts";
import { TokenIssuer } from "../support/token-issuer.ts";

const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const alter = {
  request: AlterUserScramCredentialsRequest,
  response: AlterUserScramCredentialsResponse,
};

describe("a node that requires logins", () => {
  it("authenticates clients with each mechanism, and reauthenticates them when sessions expire", async (t) => {
    const issuer = new TokenIssuer();
    const jwks = join(scratchDirectory(t), "jwks.json");
    writeFileSync(jwks, issuer.jwks);
    const config = {
      listeners: "SASL_PLAINTEXT://127.0.0.1:0",
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-512,OAUTHBEARER",
      "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${PLAIN} user_admin="a";`,
      "sasl.oauthbearer.jwks.endpoint.url": `file://${jwks}`,
      "sasl.oauthbearer.jwks.endpoint.refresh.ms": "50",
      "connections.max.reauth.ms": "1500",
    };
    await using node = await Gofka.start({ config, logLevel: "silent" });
    const as = (credentials: Credentials) => new TestClient(node.bootstrapServers, { credentials });
    using admin = as({ mechanism: "PLAIN", username: "admin", password: "a" });
    await admin.createTopic("theirs");

    const [salt, iterations] = [randomBytes(16), 4096];
    const salted = saltedPassword("sha512", "s", salt, iterations);
    const user = { name: "carol", mechanism: 2, iterations, salt, saltedPassword: salted };
    const { results } = await admin.ask(alter, { deletions: [], upsertions: [user] });
    assert.deepEqual(
      results.map(({ errorCode }) => errorCode),
      [0],
    );
    using carol = as({ mechanism: "SCRAM-SHA-512", username: "carol", password: "s" });
    using bearer = as({ mechanism: "OAUTHBEARER", token: () => issuer.token() });
    const clients = [admin, carol, bearer];
    const startedMs = performance.now();
    let sent = 0;
    while (performance.now() - startedMs < 3_500) {
      for (const client of clients) await client.produce("theirs", 0, ["x"]);
      sent += clients.length;
    }
    assert.equal((await admin.values("theirs")).length, sent);

    const next = new TokenIssuer("second");
    writeFileSync(jwks, next.jwks);
    using later = as({ mechanism: "OAUTHBEARER", token: () => next.token() });
    await until("the new key is accepted", () =>
      later.metadata().then(
        () => true,
        () => false,
      ),
    );
  });
});
