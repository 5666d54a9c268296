// Reserves a node's listener addresses and works out what to advertise. This is the first step of
// startup. The addresses stay reserved, so a second node started at the same moment is refused, and
// port 0 resolves to one number that all workers use.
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
/** Another node may reserve a free port before we do. */
const ANY_PORT_TRIES = 20;
const ignoreEvents: ConnectionEvents = { bytes: () => {}, drained: () => {}, closed: () => {} };

type Ports = { readonly sockets: NodeSockets; readonly log: Logger };

export type HeldListeners = HeldAddress & {
  /** The configuration, with ports and advertised names resolved. */
  readonly config: BrokerSettings;
};

/**
 * Reserves all listeners, or none and returns the reason. `shared` means that several workers
 * accept clients.
 */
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
  // For port 0, the controller picks a port when it starts listening.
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
    const resolved = advertised?.port === 0 ? { ...advertised, port } : advertised;
    return { ...listener, port, advertised: resolved };
  });
  const canShare = held.slice(0, listeners.length).every((each) => each.canShare);
  const named = yield* withMachineName({ sockets, log }, { ...config, listeners });
  return { config: named, canShare, release };
}

export function cannotListen(address: SocketAddress, why: string): string {
  return `cannot listen on ${bootstrapAddress(address)}: ${why}`;
}

/** A wildcard listener without an advertised host is advertised under the machine's name. */
function* withMachineName({ sockets, log }: Ports, config: BrokerSettings): Steps<BrokerSettings> {
  const { listeners, quorum } = config;
  const places = [...listeners.map(({ advertised }) => advertised), quorum.advertised];
  if (!places.some((place) => place?.host === "")) return config;
  const { name, doubt } = yield* take<MachineName>((done) => sockets.machineName(done));
  if (doubt === null)
    log.write("info", "advertising this machine's name to clients and other nodes", { name });
  else {
    const event =
      "clients and other nodes may be unable to reach this machine's advertised name: set advertised.listeners";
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

/** Reserves the port until it's released, or returns why it's unavailable. */
function* holdPort(sockets: NodeSockets, options: ListenOptions): Steps<HeldPort | string> {
  if (options.port === 0) return yield* holdAnyPort(sockets, options);
  const held = yield* hold(sockets, options);
  if (!held.ok) return reasonOf(held);
  const found = yield* take<SocketAddress | string>((done) => checkUnused(sockets, options, done));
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

/** Checks whether a program other than a Gofka node is listening on the address. */
function checkUnused(
  sockets: Sockets,
  address: SocketAddress,
  found: (found: SocketAddress | string) => void,
): void {
  const { port } = address;
  const host = reachableHost(address.host);
  // A script that waits for the port to open would mistake a trial bind for a ready node.
  const isAwaited = host === LOOPBACK || host.toLowerCase() === "localhost";
  if (isAwaited) probeListener(sockets, { host, port }, found);
  else tryListening(sockets, address, found);
}

/** Returns the host that local clients use to reach a listener. */
export function reachableHost(listenerHost: string): string {
  return listenerHost === "0.0.0.0" || listenerHost === "::" ? LOOPBACK : listenerHost;
}

function probeListener(
  sockets: Sockets,
  address: SocketAddress,
  found: (found: SocketAddress | string) => void,
): void {
  let isInUse = false;
  sockets.connect(address, {
    ...ignoreEvents,
    opened: (connection) => {
      isInUse = true;
      connection.destroy();
    },
    closed: () => found(isInUse ? IN_USE : address),
  });
}

/** Binds the address exclusively, then releases it. */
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
        return ignoreEvents;
      },
    },
  );
}
