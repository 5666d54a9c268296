// Resolves `listeners` and `advertised.listeners`: where a node listens, and which addresses it
// gives to clients.

import { bracketsAdvice } from "../../protocol/src/base/bootstrap-address.ts";
import type { ConfigReader } from "./config-value.ts";
import type { GuardedProtocol, ListenerSecurity } from "./listener-security.ts";
import { guardedProtocols, listenerSecurity } from "./listener-security.ts";
import type { BrokerLevels } from "./sources.ts";

export type Endpoint = {
  readonly name: string;
  readonly protocol: string;
  readonly host: string;
  readonly port: number;
};

type Address = { readonly host: string; readonly port: number };

/** A listener for clients. */
export type ListenerSettings = {
  readonly name: string;
  /** The address to bind. */
  readonly host: string;
  readonly port: number;
  /**
   * The address that all nodes advertise to this listener's clients, or null if it isn't
   * advertised. An empty host means the machine's name, and port 0 means the listener's port.
   */
  readonly advertised: Address | null;
  /** Omitted for PLAINTEXT, which accepts any client. */
  readonly security?: ListenerSecurity;
};

export type ResolvedListeners = {
  /** Client listeners, in the order of `listeners`. There's at least one. */
  readonly listeners: readonly ListenerSettings[];
  /** The address that the controller listener binds, or null if none is configured. */
  readonly controller: Address | null;
  /** The controller listener's name, for settings prefixed with `listener.name.<name>.`. */
  readonly controllerName: string;
  /** Whether nodes authenticate each other with TLS on that listener. */
  readonly controllerTls: boolean;
  /** The controller address advertised to other nodes. An empty host means the machine's name. */
  readonly advertisedController: Address | null;
};

/** Covers both IPv4 and IPv6. */
const EVERY_INTERFACE = "::";
const EVERY_IPV4_INTERFACE = "0.0.0.0";

function isEverywhere(host: string): boolean {
  return host === "" || host === EVERY_IPV4_INTERFACE || host === EVERY_INTERFACE;
}

/**
 * Parses `NAME://host:port`. The host may be empty or `[IPv6]`. Names are converted to uppercase.
 */
function parseEndpoint(
  key: string,
  text: string,
  protocols: ReadonlyMap<string, string>,
): Endpoint | string {
  const match =
    /^(?<name>[^:]+):\/\/(?:\[(?<v6>[0-9a-fA-F:.]*(?:%[\w.-]*)?)\]|(?<host>[^:\]]*)):(?<port>\d+)$/.exec(
      text,
    );
  if (match?.groups === undefined)
    return `${key}: ${text} is not of the form NAME://host:port${bracketsAdvice(text)}`;
  const { name = "", v6, host = "", port = "" } = match.groups;
  const upper = name.toUpperCase();
  const protocol = protocols.get(upper);
  if (protocol === undefined) {
    return `${key}: no security protocol is given for ${name} in listener.security.protocol.map`;
  }
  if (Number(port) > 65535) return `${key}: ${port} in ${text} is not a valid port`;
  return { name: upper, protocol, host: v6 ?? host, port: Number(port) };
}

/** An empty host binds every interface. */
function bound({ host, port }: Endpoint): Address {
  return { host: host === "" ? EVERY_INTERFACE : host, port };
}

/** A listener on every interface is advertised under the machine's name by default. */
function reachable({ host, port }: Endpoint): Address {
  return { host: isEverywhere(host) ? "" : host, port };
}

function protocolMap(text: string): ReadonlyMap<string, string> {
  const pairs = text.split(",").map((pair) => pair.split(":").map((part) => part.trim()));
  return new Map(
    pairs.map(([name = "", protocol = ""]) => [name.toUpperCase(), protocol.toUpperCase()]),
  );
}

