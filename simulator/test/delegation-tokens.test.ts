// Delegation tokens on a simulated node. A token authenticates its holder as its owner until it
// expires.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { base64Of } from "../../protocol/src/base/base64.ts";
import type { ApiPair } from "../../clients/node/src/connection.ts";
import { Cluster } from "../../clients/node/src/cluster.ts";
import type { Credentials } from "../../clients/node/src/login.ts";
import { ClientLogin } from "../../clients/node/src/login.ts";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import { describeError } from "../../protocol/src/kafka/error-codes.ts";
import {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
} from "../../protocol/src/kafka/messages/38-create-delegation-token.ts";
import {
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from "../../protocol/src/kafka/messages/39-renew-delegation-token.ts";
import {
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
} from "../../protocol/src/kafka/messages/40-expire-delegation-token.ts";
import {
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponse,
} from "../../protocol/src/kafka/messages/41-describe-delegation-token.ts";
import type { Draft, Infer, Message, Shape } from "../../protocol/src/kafka/schema.ts";
import { SimulatedNode, simulatedAddress } from "../../test/support/simulated-node.ts";

const create = { request: CreateDelegationTokenRequest, response: CreateDelegationTokenResponse };
const renew = { request: RenewDelegationTokenRequest, response: RenewDelegationTokenResponse };
const expire = { request: ExpireDelegationTokenRequest, response: ExpireDelegationTokenResponse };
const describeTokens = {
  request: DescribeDelegationTokenRequest,
  response: DescribeDelegationTokenResponse,
};
const HOUR = 3_600_000;
const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

function secured(seed: number): SimulatedNode {
  const resolved = resolveBrokerSettings({
    "node.id": "1",
    listeners: "SASL_PLAINTEXT://node:9092",
    "log.dirs": "/data",
    "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
    "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${PLAIN} user_alice="hers" user_bob="his" user_admin="a";`,
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:admin",
    "delegation.token.secret.key": "shared",
    "delegation.token.expiry.time.ms": String(HOUR),
  });
  assert.ok("settings" in resolved, JSON.stringify(resolved));
  return new SimulatedNode(seed, resolved.settings, 2);
}

class Client {
  readonly #sim: SimulatedNode;
  readonly #cluster: Cluster;

  constructor(sim: SimulatedNode, credentials: Credentials) {
    this.#sim = sim;
    const login = new ClientLogin(credentials, (length) => new Uint8Array(length).fill(7));
    this.#cluster = new Cluster(sim.ports, { bootstrap: [simulatedAddress], login });
  }

  ask<Q extends Shape, A extends Shape>(api: ApiPair<Q, A>, body: Draft<Message<Q>>) {
    let answer: Infer<Message<A>> | string | undefined;
    this.#cluster.callAny(api, body, (outcome) => {
      answer = outcome.ok ? outcome.value : outcome.detail;
    });
    this.#sim.until(api.request.name, () => answer !== undefined);
    return answer!;
  }

  /** Returns the name of the response's error code. */
  errorOf<Q extends Shape, A extends Shape>(api: ApiPair<Q, A>, body: Draft<Message<Q>>): string {
    const answer = this.ask(api, body) as { errorCode: number } | string;
    return typeof answer === "string" ? answer : describeError(answer.errorCode).name;
  }
}

const user = (sim: SimulatedNode, username: string, password: string): Client =>
  new Client(sim, { mechanism: "PLAIN", username, password });

const wanted = { renewers: [{ principalType: "User", principalName: "bob" }], maxLifetimeMs: -1 };

function made(client: Client, body = {}) {
  const token = client.ask(create, { ...wanted, ...body });
  assert.ok(typeof token !== "string", JSON.stringify(token));
  assert.equal(describeError(token.errorCode).name, "NONE");
  return token;
}

describe("a delegation token", () => {
  it("authenticates its holder as its owner with either SCRAM mechanism until it expires", () => {
    const sim = secured(1);
    const alice = user(sim, "alice", "hers");
    const { tokenId, hmac } = made(alice);
    const holders = (["SCRAM-SHA-256", "SCRAM-SHA-512"] as const).map((mechanism) => {
      const password = base64Of(hmac);
      return () => new Client(sim, { mechanism, username: tokenId, password, isToken: true });
    });
    const NOT_ALLOWED = "DELEGATION_TOKEN_REQUEST_NOT_ALLOWED";
    for (const holder of holders) assert.equal(holder().errorOf(create, wanted), NOT_ALLOWED);
    const guess = { mechanism: "SCRAM-SHA-256", username: tokenId, password: "x" } as const;
    for (const isToken of [true, false]) {
      assert.match(
        new Client(sim, { ...guess, isToken }).errorOf(describeTokens, { owners: null }),
        /invalid credentials|SASL/,
      );
    }
    sim.killAndStart();
    assert.equal(holders[0]!().errorOf(create, wanted), NOT_ALLOWED);
    sim.scheduler.runUntil(() => false, 2 * HOUR);
    assert.match(holders[1]!().errorOf(create, wanted), /invalid credentials|SASL/);
    const left = user(sim, "alice", "hers").ask(describeTokens, { owners: null });
    assert.deepEqual(typeof left === "string" ? left : left.tokens, [], "expired ones are removed");
  });

  it("can be described, renewed and expired only by authorized users", () => {
    const sim = secured(2);
    const [alice, bob] = [user(sim, "alice", "hers"), user(sim, "bob", "his")];
    const admin = user(sim, "admin", "a");
    const alices = { ownerPrincipalType: "User", ownerPrincipalName: "alice" };
    assert.equal(
      bob.errorOf(create, { ...wanted, ...alices }),
      "DELEGATION_TOKEN_AUTHORIZATION_FAILED",
    );
    const group = [{ principalType: "Group", principalName: "g" }];
    assert.equal(bob.errorOf(create, { ...wanted, renewers: group }), "INVALID_PRINCIPAL_TYPE");
    const { tokenId, hmac } = made(admin, alices);
    made(admin, { renewers: [] });
    const seen = (client: Client, owners: readonly string[] | null): readonly string[] => {
      const asked = owners?.map((name) => ({ principalType: "User", principalName: name })) ?? null;
      const answer = client.ask(describeTokens, { owners: asked });
      assert.ok(typeof answer !== "string");
      return answer.tokens.map(({ principalName }) => principalName);
    };
    assert.deepEqual(seen(alice, null), ["alice"]);
    assert.deepEqual(seen(bob, null), ["alice"]);
    assert.deepEqual(seen(admin, null), ["alice", "admin"]);
    assert.deepEqual(seen(admin, ["bob"]), ["alice"]);
    assert.deepEqual(seen(admin, []), []);
    assert.equal(bob.errorOf(renew, { hmac, renewPeriodMs: 1_000 }), "NONE");
    assert.equal(
      admin.errorOf(renew, { hmac, renewPeriodMs: 1 }),
      "DELEGATION_TOKEN_OWNER_MISMATCH",
    );
    const unknown = new Uint8Array(64);
    assert.equal(
      bob.errorOf(renew, { hmac: unknown, renewPeriodMs: 1 }),
      "DELEGATION_TOKEN_NOT_FOUND",
    );
    assert.equal(alice.errorOf(expire, { hmac, expiryTimePeriodMs: -1 }), "NONE");
    assert.equal(
      alice.errorOf(expire, { hmac, expiryTimePeriodMs: -1 }),
      "DELEGATION_TOKEN_NOT_FOUND",
    );
    assert.notEqual(tokenId, "");
  });
});
