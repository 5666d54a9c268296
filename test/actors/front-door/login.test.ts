// SASL logins at the front door: allowed requests in each phase, timeouts, and reauthentication.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { ApiVersionsRequest } from "../../../protocol/src/kafka/messages/18-api-versions.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from "../../../protocol/src/kafka/messages/17-sasl-handshake.ts";
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from "../../../protocol/src/kafka/messages/36-sasl-authenticate.ts";
import { Login } from "../../../src/actors/front-door/login/login.ts";
import { frontDoorRef } from "../../../src/actors/front-door/messages.ts";
import { ScramClient } from "../../../protocol/src/sasl/scram-client.ts";
import { credentialOf, saltedPassword } from "../../../protocol/src/sasl/scram-keys.ts";
import { TokenIssuer } from "../../support/token-issuer.ts";
import type { TestClient } from "./test-door.ts";
import { frameOf, TestDoor } from "./test-door.ts";

const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const settings = {
  "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
  "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256",
  "listener.name.plaintext.plain.sasl.jaas.config": `${PLAIN} user_alice="hers" user_bob="his";`,
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:alice",
};
const ILLEGAL_STATE = 34;
const UNSUPPORTED_MECHANISM = 33;
const FAILED = 58;

const salt = new Uint8Array(16).fill(1);
const carol = credentialOf("sha256", saltedPassword("sha256", "theirs", salt, 4096), salt, 4096);

function newDoor(properties = {}): TestDoor {
  return new TestDoor({
    properties: { ...settings, ...properties },
    records: [
      { kind: "UserScramCredentialRecord", value: { name: "carol", mechanism: 1, ...carol } },
    ],
  });
}

const plain = (user: string, password: string) => Buffer.from(`\0${user}\0${password}`);

function choose(client: TestClient, mechanism = "PLAIN"): number {
  client.send(SaslHandshakeRequest, 1, { mechanism });
  const { errorCode, mechanisms } = client.take(SaslHandshakeResponse, 1);
  if (errorCode !== ILLEGAL_STATE) assert.deepEqual(mechanisms, ["PLAIN", "SCRAM-SHA-256"]);
  return errorCode;
}

function authenticate(client: TestClient, authBytes: Uint8Array) {
  client.send(SaslAuthenticateRequest, 2, { authBytes });
  return client.take(SaslAuthenticateResponse, 2);
}

function login(client: TestClient, user = "alice", password = "hers"): void {
  assert.equal(choose(client), 0);
  assert.equal(authenticate(client, plain(user, password)).errorCode, 0);
}

const metadata = { topics: [{ name: "a" }], allowAutoTopicCreation: false };
const metadataError = (client: TestClient): number => {
  client.send(MetadataRequest, 9, metadata);
  return client.take(MetadataResponse, 9).topics[0]!.errorCode;
};
const NOT_ALLOWED = 29;
const UNKNOWN_TOPIC = 3;

