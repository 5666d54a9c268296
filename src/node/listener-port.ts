// Whether a node can have the addresses that it is to listen on, and what clients are told of them. It is
// found out before anything else is begun, and the addresses are held from then on: another node that is
// started at the same moment is refused, and port 0 becomes the number that everyone is told.
//
// Runs on: main thread.

import { bootstrapAddress } from "../../protocol/src/base/bootstrap-address.ts";
import type { Steps } from "../base/steps.ts";
import { take } from "../base/steps.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { BrokerSettings } from "../config/broker-config.ts";
import type {
  ConnectionEvents,
  HeldAddress,
  ListenOptions,
  Logger,
  MachineName,
  NodeSockets,
  SocketAddress,
  Sockets,
} from "../runtime/ports.ts";

const LOOPBACK = "127.0.0.1";
const IN_USE = "it is in use; stop what listens there, or choose another port";
/** Another node may get hold of a free port first. */
const ANY_PORT_TRIES = 20;
const deaf: ConnectionEvents = { bytes: () => {}, drained: () => {}, closed: () => {} };

type Ports = { readonly sockets: NodeSockets; readonly log: Logger };

export type HeldListeners = HeldAddress & {
  /** With the ports and names that everyone is told. */
  readonly config: BrokerSettings;
};

/** All listeners, or why one of them cannot be had: then none is held. `shared`: several workers have clients. */
export function* holdListeners(
  { sockets, log }: Ports,
  config: BrokerSettings,
  shared: boolean,
): Steps<HeldListeners | string> {
  const held: HeldPort[] = [];
  const release = (): void => {
    for (const each of held) each.release();
  };
  const wanted = config.listeners.map(({ host, port }) => ({ host, port, shared }));
  const { listen } = config.quorum;
  // Any port is found when the controller listens.
  if (listen !== null && listen.port !== 0) wanted.push({ ...listen, shared: false });
  for (const options of wanted) {
    const found = yield* holdPort(sockets, options);
    if (typeof found === "string") {
      release();
      return cannotListen(options, found);
    }
    held.push(found);
  }
  const listeners = config.listeners.map((listener, at) => {
    const { port } = held[at]!;
    const { advertised } = listener;
    const told = advertised?.port === 0 ? { ...advertised, port } : advertised;
    return { ...listener, port, advertised: told };
  });
  const canShare = held.slice(0, listeners.length).every((each) => each.canShare);
  const named = yield* withMachineName({ sockets, log }, { ...config, listeners });
  return { config: named, canShare, release };
}

export function cannotListen(address: SocketAddress, why: string): string {
  return `cannot listen on ${bootstrapAddress(address)}: ${why}`;
}

/** Who listens everywhere, and is not told what others are to be told, is found by the machine's name. */
function* withMachineName({ sockets, log }: Ports, config: BrokerSettings): Steps<BrokerSettings> {
  const { listeners, quorum } = config;
  const places = [...listeners.map(({ advertised }) => advertised), quorum.advertised];
  if (!places.some((place) => place?.host === "")) return config;
  const { name, doubt } = yield* take<MachineName>((done) => sockets.machineName(done));
  if (doubt === null)
    log.write("info", "advertising this machine's name to clients and other nodes", { name });
  else {
    const event =
      "clients and other nodes may not reach the advertised name of this machine: set advertised.listeners";
    log.write("warn", event, { name, doubt });
  }
  const named = <T extends SocketAddress>(place: T): T =>
    place.host === "" ? { ...place, host: name } : place;
  return {
    ...config,
    listeners: listeners.map((listener) => ({
      ...listener,
      advertised: listener.advertised && named(listener.advertised),
    })),
    quorum: {
      ...quorum,
      voters: quorum.voters.map(named),
      advertised: quorum.advertised && named(quorum.advertised),
    },
  };
}

type HeldPort = HeldAddress & { readonly port: number };

/** The port, which is held until it is released, or why it cannot be had. */
function* holdPort(sockets: NodeSockets, options: ListenOptions): Steps<HeldPort | string> {
  if (options.port === 0) return yield* holdAnyPort(sockets, options);
  const held = yield* hold(sockets, options);
  if (!held.ok) return reasonOf(held);
  const found = yield* take<SocketAddress | string>((done) => lookAt(sockets, options, done));
  if (typeof found !== "string") return { ...held.value, port: found.port };
  held.value.release();
  return found;
}

function* holdAnyPort(sockets: NodeSockets, options: ListenOptions): Steps<HeldPort | string> {
  for (let triesLeft = ANY_PORT_TRIES; ; triesLeft--) {
    const found = yield* take<SocketAddress | string>((done) =>
      tryListening(sockets, options, done),
    );
    if (typeof found === "string") return found;
    const { port } = found;
    const held = yield* hold(sockets, { ...options, port });
    if (held.ok) return { ...held.value, port };
    if (held.fault !== "EADDRINUSE" || triesLeft === 1) return reasonOf(held);
  }
}

function hold(sockets: NodeSockets, options: ListenOptions): Steps<Outcome<HeldAddress>> {
  return take<Outcome<HeldAddress>>((done) => sockets.hold(options, done));
}

function reasonOf(fault: Outcome<unknown>): string {
  if (fault.ok) return "";
  return fault.fault === "EADDRINUSE" ? IN_USE : fault.detail;
}

/** Whether somebody listens there who does not hold the address as nodes do. */
function lookAt(
  sockets: Sockets,
  address: SocketAddress,
  found: (found: SocketAddress | string) => void,
): void {
  const { port } = address;
  const host = reachableHost(address.host);
  // Whoever waits for a known port to open would take the moment of a trial for a node that is ready.
  const isAwaited = host === LOOPBACK || host.toLowerCase() === "localhost";
  if (isAwaited) lookForListener(sockets, { host, port }, found);
  else tryListening(sockets, address, found);
}

/** Where clients on this machine find what listens there. */
export function reachableHost(listenerHost: string): string {
  return listenerHost === "0.0.0.0" || listenerHost === "::" ? LOOPBACK : listenerHost;
}

function lookForListener(
  sockets: Sockets,
  address: SocketAddress,
  found: (found: SocketAddress | string) => void,
): void {
  let isInUse = false;
  sockets.connect(address, {
    ...deaf,
    opened: (connection) => {
      isInUse = true;
      connection.destroy();
    },
    closed: () => found(isInUse ? IN_USE : address),
  });
}

/** Binds the address for ourselves alone, and lets go of it. */
function tryListening(
  sockets: Sockets,
  address: SocketAddress,
  found: (found: SocketAddress | string) => void,
): void {
  const listener = sockets.listen(
    { host: address.host, port: address.port, shared: false },
    {
      listening: (bound) => listener.close(() => found(bound)),
      failed: (fault) => found(reasonOf(fault)),
      connection: (connection) => {
        connection.destroy();
        return deaf;
      },
    },
  );
}
