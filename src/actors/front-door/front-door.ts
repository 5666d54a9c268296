// The front door actor, one per worker. It owns the worker's listeners and client connections, and
// routes their requests to handlers. Handlers answer from the metadata image when they can, and
// otherwise ask partitions, coordinators or the controller.
//
//   socket -> connection/kafka-channel -> router -> request-pipeline -> handlers/*

import { bootstrapAddress } from "../../../protocol/src/base/bootstrap-address.ts";
import { BufferPool } from "../../../protocol/src/base/buffer-pool.ts";
import type { ListenerSecurity } from "../../config/listener-security.ts";
import { knowsClients } from "../../config/listener-security.ts";
import type {
  ActorKind,
  Cast,
  Environment,
  Handlers,
  Outbox,
  ReplyTo,
} from "../../runtime/actor.ts";
import type { SocketAddress } from "../../runtime/ports.ts";
import type { Routine } from "../../runtime/routine.ts";
import type { Authorizer } from "../../security/authorizer.ts";
import { brokerRef } from "../broker/messages.ts";
import type { Origin } from "../internal-link/messages.ts";
import { AdmissionPools } from "./connection/admission.ts";
import type { Frame, FrameProblem } from "./connection/frame-splitter.ts";
import { findBroker, internalOwner, passwordLogins } from "./connection/internal.ts";
import type {
  ConnectionFacts,
  ConnectionOwner,
  PendingRequest,
} from "./connection/kafka-channel.ts";
import { KafkaChannel } from "./connection/kafka-channel.ts";
import type { Limit } from "./connection/limits.ts";
import { ConnectionLimits, IdleRules, reasonOf } from "./connection/limits.ts";
import { Listeners } from "./connection/listeners.ts";
import type { ResponseMemory } from "./connection/memory.ts";
import { clientSoftwareOf } from "./counters/reading.ts";
import { listedGroups, reportGroup } from "./group-report.ts";
import { supportedApis } from "./handlers/index.ts";
import { LogLimiter } from "./log-limiter.ts";
import { Authenticator } from "./login/authenticator.ts";
import type { FrontDoorCounters, FrontDoorProtocol, FrontDoorSettings } from "./messages.ts";
import { frontDoorKind } from "./messages.ts";
import { Router } from "./router.ts";
import type { FrontDoorOutbox } from "./services.ts";
import { FrontDoorServices } from "./services.ts";

type Args<K extends keyof FrontDoorProtocol> = FrontDoorProtocol[K]["args"];
type Reply<K extends keyof FrontDoorProtocol> = ReplyTo<FrontDoorProtocol[K]["reply"]>;

type FrontDoorEvents = {
  /** Time to check for idle connections. */
  sweepDue: Cast<Record<string, never>>;
  /** A client's throttle time has elapsed. */
  muteOver: Cast<{ connectionId: number }>;
  /** Time to close a connection that exceeded its address's connection rate. */
  refusalDue: Cast<{ connectionId: number; host: string }>;
  /** The drain timed out. */
  drainOver: Cast<Record<string, never>>;
};
type Self = FrontDoorProtocol & FrontDoorEvents;

/** Frame buffer bytes that stay pooled while unused. */
const KEPT_FRAME_BYTES = 24 * 1024 * 1024;
/** Limit per connection. Kafka clients typically have about 5. */
const REQUESTS_IN_FLIGHT_MAX = 100;
/** Limit on unread response bytes per connection. A single response can exceed it. */
const UNSENT_BYTES_MAX = 1024 * 1024;

const garbage: Readonly<Record<FrameProblem, string>> = {
  negativeLength: "invalid request: negative size, which is not the Kafka protocol",
  tooLong: "request larger than socket.request.max.bytes",
  http: "an HTTP request on a Kafka listener",
  tls: "a TLS handshake on a plaintext listener",
};

class FrontDoor implements Handlers<Self>, ConnectionOwner {
  readonly pool: AdmissionPools;
  /**
   * A new buffer is only allocated once pooled and admitted bytes together fit in `pool.bytesMax`.
   */
  readonly frameBuffers: BufferPool;
  readonly bounds;
  readonly memory: ResponseMemory;
  readonly nowMs: () => number;
  private readonly out: Outbox<Self>;
  private readonly environment: Environment;
  private readonly services: FrontDoorServices;
  private readonly router: Router;
  private readonly connections = new Map<number, KafkaChannel>();
  private readonly limits: ConnectionLimits;
  private readonly refusals: RefusalLog;
  private readonly authenticator: Authenticator;
  private readonly listeners: Listeners;
  private isDraining = false;
  /** Callers waiting for the last connection to close. */
  private drains: Reply<"drain">[] = [];
  private isSweeping = false;

