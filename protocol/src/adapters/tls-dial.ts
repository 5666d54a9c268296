// TLS on a connection that this side has begun.
//
// Loaded by the first connection that uses TLS.

import { isIP } from "node:net";
import type { Socket } from "node:net";
import { connect as connectTls, createSecureContext } from "node:tls";
import type { SecureContext, SecureContextOptions, TLSSocket } from "node:tls";
import { NODE_TLS_BEGINS, nodeIdIn } from "../base/node-certificate.ts";
import type { Outcome } from "../base/outcome.ts";
import { failure, success } from "../base/outcome.ts";
import type { TlsDialOptions } from "../base/tls-settings.ts";
import { readStore } from "./key-store.ts";

/** What was read last and made sense, where it is shown or believed more than once. */
const contexts = new WeakMap<TlsDialOptions, SecureContext>();

/** The handshake begins; a fault: what this side was to show or to believe cannot be read. */
export function secure(socket: Socket, dialled: string, tls: TlsDialOptions): Outcome<TLSSocket> {
  const host = tls.hostToName ?? dialled;
  try {
    const secureContext = dialContext(tls);
    if (tls.isNode === true) socket.write(NODE_TLS_BEGINS);
    return success(
      connectTls({
        socket,
        secureContext,
        ...(isIP(host) === 0 ? { servername: host } : {}),
        // Asked for the name even where the socket alone knows it.
        ...(tls.believesAnybody === true ? { rejectUnauthorized: false } : {}),
        ...(tls.checksHost ? { host } : { checkServerIdentity: () => undefined }),
      }),
    );
  } catch (error) {
    return failure("refused", error instanceof Error ? error.message : String(error));
  }
}

/** Files may be replaced at any time; one that cannot be used does not keep this side from going on with the old one. */
export function dialContext(tls: TlsDialOptions): SecureContext {
  try {
    const context = createSecureContext(shownAndBelieved(tls));
    contexts.set(tls, context);
    return context;
  } catch (error) {
    const before = contexts.get(tls);
    if (before === undefined) throw error;
    return before;
  }
}

/** Which node has answered, where one is meant to. */
export function nodeThere(
  socket: TLSSocket,
  { isNode }: TlsDialOptions,
): { certifiedNode?: number } {
  const certificate = isNode === true ? socket.getPeerX509Certificate() : undefined;
  const certifiedNode = certificate === undefined ? null : nodeIdIn(certificate.raw);
  return certifiedNode === null ? {} : { certifiedNode };
}

function shownAndBelieved({ authorities, own }: TlsDialOptions): SecureContextOptions {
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
