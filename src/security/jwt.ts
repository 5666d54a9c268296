// Verifies JSON Web Tokens (RFC 7519) against a published key set (JWKS, RFC 7517). Only public-key
// algorithms are accepted: with HMAC, anyone could sign a token using a published key as the secret.

import type { KeyObject } from "node:crypto";
import { constants, createPublicKey, verify } from "node:crypto";
import { bytesFromBase64 } from "../../protocol/src/base/base64.ts";
import { bytesOf, textOf } from "../../protocol/src/sasl/exchange.ts";

export type TokenRules = {
  /** Empty accepts any audience. */
  readonly audiences: readonly string[];
  /** Null accepts any issuer. */
  readonly issuer: string | null;
  readonly clockSkewMs: number;
  readonly scopeClaim: string;
  readonly userClaim: string;
};

export type TokenKey = {
  readonly id: string | null;
  readonly type: string;
  readonly key: KeyObject;
};
export type Token = { readonly user: string; readonly endsAtMs: number };

type Claims = Readonly<Record<string, unknown>>;

const PARTS = /^([\w-]+)\.([\w-]+)\.([\w-]+)$/;
/** Key type, hash and RSA padding for each algorithm. */
const algorithms: Readonly<
  Record<string, readonly [type: string, hash: string, padding?: number]>
> = Object.fromEntries(
  [256, 384, 512].flatMap((bits) => [
    [`RS${bits}`, ["RSA", `sha${bits}`, constants.RSA_PKCS1_PADDING]],
    [`PS${bits}`, ["RSA", `sha${bits}`, constants.RSA_PKCS1_PSS_PADDING]],
    [`ES${bits}`, ["EC", `sha${bits}`]],
  ]),
);

/** Returns the signing keys of a JWKS, or an error message. */
export function readTokenKeys(text: string): readonly TokenKey[] | string {
  const keys = parseObject(text)?.["keys"];
  if (!Array.isArray(keys)) return "it has no keys";
  const usable = keys.flatMap((each: unknown): TokenKey[] => {
    const jwk = (typeof each === "object" && each !== null ? each : {}) as Claims;
    const { kid, kty, use } = jwk;
    if ((kty !== "RSA" && kty !== "EC") || (use !== undefined && use !== "sig")) return [];
    try {
      const key = createPublicKey({ key: jwk as { kty: string }, format: "jwk" });
      return [{ id: typeof kid === "string" ? kid : null, type: kty, key }];
    } catch {
      return [];
    }
  });
  return usable.length === 0 ? "none of its keys can be used" : usable;
}

/**
 * Returns the token's user and expiry, or the reason for rejecting it. The reason names the user
 * only if the signature is valid.
 */
export function readToken(
  token: string,
  keys: readonly TokenKey[],
  rules: TokenRules,
  nowMs: number,
): Token | string {
  const [, encodedHeader = "", body = "", signature = ""] = PARTS.exec(token) ?? [];
  const signing = signingOf(encodedHeader, keys);
  if (typeof signing === "string") return signing;
  const { hash, padding, candidates } = signing;
  if (candidates.length === 0) return "its key is not among the published keys";
  const signed = bytesOf(`${encodedHeader}.${body}`);
  const isSigned = candidates.some(({ key }) => {
    const options = padding === undefined ? { dsaEncoding: "ieee-p1363" as const } : { padding };
    return verify(hash, signed, { key, ...options }, bytesFromBase64(signature));
  });
  if (!isSigned) return "its signature is wrong";
  const claims = parseObject(textOf(bytesFromBase64(body)) ?? "");
  if (claims === undefined) return "it has no claims";
  const checked = checkClaims(claims, rules, nowMs);
  const user = claims[rules.userClaim];
  return typeof checked === "string" && typeof user === "string" ? `${checked} (${user})` : checked;
}

type Signing = {
  readonly hash: string;
  readonly padding: number | undefined;
  /** Keys that could have signed the token. */
  readonly candidates: readonly TokenKey[];
};

/** Returns the signature parameters in a token's header, or the reason for rejecting them. */
function signingOf(encodedHeader: string, keys: readonly TokenKey[]): Signing | string {
  const header = parseObject(textOf(bytesFromBase64(encodedHeader)) ?? "");
  if (header === undefined) return "it isn't a signed JWT";
  const { alg, kid, crit } = header;
  const algorithm =
    typeof alg === "string" && Object.hasOwn(algorithms, alg) ? algorithms[alg] : undefined;
  if (algorithm === undefined) return "its algorithm is not accepted";
  if (crit !== undefined) return "it requires an unsupported extension";
  const [type, hash, padding] = algorithm;
  const candidates = keys.filter(
    (each) => each.type === type && (kid === undefined || each.id === null || each.id === kid),
  );
  return { hash, padding, candidates };
}

/** Returns true if no known key matches the token, so the key set may be out of date. */
export function lacksKey(token: string, keys: readonly TokenKey[]): boolean {
  const signing = signingOf(PARTS.exec(token)?.[1] ?? "", keys);
  return typeof signing !== "string" && signing.candidates.length === 0;
}

function checkClaims(claims: Claims, rules: TokenRules, nowMs: number): Token | string {
  const { exp, nbf, iat, iss, aud } = claims;
  const { clockSkewMs, audiences, issuer, scopeClaim, userClaim } = rules;
  if (typeof exp !== "number" || typeof iat !== "number") return "it has no exp or iat claim";
  const endsAtMs = exp * 1000;
  if (nowMs >= endsAtMs + clockSkewMs) return "it has expired";
  if (typeof nbf === "number" && nowMs < nbf * 1000 - clockSkewMs) return "it is not valid yet";
  if (issuer !== null && iss !== issuer) return "it is from another issuer";
  const audience = Array.isArray(aud) ? (aud as unknown[]) : [aud];
  if (audiences.length > 0 && !audiences.some((each) => audience.includes(each))) {
    return "it is meant for another audience";
  }
  const scopes = claims[scopeClaim] ?? [];
  const all = Array.isArray(scopes) ? (scopes as unknown[]) : [scopes];
  if (all.some((scope) => typeof scope !== "string" || scope.trim() === "")) {
    return `its claim ${scopeClaim} is invalid`;
  }
  const user = claims[userClaim];
  if (typeof user !== "string" || user.trim() === "") return `it has no claim ${userClaim}`;
  return { user, endsAtMs };
}

function parseObject(json: string): Claims | undefined {
  try {
    const value: unknown = JSON.parse(json);
    return typeof value === "object" && value !== null ? (value as Claims) : undefined;
  } catch {
    return undefined;
  }
}