  constructor(
    settings: FrontDoorSettings,
    out: Outbox<Self>,
    environment: Environment,
    authorizer: Authorizer | undefined,
  ) {
    const { config } = settings;
    this.out = out;
    this.environment = environment;
    this.nowMs = () => environment.monotonicMs();
    this.listeners = new Listeners(out, config.socketListenBacklogSize);
    this.services = new FrontDoorServices(settings, out, environment, supportedApis, authorizer);
    this.memory = this.services.memory;
    this.refusals = new RefusalLog(out, environment);
    this.router = new Router(this.services, (connection, reason) =>
      this.refuse(connection, reason),
    );
    this.authenticator = new Authenticator(config.listeners, this.services);
    this.limits = new ConnectionLimits(config, settings.doorCount, settings.connectionsMax);
    this.pool = new AdmissionPools(this.services.memoryBounds.requestBytesMax);
    this.frameBuffers = new BufferPool(this.pool.bytesMax, { lentBytes: () => this.pool.bytes });
    this.bounds = {
      frameBytesMax: config.socketRequestMaxBytes,
      requestsInFlightMax: REQUESTS_IN_FLIGHT_MAX,
      unsentBytesMax: UNSENT_BYTES_MAX,
    };
  }

  // ------------------------------------------------------------ listeners

  onOpen(asked: Args<"open">, replyTo: Reply<"open">): void {
    this.listeners.open(asked, replyTo);
  }

  onListenerOpened(opened: Args<"listenerOpened">): void {
    this.listeners.opened(opened);
  }

  onListenerFailed(failed: Args<"listenerFailed">): void {
    this.listeners.failed(failed);
  }

  onListenerRenewed(renewed: Args<"listenerRenewed">): void {
    this.listeners.renewed(renewed);
  }

  onTokenKeys({ listener, jwks }: Args<"tokenKeys">, replyTo: Reply<"tokenKeys">): void {
    this.out.reply(replyTo, { problem: this.services.tokenKeys.take(listener, jwks) });
  }

  onTokenKeysWanted(_: Args<"tokenKeysWanted">, replyTo: Reply<"tokenKeysWanted">): void {
    this.services.tokenKeys.onWanted(replyTo);
  }

  // ------------------------------------------------------------ connections

  onConnectionOpened(opened: Args<"connectionOpened">): void {
    const { connectionId: id, listener, remote, local, certifiedName } = opened;
    const limit = this.isDraining ? undefined : this.limits.open(remote.host);
    if (limit !== undefined) this.refusals.atLimit(remote.host, limit);
    if (limit !== undefined || this.isDraining) {
      return this.out.socket({ do: "destroy", connectionId: id });
    }
    const refusalDelayMs = this.services.quotas.refusalDelayMs(remote.host);
    if (refusalDelayMs > 0) return this.refuseLater(id, remote.host, refusalDelayMs);
    const facts: ConnectionFacts = { id, listener, remote, local };
    this.serve(facts, this, certifiedName, this.services.quotas.connectionDelayMs());
  }

  private serve(
    facts: ConnectionFacts,
    owner: ConnectionOwner,
    certifiedName: string | null,
    delayMs: number,
  ): void {
    const { id, listener } = facts;
    const login = this.authenticator.loginAt(listener, this.nowMs() + delayMs);
    const channel = new KafkaChannel(facts, owner, this.nowMs(), login);
    this.connections.set(id, channel);
    this.services.counters.connection(listener, "opened");
    if (delayMs > 0) channel.mute(this.nowMs(), delayMs);
    this.sweepLater();
    const principal = this.authenticator.principalOf(listener, certifiedName);
    if (principal !== undefined) return channel.identify(principal);
    this.refuse(channel, `no rule in ssl.principal.mapping.rules matches ${certifiedName}`);
    channel.destroy();
  }

