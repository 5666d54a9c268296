// Caches the HMACs and SCRAM credentials of delegation tokens. Deriving a credential takes
// thousands of hash iterations, so it runs on a job thread, once per token and mechanism.

import { base64Of } from "../../../../protocol/src/base/base64.ts";
import { bytesOf } from "../../../../protocol/src/sasl/exchange.ts";
import type { ScramCredential } from "../../../../protocol/src/sasl/scram-keys.ts";
import {
  credentialOf,
  digest,
  hmac,
  ITERATIONS_MIN,
} from "../../../../protocol/src/sasl/scram-keys.ts";
import type { ScramMechanism } from "../../../config/login-config.ts";
import type { MetadataImage } from "../../../metadata/image.ts";
import type { Token } from "../../../metadata/security-images.ts";
import { endOf } from "../../../metadata/security-images.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { runJob } from "../../../runtime/routine.ts";
import { tokenCodeOf } from "../../../security/delegation-token.ts";
import { principalIn } from "../../../security/principal.ts";
import type { TokenLogin } from "../../../security/sasl/scram-server.ts";

/** Maximum entries per cache. A full cache is cleared. */
const KEPT_MAX = 100_000;
const SALT_BYTES = 16;

const keyOf = (code: Uint8Array): string => base64Of(digest("sha256", code));

type TokenSource = {
  readonly image: MetadataImage;
  readonly environment: { wallMs(): number };
};

export class DelegationTokenCache {
  readonly #source: TokenSource;
  readonly #secretKey: string | null;
  readonly #codes = new Map<string, Uint8Array<ArrayBuffer>>();
  /** Keyed by a hash of the HMAC, so lookup timing doesn't leak the HMAC. */
  readonly #ids = new Map<string, string>();
  /** Keyed by mechanism and token id. */
  readonly #credentials = new Map<string, ScramCredential>();

  constructor(source: TokenSource, secretKey: string | null) {
    this.#source = source;
    this.#secretKey = secretKey;
  }

  /** Whether delegation tokens are enabled, which requires a secret key. */
  get isOpen(): boolean {
    return this.#secretKey !== null;
  }

  codeOf(tokenId: string): Uint8Array<ArrayBuffer> {
    const known = this.#codes.get(tokenId);
    if (known !== undefined) return known;
    const code = tokenCodeOf(this.#secretKey ?? "", tokenId);
    if (this.#codes.size >= KEPT_MAX) {
      this.#codes.clear();
      this.#ids.clear();
    }
    this.#codes.set(tokenId, code);
    this.#ids.set(keyOf(code), tokenId);
    return code;
  }

  find(code: Uint8Array): Token | undefined {
    if (!this.isOpen) return undefined;
    const { tokens } = this.#source.image;
    const key = keyOf(code);
    if (!this.#ids.has(key)) for (const { tokenId } of tokens.values()) this.codeOf(tokenId);
    return tokens.get(this.#ids.get(key) ?? "");
  }

  #valid(tokenId: string): Token | undefined {
    const token = this.isOpen ? this.#source.image.tokens.get(tokenId) : undefined;
    const isExpired = token === undefined || endOf(token) < this.#source.environment.wallMs();
    return isExpired ? undefined : token;
  }

  /** Derives the token's SCRAM credential, if the token is valid. Call before `loginBy`. */
  *makeKeys(tokenId: string, mechanism: ScramMechanism): Routine<void> {
    const key = `${mechanism} ${tokenId}`;
    if (this.#credentials.has(key) || this.#valid(tokenId) === undefined) return;
    const code = this.codeOf(tokenId);
    const hash = mechanism === "SCRAM-SHA-256" ? "sha256" : "sha512";
    const salt = hmac("sha256", code, mechanism).subarray(0, SALT_BYTES);
    const options = { hash, salt: base64Of(salt), iterations: ITERATIONS_MIN };
    const input = bytesOf(base64Of(code));
    const salted = yield* runJob({ name: "saltPassword", input, options });
    if (!salted.ok) return;
    if (this.#credentials.size >= KEPT_MAX) this.#credentials.clear();
    this.#credentials.set(key, credentialOf(hash, salted.value, salt, ITERATIONS_MIN));
  }

  /** Returns undefined if the token is unknown or expired, or has no credential yet. */
  loginBy(tokenId: string, mechanism: ScramMechanism): TokenLogin | undefined {
    const token = this.#valid(tokenId);
    const credential = this.#credentials.get(`${mechanism} ${tokenId}`);
    if (token === undefined || credential === undefined) return undefined;
    return { owner: principalIn(token.owner).name, endsAtMs: endOf(token), credential };
  }
}
