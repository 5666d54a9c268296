// A listener's TLS: runs handshakes, authenticates peers and reloads replaced files. New
// connections use the new files, and existing ones continue. If a new file is unusable, that's
// reported and the old one stays in use.
//
// Loaded by the first listener that uses TLS.

import type { X509Certificate } from "node:crypto";
import { statSync, unwatchFile, watchFile } from "node:fs";
import type { Server, ServerOpts, Socket } from "node:net";
import type { Server as TlsServer, TlsOptions, TLSSocket } from "node:tls";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import { clearTimeout, monotonicMs, setTimeout, wallMs } from "../../protocol/src/base/timers.ts";
import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type { ListenerEvents } from "../runtime/ports.ts";
import { plainAddress } from "../../protocol/src/adapters/tcp.ts";
import type { Accepted } from "./tcp-listener.ts";
import type { TlsMaterial } from "./tls-material.ts";
import { readTls, renewalRefused } from "./tls-material.ts";
import { TOO_LONG, whyNoClient, whyNoNode, whyNoTls } from "./tls-refusals.ts";

const HANDSHAKE_MS = 10_000;
/**
 * Limits on concurrent handshakes, in total and per address. At a limit, the oldest handshake is
 * dropped if it has had `ENOUGH_MS`. Otherwise the newest is.
 */
const HANDSHAKES_MAX = 2_048;
const HANDSHAKES_OF_ONE_MAX = 512;
const ENOUGH_MS = 2_000;
/** Poll interval for the files. Watching would miss a symlink swap, which Kubernetes uses. */
const LOOK_EVERY_MS = 1_000;
/**
 * Wait after a change, because the key and the certificates may be replaced one after the other.
 */
const SETTLES_MS = 200;
/**
 * A certificate that isn't valid yet is checked again when it is, or at the latest after this time.
 */
const LATER_MS_MAX = 24 * 60 * 60 * 1000;

type Handshake = { readonly address: string; readonly socket: Socket; readonly sinceMs: number };

export class TlsGuard {
  readonly #settings: TlsSettings;
  readonly #events: Pick<ListenerEvents, "refused" | "renewed">;
  readonly #servers = new Set<TlsServer>();
  /** Clients authenticate as the settings require. Nodes always need a certificate. */
  readonly #whose: "client" | "node";
  readonly #handshakeMs: number;
  readonly #files: readonly string[];
  /** Handshakes in progress, by address and port. */
  readonly #shaking = new Map<string, Handshake>();
  readonly #shakingOf = new Map<string, number>();
  /** The certificates that clients have presented. */
  readonly #shown = new WeakMap<TLSSocket, X509Certificate | undefined>();
  #material: TlsMaterial;
  #settling: NodeJS.Timeout | undefined;

  constructor(
    settings: TlsSettings,
    material: TlsMaterial,
    events: Pick<ListenerEvents, "refused" | "renewed">,
    whose: "client" | "node",
    handshakeMs = HANDSHAKE_MS,
  ) {
    this.#handshakeMs = handshakeMs;
    this.#whose = whose;
    this.#settings = settings;
    this.#material = material;
    this.#events = events;
    const sources = [settings.key, settings.certificates, settings.authorities];
    const files = sources.flatMap((each) => (each !== null && "file" in each ? [each.file] : []));
    this.#files = [...new Set(files)];
    for (const file of this.#files) {
      watchFile(file, { interval: LOOK_EVERY_MS, persistent: false }, this.#fileChanged);
    }
    // `watchFile` takes its baseline slightly later, so it would miss a change made right now.
    const before = this.#stamps();
    const look = (): void => void (this.#stamps() === before || this.#renew());
    this.#settling = setTimeout(look, LOOK_EVERY_MS).unref();
  }

  createServer(options: ServerOpts, accepted: Accepted): Server {
    const { clientAuth } = this.#settings;
    // Nodes are checked after the handshake, so that a rejection can name the certificate.
    const rejectUnauthorized = clientAuth === "required" && this.#whose === "client";
    const server = process.getBuiltinModule("node:tls").createServer({
      ...(options as TlsOptions),
      ...this.#material.context,
      handshakeTimeout: this.#handshakeMs,
      requestCert: clientAuth !== "none",
      rejectUnauthorized,
    });
    if (rejectUnauthorized) server.on("keylog", (_, socket) => this.#rememberShown(socket));
    server.on("connection", (socket) => this.#counted(socket));
    server.on("tlsClientError", (error, socket) => {
      this.#refuse(socket, whyNoTls(error, this.#whose));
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
    const place = placeOf(socket);
    if (this.#shaking.has(place)) return;
    this.#shaking.set(place, { address, socket, sinceMs: monotonicMs() });
    this.#shakingOf.set(address, (this.#shakingOf.get(address) ?? 0) + 1);
    socket.once("close", () => this.#ended(place));
    const isCrowdOfOne = this.#shakingOf.get(address)! > HANDSHAKES_OF_ONE_MAX;
    if (isCrowdOfOne || this.#shaking.size > HANDSHAKES_MAX) {
      this.#makeRoom(socket, isCrowdOfOne ? address : undefined);
    }
  }

  /** Drops one handshake, from `address` if that address is over its limit. */
  #makeRoom(latest: Socket, address: string | undefined): void {
    for (const shaking of this.#shaking.values()) {
      if (address !== undefined && shaking.address !== address) continue;
      const hadTime = monotonicMs() - shaking.sinceMs > ENOUGH_MS;
      return void (hadTime ? shaking.socket : latest).destroy();
    }
  }

  #ended(place: string): void {
    const { address } = this.#shaking.get(place) ?? {};
    if (address === undefined) return;
    this.#shaking.delete(place);
    const left = this.#shakingOf.get(address)! - 1;
    if (left === 0) this.#shakingOf.delete(address);
    else this.#shakingOf.set(address, left);
  }

  /**
   * Saves the client's certificate, because Node closes a rejected connection before reporting it.
   * `keylog` is the only server event that has the socket during the handshake. The keys aren't
   * used.
   */
  #rememberShown(socket: TLSSocket): void {
    if (this.#shown.has(socket)) return;
    this.#shown.set(socket, undefined);
    socket.prependOnceListener("secure", () => {
      this.#shown.set(socket, socket.getPeerX509Certificate());
      // Reading the address caches it, so it's still available after the socket closes.
      void socket.remoteAddress;
    });
  }

  #secured(socket: TLSSocket, accepted: Accepted): void {
    this.#ended(placeOf(socket));
    const certificate = this.#shown.get(socket) ?? socket.getPeerX509Certificate();
    if (socket.authorized && this.#shown.has(socket)) this.#shown.set(socket, undefined);
    if (socket.authorized && certificate !== undefined) return accepted(socket, certificate.raw);
    const isNode = this.#whose === "node";
    if (certificate === undefined && !isNode) return accepted(socket, null);
    this.#refuse(socket, isNode ? whyNoNode(certificate, socket.authorizationError) : null);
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
    const certificate = this.#shown.get(socket) ?? socket.getPeerX509Certificate();
    return whyNoClient(certificate, String(authorizationError));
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

function placeOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
