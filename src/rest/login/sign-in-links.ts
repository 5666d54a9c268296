// The addresses that sign a browser in and redirect it to the console: the link that `gofka console`
// prints, and the two ends of an OpenID Connect sign-in. They aren't part of the API.

import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import type { Cluster, OpenIdChecks } from "../cluster.ts";
import { ApiError } from "../errors.ts";
import { originOf } from "../serving/origin.ts";
import type { Callers } from "./callers.ts";
import { Cookie } from "./cookie.ts";
import { isSameToken, randomToken } from "./credentials.ts";

const CALLBACK_PATH = "/login/openid/callback";
const ATTEMPT_MS = 600_000;
/** A cookie holds about 4,000 bytes. */
const PAGE_LENGTH_MAX = 3_000;

/** The sign-in screen has a text for each. Free text in an address could be forged. */
type Failure = "link" | "attempt" | "provider" | "cluster";

export function serveSignInLinks(app: FastifyInstance, callers: Callers, basePath: string): void {
  const links = new SignInLinks(callers, basePath);
  app.get("/login", (request, reply) => reply.redirect(links.useStartToken(request, reply)));
  app.get("/login/openid", async (request, reply) => {
    return await reply.redirect(await links.beginOpenId(request, reply));
  });
  app.get(CALLBACK_PATH, async (request, reply) => {
    return await reply.redirect(await links.finishOpenId(request, reply));
  });
}

function queryOf({ url }: FastifyRequest): URLSearchParams {
  return new URLSearchParams(url.replace(/^[^?]*/, ""));
}

/** Each method returns the address to redirect to. */
class SignInLinks {
  readonly #callers: Callers;
  readonly #basePath: string;
  /** Holds an OpenID Connect attempt, so the server keeps nothing for anonymous visitors. */
  readonly #attempt: Cookie;

  constructor(callers: Callers, basePath: string) {
    this.#callers = callers;
    this.#basePath = basePath;
    this.#attempt = new Cookie("gofka_openid", basePath);
  }

  /** Doesn't contact the clusters, so the link also works while they're down. */
  useStartToken(request: FastifyRequest, reply: FastifyReply): string {
    const token = queryOf(request).get("token") ?? "";
    const own = this.#callers.clusters.filter(
      ({ startToken }) => startToken !== undefined && isSameToken(startToken, token),
    );
    if (own.length === 0) return this.#page("", "link");
    this.#callers.sessions.signIn(reply, own, { kind: "token", token });
    return this.#page("");
  }

  async beginOpenId(request: FastifyRequest, reply: FastifyReply): Promise<string> {
    const query = queryOf(request);
    const cluster = this.#callers.find(query.get("cluster") ?? "");
    if (cluster?.openId === undefined) {
      throw new ApiError(404, "this cluster doesn't use OpenID Connect");
    }
    const wanted = query.get("page") ?? "";
    const page = encodeURIComponent(wanted).length > PAGE_LENGTH_MAX ? "" : wanted;
    const checks = { state: randomToken(), nonce: randomToken(), verifier: randomToken() };
    const attempt = new URLSearchParams({ ...checks, cluster: cluster.name, page });
    this.#attempt.write(reply, attempt.toString(), ATTEMPT_MS);
    return await cluster.openId
      .begin(this.#callbackOf(request).href, checks)
      .catch(() => this.#page(page, "provider"));
  }

  async finishOpenId(request: FastifyRequest, reply: FastifyReply): Promise<string> {
    const attempt = new URLSearchParams(this.#attempt.read(request.raw));
    const field = (name: string): string => attempt.get(name) ?? "";
    const checks = { state: field("state"), nonce: field("nonce"), verifier: field("verifier") };
    const cluster = this.#callers.find(field("cluster"));
    this.#attempt.clear(reply);
    const isStarted = isSameToken(checks.state, queryOf(request).get("state") ?? "");
    const failure = cluster && isStarted ? await this.#redeem(reply, cluster, checks) : "attempt";
    return this.#page(field("page"), failure);
  }

  async #redeem(
    reply: FastifyReply,
    cluster: Cluster,
    checks: OpenIdChecks,
  ): Promise<Failure | undefined> {
    const url = this.#callbackOf(reply.request);
    url.search = queryOf(reply.request).toString();
    const credentials = await cluster.openId?.finish(url, checks).catch(() => undefined);
    if (credentials === undefined) return "provider";
    return await this.#callers.signIn(reply, cluster, credentials).then(
      () => undefined,
      () => "cluster",
    );
  }

  #callbackOf({ raw }: FastifyRequest): URL {
    return new URL(this.#basePath + CALLBACK_PATH, originOf(raw));
  }

  /** `page` is relative to the console. The result never leads out of the console. */
  #page(page: string, failure?: Failure): string {
    const home = new URL(`http://console${this.#basePath}/console/`);
    const wanted = URL.parse(home.href + page);
    const url = wanted?.href.startsWith(home.href) === true ? wanted : home;
    if (failure !== undefined) url.hash = `sign-in-failed=${failure}`;
    return url.pathname + url.search + url.hash;
  }
}
