// TLS settings for client and controller listeners, from Kafka's `ssl.*` keys: the sources of the
// private key and certificates, and the allowed protocols and ciphers.

import type { ClientAuth, StoreSource, TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import { opensslCipher } from "./cipher-names.ts";
import type { ConfigReader } from "./config-value.ts";

const served = ["TLSv1.2", "TLSv1.3"] as const;

export type CertificateSources = Pick<TlsSettings, "authorities" | "keyPassword" | "mayChange"> & {
  readonly key: StoreSource | undefined;
  readonly certificates: StoreSource | undefined;
};

/** Inline PEM values take precedence over files. */
export function certificateSources(reader: ConfigReader): CertificateSources {
  const file = (name: string, password: string): StoreSource | undefined => {
    const path = reader.stringOrNull(name);
    return path ? { file: path, password: reader.stringOrNull(password) } : undefined;
  };
  const text = (name: string): StoreSource | undefined => {
    const given = reader.stringOrNull(name);
    return given ? { text: given, password: null } : undefined;
  };
  const store = file("ssl.keystore.location", "ssl.keystore.password");
  const trusted = file("ssl.truststore.location", "ssl.truststore.password");
  return {
    key: text("ssl.keystore.key") ?? store,
    certificates: text("ssl.keystore.certificate.chain") ?? store,
    authorities: text("ssl.truststore.certificates") ?? trusted ?? null,
    keyPassword: reader.stringOrNull("ssl.key.password"),
    mayChange: {
      name: reader.boolean("ssl.allow.dn.changes"),
      hosts: reader.boolean("ssl.allow.san.changes"),
    },
  };
}

/** Returns a client listener's settings, or an error message. */
export function tlsSettings(reader: ConfigReader, clientAuth: ClientAuth): TlsSettings | string {
  const { key, certificates, authorities, keyPassword, mayChange } = certificateSources(reader);
  if (key === undefined || certificates === undefined) {
    return "set ssl.keystore.location to the file with the node's key and certificates";
  }
  if (authorities === null && clientAuth !== "none") {
    return "ssl.client.auth asks clients for certificates: set ssl.truststore.location to the CAs that sign them";
  }
  const enabled = reader.list("ssl.enabled.protocols");
  const versions = served.filter((version) => enabled.includes(version));
  const [versionMin] = versions;
  const versionMax = versions.at(-1);
  if (versionMin === undefined || versionMax === undefined) {
    return `ssl.enabled.protocols=${enabled.join()} must include ${served.join(" or ")}`;
  }
  const ciphers = reader.list("ssl.cipher.suites").map(opensslCipher);
  return {
    key,
    certificates,
    authorities,
    keyPassword,
    clientAuth,
    versionMin,
    versionMax,
    ciphers: ciphers.length === 0 ? null : ciphers.join(":"),
    mayChange,
  };
}
