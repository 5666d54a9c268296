// The simulated Sockets port: machines, listeners and connection setup. See connection.ts for
// established connections.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { TlsDialOptions } from "../../../protocol/src/base/tls-settings.ts";
import type {
  Connection,
  ConnectionEvents,
  HeldAddress,
  Listener,
  ListenerEvents,
  ListenOptions,
  MachineName,
  NodeSockets,
  SocketAddress,
} from "../../../src/runtime/ports.ts";
import { SimConnection } from "./connection.ts";
import type { Life } from "../core/life.ts";
import type { SimNetwork } from "./network.ts";
import { nodeHandshake, clientHandshake } from "./tls.ts";

const CONNECT_TIMEOUT_MS = 10_000;
const FIRST_FREE_PORT = 40_000;
/** Same default as the real adapter. */
const HIGH_WATER_BYTES = 4 * 1024 * 1024;

type OpenListener = {
  readonly life: Life;
  readonly shared: boolean;
  readonly events: ListenerEvents;
} & Pick<ListenOptions, "tls" | "nodeTls">;

/** A machine's TCP stack: the listeners and connections of all its processes. */
export class SimMachine {
  readonly name: string;
  readonly network: SimNetwork;
  powered = true;
  /** False on systems that allow only one listener per address. */
  readonly canSharePorts: boolean;
  readonly heldPorts = new HeldPorts();
  private readonly ports = new Map<number, Set<OpenListener>>();
  private readonly ends = new Set<SimConnection>();
  /** Connections lost in a power cut, whose peers may still consider them open. */
  private readonly vanished: SimConnection[] = [];
  private nextPort = FIRST_FREE_PORT;

  constructor(network: SimNetwork, name: string) {
    this.network = network;
    this.name = name;
    this.canSharePorts = network.scheduler.stream(`system of ${name}`).below(4) > 0;
  }

  freePort(): number {
    while (this.ports.has(this.nextPort)) this.nextPort += 1;
    return this.nextPort++;
  }

  listenersOn(port: number): OpenListener[] {
    return [...(this.ports.get(port) ?? [])].filter(({ life }) => life.alive);
  }

  open(port: number, listener: OpenListener): boolean {
    const others = this.listenersOn(port);
    if (others.some(({ shared }) => !shared || !listener.shared)) return false;
    this.ports.set(port, new Set([...others, listener]));
    return true;
  }

  close(port: number, listener: OpenListener): void {
    const listeners = this.ports.get(port);
    listeners?.delete(listener);
    if (listeners?.size === 0) this.ports.delete(port);
  }

  connections(): SimConnection[] {
    return [...this.ends];
  }

  add(end: SimConnection): void {
    this.ends.add(end);
  }

  remove(end: SimConnection): void {
    this.ends.delete(end);
  }

  /** Fault: stops all traffic from this machine without notifying its peers. */
  powerOff(): void {
    this.powered = false;
    for (const end of this.ends) end.vanish();
  }

  powerOn(): void {
    this.powered = true;
  }

  /** Resets all connections that a power cut left half-open. */
  endHalfOpen(): void {
    for (const end of this.vanished.splice(0)) end.resetPeer();
  }

  addVanished(end: SimConnection): void {
    this.vanished.push(end);
  }
}

export class SimSockets implements NodeSockets {
  /** Buffered bytes above which a bulk stream applies backpressure. */
  readonly bulkHighWaterBytes: number;
  private readonly network: SimNetwork;
  private readonly machine: SimMachine;
  private readonly life: Life;
  private readonly machines: ReadonlyMap<string, SimMachine>;

  /**
   * Creates the port for one process or worker. `machines` holds all of the world's machines by
   * name.
   */
  constructor(
    life: Life,
    machine: SimMachine,
    machines: ReadonlyMap<string, SimMachine>,
    bulkHighWaterBytes = HIGH_WATER_BYTES,
  ) {
    this.bulkHighWaterBytes = bulkHighWaterBytes;
    this.network = machine.network;
    this.machine = machine;
    this.life = life;
    this.machines = machines;
  }

