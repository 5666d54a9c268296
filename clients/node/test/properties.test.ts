// Converting Kafka client properties to options for `new Kafka()`.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { kafkaOptionsFrom } from "../src/index.ts";

const URL_KEY = "sasl.oauthbearer.token.endpoint.url";
const oauth = (others: Readonly<Record<string, string>>) => ({
  ...{ "security.protocol": "SASL_SSL", "sasl.mechanism": "OAUTHBEARER", ...others },
});

describe("client properties", () => {
  it("are converted to options", () => {
    const file = `
      # as an operator has saved them
      bootstrap.servers = a:9093,b:9093
      client.id=tool
      request.timeout.ms=5000
      security.protocol=SASL_SSL
      sasl.mechanism=SCRAM-SHA-512
      sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
        username="ann" password="a;b";
      ssl.truststore.location=/etc/trust.p12
      ssl.truststore.password=secret
      ssl.endpoint.identification.algorithm=
      linger.ms=5`;
    assert.deepEqual(kafkaOptionsFrom(Buffer.from(file)), {
      brokers: "a:9093,b:9093",
      clientId: "tool",
      requestTimeout: 5000,
      ssl: { ca: { file: "/etc/trust.p12", password: "secret" }, checkHostname: false },
      sasl: { mechanism: "SCRAM-SHA-512", username: "ann", password: "a;b" },
    });
  });

  it("configure a delegation token the way Kafka's do", () => {
    const module = "org.apache.kafka.common.security.scram.ScramLoginModule";
    const { sasl } = kafkaOptionsFrom({
      "bootstrap.servers": "a:9093",
      "security.protocol": "SASL_SSL",
      "sasl.mechanism": "SCRAM-SHA-256",
      "sasl.jaas.config": `${module} required username="id" password="code" tokenauth="true";`,
    });
    const login = { username: "id", password: "code", delegationToken: true };
    assert.deepEqual(sasl, { mechanism: "SCRAM-SHA-256", ...login });
  });

  it("are overridden by explicit options", () => {
    const options = kafkaOptionsFrom({ "bootstrap.servers": "a:1" }, { brokers: "b:2" });
    assert.deepEqual(options, { brokers: "b:2" });
  });

  for (const [properties, problem] of [
    [{}, /add bootstrap\.servers=host:port/],
    [{ "security.protocol": "TLS" }, /security\.protocol=TLS has to be one of/],
    [{ "request.timeout.ms": "soon" }, /request\.timeout\.ms=soon has to be a number/],
    [{ "security.protocol": "SASL_SSL" }, /sasl\.jaas\.config is missing/],
    [
      {
        "security.protocol": "SASL_SSL",
        "sasl.mechanism": "PLAIN",
        "sasl.jaas.config": 'X required username="ann";',
      },
      /PLAIN needs password="\.\.\."/,
    ],
    [oauth({}), /sasl\.oauthbearer\.token\.endpoint\.url is missing/],
    [oauth({ [URL_KEY]: "login.example" }), /has to start with https:\/\/ or file:\/\//],
    [oauth({ [URL_KEY]: "https://login.example" }), /client\.credentials\.client\.id is missing/],
    [
      oauth({ "sasl.login.callback.handler.class": "com.example.Ours" }),
      /com\.example\.Ours is a Java class, which this client can't run/,
    ],
  ] as const) {
    it(`are rejected with advice: ${JSON.stringify(properties)}`, () => {
      assert.throws(() => kafkaOptionsFrom({ ...properties }), problem);
    });
  }
});
