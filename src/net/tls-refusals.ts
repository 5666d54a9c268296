// Explains a failed TLS handshake to the operator. OpenSSL's own messages only name its internals.

import type { X509Certificate } from "node:crypto";
import { subjectOf } from "../base/distinguished-name.ts";

export const TOO_LONG = "the TLS handshake timed out";

const reasons: ReadonlyMap<string, string> = new Map([
  [
    "ERR_SSL_WRONG_VERSION_NUMBER",
    "the client does not speak TLS: set its security.protocol to that of the listener",
  ],
  ["ERR_SSL_HTTP_REQUEST", "an HTTP request on a Kafka listener"],
  [
    "ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE",
    "the client sent no certificate, but ssl.client.auth requires one",
  ],
  [
    "ERR_SSL_UNSUPPORTED_PROTOCOL",
    "the client supports none of the TLS versions in ssl.enabled.protocols",
  ],
  ["ERR_SSL_NO_SHARED_CIPHER", "the client and ssl.cipher.suites have no cipher in common"],
  ["ERR_TLS_HANDSHAKE_TIMEOUT", TOO_LONG],
]);
const PLAIN_NODE =
  "it does not speak TLS: a node needs SSL for the controllers' listener in its listener.security.protocol.map";
const ofNodes: ReadonlyMap<string, string> = new Map([
  ["ERR_SSL_WRONG_VERSION_NUMBER", PLAIN_NODE],
  ["ERR_SSL_HTTP_REQUEST", PLAIN_NODE],
  ["ERR_TLS_HANDSHAKE_TIMEOUT", TOO_LONG],
]);
const DOUBTED =
  "the client does not trust the node's certificate: it must trust the signing authority and connect by a name in the certificate";

/** Explains why a node's certificate was rejected. A client's certificate isn't accepted either. */
export function whyNoNode(
  certificate: X509Certificate | undefined,
  error: Error | string | null,
): string {
  if (certificate === undefined) return "it sent no certificate";
  const name = subjectOf(certificate.raw);
  return `the authority for nodes has not signed its certificate for ${name}, or it has expired: ${String(error)}`;
}

/** Explains why a client's certificate was rejected, and names its subject. */
export function whyNoClient(certificate: X509Certificate | undefined, error: string): string {
  if (certificate === undefined) return `the client's certificate is not trusted: ${error}`;
  const name = subjectOf(certificate.raw);
  const { validFrom, validTo } = certificate;
  if (error === "CERT_HAS_EXPIRED")
    return `the certificate of ${name} expired on ${validTo}: ${error}`;
  if (error === "CERT_NOT_YET_VALID") {
    return `the certificate of ${name} is valid only from ${validFrom}: ${error}`;
  }
  return `the certificate of ${name} is not trusted: ${error}`;
}

/** Explains a failed handshake. Returns null if the peer just disconnected, as port scanners do. */
export function whyNoTls(
  error: Error & { code?: string },
  whose: "client" | "node" = "client",
): string | null {
  const { code = "", message } = error;
  if (code === "ECONNRESET" || code === "EPIPE") return null;
  const reason = (whose === "node" ? ofNodes : reasons).get(code);
  if (reason !== undefined) return reason;
  if (/ALERT_(UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_|UNSUPPORTED_CERT)/.test(code)) {
    return whose === "node" ? "it does not trust this node's certificate" : DOUBTED;
  }
  // Extracts the reason from `error:0A000418:SSL routines:ssl3_read_bytes:tlsv1 alert unknown
  // ca:...`.
  return `the TLS handshake failed: ${message.split(":")[4] ?? message}`;
}
