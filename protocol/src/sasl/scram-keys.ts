// What SCRAM computes (RFC 5802, RFC 7677). A credential has no password: who steals it can neither log in with it nor
// find out the password but by trying.

import { bytesOf } from "./exchange.ts";

/** Loaded with the first login: most clients have none, and no start waits for it. */
export const lateCrypto = () => process.getBuiltinModule("node:crypto");

export type ScramHash = "sha256" | "sha512";

export type ScramCredential = {
  readonly salt: Uint8Array;
  readonly iterations: number;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
};

/** Kafka's own bounds (`ScramMechanism`). */
export const ITERATIONS_MIN = 4096;
export const ITERATIONS_MAX = 16_384;

export function hmac(hash: ScramHash, key: Uint8Array, text: string): Uint8Array {
  return lateCrypto().createHmac(hash, key).update(bytesOf(text)).digest();
}

export function digest(hash: ScramHash, bytes: Uint8Array): Uint8Array {
  return lateCrypto().createHash(hash).update(bytes).digest();
}

export function digestBytes(hash: ScramHash): number {
  return hash === "sha256" ? 32 : 64;
}

/** Thousands of rounds: not for a thread that serves clients. */
export function saltedPassword(
  hash: ScramHash,
  password: string,
  salt: Uint8Array,
  iterations: number,
): Uint8Array {
  return lateCrypto().pbkdf2Sync(bytesOf(password), salt, iterations, digestBytes(hash), hash);
}

export function clientKeyOf(hash: ScramHash, salted: Uint8Array): Uint8Array {
  return hmac(hash, salted, "Client Key");
}

export function serverKeyOf(hash: ScramHash, salted: Uint8Array): Uint8Array {
  return hmac(hash, salted, "Server Key");
}

export function credentialOf(
  hash: ScramHash,
  salted: Uint8Array,
  salt: Uint8Array,
  iterations: number,
): ScramCredential {
  const storedKey = digest(hash, clientKeyOf(hash, salted));
  return { salt, iterations, storedKey, serverKey: serverKeyOf(hash, salted) };
}

export function xor(one: Uint8Array, other: Uint8Array): Uint8Array {
  return one.map((byte, at) => byte ^ other[at]!);
}
