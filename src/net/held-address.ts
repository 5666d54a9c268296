// Holds a TCP address for one node of this machine, from before it listens there until it ends. Where several
// threads listen on one address (SO_REUSEPORT) the system lets any process of the same user join them, and
// would give it some of the clients: two nodes that are started at once must not both believe it is theirs.
//
// On Linux the address is held by an abstract Unix socket that is named after it: such names belong to the
// network namespace, as TCP ports do, and end with their process, however that ends. Two names are equal or
// not, while addresses may overlap: so who takes one reads those there are, and for as long nobody else does.
//
// Elsewhere nothing is held, and one thread listens: what it has the system refuses to others.

import { readFileSync } from "node:fs";
import type { Server } from "node:net";
import { createServer } from "node:net";
import { monotonicMs, pause } from "../../protocol/src/base/timers.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { HeldAddress, ListenOptions } from "../runtime/ports.ts";
import { socketFault } from "../../protocol/src/adapters/fault-codes.ts";
import { listenAddresses, overlaps } from "./listen-addresses.ts";

/** All names that are taken, in this network namespace. */
const NAMES = "/proc/net/unix";
/** Another node reads the names, which takes a moment; one that stands still is not waited for. */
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
    // A system that has no such sockets, or does not let them be seen.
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
      // Releases of Node.js below 20 fill the name up, which is shown so.
      return at < 0 ? [] : [line.slice(at + prefix.length).replace(/@+$/, "")];
    })
    .filter((address) => address !== "");
}

/** Undefined: it cannot be had here, or whoever has it does not go on. */
async function takeTurn(port: number): Promise<Server | undefined> {
  const untilMs = monotonicMs() + TURN_WITHIN_MS;
  for (;;) {
    const turn = await takeName(nameOf(port));
    if (typeof turn !== "string") return turn;
    if (turn !== "EADDRINUSE" || monotonicMs() > untilMs) return undefined;
    await pause(TURN_PAUSE_MS);
  }
}

/** The holder of the name, or the code of what is in the way. */
function takeName(name: string): Promise<Server | string> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.unref();
    server.once("error", (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ path: `\0${name}` }, () => resolve(server));
  });
}

/** Kernels and sandboxes without SO_REUSEPORT say so when it is asked for. */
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
