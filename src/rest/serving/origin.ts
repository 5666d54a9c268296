// Determines where a request comes from, and the address under which its client sees the server.
//
// A web page can't set `Forwarded` or `X-Forwarded-*` on a request to another origin, and these
// headers affect only the response to the request that has them, so they need no list of proxies.

import type { IncomingMessage } from "node:http";
import { isIPv6 } from "node:net";
import { ApiError } from "../errors.ts";

/** The client's IP address, as ACLs spell it. Never taken from a header, which anyone can set. */
export function addressOf({ socket }: IncomingMessage): string {
  return (socket.remoteAddress ?? "").replace(/^::ffff:(?=\d+\.)/, "");
}

/** Returns what the proxy nearest to the client has recorded. */
function forwarded({ headers }: IncomingMessage, name: string): string | undefined {
  const first = (header: unknown) => (typeof header === "string" ? header.split(",")[0]! : "");
  const standard = new RegExp(`(?:^|;)\\s*${name}="?([^";]+)`, "i").exec(first(headers.forwarded));
  return (standard?.[1] ?? first(headers[`x-forwarded-${name}`])).trim() || undefined;
}

const hostAndPort = /^(?:[\w.-]{1,253}|\[[\da-f:.]+\])(?::\d{1,5})?$/i;

/** Returns the scheme, host and port that the client used. */
export function originOf(request: IncomingMessage): URL {
  const { socket, headers } = request;
  const isSecure = "encrypted" in socket || forwarded(request, "proto")?.toLowerCase() === "https";
  const scheme = isSecure ? "https" : "http";
  const host = [forwarded(request, "host"), headers.host].find(
    (each = "") => hostAndPort.test(each) && URL.canParse(`http://${each}`),
  );
  if (host === undefined) {
    const local = (socket.localAddress ?? "localhost").replace(/%.*/, "");
    return new URL(`${scheme}://${isIPv6(local) ? `[${local}]` : local}:${socket.localPort ?? 0}`);
  }
  const url = new URL(`${scheme}://${host}`);
  if (url.port === "") url.port = forwarded(request, "port") ?? "";
  return url;
}

/**
 * Rejects a write that a web page of another origin made a browser send. Another port of the same
 * host is another origin. Programs such as curl send neither header.
 */
export function checkSameOrigin(request: IncomingMessage): void {
  if (request.method === "GET" || request.method === "HEAD") return;
  const { origin, "sec-fetch-site": site } = request.headers;
  // Browsers send Sec-Fetch-Site only over HTTPS and to localhost.
  const isOwn =
    site === undefined
      ? origin === undefined || URL.parse(origin)?.host === originOf(request).host
      : site === "same-origin" || site === "none";
  if (isOwn) return;
  const advice = site === undefined ? "; a proxy must pass on the Host header with its port" : "";
  throw new ApiError(403, `a web page of another origin can't write to this API${advice}`);
}
