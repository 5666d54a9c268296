// Tokens to log in with: from a file, from the endpoint of an OAuth server, or made here for brokers that check no
// signature. One that an endpoint has given serves all connections for most of its life.

import { promises as files } from "node:fs";
import { monotonicMs, pause, wallMs } from "../base/timers.ts";
import type { TokenSource } from "../base/token-source.ts";
import { reasonOf, textOf } from "./fetch-answer.ts";

type Token = { readonly value: string };
type Endpoint = Extract<TokenSource, { kind: "endpoint" }>;
/** `lifetimeMs`: from now on. */
type Given = Token & { readonly lifetimeMs: number };

const ANSWER_WITHIN_MS = 10_000;
const TRIES = 3;
const FIRST_PAUSE_MS = 100;
/** Of its life: whoever logs in with it has the rest for that. */
const USED_FOR = 0.8;
/** Of a token that does not tell its own. */
const LIFETIME_S = 60;

/** Gives what is to be asked at each login. */
export function tokensFrom(source: TokenSource): () => Promise<Token> {
  switch (source.kind) {
    case "file":
      return async () => ({ value: await readToken(source.url) });
    case "unsigned":
      return async () => ({ value: unsigned(source.claims, source.lifetimeS) });
    case "endpoint":
      return kept(() => askPatiently(source));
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

/** Those who come while it is being asked for share the answer. */
function kept(ask: () => Promise<Given>): () => Promise<Token> {
  let current: Promise<Token> | undefined;
  let untilMs = Infinity;
  return () => {
    if (current !== undefined && monotonicMs() < untilMs) return current;
    untilMs = Infinity;
    const asked = ask().then(
      (given) => {
        untilMs = monotonicMs() + given.lifetimeMs * USED_FOR;
        return given;
      },
      (error: unknown) => {
        if (current === asked) current = undefined;
        throw error;
      },
    );
    current = asked;
    return asked;
  };
}

class Refused extends Error {}

async function askPatiently(endpoint: Endpoint): Promise<Given> {
  for (let tries = 1; ; tries++) {
    try {
      return await ask(endpoint);
    } catch (error) {
      if (error instanceof Refused || tries >= TRIES) {
        throw new Error(`${endpoint.url} gives none: ${reasonOf(error)}`, { cause: error });
      }
      await pause(FIRST_PAUSE_MS * 2 ** tries);
    }
  }
}

async function ask({ url, scope, ...client }: Endpoint): Promise<Given> {
  const encode = client.isUrlEncoded ? encodeURIComponent : (text: string): string => text;
  const pair = `${encode(client.clientId)}:${encode(client.clientSecret)}`;
  const answer = await fetch(url, {
    method: "POST",
    redirect: "error",
    signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
    headers: {
      accept: "application/json",
      authorization: `Basic ${Buffer.from(pair).toString("base64")}`,
    },
    body: new URLSearchParams({
      grant_type: "client_credentials",
      ...(scope !== undefined && { scope }),
    }),
  });
  const text = await textOf(answer);
  if (text === null) throw new Refused("the answer is too long");
  if (answer.ok) return givenIn(text);
  const why = `the answer is ${answer.status} ${text.slice(0, 200)}`.trim();
  throw answer.status < 500 ? new Refused(why) : new Error(why);
}

function givenIn(text: string): Given {
  let answer: { readonly access_token?: unknown; readonly expires_in?: unknown } | null;
  try {
    answer = JSON.parse(text) as typeof answer;
  } catch {
    throw new Refused("the answer is no JSON");
  }
  const value = answer?.access_token;
  if (typeof value !== "string" || value === "")
    throw new Refused("the answer has no access_token");
  const lifetimeS = Number(answer?.expires_in ?? LIFETIME_S);
  return { value, lifetimeMs: (lifetimeS > 0 ? lifetimeS : LIFETIME_S) * 1000 };
}
