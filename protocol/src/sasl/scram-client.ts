// The client side of SCRAM. The caller derives the key from the password, because that takes
// milliseconds and shouldn't block the thread.

import { base64Of, bytesFromBase64 } from "../base/base64.ts";
import { bytesOf, textOf } from "./exchange.ts";
import type { ScramHash } from "./scram-keys.ts";
import {
  clientKeyOf,
  digest,
  hmac,
  ITERATIONS_MIN,
  lateCrypto,
  serverKeyOf,
  xor,
} from "./scram-keys.ts";

/** Maximum iteration count to accept from a server. */
const ROUNDS_MAX = 1_000_000;
const SERVER_FIRST = /^r=([!-+\--~]+),s=([A-Za-z0-9+/=]+),i=(\d{1,9})(?:,.*)?$/;
const HEADER = "n,,";

export type Rounds = { readonly salt: Uint8Array; readonly iterations: number };

export class ScramClient {
  readonly #hash: ScramHash;
  readonly #bare: string;
  readonly #nonce: string;
  #serverFirst = "";
  #serverNonce = "";
  #signature: Uint8Array | undefined;

  /** `nonce` must be random. If `isToken` is set, `user` is the id of a delegation token. */
  constructor(hash: ScramHash, user: string, nonce: Uint8Array, isToken = false) {
    this.#hash = hash;
    this.#nonce = base64Of(nonce);
    const name = user.replaceAll("=", "=3D").replaceAll(",", "=2C");
    this.#bare = `n=${name},r=${this.#nonce}${isToken ? ",tokenauth=true" : ""}`;
  }

  first(): Uint8Array<ArrayBuffer> {
    return bytesOf(HEADER + this.#bare);
  }

  /** Returns the salt and iteration count from the server's first message, or an error message. */
  rounds(message: Uint8Array): Rounds | string {
    const text = textOf(message) ?? "";
    const [, nonce = "", salt = "", count = ""] = SERVER_FIRST.exec(text) ?? [];
    if (!nonce.startsWith(this.#nonce) || nonce === this.#nonce) {
      return "the server's first message isn't valid SCRAM";
    }
    const iterations = Number(count);
    if (iterations < ITERATIONS_MIN) return `the server asks for ${count} rounds, which is too few`;
    if (iterations > ROUNDS_MAX) return `the server asks for ${count} rounds, which is too many`;
    this.#serverFirst = text;
    this.#serverNonce = nonce;
    return { salt: bytesFromBase64(salt), iterations };
  }

  /** `salted` is the key derived from the password. */
  final(salted: Uint8Array): Uint8Array<ArrayBuffer> {
    const bare = `c=${base64Of(bytesOf(HEADER))},r=${this.#serverNonce}`;
    const signed = `${this.#bare},${this.#serverFirst},${bare}`;
    const clientKey = clientKeyOf(this.#hash, salted);
    const proof = xor(clientKey, hmac(this.#hash, digest(this.#hash, clientKey), signed));
    this.#signature = hmac(this.#hash, serverKeyOf(this.#hash, salted), signed);
    return bytesOf(`${bare},p=${base64Of(proof)}`);
  }

  /** Returns true if the server proved that it knows the credential. */
  isProven(message: Uint8Array): boolean {
    const [, signature = ""] = /^v=([A-Za-z0-9+/=]+)/.exec(textOf(message) ?? "") ?? [];
    const given = bytesFromBase64(signature);
    const own = this.#signature;
    return (
      own !== undefined && given.length === own.length && lateCrypto().timingSafeEqual(given, own)
    );
  }
}