  listen(options: ListenOptions, events: ListenerEvents): Listener {
    const { machine, life } = this;
    const port = options.port === 0 ? machine.freePort() : options.port;
    const { shared, tls, nodeTls } = options;
    const listener: OpenListener = { life, shared, events, tls, nodeTls };
    const isKnown = !options.shared || machine.canSharePorts;
    const opened = isKnown && machine.open(port, listener);
    let open = opened;
    const close = (): void => {
      open = false;
      machine.close(port, listener);
    };
    life.onEnd(close);
    life.after(0.05, "listening", () => {
      if (!isKnown) events.failed(failure("EINVAL", "this machine can't share ports"));
      else if (!opened) events.failed(failure("EADDRINUSE", `port ${port} is in use`));
      else if (open) events.listening({ host: options.host, port });
    });
    return {
      close: (done) => {
        close();
        life.after(0.01, "listener closed", done);
      },
    };
  }

  hold(options: ListenOptions, done: (held: Outcome<HeldAddress>) => void): void {
    const { machine, life } = this;
    const { port, shared } = options;
    const isHeld = machine.heldPorts.take(port, life);
    const release = (): void => machine.heldPorts.release(port, life);
    life.after(0.05, "address held", () => {
      if (isHeld) done(success({ canShare: shared && machine.canSharePorts, release }));
      else done(failure("EADDRINUSE", `port ${port} is held`));
    });
  }

  machineName(done: (name: MachineName) => void): void {
    this.life.after(0.05, "machine name", () => done({ name: this.machine.name, doubt: null }));
  }

  connect(
    to: SocketAddress,
    events: ConnectionEvents & { opened(connection: Connection): void },
    withinMs = CONNECT_TIMEOUT_MS,
    tls?: TlsDialOptions,
  ): void {
    const { machine, network, life } = this;
    const loopback = to.host === "127.0.0.1" || to.host === "localhost";
    const target = loopback ? machine : this.machines.get(to.host);
    if (target === undefined) {
      life.after(1, "no such machine", () =>
        events.closed(failure("EADDRNOTAVAIL", `no machine ${to.host}`)),
      );
      return;
    }
    let waiting = true;
    const settle = (run: () => void): void => {
      if (waiting && life.alive) run();
      waiting = false;
    };
    life.after(withinMs, "connect timeout", () =>
      settle(() => events.closed(failure("timeout", `${to.host}:${to.port} does not answer`))),
    );
    network.travel(machine.name, target.name, () => {
      if (!target.powered || !life.alive) return;
      const listeners = target.listenersOn(to.port);
      const listener = listeners.length === 0 ? undefined : network.prng.pick(listeners);
      const ends = listener === undefined ? undefined : this.join(target, to, listener.life);
      const shaken =
        tls?.isNode === true
          ? nodeHandshake(listener?.nodeTls, tls)
          : clientHandshake(listener?.tls, tls);
      if (ends !== undefined) {
        ends.theirs.certifiedName = shaken.certifiedName;
        ends.theirs.certifiedNode = shaken.nodes?.dials;
        ends.ours.certifiedNode = shaken.nodes?.listens;
      }
      network.travel(target.name, machine.name, () => {
        // The dialer has timed out and no longer wants the connection.
        if (!waiting) return ends?.ours.destroy();
        settle(() => {
          if (ends === undefined) {
            return events.closed(
              failure("ECONNREFUSED", `nothing is listening on port ${to.port}`),
            );
          }
          if (ends.ours.isOpen) events.opened(ends.ours);
          ends.ours.attach(events);
        });
      });
      if (ends === undefined) return;
      if (shaken.refused === null) {
        return ends.theirs.attach(listener!.events.connection(ends.theirs));
      }
      ends.theirs.destroy();
      listener!.events.refused?.(ends.theirs.remote, shaken.refused);
    });
  }

  private join(
    target: SimMachine,
    to: SocketAddress,
    theirLife: Life,
  ): { ours: SimConnection; theirs: SimConnection } {
    const { machine, life } = this;
    const from = { host: machine.name, port: machine.freePort() };
    const ours = new SimConnection(life, machine, target, { local: from, remote: to });
    const theirs = new SimConnection(theirLife, target, machine, { local: to, remote: from });
    ours.peer = theirs;
    theirs.peer = ours;
    // Hold each direction until its receiver has attached.
    ours.out.pause();
    theirs.out.pause();
    return { ours, theirs };
  }
}

// Ports that a process has reserved on a machine, whether or not it listens on them.

class HeldPorts {
  private readonly held = new Map<number, Life>();

  /** Returns false if another process holds the port. A reservation ends with its process. */
  take(port: number, life: Life): boolean {
    if (this.held.get(port)?.alive === true) return false;
    this.held.set(port, life);
    return true;
  }

  release(port: number, life: Life): void {
    if (this.held.get(port) === life) this.held.delete(port);
  }
}
