// PLAIN, with the error messages of Kafka's `PlainSaslServer`.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { bytesOf } from "../../../protocol/src/sasl/exchange.ts";
import { PlainExchange } from "../../../src/security/sasl/plain.ts";

const passwords = new Map([
  ["alice", "hers"],
  ["", ""],
]);
const take = (text: string) => new PlainExchange(passwords, new Uint8Array(32)).take(bytesOf(text));

describe("PLAIN", () => {
  it("accepts the correct password", () => {
    for (const text of ["\0alice\0hers", "alice\0alice\0hers"]) {
      const step = take(text);
      assert.equal(step.is === "accepted" && step.user, "alice");
    }
  });

  const refused: readonly [string, RegExp][] = [
    ["\0alice\0his", /Invalid username or password$/],
    ["\0nobody\0hers", /Invalid username or password$/],
    ["\0__proto__\0x", /Invalid username or password$/],
    ["bob\0alice\0hers", /authorization id that is different from username$/],
    ["\0\0hers", /username not specified$/],
    ["\0alice\0", /password not specified$/],
    ["alice\0hers", /expected 3 tokens, got 2$/],
    ["\0alice\0hers\0", /expected 3 tokens, got 4$/],
    ["", /expected 3 tokens, got 1$/],
  ];
  for (const [text, errorMessage] of refused) {
    it(`rejects ${JSON.stringify(text)}`, () => {
      const step = take(text);
      assert.ok(step.is === "refused");
      assert.match(step.errorMessage, errorMessage);
      assert.ok(!step.why.includes("hers"));
    });
  }
});
