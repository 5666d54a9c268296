// A node that requires logins, its identity provider, and `gofka console` in the test's own process.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka } from "../../../clients/node/src/index.ts";
import { planOf } from "../../../src/cli/console/plan.ts";
import { startConsole } from "../../../src/cli/console/serve.ts";
import { parseCommandArgs } from "../../../src/cli/frame/given.ts";
import { command } from "../../../src/cli/verbs/console.ts";
import { Gofka } from "../../../src/library/index.ts";
import { CLIENT, IdentityProvider } from "../../support/identity-provider.ts";
import { testTerminal } from "../verbs/stage.ts";

const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

/** `admin` (PLAIN) may do everything. `carol` (SCRAM-SHA-256) and token holders have no ACLs. */
export async function startGuardedNode() {
  const provider = await IdentityProvider.start();
  const directory = mkdtempSync(join(tmpdir(), "gofka-console-"));
  const file = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  const node = await Gofka.start({
    logLevel: "silent",
    config: {
      listeners: "SASL_PLAINTEXT://127.0.0.1:0",
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
      "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${PLAIN} user_admin="admin-secret";`,
      "sasl.oauthbearer.jwks.endpoint.url": `file://${file("jwks.json", provider.issuer.jwks)}`,
      "connection.failed.authentication.delay.ms": 0,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
    },
  });
  const brokers = node.bootstrapServers;
  const sasl = { mechanism: "PLAIN", username: "admin", password: "admin-secret" } as const;
  await using admin = new Kafka({ brokers, sasl }).admin();
  await admin.createTopics({ topics: [{ topic: "orders" }] });
  await admin.alterScramUsers({
    upsertions: [{ user: "carol", mechanism: "SCRAM-SHA-256", password: "carol-secret" }],
  });
  const properties = `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${PLAIN} username="admin" password="admin-secret";`;
  return {
    ...{ brokers, provider },
    adminOptions: { brokers, sasl },
    /** Options of `gofka console`. */
    asAdmin: `--command-config ${file("admin.properties", properties)}`,
    withOpenId: `--oidc-issuer ${provider.url} --oidc-client-id ${CLIENT.id} --oidc-secret-file ${file("secret", CLIENT.secret)}`,
    async close() {
      provider.close();
      await node.stop();
      rmSync(directory, { recursive: true });
    },
  };
}

/** Starts `gofka console` on a free port. `said` collects what it prints to stderr. */
export async function runConsole(line: string, set: Readonly<Record<string, string>> = {}) {
  const args = parseCommandArgs("gofka console", command, `--port 0 ${line}`.split(" "), set);
  const said: string[] = [];
  const plan = await planOf({ args, terminal: testTerminal().terminal });
  const running = await startConsole(plan, (text) => said.push(text));
  return { ...running, said, startLink: /\S+token=\S+/.exec(running.greeting)?.[0] };
}
