// SCRAM: the RFC's example, our client against our server, and invalid client messages.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { base64Of, bytesFromBase64 } from "../../../protocol/src/base/base64.ts";
import { bytesOf, textOf } from "../../../protocol/src/sasl/exchange.ts";
import type { ScramHash } from "../../../protocol/src/sasl/scram-keys.ts";
import {
  clientKeyOf,
  credentialOf,
  digest,
  hmac,
  saltedPassword,
  xor,
} from "../../../protocol/src/sasl/scram-keys.ts";
import { ScramClient } from "../../../protocol/src/sasl/scram-client.ts";
import { ScramExchange } from "../../../src/security/sasl/scram-server.ts";

const salt = bytesOf("0123456789abcdefghijklmno");
const fresh = (length: number): Uint8Array => new Uint8Array(length).fill(7);

function serverOf(hash: ScramHash, password = "pencil"): ScramExchange {
  const credential = credentialOf(hash, saltedPassword(hash, password, salt, 4096), salt, 4096);
  const credentialOfUser = (user: string) => (user === "a,b=c" ? credential : undefined);
  const tokenOf = () => undefined;
  const users = { tokenOf, credentialOf: credentialOfUser, secret: salt, iterations: 4096 };
  return new ScramExchange(hash, users, fresh);
}

/** Runs a whole exchange. `change` can tamper with the client's final message. */
function login(
  { user = "a,b=c", password = "pencil", hash = "sha256" as ScramHash, server = serverOf(hash) },
  change: (final: string) => string = (final) => final,
) {
  const client = new ScramClient(hash, user, fresh(18));
  const challenge = server.take(client.first());
  assert.equal(challenge.is, "challenge");
  const rounds = client.rounds(challenge.bytes);
  assert.ok(typeof rounds !== "string", JSON.stringify(rounds));
  const salted = saltedPassword(hash, password, rounds.salt, rounds.iterations);
  const end = server.take(bytesOf(change(textOf(client.final(salted))!)));
  return { end, client, rounds };
}

