// The delegation tokens of an image (KIP-48). What a client shows is not here: it is made of the id and a secret that each
// node has in its settings.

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

/** From then on nobody can log in with it. */
export function endOf({ maxTimestamp, expirationTimestamp }: Token): number {
  return Math.min(maxTimestamp, expirationTimestamp);
}
