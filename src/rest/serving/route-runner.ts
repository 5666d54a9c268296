// Runs a route for one request: reads its input, calls its handler, and sends the result.

import type { FastifyReply, FastifyRequest } from "fastify";
import { ApiError } from "../errors.ts";
import type { Limits } from "../limits.ts";
import type { Callers } from "../login/callers.ts";
import type { ApiRequest, Route } from "../route.ts";
import { statusOf, StreamedResponse } from "../route.ts";
import { parameterParser, validate } from "../validation.ts";
import { sendJson } from "./compression.ts";
import { contentTypeOf, JsonBodies, unsupportedType } from "./json-bodies.ts";
import { originOf } from "./origin.ts";
import { sendStream } from "./streams.ts";

type RunnerOptions = {
  readonly callers: Callers;
  readonly limits: Limits;
  readonly basePath: string;
  readonly checksResponses: boolean;
  readonly explain: (error: unknown) => ApiError;
};

/** Shared, because creating an error for every request is slow. */
const disconnected = new ApiError(400, "the client closed the connection");

export class RouteRunner {
  readonly #options: RunnerOptions;
  readonly #bodies: JsonBodies;
  readonly #running = { requests: 0, streams: 0 };

  constructor(options: RunnerOptions) {
    this.#options = options;
    this.#bodies = new JsonBodies(options.limits);
  }

  handlerOf(route: Route): (request: FastifyRequest, reply: FastifyReply) => Promise<unknown> {
    const { callers, basePath } = this.#options;
    const parseParams = parameterParser("path", route.params ?? {});
    const parseQuery = parameterParser("query", route.query ?? {});
    const isStream = route.streamedResponse !== undefined || route.streamedBody !== undefined;
    return async ({ raw, params, query }, reply) => {
      const ended = new AbortController();
      const { signal } = ended;
      reply.raw.once("close", () => ended.abort(disconnected));
      const run = async () =>
        await this.#respond(route, {
          ...{ raw, reply, signal, callers },
          params: parseParams(withUnsendable(params as object, raw)),
          query: parseQuery(query),
          body: await this.#bodyOf(route, raw),
          baseUrl: originOf(raw).origin + basePath,
        });
      await this.#counted(isStream ? ["requests", "streams"] : ["requests"], () =>
        callers.during(raw, (reason) => ended.abort(reason), run),
      ).catch((error: unknown) => {
        // A handler may fail in any way once its signal has aborted.
        throw signal.aborted ? signal.reason : error;
      });
      return await reply;
    };
  }

  async #counted(kinds: readonly ("requests" | "streams")[], work: () => Promise<void>) {
    const { limits } = this.#options;
    const full = kinds.find((kind) => this.#running[kind] >= limits[kind]);
    if (full !== undefined) {
      throw new ApiError(503, `${limits[full]} ${full} are already in progress; try again later`);
    }
    for (const kind of kinds) this.#running[kind] += 1;
    try {
      await work();
    } finally {
      for (const kind of kinds) this.#running[kind] -= 1;
    }
  }

  async #bodyOf({ body, streamedBody }: Route, raw: ApiRequest["raw"]): Promise<unknown> {
    if (streamedBody === undefined) {
      return body && validate("body", body, await this.#bodies.read(raw));
    }
    if (!streamedBody.includes(contentTypeOf(raw))) throw unsupportedType(streamedBody);
    return undefined;
  }

  async #respond(route: Route, request: ApiRequest): Promise<void> {
    const { limits, explain, checksResponses } = this.#options;
    const { reply, signal } = request;
    void reply.status(statusOf(route));
    const result = await route.handle(request);
    if (result instanceof StreamedResponse) {
      return await sendStream(reply, result, { signal, heartbeatMs: limits.heartbeatMs, explain });
    }
    if (checksResponses) checkResponse(route, result);
    await sendJson(reply, result);
  }
}

/**
 * A group or user can be named `.`, `..` or nothing, which browsers drop from a path. The console
 * then puts `-` in the path, and the name in a header.
 */
function withUnsendable(params: object, { headers }: ApiRequest["raw"]): object {
  const header = headers["gofka-path-parameters"];
  if (typeof header !== "string") return params;
  const names = [...new URLSearchParams(header)].filter(
    ([key, name]) => Reflect.get(params, key) === "-" && /^\.{0,2}$/.test(name),
  );
  return { ...params, ...Object.fromEntries(names) };
}

function checkResponse({ id, response }: Route, result: unknown): void {
  try {
    if (response !== undefined) validate("response", response, result);
  } catch (error) {
    throw new Error(`${id}: ${(error as Error).message}`, { cause: error });
  }
}