describe("SCRAM", () => {
  it("matches the example in RFC 7677", () => {
    const stored = bytesFromBase64("W22ZaJ0SNY7soEsUEjb6gQ==");
    const credential = credentialOf(
      "sha256",
      saltedPassword("sha256", "pencil", stored, 4096),
      stored,
      4096,
    );
    const tokenOf = () => undefined;
    const users = { tokenOf, credentialOf: () => credential, secret: stored, iterations: 4096 };
    const server = new ScramExchange("sha256", users, fresh);
    const first = server.take(bytesOf("n,,n=user,r=rOprNGfwEbeRWgbNEkqO"));
    assert.equal(first.is, "challenge");
    assert.match(
      textOf(first.bytes)!,
      /^r=rOprNGfwEbeRWgbNEkqO.+,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096$/,
    );
    assert.equal(base64Of(credential.storedKey), "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=");
    assert.equal(base64Of(credential.serverKey), "wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=");
  });

  for (const hash of ["sha256", "sha512"] as const) {
    it(`accepts the correct password and proves the server's identity with ${hash}`, () => {
      const { end, client } = login({ hash });
      assert.ok(end.is === "accepted", JSON.stringify(end));
      assert.equal(end.user, "a,b=c");
      assert.ok(client.isProven(end.bytes));
      assert.ok(!client.isProven(bytesOf("v=AAAA")));
    });
  }

  it("accepts librdkafka before 2.6.1, which repeats its half of the nonce", () => {
    const server = serverOf("sha256");
    const client = new ScramClient("sha256", "a,b=c", fresh(18));
    const challenge = server.take(client.first());
    assert.ok(challenge.is === "challenge");
    const [, nonce = ""] = /^r=([^,]+)/.exec(textOf(challenge.bytes)!) ?? [];
    const salted = saltedPassword("sha256", "pencil", salt, 4096);
    const bare = `c=biws,r=${nonce.slice(0, 24)}${nonce}`;
    const first = textOf(client.first())!.slice(3);
    const signed = `${first},${textOf(challenge.bytes)},${bare}`;
    const key = clientKeyOf("sha256", salted);
    const proof = xor(key, hmac("sha256", digest("sha256", key), signed));
    assert.equal(server.take(bytesOf(`${bare},p=${base64Of(proof)}`)).is, "accepted");
  });

  it("treats an unknown user like a wrong password, with a stable salt", () => {
    const wrong = login({ password: "pen" });
    const unknown = login({ user: "nobody" });
    assert.ok(wrong.end.is === "refused" && unknown.end.is === "refused");
    assert.equal(unknown.end.errorMessage, wrong.end.errorMessage);
    assert.notEqual(unknown.end.why, wrong.end.why);
    const client = new ScramClient("sha256", "a,b=c", fresh(18), true);
    const server = serverOf("sha256");
    assert.equal(server.tokenIn(client.first()), "a,b=c");
    assert.equal(server.take(client.first()).is, "challenge", "a user name isn't a token id");
    const again = login({ user: "nobody", password: "else" });
    assert.deepEqual(again.rounds, unknown.rounds);
    assert.notDeepEqual(login({ user: "another" }).rounds, unknown.rounds);
    assert.match(textOf(unknown.rounds.salt)!, /^[0-9a-z]{20,26}$/, "same format as Kafka's tools");
  });

  const changes: readonly [string, (final: string) => string][] = [
    ["another nonce", (final) => final.replace(/r=./, "r=x")],
    ["a prefix added to the nonce", (final) => final.replace("r=", "r=x")],
    [
      "the client's half of the nonce three times",
      (final) => final.replace(/r=(.{24})/, "r=$1$1$1"),
    ],
    ["the server's half of the nonce alone", (final) => final.replace(/r=.{24}/, "r=")],
    ["another channel binding", (final) => final.replace("c=biws", "c=eSws")],
    ["no proof", (final) => final.replace(/,p=.*/, "")],
    ["a short proof", (final) => final.replace(/p=.*/, "p=AAAA")],
    ["another proof", (final) => final.replace(/p=..../, "p=AAAA")],
    ["an extension that was not signed", (final) => final.replace(",p=", ",x=y,p=")],
    ["nothing", () => ""],
  ];
  for (const [what, change] of changes) {
    it(`rejects a final message with ${what}`, () => {
      const { end } = login({}, change);
      assert.equal(end.is, "refused");
    });
  }

  for (const first of [
    "",
    "n=user,r=abc",
    "p=tls-unique,,n=a,r=abc",
    "n,,n=,r=abc",
    "n,,n=a=b,r=abc",
    "n,,n=a,r=",
    "n,,m=x,n=a,r=abc",
    "n,a=somebody,n=a,r=abc",
  ]) {
    it(`rejects the first message ${JSON.stringify(first)}`, () => {
      const server = serverOf("sha256");
      assert.equal(server.take(bytesOf(first)).is, "refused");
      assert.equal(server.take(bytesOf("n,,n=a,r=abc")).is, "refused", "the exchange has ended");
    });
  }

  it("rejects a repeated first message, and any message after the exchange", () => {
    const server = serverOf("sha256");
    server.take(bytesOf("n,,n=a,r=abc"));
    assert.equal(server.take(bytesOf("n,,n=a,r=abc")).is, "refused");
    const done = serverOf("sha256");
    assert.equal(login({ server: done }).end.is, "accepted");
    assert.equal(done.take(bytesOf("n,,n=a,r=abc")).is, "refused");
  });

  it("rejects a server's challenge with an extreme iteration count or the wrong nonce", () => {
    const client = new ScramClient("sha256", "a", fresh(18));
    const nonce = base64Of(fresh(18));
    for (const answer of [
      `r=${nonce}x,s=AAAA,i=1`,
      `r=${nonce}x,s=AAAA,i=99999999`,
      `r=y,s=AAAA,i=4096`,
    ]) {
      assert.equal(typeof client.rounds(bytesOf(answer)), "string", answer);
    }
  });
});
