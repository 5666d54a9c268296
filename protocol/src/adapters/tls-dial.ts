// TLS for outgoing connections. Loaded by the first connection that needs it.

import { isIP } from "node:net";
import type { Socket } from "node:net";
import { connect as connectTls, createSecureContext } from "node:tls";
import type { SecureContext, SecureContextOptions, TLSSocket } from "node:tls";
import { NODE_TLS_PREAMBLE, nodeIdIn } from "../base/node-certificate.ts";
import type { Outcome } from "../base/outcome.ts";
import { failure, success } from "../base/outcome.ts";
import type { TlsDialOptions } from "../base/tls-settings.ts";
import { readStore } from "./key-store.ts";

/** The last valid context for each set of options. */
const contexts = new WeakMap<TlsDialOptions, SecureContext>();

/** Starts the handshake. Returns a fault if the key store or trust store can't be read. */
export function secure(socket: Socket, dialed: string, tls: TlsDialOptions): Outcome<TLSSocket> {
  const host = tls.expectedHost ?? dialed;
  try {
    const secureContext = dialContext(tls);
    if (tls.isNode === true) socket.write(NODE_TLS_PREAMBLE);
    return success(
      connectTls({
        socket,
        secureContext,
        ...(isIP(host) === 0 ? { servername: host } : {}),
        ...(tls.skipsVerification === true ? { rejectUnauthorized: false } : {}),
        ...(tls.checksHost ? { host } : { checkServerIdentity: () => undefined }),
      }),
    );
  } catch (error) {
    return failure("refused", error instanceof Error ? error.message : String(error));
  }
}

/**
 * Rereads the files, which can be replaced at any time. If they are unusable, it keeps the last
 * valid context.
 */
export function dialContext(tls: TlsDialOptions): SecureContext {
  try {
    const context = createSecureContext(contextOptions(tls));
    contexts.set(tls, context);
    return context;
  } catch (error) {
    const before = contexts.get(tls);
    if (before === undefined) throw error;
    return before;
  }
}

/** Returns the node id in the server's certificate, if a node was expected. */
export function peerNode(
  socket: TLSSocket,
  { isNode }: TlsDialOptions,
): { certifiedNode?: number } {
  const certificate = isNode === true ? socket.getPeerX509Certificate() : undefined;
  const certifiedNode = certificate === undefined ? null : nodeIdIn(certificate.raw);
  return certifiedNode === null ? {} : { certifiedNode };
}

function contextOptions({ authorities, own }: TlsDialOptions): SecureContextOptions {
  const ca = authorities === null ? {} : { ca: [...readStore(authorities, null).certificates] };
  if (own === undefined) return ca;
  const { key, certificates, keyPassword } = own;
  return {
    ...ca,
    key: readStore(key, keyPassword).keys.join(""),
    cert: readStore(certificates, keyPassword).certificates.join(""),
    ...(keyPassword === null ? {} : { passphrase: keyPassword }),
  };
}
