// Gets OAUTHBEARER tokens from a file or an OAuth endpoint, or creates unsigned ones. A token from
// an endpoint is shared by all connections for most of its lifetime.

import { promises as files } from "node:fs";
import { monotonicMs, pause, wallMs } from "../base/timers.ts";
import type { TokenSource } from "../base/token-source.ts";
import { reasonOf, textOf } from "./http-response.ts";

type Token = { readonly value: string };
type Endpoint = Extract<TokenSource, { kind: "endpoint" }>;
/** `lifetimeMs` starts when the token is received. */
type IssuedToken = Token & { readonly lifetimeMs: number };

const TIMEOUT_MS = 10_000;
const TRIES = 3;
const FIRST_PAUSE_MS = 100;
/** Fraction of a token's lifetime for which it's reused. The rest leaves time to log in. */
const REUSE_FRACTION = 0.8;
/** Assumed if the response has no `expires_in`. */
const LIFETIME_S = 60;

/** Returns a function to call at each login. */
export function tokensFrom(source: TokenSource): () => Promise<Token> {
  switch (source.kind) {
    case "file":
      return async () => ({ value: await readToken(source.url) });
    case "unsigned":
      return async () => ({ value: unsigned(source.claims, source.lifetimeS) });
    case "endpoint":
      return cached(() => requestWithRetries(source));
  }
}

async function readToken(url: string): Promise<string> {
  const text = (await files.readFile(new URL(url), "utf8")).trim();
  if (text === "") throw new Error(`${url} is empty`);
  return text;
}

function unsigned(claims: Readonly<Record<string, unknown>>, lifetimeS: number): string {
  const nowS = wallMs() / 1000;
  const encoded = (value: object): string =>
    Buffer.from(JSON.stringify(value)).toString("base64url");
  return `${encoded({ alg: "none" })}.${encoded({ iat: nowS, exp: nowS + lifetimeS, ...claims })}.`;
}

/** Caches the token. Concurrent callers share one request. */
function cached(request: () => Promise<IssuedToken>): () => Promise<Token> {
  let current: Promise<Token> | undefined;
  let untilMs = Infinity;
  return () => {
    if (current !== undefined && monotonicMs() < untilMs) return current;
    untilMs = Infinity;
    const pending = request().then(
      (token) => {
        untilMs = monotonicMs() + token.lifetimeMs * REUSE_FRACTION;
        return token;
      },
      (error: unknown) => {
        if (current === pending) current = undefined;
        throw error;
      },
    );
    current = pending;
    return pending;
  };
}

class PermanentError extends Error {}

async function requestWithRetries(endpoint: Endpoint): Promise<IssuedToken> {
  for (let tries = 1; ; tries++) {
    try {
      return await request(endpoint);
    } catch (error) {
      if (error instanceof PermanentError || tries >= TRIES) {
        throw new Error(`${endpoint.url} returned no token: ${reasonOf(error)}`, { cause: error });
      }
      await pause(FIRST_PAUSE_MS * 2 ** tries);
    }
  }
}

async function request({ url, scope, ...client }: Endpoint): Promise<IssuedToken> {
  const encode = client.isUrlEncoded ? encodeURIComponent : (text: string): string => text;
  const pair = `${encode(client.clientId)}:${encode(client.clientSecret)}`;
  const response = await fetch(url, {
    method: "POST",
    redirect: "error",
    signal: AbortSignal.timeout(TIMEOUT_MS),
    headers: {
      accept: "application/json",
      authorization: `Basic ${Buffer.from(pair).toString("base64")}`,
    },
    body: new URLSearchParams({
      grant_type: "client_credentials",
      ...(scope !== undefined && { scope }),
    }),
  });
  const text = await textOf(response);
  if (text === null) throw new PermanentError("the response is too large");
  if (response.ok) return parseResponse(text);
  const reason = `HTTP status ${response.status} ${text.slice(0, 200)}`.trim();
  throw response.status < 500 ? new PermanentError(reason) : new Error(reason);
}

function parseResponse(text: string): IssuedToken {
  let response: { readonly access_token?: unknown; readonly expires_in?: unknown } | null;
  try {
    response = JSON.parse(text) as typeof response;
  } catch {
    throw new PermanentError("the response isn't JSON");
  }
  const value = response?.access_token;
  if (typeof value !== "string" || value === "")
    throw new PermanentError("the response has no access_token");
  const lifetimeS = Number(response?.expires_in ?? LIFETIME_S);
  return { value, lifetimeMs: (lifetimeS > 0 ? lifetimeS : LIFETIME_S) * 1000 };
}
