// SCRAM key derivation (RFC 5802, RFC 7677). A stored credential doesn't contain the password. It
// can't be used to log in, and reveals the password only by brute force.

import { bytesOf } from "./exchange.ts";

/** Loads node:crypto at the first login, to keep startup fast. */
export const lateCrypto = () => process.getBuiltinModule("node:crypto");

export type ScramHash = "sha256" | "sha512";

export type ScramCredential = {
  readonly salt: Uint8Array;
  readonly iterations: number;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
};

/** Kafka's limits (`ScramMechanism`). */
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

/** Takes milliseconds. Don't call it on a thread that serves clients. */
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
