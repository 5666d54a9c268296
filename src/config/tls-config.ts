// TLS settings for client and controller listeners, from Kafka's `ssl.*` keys: the sources of the
// private key and certificates, and the allowed protocols and ciphers.

import type { ClientAuth, StoreSource, TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type { ConfigReader } from "./config-value.ts";

const supportedVersions = ["TLSv1.2", "TLSv1.3"] as const;

type CertificateSources = Pick<TlsSettings, "authorities" | "keyPassword" | "mayChange"> & {
  readonly key: StoreSource | undefined;
  readonly certificates: StoreSource | undefined;
};

/** Inline PEM values take precedence over files. */
function certificateSources(reader: ConfigReader): CertificateSources {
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
  const versions = supportedVersions.filter((version) => enabled.includes(version));
  const [versionMin] = versions;
  const versionMax = versions.at(-1);
  if (versionMin === undefined || versionMax === undefined) {
    return `ssl.enabled.protocols=${enabled.join()} must include ${supportedVersions.join(" or ")}`;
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

// The controller listener uses the same certificate settings, but negotiates its protocol and
// ciphers automatically.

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

/**
 * Converts a Java cipher suite name, as used in Kafka's settings, to OpenSSL's:
 * `TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384` -> `ECDHE-RSA-AES256-GCM-SHA384`. Other names are
 * returned unchanged.
 */
function opensslCipher(name: string): string {
  const parts = /^TLS_(?<exchange>\w+)_WITH_(?<cipher>\w+)$/.exec(name)?.groups;
  // TLS 1.3 suites have the same name in both.
  if (parts === undefined) return name;
  const { exchange = "", cipher = "" } = parts;
  const short = cipher
    .replace(/^AES_(\d+)_CBC_/, "AES$1_")
    .replace(/^AES_(\d+)_/, "AES$1_")
    .replace(/^CHACHA20_POLY1305_SHA256$/, "CHACHA20_POLY1305");
  return [...(exchange === "RSA" ? [] : [exchange]), short].join("-").replaceAll("_", "-");
}
