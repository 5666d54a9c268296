// Sends requests to a node's own REST API, with any source address, login or certificate.

import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request as plainRequest } from "node:http";
import type { RequestOptions } from "node:https";
import { request as tlsRequest } from "node:https";
import type { GofkaOptions } from "../../src/library/index.ts";
import { Gofka } from "../../src/library/index.ts";

export const CLUSTER = "/v3/clusters/gofka";

export const authorizer = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
};

/** Settings for a listener named SASL_PLAINTEXT whose users' passwords are `NAME-secret`. */
export function plainUsers(...names: readonly string[]): Record<string, string> {
  const users = names.map((name) => `user_${name}="${name}-secret"`).join(" ");
  return {
    "sasl.enabled.mechanisms": "PLAIN",
    "listener.name.sasl_plaintext.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required ${users};`,
  };
}

export const as = (name: string): RequestOptions => ({ auth: `${name}:${name}-secret` });

export function apiAt(base: string) {
  const begin = (method: string, path: string, options: RequestOptions = {}) => {
    const send = base.startsWith("https:") ? tlsRequest : plainRequest;
    return send(new URL(path, base), { method, agent: false, ...options });
  };
  const call = async (method: string, path: string, body?: unknown, options?: RequestOptions) => {
    const request = begin(method, path, options);
    if (body !== undefined) request.setHeader("content-type", "application/json");
    request.end(body === undefined ? undefined : JSON.stringify(body));
    const [response] = (await once(request, "response")) as [IncomingMessage];
    const text = Buffer.concat(await response.toArray()).toString();
    const isJson = response.headers["content-type"]?.startsWith("application/json") === true;
    const { statusCode: status, headers } = response;
    return { status, headers, text, body: isJson ? JSON.parse(text) : undefined };
  };
  const get = (path: string, options?: RequestOptions) => call("GET", path, undefined, options);
  return {
    begin,
    call,
    get,
    /** Returns the caller's principal, or the status if it can't use the API. */
    async principal(options?: RequestOptions): Promise<string | number | undefined> {
      const { status } = await get(CLUSTER, options);
      if (status !== 200) return status;
      return (await get("/v3/session", options)).body.clusters[0].principal;
    },
  };
}

/** Starts a node in memory, with its HTTP port on a free port. */
export async function startWithApi(config: GofkaOptions["config"] = {}, workers = 0) {
  const all = { "gofka.http.port": 0, ...config };
  const node = await Gofka.start({ config: all, workers, logLevel: "silent" });
  const base = node.consoleUrl ?? `http://127.0.0.1:${node["node"].http!.port}`;
  return { ...apiAt(base), node, [Symbol.asyncDispose]: () => node.stop() };
}

/** An ACL that allows a user everything on a topic, from one address. */
export function allow(user: string, topic: string, host: string) {
  const resource = { resource_type: "TOPIC", resource_name: topic, pattern_type: "LITERAL" };
  return { ...resource, principal: `User:${user}`, host, operation: "ALL", permission: "ALLOW" };
}
