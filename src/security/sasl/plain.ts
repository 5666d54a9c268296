// Server side of PLAIN (RFC 4616), with users and passwords from the settings. Error messages match
// Kafka's `PlainSaslServer`.

import { createHmac, timingSafeEqual } from "node:crypto";
import type { Refused, SaslExchange, SaslStep } from "../../../protocol/src/sasl/exchange.ts";
import { bytesOf, textOf } from "../../../protocol/src/sasl/exchange.ts";

const INVALID = "Authentication failed: Invalid username or password";

export class PlainExchange implements SaslExchange {
  readonly #passwords: ReadonlyMap<string, string>;
  /**
   * Random HMAC key. Comparing HMACs keeps the comparison constant-time for any password length.
   */
  readonly #key: Uint8Array;

  constructor(passwords: ReadonlyMap<string, string>, key: Uint8Array) {
    this.#passwords = passwords;
    this.#key = key;
  }

  take(message: Uint8Array): SaslStep {
    const parts = textOf(message)?.split("\0");
    if (parts?.length !== 3) {
      const found = parts === undefined ? "no text" : `${parts.length}`;
      const errorMessage = `Invalid SASL/PLAIN response: expected 3 tokens, got ${found}`;
      return { is: "refused", errorMessage, why: errorMessage };
    }
    const [authorizationId = "", user = "", password = ""] = parts;
    if (user === "") return refused("Authentication failed: username not specified");
    if (password === "") return refused("Authentication failed: password not specified");
    const known = this.#passwords.get(user);
    // Compare even for an unknown user, so timing doesn't reveal which users exist.
    const isRight = this.#areSame(password, known ?? "") && known !== undefined;
    if (!isRight) {
      const why = known === undefined ? "there is no such user" : "the password is wrong";
      return { is: "refused", errorMessage: INVALID, why: `${user}: ${why}` };
    }
    if (authorizationId !== "" && authorizationId !== user) {
      return refused(
        "Authentication failed: Client requested an authorization id that is different from username",
      );
    }
    return { is: "accepted", bytes: new Uint8Array(0), user };
  }

  #areSame(one: string, other: string): boolean {
    const digest = (text: string): Uint8Array =>
      createHmac("sha256", this.#key).update(bytesOf(text)).digest();
    return timingSafeEqual(digest(one), digest(other));
  }
}

function refused(errorMessage: string): Refused {
  return { is: "refused", errorMessage, why: errorMessage };
}
