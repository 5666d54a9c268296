// A listener's security: TLS, SASL or both, according to `listener.security.protocol.map`. Each
// setting can be overridden per listener with the prefix `listener.name.<name>.`, or per mechanism
// with `listener.name.<name>.<mechanism>.` (KIP-103).

import type {
  ClientAuth,
  TlsDialOptions,
  TlsSettings,
} from "../../protocol/src/base/tls-settings.ts";
import { ConfigReader } from "./config-value.ts";
import { brokerKeys } from "./keys.ts";
import type { LoginSettings, MechanismLookup } from "./login-config.ts";
import { loginSettings } from "./login-config.ts";
import { PrincipalRules } from "./principal-rules.ts";
import type { BrokerLevels } from "./sources.ts";
import { brokerText } from "./sources.ts";
import { tlsSettings } from "./tls-config.ts";

export const guardedProtocols = ["SSL", "SASL_PLAINTEXT", "SASL_SSL"] as const;
export type GuardedProtocol = (typeof guardedProtocols)[number];

export type ListenerSecurity = {
  readonly protocol: GuardedProtocol;
  /** Null if traffic isn't encrypted. */
  readonly tls: TlsSettings | null;
  /** Null without SASL. A client is then identified by its certificate, or is anonymous. */
  readonly login: LoginSettings | null;
  /** Rules that map a certificate's name to a user. */
  readonly principalRules: string;
  /** Whether another node's certificate must match the host that we connect to. */
  readonly checksHost: boolean;
};

/** Whether the listener authenticates every client. */
export function knowsClients(security: ListenerSecurity | undefined): boolean {
  return (
    security !== undefined && (security.login !== null || security.tls?.clientAuth === "required")
  );
}

/** TLS options for connecting to the same listener on other nodes, or undefined without TLS. */
export function dialsWith(security: ListenerSecurity | undefined): TlsDialOptions | undefined {
  if (!security?.tls) return undefined;
  const { authorities, key, certificates, keyPassword } = security.tls;
  return {
    authorities,
    own: { key, certificates, keyPassword },
    checksHost: security.checksHost,
  };
}

/** Reads keys under `prefixes` first, most specific first, and then without a prefix. */
function readerWith(levels: BrokerLevels, prefixes: readonly string[]): ConfigReader {
  return new ConfigReader(
    (name) => brokerKeys.get(name),
    (name) => {
      for (const prefix of prefixes) {
        const text = ownText(levels, prefix + name);
        if (text !== undefined) return text;
      }
      return brokerText(levels, name);
    },
  );
}

function ownText({ staticProperties }: BrokerLevels, key: string): string | undefined {
  return Object.hasOwn(staticProperties, key) ? staticProperties[key] : undefined;
}

function prefixOf(listener: string): string {
  return `listener.name.${listener.toLowerCase()}.`;
}

export function listenerReader(levels: BrokerLevels, listener: string): ConfigReader {
  return readerWith(levels, [prefixOf(listener)]);
}

/** Returns the listener's security settings, or the reason it can't be opened. */
export function listenerSecurity(
  levels: BrokerLevels,
  listener: string,
  protocol: GuardedProtocol,
): ListenerSecurity | string {
  const prefix = prefixOf(listener);
  const reader = readerWith(levels, [prefix]);
  const hasLogins = protocol !== "SSL";
  // A SASL listener requests client certificates only if it's configured with its own prefix
  // (KIP-684).
  const own = ownText(levels, `${prefix}ssl.client.auth`);
  const clientAuth = hasLogins ? (own ?? "none") : reader.string("ssl.client.auth");
  const tls =
    protocol === "SASL_PLAINTEXT" ? null : tlsSettings(reader, clientAuth.trim() as ClientAuth);
  if (typeof tls === "string") return tls;
  const principalRules = reader.string("ssl.principal.mapping.rules");
  const rules = PrincipalRules.parse(principalRules);
  if (typeof rules === "string") return `ssl.principal.mapping.rules: ${rules}`;
  const login = hasLogins
    ? loginSettings(reader, (mechanism) => {
        const its = `${prefix}${mechanism.toLowerCase()}.`;
        const text: MechanismLookup = Object.assign((name: string) => ownText(levels, its + name), {
          prefix: its,
        });
        return { reader: readerWith(levels, [its, prefix]), own: text };
      })
    : null;
  if (typeof login === "string") return login;
  const checksHost = reader.string("ssl.endpoint.identification.algorithm") !== "";
  return { protocol, tls, login, principalRules, checksHost };
}
