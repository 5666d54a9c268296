// Tokens that somebody else has signed (JWT, RFC 7519) beside the keys that they publish (JWKS, RFC 7517). Only signatures
// with a public key count: with any other kind whoever knows the published keys could sign.

import type { KeyObject } from "node:crypto";
import { constants, createPublicKey, verify } from "node:crypto";
import { bytesFromBase64 } from "../../protocol/src/base/base64.ts";
import { bytesOf, textOf } from "../../protocol/src/sasl/exchange.ts";

export type TokenRules = {
  /** Empty: any. */
  readonly audiences: readonly string[];
  /** Null: any. */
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
/** Algorithm -> the kind of key, the hash, and how RSA pads. */
const algorithms: Readonly<
  Record<string, readonly [type: string, hash: string, padding?: number]>
> = Object.fromEntries(
  [256, 384, 512].flatMap((bits) => [
    [`RS${bits}`, ["RSA", `sha${bits}`, constants.RSA_PKCS1_PADDING]],
    [`PS${bits}`, ["RSA", `sha${bits}`, constants.RSA_PKCS1_PSS_PADDING]],
    [`ES${bits}`, ["EC", `sha${bits}`]],
  ]),
);

/** The keys of a JWKS that can sign tokens, or what is wrong with it. */
export function readTokenKeys(text: string): readonly TokenKey[] | string {
  const keys = objectIn(text)?.["keys"];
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

/** Who the token is for, or why it isn't trusted. Of a token with a right signature the reason names the user. */
export function readToken(
  token: string,
  keys: readonly TokenKey[],
  rules: TokenRules,
  nowMs: number,
): Token | string {
  const [, head = "", body = "", signature = ""] = PARTS.exec(token) ?? [];
  const signing = signingOf(head, keys);
  if (typeof signing === "string") return signing;
  const { hash, padding, candidates } = signing;
  if (candidates.length === 0) return "its key is not among those that are published";
  const signed = bytesOf(`${head}.${body}`);
  const isSigned = candidates.some(({ key }) => {
    const how = padding === undefined ? { dsaEncoding: "ieee-p1363" as const } : { padding };
    return verify(hash, signed, { key, ...how }, bytesFromBase64(signature));
  });
  if (!isSigned) return "its signature is wrong";
  const claims = objectIn(textOf(bytesFromBase64(body)) ?? "");
  if (claims === undefined) return "it has no claims";
  const judged = judge(claims, rules, nowMs);
  const user = claims[rules.userClaim];
  return typeof judged === "string" && typeof user === "string" ? `${judged} (${user})` : judged;
}

type Signing = {
  readonly hash: string;
  readonly padding: number | undefined;
  /** That may have signed it. */
  readonly candidates: readonly TokenKey[];
};

/** How a token with this head says that it is signed, or why that is not believed. */
function signingOf(head: string, keys: readonly TokenKey[]): Signing | string {
  const header = objectIn(textOf(bytesFromBase64(head)) ?? "");
  if (header === undefined) return "it is no signed token";
  const { alg, kid, crit } = header;
  const algorithm =
    typeof alg === "string" && Object.hasOwn(algorithms, alg) ? algorithms[alg] : undefined;
  if (algorithm === undefined) return "its algorithm is not accepted";
  if (crit !== undefined) return "it demands what is not known here";
  const [type, hash, padding] = algorithm;
  const candidates = keys.filter(
    (each) => each.type === type && (kid === undefined || each.id === null || each.id === kid),
  );
  return { hash, padding, candidates };
}

/** Its key may be published, and not known here yet. */
export function lacksKey(token: string, keys: readonly TokenKey[]): boolean {
  const signing = signingOf(PARTS.exec(token)?.[1] ?? "", keys);
  return typeof signing !== "string" && signing.candidates.length === 0;
}

function judge(claims: Claims, rules: TokenRules, nowMs: number): Token | string {
  const { exp, nbf, iat, iss, aud } = claims;
  const { clockSkewMs, audiences, issuer, scopeClaim, userClaim } = rules;
  if (typeof exp !== "number" || typeof iat !== "number") return "it has no end, or no beginning";
  const endsAtMs = exp * 1000;
  if (nowMs >= endsAtMs + clockSkewMs) return "it has ended";
  if (typeof nbf === "number" && nowMs < nbf * 1000 - clockSkewMs) return "it is not valid yet";
  if (issuer !== null && iss !== issuer) return "it is another issuer's";
  const meant = Array.isArray(aud) ? (aud as unknown[]) : [aud];
  if (audiences.length > 0 && !audiences.some((each) => meant.includes(each))) {
    return "it is meant for another audience";
  }
  const scopes = claims[scopeClaim] ?? [];
  const all = Array.isArray(scopes) ? (scopes as unknown[]) : [scopes];
  if (all.some((scope) => typeof scope !== "string" || scope.trim() === "")) {
    return `its claim ${scopeClaim} is not right`;
  }
  const user = claims[userClaim];
  if (typeof user !== "string" || user.trim() === "") return `it has no claim ${userClaim}`;
  return { user, endsAtMs };
}

function objectIn(json: string): Claims | undefined {
  try {
    const value: unknown = JSON.parse(json);
    return typeof value === "object" && value !== null ? (value as Claims) : undefined;
  } catch {
    return undefined;
  }
}
