// Predicts whether a node could listen on an address. Reads the system's socket tables instead of
// opening or connecting to any port.

import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { networkInterfaces } from "node:os";
import { bootstrapAddress } from "../../../protocol/src/base/bootstrap-address.ts";
import { EVERY_ADDRESS, EVERY_IPV4, listenAddresses, overlaps } from "../../net/addresses.ts";

/** TCP sockets of this network namespace. */
const TABLES = ["/proc/net/tcp", "/proc/net/tcp6"];
const LISTENING = "0A";

/** Returns the reason that listening would fail, or undefined if none is found. */
export async function addressProblem(host: string, port: number): Promise<string | undefined> {
  const line = `cannot listen on ${bootstrapAddress({ host, port })}`;
  let addresses: readonly string[];
  try {
    addresses = await listenAddresses(host);
  } catch (error) {
    return `${line}: ${(error as Error).message}`;
  }
  const own = ownAddresses();
  if (!addresses.some((address) => isOwn(address, own))) {
    return `${line}: this machine does not have that address; choose one that it has, or leave the host out`;
  }
  if (port === 0) return undefined;
  const taken = listeners().filter((listener) => listener.port === port);
  const isTaken = addresses.some((each) => taken.some(({ address }) => overlaps(each, address)));
  return isTaken
    ? `${line}: it is in use; stop what listens there, or choose another port`
    : undefined;
}

function ownAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap((all) =>
    (all ?? []).map(({ address }) => address),
  );
}

function isOwn(address: string, own: readonly string[]): boolean {
  if (address === EVERY_ADDRESS || address === EVERY_IPV4 || address.startsWith("127."))
    return true;
  return own.some((each) => overlaps(address.replace(/%.*$/, ""), each));
}

type Listening = { readonly address: string; readonly port: number };

/** Returns nothing on systems without /proc. */
function listeners(): readonly Listening[] {
  return TABLES.flatMap((table) => {
    let text: string;
    try {
      text = readFileSync(table, "latin1");
    } catch {
      return [];
    }
    return text.split("\n").flatMap((line) => {
      const [, local = "", , state] = line.trim().split(/\s+/);
      const [address = "", port = ""] = local.split(":");
      if (state !== LISTENING) return [];
      return [{ address: addressOf(address), port: Number.parseInt(port, 16) }];
    });
  });
}

/** The kernel prints an address as 4-byte words in host byte order. */
function addressOf(hex: string): string {
  const bytes = (hex.match(/.{8}/g) ?? []).flatMap((word) =>
    [...Buffer.from(word, "hex")].reverse(),
  );
  if (bytes.length === 4) return bytes.join(".");
  const groups = Buffer.from(bytes).toString("hex").match(/.{4}/g) ?? [];
  const mapped = /^(?:0000:){5}ffff:/.test(groups.join(":"));
  const address = mapped ? bytes.slice(12).join(".") : groups.join(":");
  return isIP(address) === 0 ? EVERY_ADDRESS : address;
}
