// JWT validation and the OAUTHBEARER login.

import assert from "node:assert/strict";
import { createHmac, generateKeyPairSync, sign } from "node:crypto";
import { describe, it } from "node:test";
import type { TokenRules } from "../../src/security/jwt.ts";
import { readToken, readTokenKeys } from "../../src/security/jwt.ts";
import { bytesOf, textOf } from "../../protocol/src/sasl/exchange.ts";
import { OauthBearerExchange } from "../../src/security/sasl/oauthbearer.ts";
import { TokenIssuer } from "../support/token-issuer.ts";

const issuer = new TokenIssuer();
const keys = keysOf(issuer.jwks);
const rules: TokenRules = {
  audiences: ["kafka", "other"],
  issuer: "issuer",
  clockSkewMs: 30_000,
  scopeClaim: "scope",
  userClaim: "sub",
};
const NOW_S = Math.floor(Date.now() / 1000);

function keysOf(jwks: string) {
  const read = readTokenKeys(jwks);
  assert.ok(typeof read !== "string", JSON.stringify(read));
  return read;
}

const judge = (token: string, how: Partial<TokenRules> = {}) =>
  readToken(token, keys, { ...rules, ...how }, Date.now());

describe("a token", () => {
  it("yields its user and expiry", () => {
    const endsAtMs = (NOW_S + 60) * 1000;
    assert.deepEqual(judge(issuer.token({ exp: NOW_S + 60 })), { user: "alice", endsAtMs });
    const other = issuer.token({ name: "bob", aud: ["x", "other"], scope: ["a", "b"] });
    assert.equal((judge(other, { userClaim: "name" }) as { user: string }).user, "bob");
    const any = issuer.token({ aud: undefined, iss: "somebody" });
    assert.ok(typeof judge(any, { audiences: [], issuer: null }) !== "string");
  });

  it("can be signed with RSA", () => {
    const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const [, body = ""] = issuer.token().split(".");
    const signed = `${Buffer.from('{"alg":"RS256"}').toString("base64url")}.${body}`;
    const token = `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
    const rsa = keysOf(JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] }));
    assert.ok(typeof readToken(token, rsa, rules, Date.now()) !== "string");
    assert.equal(judge(token), "its key is not among the published keys");
  });

  const [head = "", body = "", signature = ""] = issuer.token().split(".");
  const withHeader = (header: object): string =>
    Buffer.from(JSON.stringify(header)).toString("base64url");
  const symmetric = `${withHeader({ alg: "HS256" })}.${body}`;
  const published = issuer.publicKey.export({ type: "spki", format: "pem" });
  const mac = createHmac("sha256", published).update(symmetric).digest("base64url");
  const otherBody = Buffer.from(JSON.stringify({ sub: "admin", exp: NOW_S + 9, iat: 0 }));
  const refused: readonly (readonly [string, string, RegExp])[] = [
    ["without a signature", `${withHeader({ alg: "none" })}.${body}.`, /isn't a signed JWT/],
    ["with algorithm none", `${withHeader({ alg: "none" })}.${body}.${signature}`, /algorithm/],
    ["signed with the public key as an HMAC secret", `${symmetric}.${mac}`, /algorithm/],
    [
      "whose algorithm is an Object.prototype property",
      `${withHeader({ alg: "constructor" })}.${body}.x`,
      /algorithm/,
    ],
    [
      "with modified claims",
      `${head}.${otherBody.toString("base64url")}.${signature}`,
      /signature/,
    ],
    ["signed with the wrong key", new TokenIssuer().token(), /signature/],
    ["signed with an unpublished key", new TokenIssuer("second").token(), /key is not among/],
    ["that requires an extension", issuer.token({}, { crit: ["b64"] }), /unsupported extension/],
    ["that has expired", issuer.token({ exp: NOW_S - 31 }), /has expired \(alice\)/],
    ["that isn't valid yet", issuer.token({ nbf: NOW_S + 40 }), /not valid yet/],
    ["without an expiry", issuer.token({ exp: undefined }), /no exp/],
    ["from another issuer", issuer.token({ iss: "x" }), /issuer/],
    ["for another audience", issuer.token({ aud: "x" }), /audience/],
    ["without a user", issuer.token({ sub: " " }), /no claim sub/],
    ["with an invalid scope", issuer.token({ scope: 5 }), /claim scope/],
    ["with only two parts", "a.b", /isn't a signed JWT/],
    ["with empty parts", "e30.e30.e30", /algorithm/],
  ];
  for (const [what, token, why] of refused) {
    it(`${what} is rejected`, () => {
      const said = judge(token);
      assert.ok(typeof said === "string", JSON.stringify(said));
      assert.match(said, why);
    });
  }

  it("is accepted within the allowed clock skew", () => {
    assert.ok(typeof judge(issuer.token({ exp: NOW_S - 20 })) !== "string");
  });
});

it("reports an invalid key set", () => {
  for (const wrong of [
    "",
    "[]",
    "{}",
    '{"keys":[]}',
    '{"keys":[{"kty":"oct","k":"AAAA"}]}',
    '{"keys":[null]}',
  ]) {
    assert.equal(typeof readTokenKeys(wrong), "string", wrong);
  }
});

describe("OAUTHBEARER", () => {
  const exchange = () => new OauthBearerExchange(() => keys, rules, Date.now);
  const first = (token: string, name = "") =>
    bytesOf(`n,${name},\u0001auth=Bearer ${token}\u0001trace=1\u0001\u0001`);

  it("accepts a valid token", () => {
    const step = exchange().take(first(issuer.token()));
    assert.equal(step.is === "accepted" && step.user, "alice");
    assert.equal(exchange().take(first(issuer.token(), "a=alice")).is, "accepted");
  });

  it("sends an error challenge for an invalid token, and then fails", () => {
    const refusing = exchange();
    const step = refusing.take(first(issuer.token({ aud: "x" })));
    assert.equal(step.is === "challenge" && textOf(step.bytes), '{"status":"invalid_token"}');
    assert.equal(refusing.take(first(issuer.token())).is, "refused");
  });

  it("rejects another authorization id or a malformed message", () => {
    assert.equal(exchange().take(first(issuer.token(), "a=admin")).is, "refused");
    assert.equal(exchange().take(bytesOf("n,,\u0001\u0001")).is, "refused");
  });
});
