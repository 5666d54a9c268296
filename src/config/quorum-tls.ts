// The controller listener uses the same certificate settings, but negotiates its protocol and
// ciphers automatically.

import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type { ConfigReader } from "./config-value.ts";
import { certificateSources } from "./tls-config.ts";

export type QuorumTls = TlsSettings & {
  readonly checksHost: boolean;
  /** The listener's name. */
  readonly listener: string;
};

/** Returns the settings, or one line per missing setting. */
export function quorumTls(reader: ConfigReader, listener: string): QuorumTls | readonly string[] {
  const { key, certificates, authorities, keyPassword, mayChange } = certificateSources(reader);
  const missing = (name: string, what: string): string =>
    `the controller's listener uses SSL: set ${name} to the ${what}`;
  const problems: string[] = [];
  if (key === undefined || certificates === undefined) {
    problems.push(missing("ssl.keystore.location", "node's key and certificates"));
  }
  if (authorities === null) {
    problems.push(missing("ssl.truststore.location", "trusted certificates"));
  }
  if (!key || !certificates || !authorities) return problems;
  return {
    key,
    certificates,
    authorities,
    keyPassword,
    // Nodes always authenticate, regardless of `ssl.client.auth`.
    clientAuth: "required",
    versionMin: "TLSv1.2",
    versionMax: "TLSv1.3",
    ciphers: null,
    mayChange,
    listener,
    checksHost: reader.string("ssl.endpoint.identification.algorithm") !== "",
  };
}
