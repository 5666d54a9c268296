// `listeners` and `advertised.listeners`: where a node listens and what it tells clients.

import { bracketsAdvice } from "../../protocol/src/base/bootstrap-address.ts";
import type { ConfigReader } from "./config-value.ts";
import type { GuardedProtocol, ListenerSecurity } from "./listener-security.ts";
import { guardedProtocols, listenerSecurity } from "./listener-security.ts";
import { interBrokerListener } from "./replication-config.ts";
import type { BrokerLevels } from "./sources.ts";

export type Endpoint = {
  readonly name: string;
  readonly protocol: string;
  readonly host: string;
  readonly port: number;
};

type Address = { readonly host: string; readonly port: number };

/** One listener for clients. */
export type ListenerSettings = {
  readonly name: string;
  /** Where the node listens. */
  readonly host: string;
  readonly port: number;
  /**
   * Where clients that came in by it find this node, as other nodes tell them too. No host: by the machine's
   * name; port 0: that of the listener. Null: they are not told.
   */
  readonly advertised: Address | null;
  /** Left out: whoever comes is let in (PLAINTEXT). */
  readonly security?: ListenerSecurity;
};

export type ResolvedListeners = {
  /** Those for clients, in the order of `listeners`: at least one. */
  readonly listeners: readonly ListenerSettings[];
  /** Where the controller is to be reached by other nodes; null: the listeners do not say. */
  readonly controller: Address | null;
  /** What that listener is called; its settings may be its own (`listener.name.<name>.`). */
  readonly controllerName: string;
  /** Whether nodes prove themselves to one another there. */
  readonly controllerTls: boolean;
  /** What they are told of that. No host: the machine's name. */
  readonly advertisedController: Address | null;
};

/** Of IPv4 and IPv6. */
const EVERY_INTERFACE = "::";
const EVERY_IPV4_INTERFACE = "0.0.0.0";

function isEverywhere(host: string): boolean {
  return host === "" || host === EVERY_IPV4_INTERFACE || host === EVERY_INTERFACE;
}

/** `NAME://host:port`, host possibly empty, possibly `[IPv6]`. Names are compared in upper case. */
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
  if (Number(port) > 65535) return `${key}: ${port} in ${text} is no port number`;
  return { name: upper, protocol, host: v6 ?? host, port: Number(port) };
}

/** No host: every interface. */
function bound({ host, port }: Endpoint): Address {
  return { host: host === "" ? EVERY_INTERFACE : host, port };
}

/** One that listens everywhere is found by the machine's name, where nothing better is said. */
function reachable({ host, port }: Endpoint): Address {
  return { host: isEverywhere(host) ? "" : host, port };
}

function protocolMap(text: string): ReadonlyMap<string, string> {
  const pairs = text.split(",").map((pair) => pair.split(":").map((part) => part.trim()));
  return new Map(
    pairs.map(([name = "", protocol = ""]) => [name.toUpperCase(), protocol.toUpperCase()]),
  );
}

/** A broker alone has no such listener, and still dials those of the others. */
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

/** An IPv4 and an IPv6 address may have the same port (KIP-797). */
function areOfTwoFamilies(there: readonly Endpoint[]): boolean {
  const isIpv6 = ({ host }: Endpoint): boolean => host.includes(":");
  const isIpv4 = ({ host }: Endpoint): boolean => /^[\d.]+$/.test(host);
  return there.length === 2 && there.some(isIpv6) && there.some(isIpv4);
}

type Notes = { readonly problems: string[]; readonly warnings: string[] };

type Served = Endpoint & Pick<ListenerSettings, "security">;

