// Reads the credentials that a request carries itself: in its header, or in its TLS handshake.

import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { TLSSocket } from "node:tls";
import type { Cluster, Credentials } from "../cluster.ts";
import { ApiError } from "../errors.ts";

const digestKey = randomBytes(32);

export function unauthorized(message: string): ApiError {
  return new ApiError(401, message, 40101);
}

/** Returns 256 random bits in a form that fits into addresses and cookies. */
export function randomToken(): string {
  return randomBytes(32).toString("base64url");
}

/** Returns a key for a secret. The time that a look-up by this key takes reveals nothing. */
export function digestOf(text: string): string {
  return createHmac("sha256", digestKey).update(text).digest("base64");
}

export function isSameToken(one: string, other: string): boolean {
  return timingSafeEqual(Buffer.from(digestOf(one)), Buffer.from(digestOf(other)));
}

/**
 * Returns the first credentials of a kind that the cluster accepts. Others are ignored, because a
 * proxy may pass on its own `Authorization` header.
 */
export function credentialsOf(request: IncomingMessage, cluster: Cluster): Credentials {
  const { name, logins, notice } = cluster;
  const [, scheme = "", value = ""] =
    /^(\w+) +(.*)$/.exec(request.headers.authorization ?? "") ?? [];
  if (/^basic$/i.test(scheme) && logins.includes("password")) return passwordIn(value);
  if (/^bearer$/i.test(scheme) && logins.includes("token")) return { kind: "token", token: value };
  // On a node, the socket is relayed from another thread and only looks like a TLSSocket.
  const socket = request.socket as TLSSocket;
  if (logins.includes("certificate") && socket.authorized) {
    const certificate = socket.getPeerX509Certificate()?.raw;
    if (certificate !== undefined) return { kind: "certificate", certificate };
  }
  if (logins.includes("none")) return { kind: "none" };
  const kinds = logins.length === 0 ? "" : ` with a ${logins.join(" or ")}`;
  throw unauthorized(`cluster "${name}" requires a login${kinds}${notice ? `. ${notice}` : ""}`);
}

function passwordIn(encoded: string): Credentials {
  const [, username, password] =
    /^([^:]+):(.+)$/s.exec(Buffer.from(encoded, "base64").toString()) ?? [];
  if (username === undefined || password === undefined) {
    throw unauthorized("the Authorization header must have user:password in base64");
  }
  return { kind: "password", username, password };
}

/**
 * Reads a JWT without verifying it, which is the cluster's job. Other tokens have no claims. Rejects
 * characters that could add fields to the SASL message, including a second token.
 */
export function claimsOf(token: string): Readonly<Record<string, unknown>> {
  if (!/^[\w.~+/=-]+$/.test(token)) throw unauthorized("the token is malformed");
  try {
    const body = Buffer.from(token.split(".")[1] ?? "", "base64url").toString();
    return { ...(JSON.parse(body) as object) };
  } catch {
    return {};
  }
}

/** Returns a `WWW-Authenticate` header. For `Basic`, a browser would open a dialog of its own. */
export function challengeFor({ headers }: IncomingMessage): string {
  const isBrowser = /^Mozilla\/.*Gecko/.test(headers["user-agent"] ?? "");
  return isBrowser ? 'Bearer realm="gofka"' : 'Basic realm="gofka", charset="UTF-8"';
}
