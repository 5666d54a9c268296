// Whether a request is meant for this node, by its header `Host`. A page of a foreign site may have its name
// resolved to this machine's address, and then ask as if the answers were its own; the name gives it away.

import { isIP } from "node:net";
import { hostname } from "node:os";
import type { HttpSettings } from "../config/http-config.ts";

export function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|::1)$/i.test(host);
}

/**
 * No site has an address for its name, so those are believed wherever others may reach the node at all. Who names nobody is no
 * browser: load balancers ask so, by HTTP/1.0.
 */
export function isOwnName(
  header: string | undefined,
  { host: bound, names }: Pick<HttpSettings, "host" | "names">,
): boolean {
  if (header === undefined) return true;
  const host = hostOf(header);
  if (host === undefined) return false;
  if (isLoopback(host) || sameName(host, bound)) return true;
  if (isIP(host) !== 0) return !isLoopback(bound);
  return [hostname(), ...names].some((name) => sameName(host, name));
}

/** Without port and brackets. The port may be another one, where somebody forwards it. */
function hostOf(header: string): string | undefined {
  const found = /^(?:\[([\da-f:.]+)\]|([^:[\]]+))(?::\d{1,5})?$/i.exec(header);
  return found?.[1] ?? found?.[2];
}

function sameName(one: string, other: string): boolean {
  return one.replace(/\.$/, "").toLowerCase() === other.toLowerCase();
}
