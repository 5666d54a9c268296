// This machine's addresses: which ones a listener's host resolves to, how a node reserves them, and
// the name by which other machines know it.

import { lookup, lookupService } from "node:dns/promises";
import { readFileSync } from "node:fs";
import type { Server } from "node:net";
import { createServer, isIP, SocketAddress } from "node:net";
import { hostname, networkInterfaces } from "node:os";
import { socketFault } from "../../protocol/src/adapters/socket-fault.ts";
import { plainAddress } from "../../protocol/src/adapters/tcp.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import { clearTimeout, monotonicMs, pause, setTimeout } from "../../protocol/src/base/timers.ts";
import type { HeldAddress, ListenOptions, MachineName } from "../runtime/ports.ts";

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

// ------------------------------------------------------------ reserving an address
//
// With SO_REUSEPORT, any process of the same user can join a listening address and take some of its
// clients. A node therefore reserves its addresses from before it listens until it exits.
//
// On Linux, the reservation is an abstract Unix socket named after the address. Like TCP ports,
// those names are per network namespace and disappear with their process. Addresses can overlap
// without being equal, so a node checks all existing names while holding a per-port lock.
//
// On other systems, nothing is reserved. One thread listens, and the OS keeps the port exclusive.

/** Lists all Unix socket names in this network namespace. */
const NAMES = "/proc/net/unix";
/** Time to wait for the per-port lock. Its holder only needs a moment, unless it's paused. */
const LOCK_WITHIN_MS = 2_000;
const LOCK_RETRY_MS = 5;

const notHeld: HeldAddress = { canShare: false, release: () => {} };

export function holdAddress(
  options: ListenOptions,
  done: (held: Outcome<HeldAddress>) => void,
): void {
  void (async () => done(await hold(options)))();
}

async function hold({ host, port, shared }: ListenOptions): Promise<Outcome<HeldAddress>> {
  let addresses: readonly string[];
  try {
    addresses = await listenAddresses(host);
  } catch (error) {
    return socketFault(error as Error);
  }
  if (process.platform !== "linux") return success(notHeld);
  const lock = await lockPort(port);
  if (lock === undefined) return success(notHeld);
  const holders: Server[] = [];
  const release = (): void => {
    for (const holder of holders) holder.close();
  };
  try {
    const taken = heldAddresses(port);
    const isTaken = addresses.some((address) => taken.some((other) => overlaps(address, other)));
    if (isTaken) return failure("EADDRINUSE", "another node has reserved this address");
    for (const address of addresses) {
      const holder = await takeName(nameOf(port, address));
      if (typeof holder === "string") throw new Error(holder);
      holders.push(holder);
    }
    return success({ canShare: shared && (await canReusePort(addresses[0]!)), release });
  } catch {
    // The system has no abstract sockets, or hides them.
    release();
    return success(notHeld);
  } finally {
    lock.close();
  }
}

function nameOf(port: number, address = ""): string {
  return `gofka/tcp/${port}/${address}`;
}

function heldAddresses(port: number): readonly string[] {
  const prefix = `@${nameOf(port)}`;
  return readFileSync(NAMES, "latin1")
    .split("\n")
    .flatMap((line) => {
      const at = line.indexOf(prefix);
      // Node.js before 20 pads the name with null bytes, which appear as `@`.
      return at < 0 ? [] : [line.slice(at + prefix.length).replace(/@+$/, "")];
    })
    .filter((address) => address !== "");
}

/** Takes the per-port lock. Returns undefined if it's unsupported or the wait times out. */
async function lockPort(port: number): Promise<Server | undefined> {
  const untilMs = monotonicMs() + LOCK_WITHIN_MS;
  for (;;) {
    const lock = await takeName(nameOf(port));
    if (typeof lock !== "string") return lock;
    if (lock !== "EADDRINUSE" || monotonicMs() > untilMs) return undefined;
    await pause(LOCK_RETRY_MS);
  }
}

/** Returns the server that holds the name, or an error code. */
function takeName(name: string): Promise<Server | string> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.unref();
    server.once("error", (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ path: `\0${name}` }, () => resolve(server));
  });
}

/** Kernels and sandboxes without SO_REUSEPORT reject the option. */
function canReusePort(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen({ host: address, port: 0, reusePort: true }, () => {
      server.close();
      resolve(true);
    });
  });
}

// ------------------------------------------------------------ the machine's name
//
// Determined as in Kafka (`InetAddress.getCanonicalHostName`): the host name, completed by a
// reverse lookup of its address.

/** An unresponsive name server can stall a lookup for half a minute. */
const ANSWER_WITHIN_MS = 2_000;

/** The default host name of a container. */
const CONTAINER_ID = /^[0-9a-f]{12}$/;

export function machineName(done: (name: MachineName) => void): void {
  void (async () => done(await findName(hostname())))();
}

async function findName(own: string): Promise<MachineName> {
  const found = await withTimeout(lookup(own));
  if (found === undefined) {
    const doubt = `the host name ${own} cannot be resolved on this machine`;
    return { name: outwardAddress() ?? own, doubt };
  }
  const canonical = (await withTimeout(lookupService(found.address, 0)))?.hostname ?? own;
  const isUsable = isIP(canonical) === 0 && !/^localhost\b/i.test(canonical);
  const name = isUsable ? canonical : own;
  const doubt = CONTAINER_ID.test(name)
    ? "a container id only resolves within the same container network"
    : null;
  return { name, doubt };
}

/** Resolves to undefined if the lookup fails or times out. */
function withTimeout<T>(asked: Promise<T>): Promise<T | undefined> {
  return new Promise((resolve) => {
    const silence = setTimeout(() => resolve(undefined), ANSWER_WITHIN_MS);
    const settle = (value?: T): void => {
      clearTimeout(silence);
      resolve(value);
    };
    asked.then(settle, () => settle());
  });
}

/** Returns an external address, preferring IPv4. */
function outwardAddress(): string | undefined {
  const outward = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal, address }) => !internal && !address.startsWith("fe80:"));
  return (outward.find(({ family }) => family === "IPv4") ?? outward[0])?.address;
}