/** A broker-only node has no controller listener, but still connects to those of other nodes. */
function controllerProtocol(
  protocols: ReadonlyMap<string, string>,
  name: string,
  problems: string[],
): "PLAINTEXT" | "SSL" | undefined {
  const protocol = protocols.get(name) ?? "PLAINTEXT";
  if (protocol === "PLAINTEXT" || protocol === "SSL") return protocol;
  problems.push(
    `listener.security.protocol.map: controllers can use PLAINTEXT or SSL, not ${protocol}`,
  );
  return undefined;
}

function mustDiffer(all: readonly Endpoint[], problems: string[]): void {
  if (new Set(all.map(({ name }) => name)).size < all.length) {
    problems.push("listeners: each listener must have a different name");
  }
  for (const [port, there] of Map.groupBy(all, (endpoint) => endpoint.port)) {
    if (port === 0 || there.length === 1 || areOfTwoFamilies(there)) continue;
    problems.push("listeners: each listener must have a different port");
    return;
  }
}

/** An IPv4 and an IPv6 address may share a port (KIP-797). */
function areOfTwoFamilies(there: readonly Endpoint[]): boolean {
  const isIpv6 = ({ host }: Endpoint): boolean => host.includes(":");
  const isIpv4 = ({ host }: Endpoint): boolean => /^[\d.]+$/.test(host);
  return there.length === 2 && there.some(isIpv6) && there.some(isIpv4);
}

type Notes = { readonly problems: string[]; readonly warnings: string[] };

type UsableListener = Endpoint & Pick<ListenerSettings, "security">;

/** Returns the listeners that can be opened as configured. */
function servedListeners(
  forClients: readonly Endpoint[],
  levels: BrokerLevels,
  { problems, warnings }: Notes,
): UsableListener[] {
  const [first] = forClients;
  if (first === undefined)
    problems.push("listeners: all listeners are in controller.listener.names; add one for clients");
  const judged = forClients.map((each) => ({ each, security: securityOf(each, levels) }));
  const served = judged.flatMap(({ each, security }): UsableListener[] =>
    typeof security === "string" ? [] : [{ ...each, ...(security && { security }) }],
  );
  for (const { each, security } of judged) {
    if (typeof security !== "string") continue;
    const why = `listeners: ${each.name} uses ${each.protocol}: ${security}`;
    // Fail if the first listener is unusable, or its clients could end up on one without
    // authentication.
    if (served.length === 0 || each.name === first?.name) problems.push(why);
    else warnings.push(`${why}; it is not opened`);
  }
  return served;
}

/** Returns undefined for PLAINTEXT, or an error message if the settings are invalid. */
function securityOf(
  { name, protocol }: Endpoint,
  levels: BrokerLevels,
): ListenerSecurity | string | undefined {
  if (protocol === "PLAINTEXT") return undefined;
  const isKnown = guardedProtocols.some((known) => known === protocol);
  if (!isKnown) return `the supported protocols are PLAINTEXT, ${guardedProtocols.join(", ")}`;
  return listenerSecurity(levels, name, protocol as GuardedProtocol);
}

/**
 * Adds the addresses from `advertised.listeners`, which may name only some listeners (KafkaConfig).
 */
function withAdvertised(
  served: readonly UsableListener[],
  forClients: readonly Endpoint[],
  advertised: readonly Endpoint[] | undefined,
  { problems, warnings }: Notes,
): readonly ListenerSettings[] {
  const key = "advertised.listeners";
  for (const { name, host } of advertised ?? []) {
    if (!forClients.some((listener) => listener.name === name)) {
      problems.push(`${key}: there is no ${name} in listeners`);
    }
    if (host !== "" && isEverywhere(host)) {
      problems.push(
        `${key}: clients cannot connect to ${host}; give the name or address of this machine`,
      );
    }
  }
  const guarded = ({ security }: UsableListener) => (security === undefined ? {} : { security });
  if (advertised === undefined) {
    return served.map((each) => ({
      name: each.name,
      ...bound(each),
      advertised: reachable(each),
      ...guarded(each),
    }));
  }
  const byName = new Map(advertised.map((each) => [each.name, each]));
  const missing = served.filter(({ name }) => !byName.has(name)).map(({ name }) => name);
  if (missing.length === served.length)
    problems.push(
      `${key}: ${missing.join(", ")} is missing; add the address that clients connect to`,
    );
  else if (missing.length > 0) {
    warnings.push(
      `${key}: ${missing.join(", ")} is missing: clients that connect to it won't receive any broker addresses`,
    );
  }
  return served.map((each) => {
    const { host = "", port = 0 } = byName.get(each.name) ?? {};
    const place = host === "" ? { host: reachable(each).host, port } : { host, port };
    const address = byName.has(each.name) ? place : null;
    return { name: each.name, ...bound(each), advertised: address, ...guarded(each) };
  });
}

