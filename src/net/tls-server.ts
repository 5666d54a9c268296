// A listener's TLS: runs handshakes, authenticates peers and reloads replaced files. New
// connections use the new files, and existing ones continue. If a new file is unusable, that's
// reported and the old one stays in use.
//
// Loaded by the first listener that uses TLS.

import type { X509Certificate } from "node:crypto";
import { statSync, unwatchFile, watchFile } from "node:fs";
import type { Server, ServerOpts, Socket } from "node:net";
import { createServer } from "node:net";
import type { Server as TlsServer, TlsOptions, TLSSocket } from "node:tls";
import { plainAddress } from "../../protocol/src/adapters/tcp.ts";
import { NODE_TLS_PREAMBLE } from "../../protocol/src/base/node-certificate.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import { clearTimeout, monotonicMs, setTimeout, wallMs } from "../../protocol/src/base/timers.ts";
import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import { subjectOf } from "../base/distinguished-name.ts";
import type { ListenerEvents } from "../runtime/ports.ts";
import type { Accepted } from "./tcp-listener.ts";
import type { TlsMaterial } from "./tls-material.ts";
import { readTls, renewalRefused } from "./tls-material.ts";

const HANDSHAKE_MS = 10_000;
/**
 * Limits on concurrent handshakes, in total and per address. At a limit, the oldest handshake is
 * dropped if it has had `ENOUGH_MS`. Otherwise the newest is.
 */
const HANDSHAKES_MAX = 2_048;
const HANDSHAKES_PER_ADDRESS_MAX = 512;
const ENOUGH_MS = 2_000;
/** Poll interval for the files. Watching would miss a symlink swap, which Kubernetes uses. */
const POLL_EVERY_MS = 1_000;
/**
 * Wait after a change, because the key and the certificates may be replaced one after the other.
 */
const SETTLES_MS = 200;
/**
 * A certificate that isn't valid yet is checked again when it is, or at the latest after this time.
 */
const LATER_MS_MAX = 24 * 60 * 60 * 1000;

type Handshake = { readonly address: string; readonly socket: Socket; readonly sinceMs: number };

export class TlsAcceptor {
  readonly #settings: TlsSettings;
  readonly #events: Pick<ListenerEvents, "refused" | "renewed">;
  readonly #servers = new Set<TlsServer>();
  /** Clients authenticate as the settings require. Nodes always need a certificate. */
  readonly #peerKind: "client" | "node";
  readonly #handshakeMs: number;
  readonly #files: readonly string[];
  /** Handshakes in progress, by address and port. */
  readonly #handshakes = new Map<string, Handshake>();
  readonly #handshakesByAddress = new Map<string, number>();
  /** The certificates that clients have presented. */
  readonly #peerCertificates = new WeakMap<TLSSocket, X509Certificate | undefined>();
  #material: TlsMaterial;
  #settling: NodeJS.Timeout | undefined;