  /**
   * Delays the close so the client can't reconnect in a tight loop. Until then, the connection
   * counts toward the limits.
   */
  private refuseLater(connectionId: number, host: string, delayMs: number): void {
    this.refusals.atLimit(host, "connection_creation_rate");
    this.out.socket({ do: "pause", connectionId });
    this.out.startTimer(`refused ${connectionId}`, delayMs, "refusalDue", { connectionId, host });
  }

  onConnectionRefused({ remote, reason }: Args<"connectionRefused">): void {
    this.refusals.closed(remote, reason);
  }

  onBytesReceived({ connectionId, bytes }: Args<"bytesReceived">): void {
    this.connections.get(connectionId)?.received(bytes, this.environment.monotonicMs());
  }

  onConnectionBuffered({ connectionId, bufferedBytes }: Args<"connectionBuffered">): void {
    this.connections.get(connectionId)?.buffered(bufferedBytes);
  }

  onConnectionDrained({ connectionId }: Args<"connectionDrained">): void {
    this.connections.get(connectionId)?.drained(this.environment.monotonicMs());
  }

  onMuteOver({ connectionId }: FrontDoorEvents["muteOver"]["args"]): void {
    this.connections.get(connectionId)?.unmute();
  }

  onRefusalDue({ connectionId, host }: FrontDoorEvents["refusalDue"]["args"]): void {
    this.limits.close(host);
    this.out.socket({ do: "destroy", connectionId });
  }

  onConnectionClosed({ connectionId }: Args<"connectionClosed">): void {
    const connection = this.connections.get(connectionId);
    if (connection === undefined) return;
    this.connections.delete(connectionId);
    this.services.counters.connection(connection.facts.listener, "closed");
    // Internal connections have negative ids, and aren't counted.
    if (connectionId > 0) this.limits.close(connection.facts.remote.host);
    if (connection.isMuted) {
      this.out.stopTimer(`muted ${connectionId}`);
      if (connection.counters === undefined) this.services.quotas.connectionGone();
    }
    connection.closed();
    this.services.fetches.connectionClosed(connectionId);
    if (this.connections.size === 0) this.drained();
  }

  onSweepDue(): void {
    this.isSweeping = false;
    const rules = new IdleRules(this.services.config.connectionsMaxIdleMs);
    const nowMs = this.environment.monotonicMs();
    for (const connection of this.connections.values()) {
      // Checked for each connection, because closing one can free memory.
      const pressure = { framesWait: this.pool.waiting > 0, answersPileUp: this.memory.isFull };
      const verdict = rules.judge(connection, nowMs, pressure);
      if (verdict === undefined) continue;
      if (verdict === "idle") {
        this.services.counters.connection(connection.facts.listener, "expired");
      }
      const reason = reasonOf[verdict];
      if (reason !== undefined) this.refuse(connection, reason);
      connection.destroy();
    }
    this.frameBuffers.freeUnused(KEPT_FRAME_BYTES);
    this.sweepLater();
  }

  private sweepLater(): void {
    const isAtRest = this.connections.size === 0 && this.frameBuffers.keptBytes <= KEPT_FRAME_BYTES;
    if (this.isSweeping || isAtRest) return;
    this.isSweeping = true;
    const { sweepIntervalMs } = new IdleRules(this.services.config.connectionsMaxIdleMs);
    this.out.startTimer("sweep", sweepIntervalMs, "sweepDue", {});
  }

  // ------------------------------------------------------------ internal connections

  onOpenInternal({ connectionId, origin }: Args<"openInternal">, to: Reply<"openInternal">): void {
    const { listener, host, certifiedName } = origin;
    const own = this.services.config.listeners.find(({ name }) => name === listener);
    const problem = this.internalProblem(origin, own?.security);
    this.out.reply(to, { problem });
    if (own === undefined || problem !== null) return;
    const local = own.advertised ?? own;
    const facts = { id: connectionId, listener, remote: { host, port: 0 }, local };
    this.serve(facts, internalOwner(this, this.services), certifiedName, 0);
  }

