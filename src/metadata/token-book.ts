// Delegation tokens (KIP-48). The HMAC that clients present isn't stored. Each node derives it from
// the token id and the secret key in its settings.

import type { DelegationTokenRecord } from "../../protocol/src/kafka/records/metadata/10-delegation-token-record.ts";

export type Token = DelegationTokenRecord;

export class TokenBook {
  readonly #byId = new Map<string, Token>();

  get(tokenId: string): Token | undefined {
    return this.#byId.get(tokenId);
  }

  values(): Iterable<Token> {
    return this.#byId.values();
  }

  set(token: Token): void {
    this.#byId.set(token.tokenId, token);
  }

  remove(tokenId: string): void {
    this.#byId.delete(tokenId);
  }
}

/** The time after which the token can no longer be used to log in. */
export function endOf({ maxTimestamp, expirationTimestamp }: Token): number {
  return Math.min(maxTimestamp, expirationTimestamp);
}