describe("a login", () => {
  it("sets the connection's user", () => {
    const door = newDoor();
    const [alice, bob] = [door.connect(), door.connect()];
    login(alice);
    login(bob, "bob", "his");
    assert.equal(metadataError(alice), UNKNOWN_TOPIC);
    assert.equal(metadataError(bob), NOT_ALLOWED);
    door.assertAtRest();
  });

  it("checks SCRAM against the current credentials in the metadata", () => {
    const door = newDoor();
    const client = door.connect();
    const scram = new ScramClient("sha256", "carol", new Uint8Array(18));
    assert.equal(choose(client, "SCRAM-SHA-256"), 0);
    const rounds = scram.rounds(authenticate(client, scram.first()).authBytes);
    assert.ok(typeof rounds !== "string");
    const salted = saltedPassword("sha256", "theirs", rounds.salt, rounds.iterations);
    const { errorCode, authBytes } = authenticate(client, scram.final(salted));
    assert.equal(errorCode, 0);
    assert.ok(scram.isProven(authBytes));
    assert.equal(metadataError(client), NOT_ALLOWED);
    door.change({
      kind: "RemoveUserScramCredentialRecord",
      value: { name: "carol", mechanism: 1 },
    });
    const late = door.connect();
    choose(late, "SCRAM-SHA-256");
    authenticate(late, scram.first());
    late.send(SaslAuthenticateRequest, 2, { authBytes: scram.final(salted) });
    door.advance(100);
    assert.equal(late.take(SaslAuthenticateResponse, 2).errorCode, FAILED);
  });

  it("starts its timeout after the connection rate delay", () => {
    const door = newDoor({ "max.connection.creation.rate": "1", "quota.window.num": "2" });
    const clients = Array.from({ length: 15 }, () => door.connect());
    const last = clients.at(-1)!;
    last.send(SaslHandshakeRequest, 1, { mechanism: "PLAIN" });
    door.advance(13_900);
    assert.deepEqual([last.ended, last.isSilent], [undefined, true]);
    door.advance(100);
    assert.equal(last.take(SaslHandshakeResponse, 1).errorCode, 0);
    assert.equal(authenticate(last, plain("alice", "hers")).errorCode, 0);
  });

  it("can be pipelined with the requests that follow it", () => {
    const client = newDoor().connect();
    client.sendBytes(
      Buffer.concat([
        frameOf(SaslHandshakeRequest, 1, { mechanism: "PLAIN" }),
        frameOf(SaslAuthenticateRequest, 2, { authBytes: plain("alice", "hers") }),
        frameOf(MetadataRequest, 9, metadata),
      ]),
    );
    assert.equal(client.take(SaslHandshakeResponse, 1).errorCode, 0);
    assert.equal(client.take(SaslAuthenticateResponse, 2).errorCode, 0);
    assert.equal(client.take(MetadataResponse, 9).topics[0]!.errorCode, UNKNOWN_TOPIC);
  });

  it("uses raw tokens after SaslHandshake v0", () => {
    const door = newDoor();
    const [alice, wrong] = [door.connect(), door.connect()];
    const token = (text: Uint8Array) => Buffer.concat([Buffer.from([0, 0, 0, text.length]), text]);
    for (const client of [alice, wrong]) {
      client.send(SaslHandshakeRequest, 0, { mechanism: "PLAIN" });
      assert.equal(client.take(SaslHandshakeResponse, 0).errorCode, 0);
    }
    alice.sendBytes(token(plain("alice", "hers")));
    assert.deepEqual([...alice.received], [0, 0, 0, 0]);
    alice.received = new Uint8Array(0);
    assert.equal(metadataError(alice), UNKNOWN_TOPIC);
    wrong.sendBytes(token(plain("alice", "his")));
    door.advance(100);
    assert.ok(wrong.isSilent);
    assert.equal(wrong.ended, "end");
  });

  it("waits for its token's signing key, along with concurrent logins", () => {
    const door = newDoor({
      "sasl.enabled.mechanisms": "OAUTHBEARER",
      "sasl.oauthbearer.jwks.endpoint.url": "file:///keys.json",
    });
    const issuer = new TokenIssuer();
    const nowS = Math.floor(door.harness.clock.wallMs() / 1000);
    const token = issuer.token({ iat: nowS, exp: nowS + 3600 });
    const authBytes = Buffer.from(`n,,\u0001auth=Bearer ${token}\u0001\u0001`);
    const clients = [door.connect(), door.connect(), door.connect()];
    for (const client of clients) {
      client.send(SaslHandshakeRequest, 1, { mechanism: "OAUTHBEARER" });
      assert.equal(client.take(SaslHandshakeResponse, 1).errorCode, 0);
      client.send(SaslAuthenticateRequest, 2, { authBytes });
      assert.ok(client.isSilent);
    }
    const keys = { listener: "PLAINTEXT", jwks: issuer.jwks };
    assert.equal(door.harness.ask(frontDoorRef(0), "tokenKeys", keys).value.problem, null);
    for (const client of clients) {
      assert.equal(client.take(SaslAuthenticateResponse, 2).errorCode, 0);
      assert.equal(metadataError(client), UNKNOWN_TOPIC);
    }
  });

  it("reports a failure after a delay and closes the connection", () => {
    const door = newDoor();
    const answers = ["alice", "nobody"].map((user) => {
      const client = door.connect();
      choose(client);
      client.send(SaslAuthenticateRequest, 2, { authBytes: plain(user, "x") });
      door.advance(99);
      assert.ok(client.isSilent);
      door.advance(1);
      const answer = client.take(SaslAuthenticateResponse, 2);
      assert.equal(client.ended, "end");
      return answer;
    });
    assert.deepEqual(answers[0], answers[1], "an unknown user looks like a wrong password");
    assert.equal(answers[0]!.errorCode, FAILED);
    assert.equal(answers[0]!.authBytes.length, 0);
    assert.equal(door.refusals.length, 2);
    assert.ok(door.refusals.every((line) => line.startsWith("login failed: ")));
    door.assertAtRest();
  });

  it("times out after ten seconds", () => {
    const door = newDoor();
    const [silent, chatty, quick] = [door.connect(), door.connect(), door.connect()];
    login(quick);
    for (let second = 0; second < 12; second++) {
      if (chatty.ended === undefined) chatty.send(ApiVersionsRequest, 0, {});
      door.advance(1_000);
    }
    assert.deepEqual([silent.ended, chatty.ended, quick.ended], ["destroy", "destroy", undefined]);
  });

  it("accepts only small frames until it completes", () => {
    const door = newDoor();
    const client = door.connect();
    client.sendBytes(Buffer.from([0, 1, 0, 1]));
    assert.equal(client.ended, "end");
    const quick = door.connect();
    login(quick);
    quick.sendBytes(Buffer.from([0, 1, 0, 1]));
    assert.equal(quick.ended, undefined);
  });

  it("lists the supported mechanisms if the client picks another", () => {
    const client = newDoor().connect();
    assert.equal(choose(client, "GSSAPI"), UNSUPPORTED_MECHANISM);
    assert.equal(client.ended, "end");
  });

  it("returns ILLEGAL_SASL_STATE on a listener without SASL", () => {
    const client = new TestDoor().connect();
    assert.equal(choose(client), ILLEGAL_STATE);
    assert.equal(authenticate(client, plain("alice", "hers")).errorCode, ILLEGAL_STATE);
    assert.equal(metadataError(client), UNKNOWN_TOPIC);
  });
});

