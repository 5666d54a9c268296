// A listener's SASL settings, from Kafka's `sasl.*` keys: mechanisms, PLAIN users and OAuth token
// validation. Also parses `gofka.initial.users`.

import { parseJaas } from "../../protocol/src/properties/jaas.ts";
import type { ConfigReader } from "./config-value.ts";

const scramMechanisms = ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const;
export type ScramMechanism = (typeof scramMechanisms)[number];
export type Mechanism = "PLAIN" | "OAUTHBEARER" | ScramMechanism;

export type LoginSettings = {
  readonly mechanisms: readonly Mechanism[];
  /** Users for PLAIN. */
  readonly users: readonly (readonly [name: string, password: string])[];
  /** Token validation for OAUTHBEARER. */
  readonly tokens: TokenSettings | null;
  /** Maximum request size before authentication. */
  readonly frameBytesMax: number;
  /** Time until a client must reauthenticate. 0 means never. */
  readonly reauthenticationMs: number;
  /** Delay before a failed login is reported. */
  readonly failureDelayMs: number;
};

export type TokenSettings = {
  readonly jwksUrl: string;
  readonly refreshMs: number;
  readonly retryMs: number;
  readonly retryMaxMs: number;
  /** Accepted audiences. Empty accepts any. */
  readonly audiences: readonly string[];
  /** The accepted issuer. Null accepts any. */
  readonly issuer: string | null;
  readonly clockSkewMs: number;
  readonly scopeClaim: string;
  readonly userClaim: string;
};

const KAFKA_SECURITY = "org.apache.kafka.common.security";
const modules: Readonly<Record<Mechanism, string>> = {
  PLAIN: `${KAFKA_SECURITY}.plain.PlainLoginModule`,
  "SCRAM-SHA-256": `${KAFKA_SECURITY}.scram.ScramLoginModule`,
  "SCRAM-SHA-512": `${KAFKA_SECURITY}.scram.ScramLoginModule`,
  OAUTHBEARER: `${KAFKA_SECURITY}.oauthbearer.OAuthBearerLoginModule`,
};
const JAAS = "sasl.jaas.config";
const USER = "user_";
const jwksKey = "sasl.oauthbearer.jwks.endpoint.url";

/** An attacker who can alter the signing keys in transit can impersonate any user. */
const TRUSTED_URL = /^(https:\/\/|file:\/\/\/|http:\/\/(localhost|127\.0\.0\.1)[:/])/;

function isServed(mechanism: string): mechanism is Mechanism {
  return Object.hasOwn(modules, mechanism);
}

/**
 * Returns the settings, or the reason that no client could log in. `of(mechanism).reader` reads a
 * key with its fallbacks. `own` reads only the key prefixed with this listener and mechanism, as
 * JAAS configs require.
 */
export function loginSettings(
  reader: ConfigReader,
  of: (mechanism: string) => { readonly reader: ConfigReader; readonly own: MechanismLookup },
): LoginSettings | string {
  const enabled = reader.list("sasl.enabled.mechanisms").map((name) => name.toUpperCase());
  const unknown = enabled.filter((name) => !isServed(name));
  if (unknown.length > 0) {
    return `sasl.enabled.mechanisms: ${unknown.join()} is not supported; use one of ${Object.keys(modules).join(", ")}`;
  }
  const mechanisms = enabled.filter(isServed);
  if (mechanisms.length === 0) return "sasl.enabled.mechanisms names no mechanism";
  let users: LoginSettings["users"] = [];
  for (const mechanism of mechanisms) {
    const { own } = of(mechanism);
    const line = own(JAAS);
    const entry = line === undefined ? undefined : parseJaas(line);
    if (typeof entry === "string") return `${own.prefix}${JAAS}: ${entry}`;
    if (entry !== undefined && entry.module !== modules[mechanism]) {
      return `${own.prefix}${JAAS}: the module ${entry.module} is not supported; ${mechanism} requires ${modules[mechanism]}`;
    }
    if (mechanism !== "PLAIN") continue;
    users = [...(entry?.options ?? [])].flatMap(([name, value]) =>
      name.startsWith(USER) ? [[name.slice(USER.length), value] as const] : [],
    );
    if (users.length > 0) continue;
    return `PLAIN has no users: set ${own.prefix}${JAAS}=${modules.PLAIN} required ${USER}alice="her password";`;
  }
  const tokens = mechanisms.includes("OAUTHBEARER")
    ? tokenSettings(of("OAUTHBEARER").reader)
    : null;
  if (typeof tokens === "string") return tokens;
  return {
    mechanisms,
    users,
    tokens,
    frameBytesMax: reader.number("sasl.server.max.receive.size"),
    reauthenticationMs: reader.number("connections.max.reauth.ms"),
    failureDelayMs: reader.number("connection.failed.authentication.delay.ms"),
  };
}