/** Those that can be opened as they are meant to be. */
function servedListeners(
  forClients: readonly Endpoint[],
  levels: BrokerLevels,
  { problems, warnings }: Notes,
): Served[] {
  const [first] = forClients;
  if (first === undefined)
    problems.push(
      "listeners: every one of them is in controller.listener.names; add one for clients",
    );
  const judged = forClients.map((each) => ({ each, security: securityOf(each, levels) }));
  const served = judged.flatMap(({ each, security }): Served[] =>
    typeof security === "string" ? [] : [{ ...each, ...(security && { security }) }],
  );
  for (const { each, security } of judged) {
    if (typeof security !== "string") continue;
    const why = `listeners: ${each.name} uses ${each.protocol}: ${security}`;
    // A program that was to prove itself must not be let in without by what is left.
    if (served.length === 0 || each.name === first?.name) problems.push(why);
    else warnings.push(`${why}; it is not opened`);
  }
  return served;
}

/** Undefined: nothing guards it. */
function securityOf(
  { name, protocol }: Endpoint,
  levels: BrokerLevels,
): ListenerSecurity | string | undefined {
  if (protocol === "PLAINTEXT") return undefined;
  const isKnown = guardedProtocols.some((known) => known === protocol);
  if (!isKnown) return `there are PLAINTEXT, ${guardedProtocols.join(", ")}`;
  return listenerSecurity(levels, name, protocol as GuardedProtocol);
}

/** What is told of them: `advertised.listeners`, which names some of them or all (KafkaConfig). */
function withAdvertised(
  served: readonly Served[],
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
  const guarded = ({ security }: Served) => (security === undefined ? {} : { security });
  if (advertised === undefined) {
    return served.map((each) => ({
      name: each.name,
      ...bound(each),
      advertised: reachable(each),
      ...guarded(each),
    }));
  }
  const told = new Map(advertised.map((each) => [each.name, each]));
  const missing = served.filter(({ name }) => !told.has(name)).map(({ name }) => name);
  if (missing.length === served.length)
    problems.push(
      `${key}: ${missing.join(", ")} is missing; add the address that clients connect to`,
    );
  else if (missing.length > 0) {
    warnings.push(
      `${key}: ${missing.join(", ")} is missing: clients that connect to it are told no address of any node`,
    );
  }
  return served.map((each) => {
    const { host = "", port = 0 } = told.get(each.name) ?? {};
    const place = host === "" ? { host: reachable(each).host, port } : { host, port };
    const toldOf = told.has(each.name) ? place : null;
    return { name: each.name, ...bound(each), advertised: toldOf, ...guarded(each) };
  });
}

/**
 * By this listener nodes get replicas from each other, at the address that others are told.
 */
function checkInterBroker(
  reader: ConfigReader,
  advertised: readonly Endpoint[],
  { problems }: Notes,
): void {
  const name = interBrokerListener(reader);
  if (name === null) return;
  const isNamed = reader.stringOrNull("inter.broker.listener.name") !== null;
  const key = isNamed ? "inter.broker.listener.name" : "security.inter.broker.protocol";
  const told = advertised.map((each) => each.name);
  if (!told.includes(name)) {
    problems.push(`${key}: ${name} is not among the advertised listeners, ${told.join(", ")}`);
  }
}

/** The listeners that clients are served on, and that of the controller, which a quorum of one has no need of. */
export function resolveListeners(
  levels: BrokerLevels,
  reader: ConfigReader,
  notes: Notes,
): ResolvedListeners | undefined {
  const { problems } = notes;
  const controllers = new Set(
    reader.list("controller.listener.names").map((name) => name.toUpperCase()),
  );
  // The controller's listeners need no protocol of their own: Kafka takes PLAINTEXT.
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
  const told = advertised.length === 0 ? undefined : advertised.filter(isForClients);
  const listeners = withAdvertised(served, forClients, told, notes);
  if (isWrong()) return undefined;
  checkInterBroker(reader, told ?? forClients, notes);

  const controller = all.find(({ name }) => controllers.has(name));
  const controllerName = controller?.name ?? [...controllers][0] ?? "";
  const theirs = controllerProtocol(protocols, controllerName, problems);
  if (isWrong()) return undefined;
  const toldOfIt = advertised.find(({ name }) => name === controller?.name) ?? controller;
  return {
    listeners,
    controller: controller === undefined ? null : bound(controller),
    controllerName,
    controllerTls: theirs === "SSL",
    advertisedController: toldOfIt === undefined ? null : reachable(toldOfIt),
  };
}