  constructor(
    settings: TlsSettings,
    material: TlsMaterial,
    events: Pick<ListenerEvents, "refused" | "renewed">,
    peerKind: "client" | "node",
    handshakeMs = HANDSHAKE_MS,
  ) {
    this.#handshakeMs = handshakeMs;
    this.#peerKind = peerKind;
    this.#settings = settings;
    this.#material = material;
    this.#events = events;
    const sources = [settings.key, settings.certificates, settings.authorities];
    const files = sources.flatMap((each) => (each !== null && "file" in each ? [each.file] : []));
    this.#files = [...new Set(files)];
    for (const file of this.#files) {
      watchFile(file, { interval: POLL_EVERY_MS, persistent: false }, this.#fileChanged);
    }
    // `watchFile` takes its baseline slightly later, so it would miss a change made right now.
    const before = this.#stamps();
    const look = (): void => void (this.#stamps() === before || this.#renew());
    this.#settling = setTimeout(look, POLL_EVERY_MS).unref();
  }

  createServer(options: ServerOpts, accepted: Accepted): Server {
    const { clientAuth } = this.#settings;
    // Nodes are checked after the handshake, so that a rejection can name the certificate.
    const rejectUnauthorized = clientAuth === "required" && this.#peerKind === "client";
    const server = process.getBuiltinModule("node:tls").createServer({
      ...(options as TlsOptions),
      ...this.#material.context,
      handshakeTimeout: this.#handshakeMs,
      requestCert: clientAuth !== "none",
      rejectUnauthorized,
    });
    if (rejectUnauthorized) server.on("keylog", (_, socket) => this.#rememberCertificate(socket));
    server.on("connection", (socket) => this.#counted(socket));
    server.on("tlsClientError", (error, socket) => {
      this.#refuse(socket, explainHandshakeError(error, this.#peerKind));
      // Node reports a handshake timeout but leaves the connection open.
      socket.destroy();
    });
    server.on("secureConnection", (socket) => this.#secured(socket, accepted));
    server.once("close", () => this.#servers.delete(server));
    this.#servers.add(server);
    return server;
  }

  close(): void {
    clearTimeout(this.#settling);
    for (const file of this.#files) unwatchFile(file, this.#fileChanged);
  }

  // ------------------------------------------------------------ handshakes

  /** Applies the handshake limits to a connection whose first bytes are inspected before TLS. */
  begins(socket: Socket): { spoke(): void } {
    this.#counted(socket);
    const tooLate = setTimeout(() => {
      this.#refuse(socket, TOO_LONG);
      socket.destroy();
    }, this.#handshakeMs);
    const spoke = (): void => clearTimeout(tooLate);
    socket.once("close", spoke);
    return { spoke };
  }

  #counted(socket: Socket): void {
    const address = socket.remoteAddress ?? "";
    const endpoint = endpointOf(socket);
    if (this.#handshakes.has(endpoint)) return;
    this.#handshakes.set(endpoint, { address, socket, sinceMs: monotonicMs() });
    this.#handshakesByAddress.set(address, (this.#handshakesByAddress.get(address) ?? 0) + 1);
    socket.once("close", () => this.#ended(endpoint));
    const isAddressOverLimit = this.#handshakesByAddress.get(address)! > HANDSHAKES_PER_ADDRESS_MAX;
    if (isAddressOverLimit || this.#handshakes.size > HANDSHAKES_MAX) {
      this.#makeRoom(socket, isAddressOverLimit ? address : undefined);
    }
  }

  /** Drops one handshake, from `address` if that address is over its limit. */
  #makeRoom(latest: Socket, address: string | undefined): void {
    for (const handshake of this.#handshakes.values()) {
      if (address !== undefined && handshake.address !== address) continue;
      const hadTime = monotonicMs() - handshake.sinceMs > ENOUGH_MS;
      return void (hadTime ? handshake.socket : latest).destroy();
    }
  }

  #ended(endpoint: string): void {
    const { address } = this.#handshakes.get(endpoint) ?? {};
    if (address === undefined) return;
    this.#handshakes.delete(endpoint);
    const left = this.#handshakesByAddress.get(address)! - 1;
    if (left === 0) this.#handshakesByAddress.delete(address);
    else this.#handshakesByAddress.set(address, left);
  }

  /**
   * Saves the client's certificate, because Node closes a rejected connection before reporting it.
   * `keylog` is the only server event that has the socket during the handshake. The keys aren't
   * used.
   */
  #rememberCertificate(socket: TLSSocket): void {
    if (this.#peerCertificates.has(socket)) return;
    this.#peerCertificates.set(socket, undefined);
    socket.prependOnceListener("secure", () => {
      this.#peerCertificates.set(socket, socket.getPeerX509Certificate());
      // Reading the address caches it, so it's still available after the socket closes.
      void socket.remoteAddress;
    });
  }

  #secured(socket: TLSSocket, accepted: Accepted): void {
    this.#ended(endpointOf(socket));
    const certificate = this.#peerCertificates.get(socket) ?? socket.getPeerX509Certificate();
    if (socket.authorized && this.#peerCertificates.has(socket))
      this.#peerCertificates.set(socket, undefined);
    if (socket.authorized && certificate !== undefined) return accepted(socket, certificate.raw);
    const isNode = this.#peerKind === "node";
    if (certificate === undefined && !isNode) return accepted(socket, null);
    this.#refuse(
      socket,
      isNode ? explainRejectedNode(certificate, socket.authorizationError) : null,
    );
    socket.destroy();
  }

  #refuse(socket: Socket, why: string | null): void {
    const reason = why ?? this.#whyRejected(socket as TLSSocket);
    if (reason === null) return;
    const { remoteAddress = "", remotePort = 0 } = socket;
    this.#events.refused?.({ host: plainAddress(remoteAddress), port: remotePort }, reason);
  }

  #whyRejected(socket: TLSSocket): string | null {
    const { authorizationError } = socket as Partial<TLSSocket>;
    if (!authorizationError) return null;
    const certificate = this.#peerCertificates.get(socket) ?? socket.getPeerX509Certificate();
    return explainRejectedClient(certificate, String(authorizationError));
  }

  // ------------------------------------------------------------ replaced files

  /** Returns a fingerprint that changes when any of the files does. */
  #stamps(): string {
    const stats = this.#files.map((file) => statSync(file, { throwIfNoEntry: false }));
    return stats.map((stat) => `${stat?.ino} ${stat?.size} ${stat?.mtimeMs}`).join();
  }

  readonly #fileChanged = (): void => this.#renewIn(SETTLES_MS);

  #renewIn(ms: number): void {
    clearTimeout(this.#settling);
    this.#settling = setTimeout(() => this.#renew(), ms).unref();
  }

  #renew(): void {
    const nowMs = wallMs();
    const read = readTls(this.#settings, nowMs);
    if (!read.ok) return this.#events.renewed?.(read);
    const refused = renewalRefused(this.#settings, this.#material, read.value);
    if (refused !== undefined) {
      // The issuer's clock may be ahead of ours.
      const beginsInMs = Date.parse(read.value.certificate.validFrom) - nowMs;
      if (beginsInMs > 0) this.#renewIn(Math.min(beginsInMs, LATER_MS_MAX));
      return this.#events.renewed?.(failure("refused", refused));
    }
    this.#material = read.value;
    for (const server of this.#servers) server.setSecureContext(read.value.context);
    this.#events.renewed?.(success(null));
  }
}

function endpointOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}

/**
 * Lets other nodes connect on a client port with their own TLS, using certificates from the node
 * CA. An eight-byte prefix before the handshake identifies those connections.
 */
export class NodeTlsGate {
  readonly #guard: TlsAcceptor;
  readonly #options: ServerOpts;
  /** Never listens. Connections are handed to it. */
  readonly #server: Server;

  constructor(guard: TlsAcceptor, options: ServerOpts, accepted: Accepted) {
    this.#guard = guard;
    this.#options = options;
    this.#server = guard.createServer(options, accepted);
  }

  close(): void {
    this.#guard.close();
  }

  /** Takes over the socket and returns true if its first bytes are the node prefix. */
  takes(socket: Socket, first: Uint8Array): boolean {
    const { length } = NODE_TLS_PREAMBLE;
    if (Buffer.compare(first.subarray(0, length), NODE_TLS_PREAMBLE) !== 0) return false;
    hand(socket, first.subarray(length), this.#server);
    return true;
  }

  /**
   * Returns a server that checks each connection's first bytes, and passes clients on to `server`.
   */
  before(server: Server, guard: TlsAcceptor): Server {
    return createServer(this.#options, (socket) => {
      const silent = guard.begins(socket);
      socket.on("error", () => {});
      socket.once("data", (first: Buffer) => {
        silent.spoke();
        if (!this.takes(socket, first)) hand(socket, first, server);
      });
    });
  }
}

/** Hands a socket to a TLS server, along with the bytes already read. */
function hand(socket: Socket, read: Uint8Array, to: Server): void {
  socket.pause();
  if (read.length > 0) socket.unshift(read);
  to.emit("connection", socket);
}

// ------------------------------------------------------------ error messages
//
// Explains a failed TLS handshake to the operator. OpenSSL's own messages only name its internals.

const TOO_LONG = "the TLS handshake timed out";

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
const nodeReasons: ReadonlyMap<string, string> = new Map([
  ["ERR_SSL_WRONG_VERSION_NUMBER", PLAIN_NODE],
  ["ERR_SSL_HTTP_REQUEST", PLAIN_NODE],
  ["ERR_TLS_HANDSHAKE_TIMEOUT", TOO_LONG],
]);
const NOT_TRUSTED =
  "the client does not trust the node's certificate: it must trust the signing authority and connect by a name in the certificate";

/** Explains why a node's certificate was rejected. A client's certificate isn't accepted either. */
function explainRejectedNode(
  certificate: X509Certificate | undefined,
  error: Error | string | null,
): string {
  if (certificate === undefined) return "it sent no certificate";
  const name = subjectOf(certificate.raw);
  return `the authority for nodes has not signed its certificate for ${name}, or it has expired: ${String(error)}`;
}

/** Explains why a client's certificate was rejected, and names its subject. */
function explainRejectedClient(certificate: X509Certificate | undefined, error: string): string {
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
function explainHandshakeError(
  error: Error & { code?: string },
  peerKind: "client" | "node" = "client",
): string | null {
  const { code = "", message } = error;
  if (code === "ECONNRESET" || code === "EPIPE") return null;
  const reason = (peerKind === "node" ? nodeReasons : reasons).get(code);
  if (reason !== undefined) return reason;
  if (/ALERT_(UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_|UNSUPPORTED_CERT)/.test(code)) {
    return peerKind === "node" ? "it does not trust this node's certificate" : NOT_TRUSTED;
  }
  // Extracts the reason from `error:0A000418:SSL routines:ssl3_read_bytes:tlsv1 alert unknown
  // ca:...`.
  return `the TLS handshake failed: ${message.split(":")[4] ?? message}`;
}