describe("each message in each login phase", () => {
  const states: Readonly<Record<string, (client: TestClient, door: TestDoor) => void>> = {
    begins: () => {},
    tokens: (client) => void choose(client),
    in: (client) => login(client),
    "in the middle of SCRAM": (client) => {
      choose(client, "SCRAM-SHA-256");
      authenticate(client, Buffer.from("n,,n=carol,r=abc"));
    },
  };
  const messages: Readonly<Record<string, (client: TestClient) => void>> = {
    versions: (client) =>
      void client.send(ApiVersionsRequest, 3, {
        clientSoftwareName: "a",
        clientSoftwareVersion: "1",
      }),
    handshake: (client) => void client.send(SaslHandshakeRequest, 1, { mechanism: "PLAIN" }),
    token: (client) =>
      void client.send(SaslAuthenticateRequest, 2, { authBytes: plain("alice", "x") }),
    metadata: (client) => void client.send(MetadataRequest, 9, metadata),
    garbage: (client) => client.sendBytes(Buffer.from([0, 0, 0, 4, 0, 36, 0, 2])),
  };
  /** Whether the connection is still open shortly after, and whether it got a response. */
  const expected: Readonly<Record<string, string>> = {
    "begins versions": "open, answered",
    "begins handshake": "open, answered",
    "begins token": "ended, silent",
    "begins metadata": "ended, silent",
    "begins garbage": "ended, silent",
    "tokens versions": "ended, silent",
    "tokens handshake": "ended, silent",
    "tokens token": "ended, answered",
    "tokens metadata": "ended, silent",
    "tokens garbage": "ended, silent",
    "in versions": "open, answered",
    "in handshake": "open, answered",
    "in token": "open, answered",
    "in metadata": "open, answered",
    "in garbage": "ended, silent",
    "in the middle of SCRAM versions": "ended, silent",
    "in the middle of SCRAM handshake": "ended, silent",
    "in the middle of SCRAM token": "ended, answered",
    "in the middle of SCRAM metadata": "ended, silent",
    "in the middle of SCRAM garbage": "ended, silent",
  };
  for (const [state, reach] of Object.entries(states)) {
    for (const [message, send] of Object.entries(messages)) {
      it(`${state}: ${message}`, () => {
        const door = newDoor();
        const client = door.connect();
        reach(client, door);
        send(client);
        door.advance(200);
        const end = client.ended === undefined ? "open" : "ended";
        const answer = client.isSilent ? "silent" : "answered";
        assert.equal(`${end}, ${answer}`, expected[`${state} ${message}`]);
        if (client.ended === undefined) send(client);
        else client.sendBytes(frameOf(MetadataRequest, 9, metadata));
        door.assertAtRest();
      });
    }
  }
});

