// Cipher suites by the names that Java has for them, which Kafka's settings use, and by OpenSSL's.

/** `TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384` -> `ECDHE-RSA-AES256-GCM-SHA384`. Others are taken for OpenSSL's already. */
export function opensslCipher(name: string): string {
  const parts = /^TLS_(?<exchange>\w+)_WITH_(?<cipher>\w+)$/.exec(name)?.groups;
  // Those of TLS 1.3 have one name.
  if (parts === undefined) return name;
  const { exchange = "", cipher = "" } = parts;
  const short = cipher
    .replace(/^AES_(\d+)_CBC_/, "AES$1_")
    .replace(/^AES_(\d+)_/, "AES$1_")
    .replace(/^CHACHA20_POLY1305_SHA256$/, "CHACHA20_POLY1305");
  return [...(exchange === "RSA" ? [] : [exchange]), short].join("-").replaceAll("_", "-");
}
