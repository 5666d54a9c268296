// This machine's addresses: which ones a listener's host resolves to, how a node reserves them, and
// the name by which other machines know it.

import { lookup } from "node:dns/promises";
import { isIP, SocketAddress } from "node:net";
import { plainAddress } from "../../protocol/src/adapters/tcp.ts";

export const EVERY_IPV4 = "0.0.0.0";
/** Also accepts IPv4, because the socket is dual-stack. */
export const EVERY_ADDRESS = "::";

/** Returns the addresses to listen on for a host. Rejects if the name is unknown. */
export async function listenAddresses(host: string): Promise<readonly string[]> {
  if (isIP(host) !== 0) return [host];
  // Clients may use either address, whatever the hosts file says (RFC 6761).
  if (host.toLowerCase() === "localhost") return ["127.0.0.1", "::1"];
  const found = await lookup(host, { all: true });
  return [...new Set(found.map(({ address }) => address))];
}

/** Whether listening on one address would conflict with listening on the other. */
export function overlaps(one: string, other: string): boolean {
  const pair = [one, other].map(canonical);
  if (pair.includes(EVERY_ADDRESS) || pair[0] === pair[1]) return true;
  return pair.includes(EVERY_IPV4) && pair.every((address) => isIP(address) === 4);
}

/** Normalizes an IPv6 address and drops its scope. */
function canonical(address: string): string {
  const plain = plainAddress(address);
  if (isIP(plain) !== 6) return plain;
  return new SocketAddress({ address: plain, family: "ipv6" }).address;
}
