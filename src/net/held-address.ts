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

import { readFileSync } from "node:fs";
import type { Server } from "node:net";
import { createServer } from "node:net";
import { monotonicMs, pause } from "../../protocol/src/base/timers.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { HeldAddress, ListenOptions } from "../runtime/ports.ts";
import { socketFault } from "../../protocol/src/adapters/fault-codes.ts";
import { listenAddresses, overlaps } from "./listen-addresses.ts";

/** Lists all Unix socket names in this network namespace. */
const NAMES = "/proc/net/unix";
/** Time to wait for the per-port lock. Its holder only needs a moment, unless it's paused. */
const TURN_WITHIN_MS = 2_000;
const TURN_PAUSE_MS = 5;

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
  const turn = await takeTurn(port);
  if (turn === undefined) return success(notHeld);
  const holders: Server[] = [];
  const release = (): void => {
    for (const holder of holders) holder.close();
  };
  try {
    const taken = heldAddresses(port);
    const isTaken = addresses.some((address) => taken.some((other) => overlaps(address, other)));
    if (isTaken) return failure("EADDRINUSE", "another node has it");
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
    turn.close();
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
async function takeTurn(port: number): Promise<Server | undefined> {
  const untilMs = monotonicMs() + TURN_WITHIN_MS;
  for (;;) {
    const turn = await takeName(nameOf(port));
    if (typeof turn !== "string") return turn;
    if (turn !== "EADDRINUSE" || monotonicMs() > untilMs) return undefined;
    await pause(TURN_PAUSE_MS);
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
