// Settings for the HTTP port (`gofka.http.*`). The REST API has no logins of its own: a listener
// checks each kind of credentials, so HTTP allows nothing that Kafka's protocol doesn't.

import { withoutBrackets } from "../../protocol/src/base/bootstrap-address.ts";
import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import { isLoopback } from "../base/loopback.ts";
import type { ConfigReader } from "./config-value.ts";
import { knowsClients } from "./listener-security.ts";
import type { ListenerSettings } from "./listeners.ts";

export type HttpSettings = {
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** Host names that requests may use. */
  readonly names: readonly string[];
  /** Maximum number of topics with their own metric series. */
  readonly metricsTopicsMax: number;
  /** Null for plain HTTP. */
  readonly tls: TlsSettings | null;
  /** Null if the REST API and the console are off. */
  readonly api: ApiSettings | null;
};

export type ApiSettings = {
  /** The listener for callers without credentials, or null if they must log in. */
  readonly anonymous: string | null;
  /** The listeners that check passwords. */
  readonly passwords: readonly string[];
  readonly tokens: readonly { readonly listener: string; readonly userClaim: string }[];
  readonly certificates: { readonly listener: string; readonly principalRules: string } | null;
  /** Set if a listener requires a client certificate in addition to its SASL login. */
  readonly needsCertificate: boolean;
  readonly schemaRegistryUrl: string | null;
  readonly connectUrl: string | null;
};

const LOGINS = "gofka.http.login.listeners";
const TLS = "gofka.http.tls.listener";

/** Returns null if HTTP is off. */
export function httpSettings(
  reader: ConfigReader,
  listeners: readonly ListenerSettings[],
): HttpSettings | null {
  const port = reader.numberOrNull("gofka.http.port");
  if (port === null) return null;
  const advertised = listeners.flatMap((each) => each.advertised?.host || []);
  const names = new Set([...reader.list("gofka.http.names"), ...advertised]);
  const host = withoutBrackets(reader.string("gofka.http.host"));
  const hasApi = reader.value("gofka.http.api") ?? isLoopback(host);
  const tls = tlsListenerOf(reader, listeners)?.security?.tls;
  return {
    host,
    port,
    names: [...names],
    metricsTopicsMax: reader.number("gofka.metrics.topics.max"),
    // Health checks and other logins have no certificate, so the handshake can't require one.
    tls: tls ? { ...tls, clientAuth: tls.clientAuth === "none" ? "none" : "requested" } : null,
    api: hasApi === true ? apiSettings(reader, listeners) : null,
  };
}

function tlsListenerOf(
  reader: ConfigReader,
  listeners: readonly ListenerSettings[],
): ListenerSettings | undefined {
  return listeners.find(({ name }) => name === reader.stringOrNull(TLS)?.toUpperCase());
}

function apiSettings(reader: ConfigReader, all: readonly ListenerSettings[]): ApiSettings {
  const named = reader.list(LOGINS).map((name) => name.toUpperCase());
  const https = tlsListenerOf(reader, all);
  const requiresCertificate = ({ security }: ListenerSettings): boolean =>
    security?.tls?.clientAuth === "required";
  const listeners = all
    .filter(({ name, advertised }) => advertised && (named.length === 0 || named.includes(name)))
    // The HTTP server can verify certificates only with the authorities of its own listener.
    .filter((each) => each === https || !requiresCertificate(each));
  // Next to a secured listener, an open one is usually private, and ANONYMOUS may be a super user.
  const allowsAnonymous = named.length > 0 || !all.some(({ security }) => knowsClients(security));
  const open = listeners.find(({ security }) => !knowsClients(security));
  const secured = listeners.find((each) => each === https);
  const { tls, login, principalRules = "" } = secured?.security ?? {};
  const mapsCertificates = secured !== undefined && login === null && tls?.clientAuth !== "none";
  return {
    anonymous: allowsAnonymous ? (open?.name ?? null) : null,
    passwords: listeners
      .filter(({ security }) => security?.login?.mechanisms.some((each) => each !== "OAUTHBEARER"))
      .map(({ name }) => name),
    tokens: listeners.flatMap(({ name: listener, security }) => {
      const tokens = security?.login?.tokens;
      return tokens ? [{ listener, userClaim: tokens.userClaim }] : [];
    }),
    certificates: mapsCertificates ? { listener: secured.name, principalRules } : null,
    needsCertificate: secured !== undefined && login !== null && requiresCertificate(secured),
    schemaRegistryUrl: reader.stringOrNull("gofka.http.schema.registry.url") || null,
    connectUrl: reader.stringOrNull("gofka.http.connect.url") || null,
  };
}

/** Returns one line for each setting that names an unusable listener. */
export function httpProblems(
  reader: ConfigReader,
  listeners: readonly ListenerSettings[],
): readonly string[] {
  const problems = reader
    .list(LOGINS)
    .filter(
      (name) => !listeners.some((each) => each.advertised && each.name === name.toUpperCase()),
    )
    .map((name) => `${LOGINS}: there is no advertised listener named ${name}`);
  const https = reader.stringOrNull(TLS);
  if (https && !tlsListenerOf(reader, listeners)?.security?.tls) {
    problems.push(`${TLS}: ${https} is not a listener that uses SSL or SASL_SSL`);
  }
  return problems;
}