export type MechanismLookup = ((name: string) => string | undefined) & { readonly prefix: string };

function tokenSettings(reader: ConfigReader): TokenSettings | string {
  const jwksUrl = reader.stringOrNull(jwksKey);
  if (!jwksUrl) return `OAUTHBEARER: set ${jwksKey} to the URL of the keys that sign tokens`;
  if (!TRUSTED_URL.test(jwksUrl)) {
    return `${jwksKey}: ${jwksUrl} must start with https:// or file:///`;
  }
  return {
    jwksUrl,
    refreshMs: reader.number("sasl.oauthbearer.jwks.endpoint.refresh.ms"),
    retryMs: reader.number("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms"),
    retryMaxMs: reader.number("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"),
    audiences: reader.list("sasl.oauthbearer.expected.audience"),
    issuer: reader.stringOrNull("sasl.oauthbearer.expected.issuer") || null,
    clockSkewMs: reader.number("sasl.oauthbearer.clock.skew.seconds") * 1000,
    scopeClaim: reader.string("sasl.oauthbearer.scope.claim.name"),
    userClaim: reader.string("sasl.oauthbearer.sub.claim.name"),
  };
}

// `gofka.initial.users` holds SCRAM credentials for a cluster that has none yet, so that an
// administrator can log in and create more. `gofka secure` writes them. They contain keys, not
// passwords:
//
//   SCRAM-SHA-512=[name=admin,iterations=8192,salt=...,stored=...,server=...]; ...

/** The salt and keys are in base64. */
export type InitialUser = {
  readonly mechanism: ScramMechanism;
  readonly name: string;
  readonly iterations: number;
  readonly salt: string;
  readonly stored: string;
  readonly server: string;
};

const ENTRY =
  /^(?<mechanism>[A-Z0-9-]+)=\[name=(?<name>[^,;\]]+),iterations=(?<iterations>\d{4,5}),salt=(?<salt>[\w+/=]+),stored=(?<stored>[\w+/=]+),server=(?<server>[\w+/=]+)\]$/;

/** Returns the users or an error message. The message never quotes the secret text. */
export function parseInitialUsers(text: string): readonly InitialUser[] | string {
  const users: InitialUser[] = [];
  for (const entry of text.split(";").map((each) => each.trim())) {
    if (entry === "") continue;
    const groups = ENTRY.exec(entry)?.groups;
    const mechanism = scramMechanisms.find((each) => each === groups?.["mechanism"]);
    if (groups === undefined || mechanism === undefined) {
      return "it must be in the format that `gofka secure` writes";
    }
    const { name = "", iterations, salt = "", stored = "", server = "" } = groups;
    users.push({ mechanism, name, iterations: Number(iterations), salt, stored, server });
  }
  return users;
}

export function initialUserText(user: InitialUser): string {
  const { mechanism, name, iterations, salt, stored, server } = user;
  return `${mechanism}=[name=${name},iterations=${iterations},salt=${salt},stored=${stored},server=${server}]`;
}
