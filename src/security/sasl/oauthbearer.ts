// Server side of OAUTHBEARER (RFC 7628). An invalid token gets an error challenge, and the login
// only fails after the client acknowledges it.

import type { SaslExchange, SaslStep } from "../../../protocol/src/sasl/exchange.ts";
import { bytesOf, textOf } from "../../../protocol/src/sasl/exchange.ts";
import type { TokenKey, TokenRules } from "../jwt.ts";
import { lacksKey, readToken } from "../jwt.ts";

const HEADER = /^n,(?:a=([^,]*))?,$/;
const BEARER = /^auth=Bearer +([\w.~+/=-]+)$/i;

type ClientMessage = { readonly authorizationId: string; readonly token: string };

/**
 * Parses a header followed by key-value pairs. Each ends with a separator, and one more ends the
 * message.
 */
function readFirst(message: Uint8Array): ClientMessage | undefined {
  const [header = "", ...rest] = textOf(message)?.split("\u0001") ?? [];
  const [, authorizationId = ""] = HEADER.exec(header) ?? [];
  const token = rest.flatMap((pair) => BEARER.exec(pair)?.[1] ?? [])[0];
  const isWhole = HEADER.test(header) && rest.at(-1) === "" && rest.at(-2) === "";
  return isWhole && token !== undefined ? { authorizationId, token } : undefined;
}

export class OauthBearerExchange implements SaslExchange {
  /** Returns the current signing keys. */
  readonly #keys: () => readonly TokenKey[];
  readonly #rules: TokenRules;
  readonly #nowMs: () => number;
  #refusal: string | undefined;

  constructor(keys: () => readonly TokenKey[], rules: TokenRules, nowMs: () => number) {
    this.#keys = keys;
    this.#rules = rules;
    this.#nowMs = nowMs;
  }

  lacksKeyFor(message: Uint8Array): boolean {
    const found = this.#refusal === undefined ? readFirst(message) : undefined;
    return found !== undefined && lacksKey(found.token, this.#keys());
  }

  take(message: Uint8Array): SaslStep {
    if (this.#refusal !== undefined) return this.#refuse(this.#refusal);
    const found = readFirst(message);
    if (found === undefined) return this.#refuse("malformed OAUTHBEARER message");
    const token = readToken(found.token, this.#keys(), this.#rules, this.#nowMs());
    if (typeof token === "string") {
      this.#refusal = `invalid token: ${token}`;
      return { is: "challenge", bytes: bytesOf('{"status":"invalid_token"}') };
    }
    const { user, endsAtMs } = token;
    const other = found.authorizationId;
    if (other !== "" && other !== user) {
      return this.#refuse(`${user}: the client requested authorization id ${other}`);
    }
    return { is: "accepted", bytes: new Uint8Array(0), user, endsAtMs };
  }

  #refuse(why: string): SaslStep {
    const errorMessage =
      "Authentication failed during authentication due to invalid credentials with SASL mechanism OAUTHBEARER";
    return { is: "refused", errorMessage, why };
  }
}
