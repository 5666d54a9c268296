// At which addresses of this machine a host is listened to: that of an IP address is itself, `localhost` has
// two, and any other name has what the system says.

import { lookup } from "node:dns/promises";
import { isIP, SocketAddress } from "node:net";
import { plainAddress } from "../../protocol/src/adapters/tcp.ts";

export const EVERY_IPV4 = "0.0.0.0";
/** Takes IPv4 as well: the socket is opened for both. */
export const EVERY_ADDRESS = "::";

/** Rejects when the name is not known. */
export async function listenAddresses(host: string): Promise<readonly string[]> {
  if (isIP(host) !== 0) return [host];
  // Clients take either, whatever the system's own list says of the name (RFC 6761).
  if (host.toLowerCase() === "localhost") return ["127.0.0.1", "::1"];
  const found = await lookup(host, { all: true });
  return [...new Set(found.map(({ address }) => address))];
}

/** Whether who listens at one of them would be in the way of the other. */
export function overlaps(one: string, other: string): boolean {
  const pair = [one, other].map(canonical);
  if (pair.includes(EVERY_ADDRESS) || pair[0] === pair[1]) return true;
  return pair.includes(EVERY_IPV4) && pair.every((address) => isIP(address) === 4);
}

/** One of the ways to write an IPv6 address; its scope says which network, and is left out. */
function canonical(address: string): string {
  const plain = plainAddress(address);
  if (isIP(plain) !== 6) return plain;
  return new SocketAddress({ address: plain, family: "ipv6" }).address;
}
