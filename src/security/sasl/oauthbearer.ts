// OAUTHBEARER (RFC 7628): the client shows a token. Who is refused is told so as a challenge, says that it has heard it,
// and only then the login has failed.

import type { TokenKey, TokenRules } from "../jwt.ts";
import { lacksKey, readToken } from "../jwt.ts";
import type { SaslExchange, SaslStep } from "../../../protocol/src/sasl/exchange.ts";
import { bytesOf, textOf } from "../../../protocol/src/sasl/exchange.ts";

const HEADER = /^n,(?:a=([^,]*))?,$/;
const BEARER = /^auth=Bearer +([\w.~+/=-]+)$/i;

type ClientMessage = { readonly authorizationId: string; readonly token: string };

/** A header and pairs of names and values, with a separator behind each and one more at the end. */
function readFirst(message: Uint8Array): ClientMessage | undefined {
  const [header = "", ...rest] = textOf(message)?.split("\u0001") ?? [];
  const [, authorizationId = ""] = HEADER.exec(header) ?? [];
  const token = rest.flatMap((pair) => BEARER.exec(pair)?.[1] ?? [])[0];
  const isWhole = HEADER.test(header) && rest.at(-1) === "" && rest.at(-2) === "";
  return isWhole && token !== undefined ? { authorizationId, token } : undefined;
}

export class OauthBearerExchange implements SaslExchange {
  /** As they are when a message comes. */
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
    if (found === undefined) return this.#refuse("its message is none of OAUTHBEARER");
    const token = readToken(found.token, this.#keys(), this.#rules, this.#nowMs());
    if (typeof token === "string") {
      this.#refusal = `the token is not believed: ${token}`;
      return { is: "challenge", bytes: bytesOf('{"status":"invalid_token"}') };
    }
    const { user, endsAtMs } = token;
    const other = found.authorizationId;
    if (other !== "" && other !== user) {
      return this.#refuse(`${user}: the client asks to be ${other}`);
    }
    return { is: "accepted", bytes: new Uint8Array(0), user, endsAtMs };
  }

  #refuse(why: string): SaslStep {
    const tells =
      "Authentication failed during authentication due to invalid credentials with SASL mechanism OAUTHBEARER";
    return { is: "refused", tells, why };
  }
}
