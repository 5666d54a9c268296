// Encodes ACL hosts and client addresses as strings, so that a host matches an address if it's a
// prefix of it. The encoding is the IP family's digit followed by the address in binary, which also
// normalizes the many spellings of an IPv6 address.

const IPV4_BITS = 32;
const MAPPED_IPV4 = `${"0".repeat(80)}${"1".repeat(16)}`;

/** A string that isn't an IP address only matches itself. */
export function bitsOfAddress(address: string): string {
  return parsed(address) ?? `=${address}\0`;
}

/** Accepts a single address or a CIDR range. */
export function bitsOfHost(host: string): string {
  const range = /^(?<address>[^/]+)\/(?<length>\d{1,3})$/.exec(host)?.groups;
  if (range === undefined) return bitsOfAddress(host);
  const { address = "", length = "" } = range;
  const bits = parsed(address);
  if (bits === undefined) return bitsOfAddress(host);
  const isMapped = address.includes(":") && bits.length === 1 + IPV4_BITS;
  const count = Number(length) - (isMapped ? MAPPED_IPV4.length : 0);
  // An invalid range matches no address.
  if (count < 0 || count >= bits.length) return bitsOfAddress(host);
  return bits.slice(0, 1 + count);
}

/** Returns undefined if the string isn't an IP address. */
function parsed(address: string): string | undefined {
  const [plain = "", scope] = address.split("%", 2);
  if (!plain.includes(":")) {
    const bytes = scope === undefined ? ipv4(plain) : undefined;
    return bytes && `4${bytes}`;
  }
  const bits = ipv6(plain);
  if (bits === undefined) return undefined;
  return bits.startsWith(MAPPED_IPV4) ? `4${bits.slice(MAPPED_IPV4.length)}` : `6${bits}`;
}

const binary = (value: number, length: number): string => value.toString(2).padStart(length, "0");

function ipv4(text: string): string | undefined {
  const parts = text.split(".");
  const isAddress =
    parts.length === 4 && parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) < 256);
  return isAddress ? parts.map((part) => binary(Number(part), 8)).join("") : undefined;
}

function ipv6(text: string): string | undefined {
  const halves = text.split("::");
  if (halves.length > 2) return undefined;
  const [head, tail] = halves.map((half) => (half === "" ? "" : groups(half)));
  if (head === undefined) return undefined;
  if (halves.length === 1) return head.length === 128 ? head : undefined;
  if (tail === undefined || head.length + tail.length > 112) return undefined;
  return head.padEnd(128 - tail.length, "0") + tail;
}

/** The last two groups can be written as an IPv4 address. */
function groups(text: string): string | undefined {
  const parts = text.split(":");
  const bits = parts.map((part, at) => {
    if (at === parts.length - 1 && part.includes(".")) return ipv4(part);
    return /^[0-9a-f]{1,4}$/i.test(part) ? binary(Number.parseInt(part, 16), 16) : undefined;
  });
  return bits.includes(undefined) ? undefined : bits.join("");
}

export function isAddress(text: string): boolean {
  return parsed(text) !== undefined;
}