/** Nodes replicate through the inter-broker listener, so it has to be advertised. */
function checkInterBroker(
  reader: ConfigReader,
  advertised: readonly Endpoint[],
  { problems }: Notes,
): void {
  const name = interBrokerListener(reader);
  if (name === null) return;
  const isNamed = reader.stringOrNull("inter.broker.listener.name") !== null;
  const key = isNamed ? "inter.broker.listener.name" : "security.inter.broker.protocol";
  const byName = advertised.map((each) => each.name);
  if (!byName.includes(name)) {
    problems.push(`${key}: ${name} is not among the advertised listeners, ${byName.join(", ")}`);
  }
}

/** Resolves the client listeners and the controller listener, which a single node doesn't need. */
export function resolveListeners(
  levels: BrokerLevels,
  reader: ConfigReader,
  notes: Notes,
): ResolvedListeners | undefined {
  const { problems } = notes;
  const controllers = new Set(
    reader.list("controller.listener.names").map((name) => name.toUpperCase()),
  );
  // Controller listeners default to PLAINTEXT, as in Kafka.
  const protocols = new Map([
    ...[...controllers].map((name) => [name, "PLAINTEXT"] as const),
    ...protocolMap(reader.string("listener.security.protocol.map")),
  ]);
  const endpoints = (key: string): readonly Endpoint[] => {
    const parsed = reader.list(key).map((text) => parseEndpoint(key, text, protocols));
    problems.push(...parsed.filter((result) => typeof result === "string"));
    return parsed.filter((result) => typeof result !== "string");
  };
  const problemsBefore = problems.length;
  const isWrong = (): boolean => problems.length > problemsBefore;
  const all = endpoints("listeners");
  const advertised = endpoints("advertised.listeners");
  mustDiffer(all, problems);
  if (isWrong()) return undefined;
  const isForClients = ({ name }: Endpoint): boolean => !controllers.has(name);
  const forClients = all.filter(isForClients);
  const served = servedListeners(forClients, levels, notes);
  if (isWrong()) return undefined;
  const byName = advertised.length === 0 ? undefined : advertised.filter(isForClients);
  const listeners = withAdvertised(served, forClients, byName, notes);
  if (isWrong()) return undefined;
  checkInterBroker(reader, byName ?? forClients, notes);

  const controller = all.find(({ name }) => controllers.has(name));
  const controllerName = controller?.name ?? [...controllers][0] ?? "";
  const theirs = controllerProtocol(protocols, controllerName, problems);
  if (isWrong()) return undefined;
  const advertisedController =
    advertised.find(({ name }) => name === controller?.name) ?? controller;
  return {
    listeners,
    controller: controller === undefined ? null : bound(controller),
    controllerName,
    controllerTls: theirs === "SSL",
    advertisedController:
      advertisedController === undefined ? null : reachable(advertisedController),
  };
}

/**
 * The listener may also be selected by protocol. PLAINTEXT is that key's default, so it selects
 * nothing.
 */
export function interBrokerListener(reader: ConfigReader): string | null {
  const named = reader.stringOrNull("inter.broker.listener.name")?.toUpperCase();
  const protocol = reader.string("security.inter.broker.protocol");
  return named ?? (protocol === "PLAINTEXT" ? null : protocol);
}