  /** Returns the reason why the listener would turn this client away, or null. */
  private internalProblem(
    { listener, host, certifiedName }: Origin,
    security: ListenerSecurity | undefined,
  ): string | null {
    const node = `node ${this.services.nodeId}`;
    if (!this.listeners.isOpen(listener)) return `the listener ${listener} of ${node} isn't open`;
    // On a SASL listener, the HTTP server has checked the certificate, and its name isn't used.
    if (security?.login === null && knowsClients(security) && certifiedName === null) {
      return `the listener ${listener} of ${node} requires a client certificate`;
    }
    if (this.limits.maxOf(host) === 0) return `max.connections.per.ip of ${node} is 0 for ${host}`;
    const isTooFast = this.services.quotas.refusalDelayMs(host) > 0;
    return isTooFast ? `${host} exceeds its connection_creation_rate on ${node}` : null;
  }

  onFindBroker(wanted: Args<"findBroker">, replyTo: Reply<"findBroker">): void {
    this.out.reply(replyTo, findBroker(this.services, wanted));
  }

  onPasswordLogins(wanted: Args<"passwordLogins">, replyTo: Reply<"passwordLogins">): void {
    this.out.reply(replyTo, passwordLogins(this.services, wanted));
  }

  // ------------------------------------------------------------ ConnectionOwner

  socket(command: Parameters<Outbox<Self>["socket"]>[0]): void {
    this.out.socket(command);
  }

  isBulky(frame: Frame): boolean {
    return this.router.isBulky(frame);
  }

  dispatch(connection: KafkaChannel, request: PendingRequest): void {
    this.router.dispatch(connection, request);
  }

  muted({ facts: { id } }: KafkaChannel, forMs: number): void {
    this.out.startTimer(`muted ${id}`, forMs, "muteOver", { connectionId: id });
  }

  loggedIn(connection: KafkaChannel): void {
    this.services.counters.connection(connection.facts.listener, "loggedIn");
    this.services.audit?.loggedIn(connection);
  }

  loginFailed(connection: KafkaChannel, why: string): void {
    this.services.counters.connection(connection.facts.listener, "loginsFailed");
    this.refuse(connection, `login failed: ${why}`);
    this.services.audit?.loginFailed(connection, why);
  }

  sentGarbage(connection: KafkaChannel, problem: FrameProblem): void {
    this.refuse(connection, garbage[problem]);
  }

  /** Logs why a connection is being closed because of its client. */
  private refuse({ facts, clientSoftware }: KafkaChannel, reason: string): void {
    this.refusals.closed(facts.remote, reason, clientSoftware);
  }

  // ------------------------------------------------------------ metadata

  onMetadataReplaced(
    { image }: Args<"metadataReplaced">,
    replyTo: Reply<"metadataReplaced">,
  ): void {
    this.services.replaceImage(image);
    this.limits.configure(this.services.config);
    this.out.reply(replyTo, {});
    this.listeners.imageReceived();
  }

  onMetadataChanged({ delta }: Args<"metadataChanged">, replyTo: Reply<"metadataChanged">): void {
    this.services.advanceImage(delta);
    this.limits.configure(this.services.config);
    this.out.reply(replyTo, {});
    this.listeners.imageReceived();
  }

  onQuotasUsed({ names, usedMs }: Args<"quotasUsed">): void {
    this.services.quotas.allowances.usedElsewhere(names, usedMs);
  }

  onMetadataBehind({ isBehind }: Args<"metadataBehind">): void {
    this.services.leadership.noteBehind(isBehind);
    if (!this.services.leadership.isBehind) return;
    // These requests may be waiting for followers that have switched to a new leader, and this node
    // wouldn't find out.
    for (const connection of this.connections.values()) {
      if (connection.runningRequests > 0) connection.destroy();
    }
  }

  onPartitionReadable(readable: Args<"partitionReadable">): void {
    this.services.fetches.watches.onReadable(readable);
  }

  // ------------------------------------------------------------ shutdown

  onDrain({ withinMs }: Args<"drain">, replyTo: Reply<"drain">): void {
    this.drains.push(replyTo);
    this.isDraining = true;
    this.listeners.close();
    this.services.drain();
    // Parked JoinGroup and SyncGroup requests would otherwise delay the drain.
    this.out.tell(brokerRef(this.out.workerIndex), "drainCoordinators", {});
    for (const connection of this.connections.values()) connection.endAfterAnswers();
    if (this.connections.size === 0) this.drained();
    else this.out.startTimer("drain", withinMs, "drainOver", {});
  }

