/**
 * Converts a Java cipher suite name, as used in Kafka's settings, to OpenSSL's:
 * `TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384` -> `ECDHE-RSA-AES256-GCM-SHA384`. Other names are
 * returned unchanged.
 */
export function opensslCipher(name: string): string {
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
