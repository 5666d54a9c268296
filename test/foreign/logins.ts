// Logs in with every client and every mechanism it supports, with and without TLS, and with client
// certificates. Each client sends a record and reads it back (node-rdkafka only sends, and the Java
// tool lists topics). A wrong password must be rejected.
//
//   node test/foreign/logins.ts [--only WORD] [--workers N]

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { freePort } from "../../bench/broker.ts";
import { classPath } from "../../bench/peer/kafka.ts";
import {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
} from "../../protocol/src/kafka/messages/38-create-delegation-token.ts";
import { TokenIssuer } from "../support/token-issuer.ts";
import { Authority } from "../support/authority.ts";
import { TestClient } from "../support/kafka-client.ts";
import { Checks, must, scratch, startBroker } from "./harness.ts";
import { franzGo } from "./logins/franz-go.ts";
import { kafkajs, ownClient, platformatic } from "./logins/javascript.ts";
import type { Login } from "./logins/login.ts";
import { inPython, pythonRoundTrip } from "./logins/python.ts";
import { rdkafkaRoundTrip } from "./logins/rdkafka.ts";

const { values: given } = parseArgs({
  strict: false,
  options: { only: { type: "string", default: "" } },
});

const authority = await Authority.create(scratch);
const nodeFile = await authority.sign("node");
const clientFile = await authority.sign("alice");
const KAFKAS = "org.apache.kafka.common.security";
const PASSWORD = "it's a secret";
const modules = { PLAIN: "plain.PlainLoginModule", SCRAM: "scram.ScramLoginModule" };

const mechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"] as const;
const issuer = new TokenIssuer();
const jwks = join(scratch, "jwks.json");
writeFileSync(jwks, issuer.jwks);
const tokenFile = join(scratch, "token");
writeFileSync(tokenFile, issuer.token());

type Way = {
  readonly protocol: "SSL" | "SASL_PLAINTEXT" | "SASL_SSL";
  readonly mechanism: (typeof mechanisms)[number] | null;
  readonly password: string;
  /** Id of a delegation token. `password` is then the token's HMAC. */
  readonly tokenId?: string;
};

const ways: readonly Way[] = [
  { protocol: "SSL", mechanism: null, password: "" },
  ...(["SASL_PLAINTEXT", "SASL_SSL"] as const).flatMap((protocol) =>
    mechanisms.map((mechanism) => ({ protocol, mechanism, password: PASSWORD })),
  ),
];

const ports = {
  SSL: await freePort(),
  SASL_PLAINTEXT: await freePort(),
  SASL_SSL: await freePort(),
};
// The harness uses the first listener to detect that the node is up.
const plaintext = await freePort();
const listeners = Object.entries(ports).map(([name, port]) => `${name}://127.0.0.1:${port}`);
const users = Object.fromEntries(
  ["sasl_plaintext", "sasl_ssl"].map((listener) => [
    `listener.name.${listener}.plain.sasl.jaas.config`,
    `${KAFKAS}.${modules.PLAIN} required user_alice="${PASSWORD}";`,
  ]),
);
const broker = await startBroker("gofka", {
  port: plaintext,
  settings: {
    listeners: [`PLAINTEXT://127.0.0.1:${plaintext}`, ...listeners].join(),
    "sasl.enabled.mechanisms": mechanisms.join(),
    ...users,
    "sasl.oauthbearer.jwks.endpoint.url": `file://${jwks}`,
    "sasl.oauthbearer.expected.audience": "kafka",
    "ssl.keystore.location": nodeFile,
    "ssl.truststore.location": authority.file,
    "ssl.client.auth": "required",
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:alice;User:CN=alice",
    "group.initial.rebalance.delay.ms": "0",
    "delegation.token.secret.key": "shared",
  },
});
const checks = new Checks();
const TOPIC = "logins";

const addressOf = ({ protocol }: Pick<Way, "protocol">): string => `127.0.0.1:${ports[protocol]}`;

// ------------------------------------------------------------------ settings per client