describe("a session with a lifetime", () => {
  const limited = { "connections.max.reauth.ms": "60000" };

  it("reports its lifetime and continues after reauthentication", () => {
    const door = newDoor(limited);
    const client = door.connect();
    choose(client);
    assert.equal(authenticate(client, plain("alice", "hers")).sessionLifetimeMs, 60_000);
    assert.equal(
      choose(client),
      0,
      "the first reauthentication can be immediate, for short-lived tokens",
    );
    assert.equal(authenticate(client, plain("alice", "hers")).errorCode, 0);
    door.advance(999);
    assert.equal(choose(client), ILLEGAL_STATE, "later ones must be a second apart");
    for (let round = 0; round < 3; round++) {
      door.advance(50_000);
      login(client);
      assert.equal(metadataError(client), UNKNOWN_TOPIC);
    }
  });

  it("closes the connection if the client doesn't reauthenticate", () => {
    const door = newDoor(limited);
    const client = door.connect();
    login(client);
    door.advance(60_001);
    client.send(MetadataRequest, 9, metadata);
    assert.equal(client.ended, "end");
    assert.match(door.refusals.join(), /the session expired/);
  });

  it("can't switch to another user or mechanism", () => {
    const door = newDoor(limited);
    const [one, other] = [door.connect(), door.connect()];
    for (const client of [one, other]) login(client);
    door.advance(5_000);
    choose(one);
    one.send(SaslAuthenticateRequest, 2, { authBytes: plain("bob", "his") });
    door.advance(100);
    assert.equal(one.take(SaslAuthenticateResponse, 2).errorCode, FAILED);
    assert.equal(one.ended, "end");
    assert.equal(choose(other, "SCRAM-SHA-256"), UNSUPPORTED_MECHANISM);
    assert.equal(other.ended, "end");
  });
});

it("a session expires with its token even if sessions are otherwise unlimited", () => {
  const clock = { nowMs: 0, wallMs: () => clock.nowMs, monotonicMs: () => clock.nowMs };
  const bytes = new Uint8Array(0);
  const token = { is: "accepted", bytes, user: "alice", endsAtMs: 5_000 } as const;
  const rules = { users: [], tokens: null, frameBytesMax: 1, failureDelayMs: 0 };
  const settings = { ...rules, mechanisms: ["OAUTHBEARER"], reauthenticationMs: 0 } as const;
  const login = new Login(settings, () => ({ take: () => token }), clock);
  const [metadataKey, handshakeKey] = [MetadataRequest.apiKey, SaslHandshakeRequest.apiKey];
  assert.equal(login.choose("OAUTHBEARER", 1), 0);
  login.take(bytes);
  assert.equal(login.lifetimeMs, 5_000);
  assert.equal(login.refusalOf(metadataKey), undefined);
  clock.nowMs = 5_001;
  assert.match(login.refusalOf(metadataKey) ?? "", /the session expired/);
  assert.equal(login.refusalOf(handshakeKey), undefined);
});