  onDrainOver(): void {
    for (const connection of this.connections.values()) connection.destroy();
    this.drained();
  }

  private drained(): void {
    if (this.drains.length === 0) return;
    for (const replyTo of this.drains) this.out.reply(replyTo, {});
    this.drains = [];
    this.out.stopTimer("drain");
  }

  // ------------------------------------------------------------ counters

  onCounters(_: Args<"counters">, replyTo: Reply<"counters">): void {
    this.out.reply(replyTo, this.counters());
  }

  onReadCounters(_: Args<"readCounters">, replyTo: Reply<"readCounters">): void {
    this.out.reply(replyTo, this.services.counters.read());
  }

  // ------------------------------------------------------------ embedding API

  onListGroups(_: Args<"listGroups">, replyTo: Reply<"listGroups">): void {
    this.out.run(this.answer(listedGroups(this.services), replyTo));
  }

  onReportGroup({ groupId }: Args<"reportGroup">, replyTo: Reply<"reportGroup">): void {
    this.out.run(this.answer(reportGroup(this.services, groupId), replyTo));
  }

  private *answer<R>(routine: Routine<R>, replyTo: ReplyTo<R>): Routine<void> {
    this.out.reply(replyTo, yield* routine);
  }

  private counters(): FrontDoorCounters {
    const { fetches, autoCreation } = this.services;
    let requestsRunning = 0;
    for (const connection of this.connections.values()) {
      requestsRunning += connection.runningRequests;
    }
    return {
      connections: this.connections.size,
      requestsRunning,
      admittedBytes: this.pool.bytes,
      admittedBytesMax: this.pool.bytesMax,
      admissionsWaiting: this.pool.waiting,
      unsentBytes: this.memory.unsentBytes,
      parkedFetches: fetches.purgatory.size,
      expiredFetches: fetches.purgatory.expired,
      fetchBytesGranted: fetches.budget.granted,
      fetchSessions: fetches.cache.size,
      fetchSessionsMax: fetches.cache.slots,
      fetchSessionPartitions: fetches.cache.partitionCount,
      fetchSessionEvictions: fetches.cache.evictions,
      fetchWatches: fetches.watches.size,
      topicsBeingCreated: autoCreation.inFlight,
      clientSoftware: clientSoftwareOf(this.connections.values()),
    };
  }
}

/** Creates the actor kind with a custom authorizer. By default, the settings choose one. */
export function frontDoorWith(authorizer?: Authorizer): ActorKind<Self, FrontDoorSettings> {
  return {
    kind: frontDoorKind,
    create: (settings, out, environment) => new FrontDoor(settings, out, environment, authorizer),
    placeOn: (key) => Number(key),
    // Admission control already limits bytes. The mailbox holds about one chunk and a few events
    // per connection.
    mailbox: { messagesMax: 1_000_000, bytesMax: 2 ** 31 },
  };
}

export const frontDoorActor = frontDoorWith();

/** Rate-limited log lines about rejected and closed connections. */
class RefusalLog {
  readonly #out: Pick<FrontDoorOutbox, "log">;
  readonly #environment: Environment;
  readonly #limiter = new LogLimiter();

  constructor(out: Pick<FrontDoorOutbox, "log">, environment: Environment) {
    this.#out = out;
    this.#environment = environment;
  }

  closed({ host, port }: SocketAddress, reason: string, clientSoftware?: string): void {
    const suppressed = this.#limiter.allow("connection refused", this.#environment.monotonicMs());
    if (suppressed === undefined) return;
    this.#out.log("warn", "closed a client connection", {
      reason,
      // The address is unknown if the client has already disconnected.
      ...(host === "" ? {} : { remote: bootstrapAddress({ host, port }) }),
      ...(clientSoftware === undefined ? {} : { clientSoftware }),
      ...(suppressed === 0 ? {} : { linesSuppressed: suppressed }),
    });
  }

  atLimit(remote: string, limit: Limit | "connection_creation_rate"): void {
    const suppressed = this.#limiter.allow(limit, this.#environment.monotonicMs());
    if (suppressed === undefined) return;
    this.#out.log("warn", "refused a client connection: the limit is reached", {
      limit,
      remote,
      ...(suppressed === 0 ? {} : { linesSuppressed: suppressed }),
    });
  }
}