function librdkafka({ protocol, mechanism, password }: Way): Record<string, string> {
  return {
    "security.protocol": protocol,
    ...(mechanism && {
      "sasl.mechanisms": mechanism,
      "sasl.username": "alice",
      "sasl.password": password,
    }),
    ...(protocol !== "SASL_PLAINTEXT" && { "ssl.ca.location": authority.file }),
    ...(protocol === "SSL" && {
      "ssl.certificate.location": clientFile,
      "ssl.key.location": clientFile,
    }),
  };
}

async function kcat(way: Way): Promise<void> {
  const words = Object.entries(librdkafka(way)).flatMap(([name, value]) => [
    "-X",
    `${name}=${value}`,
  ]);
  const common = ["-b", addressOf(way), "-t", TOPIC, ...words];
  const value = `kcat ${way.protocol} ${way.mechanism}`;
  await must("kcat", ["-P", "-X", "message.timeout.ms=10000", ...common], { input: value });
  const read = await must("kcat", ["-C", "-e", "-q", "-o", "-1", ...common], { timeoutMs: 20_000 });
  assert.equal(read.trim(), value);
}

const loginOf = ({ protocol, mechanism, password, tokenId }: Way): Login => ({
  bootstrap: addressOf({ protocol }),
  topic: TOPIC,
  user: tokenId ?? "alice",
  password,
  ...(tokenId !== undefined && { delegationToken: true }),
  token: issuer.token(),
  ...(mechanism && { mechanism }),
  ...(protocol !== "SASL_PLAINTEXT" && { authority: authority.file }),
  ...(protocol === "SSL" && { certificate: clientFile }),
});

async function java(way: Way): Promise<void> {
  const { protocol, mechanism, password, tokenId } = way;
  const isToken = mechanism === "OAUTHBEARER";
  const module = mechanism === "PLAIN" ? modules.PLAIN : modules.SCRAM;
  const login = `${KAFKAS}.${module} required username="${tokenId ?? "alice"}" password="${password}"${tokenId === undefined ? "" : ' tokenauth="true"'};`;
  const tokenUrl = `file://${tokenFile}`;
  const settings = {
    "security.protocol": protocol,
    "ssl.truststore.type": "PEM",
    "ssl.truststore.location": authority.file,
    ...(protocol === "SSL" && { "ssl.keystore.type": "PEM", "ssl.keystore.location": clientFile }),
    ...(mechanism && { "sasl.mechanism": mechanism, "sasl.jaas.config": login }),
    ...(isToken && {
      "sasl.jaas.config": `${KAFKAS}.oauthbearer.OAuthBearerLoginModule required;`,
      "sasl.oauthbearer.token.endpoint.url": tokenUrl,
      "sasl.login.callback.handler.class": `${KAFKAS}.oauthbearer.OAuthBearerLoginCallbackHandler`,
    }),
  };
  const file = join(scratch, "java.properties");
  writeFileSync(
    file,
    Object.entries(settings)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(""),
  );
  const words = ["--bootstrap-server", addressOf(way), "--command-config", file, "--list"];
  const allowed = `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${tokenUrl}`;
  const tool = [allowed, "-cp", classPath(), "org.apache.kafka.tools.TopicCommand", ...words];
  assert.match(await must("java", tool, { timeoutMs: 60_000 }), /^logins$/m);
}

function python(client: (typeof inPython)[number]): (way: Way) => Promise<void> {
  return (way) => {
    const { protocol, mechanism, password, tokenId } = way;
    const settings = {
      bootstrap_servers: addressOf(way),
      security_protocol: protocol,
      ...(mechanism && { sasl_mechanism: mechanism }),
      ...(mechanism === "OAUTHBEARER" && { token: issuer.token() }),
      ...(mechanism?.startsWith("OAUTH") === false && {
        sasl_plain_username: tokenId ?? "alice",
        sasl_plain_password: password,
        ...(tokenId !== undefined && { sasl_delegation_token: true }),
      }),
      ...(protocol !== "SASL_PLAINTEXT" && { ssl_cafile: authority.file }),
      ...(protocol === "SSL" && { ssl_certfile: clientFile, ssl_keyfile: clientFile }),
    };
    return pythonRoundTrip(client, TOPIC, settings);
  };
}

