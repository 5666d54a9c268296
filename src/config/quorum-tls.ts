// TLS of the controller's listener, where nodes come in: where its key, its certificates and the trusted ones come
// from. Nodes agree on protocol and ciphers by themselves.

import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type { ConfigReader } from "./config-value.ts";
import { certificateSources } from "./tls-config.ts";

export type QuorumTls = TlsSettings & {
  readonly checksHost: boolean;
  /** Its name. */
  readonly listener: string;
};

/** The settings, or what is missing in one line each. */
export function quorumTls(reader: ConfigReader, listener: string): QuorumTls | readonly string[] {
  const { key, certificates, authorities, keyPassword, mayChange } = certificateSources(reader);
  const missing = (name: string, what: string): string =>
    `the controller's listener uses SSL: set ${name} to the ${what}`;
  const problems: string[] = [];
  if (key === undefined || certificates === undefined) {
    problems.push(missing("ssl.keystore.location", "node's key and certificates"));
  }
  if (authorities === null) {
    problems.push(missing("ssl.truststore.location", "certificates to be trusted"));
  }
  if (!key || !certificates || !authorities) return problems;
  return {
    key,
    certificates,
    authorities,
    keyPassword,
    // A node is somebody, whatever `ssl.client.auth` says of clients.
    clientAuth: "required",
    versionMin: "TLSv1.2",
    versionMax: "TLSv1.3",
    ciphers: null,
    mayChange,
    listener,
    checksHost: reader.string("ssl.endpoint.identification.algorithm") !== "",
  };
}
