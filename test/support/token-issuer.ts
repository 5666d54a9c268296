// A fake identity provider that signs tokens and publishes its keys.

import type { KeyObject } from "node:crypto";
import { generateKeyPairSync, sign } from "node:crypto";

type Json = Readonly<Record<string, unknown>>;

const encoded = (value: Json): string => Buffer.from(JSON.stringify(value)).toString("base64url");

export class TokenIssuer {
  readonly privateKey: KeyObject;
  readonly publicKey: KeyObject;
  readonly #id: string;

  constructor(id = "first") {
    ({ privateKey: this.privateKey, publicKey: this.publicKey } = generateKeyPairSync("ec", {
      namedCurve: "P-256",
    }));
    this.#id = id;
  }

  get jwks(): string {
    const jwk = this.publicKey.export({ format: "jwk" });
    return JSON.stringify({ keys: [{ ...jwk, kid: this.#id, use: "sig", alg: "ES256" }] });
  }

  /** Signs a token that is valid for an hour, unless the claims override that. */
  token(claims: Json = {}, header: Json = {}): string {
    const nowS = Math.floor(Date.now() / 1000);
    const all = {
      sub: "alice",
      iss: "issuer",
      aud: "kafka",
      iat: nowS,
      exp: nowS + 3600,
      ...claims,
    };
    const signed = `${encoded({ alg: "ES256", kid: this.#id, ...header })}.${encoded(all)}`;
    const key = { key: this.privateKey, dsaEncoding: "ieee-p1363" as const };
    return `${signed}.${sign("sha256", Buffer.from(signed), key).toString("base64url")}`;
  }
}