const clients: Readonly<Record<string, (way: Way) => Promise<void>>> = {
  kcat,
  kafkajs: (way) => kafkajs(loginOf(way)),
  "@platformatic/kafka": (way) => platformatic(loginOf(way)),
  "our TypeScript client": (way) => ownClient(loginOf(way)),
  "franz-go": (way) => franzGo(loginOf(way)),
  java,
  "node-rdkafka": (way) => rdkafkaRoundTrip(addressOf(way), TOPIC, librdkafka(way), issuer.token()),
  ...Object.fromEntries(inPython.map((client) => [`${client} in Python`, python(client)])),
};

/** kcat can only create unsigned tokens or fetch them from a server. */
const withoutTokens = ["kcat"];
/** The other clients have no option to mark a login as a delegation token. */
const withDelegationTokens = ["java", "franz-go", "our TypeScript client", "gofka in Python"];

/** Creates a delegation token owned by alice. */
async function delegationToken(alice: TestClient): Promise<Way> {
  const api = { request: CreateDelegationTokenRequest, response: CreateDelegationTokenResponse };
  const made = await alice.ask(api, { renewers: [], maxLifetimeMs: -1 });
  assert.equal(made.errorCode, 0);
  const password = Buffer.from(made.hmac).toString("base64");
  return { protocol: "SASL_SSL", mechanism: "SCRAM-SHA-256", password, tokenId: made.tokenId };
}

// ------------------------------------------------------------------ checks

try {
  const asAlice = { protocol: "SSL", mechanism: null, password: "" } as const;
  using alice = new TestClient(addressOf(asAlice), { tls: authority.dial(clientFile) });
  await alice.createTopic(TOPIC);
  const byToken = await delegationToken(alice);
  for (const mechanism of ["SCRAM-SHA-256", "SCRAM-SHA-512"]) {
    const file = join(scratch, "admin.properties");
    const lines = ["security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.keystore.type=PEM"];
    const stores = [
      `ssl.truststore.location=${authority.file}`,
      `ssl.keystore.location=${clientFile}`,
    ];
    writeFileSync(file, [...lines, ...stores].join("\n"));
    await checks.check(`kafka-configs creates a ${mechanism} user`, async () => {
      const add = [
        "--alter",
        "--add-config",
        `${mechanism}=[iterations=8192,password=${PASSWORD}]`,
      ];
      const entity = ["--entity-type", "users", "--entity-name", "alice"];
      const words = [
        "--bootstrap-server",
        addressOf(asAlice),
        "--command-config",
        file,
        ...add,
        ...entity,
      ];
      await must("java", ["-cp", classPath(), "kafka.admin.ConfigCommand", ...words]);
    });
  }
  for (const [client, roundTrip] of Object.entries(clients)) {
    if (
      !String(given.only)
        .split(",")
        .some((word) => client.includes(word))
    )
      continue;
    for (const way of ways) {
      if (way.mechanism === "OAUTHBEARER" && withoutTokens.includes(client)) continue;
      const name = `${client}: ${way.protocol} ${way.mechanism ?? "with a certificate"}`;
      await checks.check(name, () => roundTrip(way));
    }
    if (withDelegationTokens.includes(client)) {
      await checks.check(`${client}: with a delegation token`, () => roundTrip(byToken));
    }
    // Only the password differs from a login that just worked, so any error counts: each client
    // reports it differently.
    const wrong = { protocol: "SASL_SSL", mechanism: "SCRAM-SHA-512", password: "x" } as const;
    await checks.check(`${client}: a wrong password is rejected`, () =>
      assert.rejects(roundTrip(wrong)),
    );
  }
} finally {
  await broker.stop();
}
checks.finish();
