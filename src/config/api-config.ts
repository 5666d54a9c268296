// Settings for a node's REST API. It has no logins of its own: each kind of credentials is checked
// by a listener that accepts it, so HTTP allows nothing that Kafka's protocol doesn't.

import type { ConfigReader } from "./config-value.ts";
import { knowsClients } from "./listener-security.ts";
import type { ListenerSettings } from "./listeners.ts";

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

export function tlsListenerOf(
  reader: ConfigReader,
  listeners: readonly ListenerSettings[],
): ListenerSettings | undefined {
  return listeners.find(({ name }) => name === reader.stringOrNull(TLS)?.toUpperCase());
}

export function apiSettings(reader: ConfigReader, all: readonly ListenerSettings[]): ApiSettings {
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
export function apiProblems(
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
