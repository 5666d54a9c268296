// The client's view of a cluster: metadata and broker connections. Routes requests to brokers, and
// refreshes the metadata on demand.

import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import type { Draft, Infer, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import type { TlsDialOptions } from "../../../protocol/src/base/tls-settings.ts";
import type { SocketAddress } from "../../../protocol/src/ports.ts";
import type { LeaderHint, PartitionInfo, TopicInfo } from "./cluster-picture.ts";
import { ClusterPicture } from "./cluster-picture.ts";
import type { ApiPair, ClientPorts, ConnectionOptions, RequestReport } from "./connection.ts";
import { ClientConnection } from "./connection.ts";
import type { ClientLogin } from "./login.ts";

export type ClientOptions = {
  readonly bootstrap: readonly SocketAddress[];
  readonly clientId?: string;
  readonly requestTimeoutMs?: number;
  /** Delay before the first retry in milliseconds. Default: 50. */
  readonly retryBackoffMs?: number;
  /** Factor by which the delay grows with each retry. Default: 2. */
  readonly retryMultiplier?: number;
  /** Maximum delay between retries in milliseconds. Default: 1,000. */
  readonly retryBackoffMsMax?: number;
  readonly allowAutoTopicCreation?: boolean;
  readonly tls?: TlsDialOptions | undefined;
  readonly login?: ClientLogin | undefined;
  /** Called for each request that completes or times out. */
  readonly reported?: (request: RequestReport) => void;
  /** Receives warnings for the operator. */
  readonly warn?: (sentence: string) => void;
};

const RESPONSE_BYTES_MAX = 128 * 1024 * 1024;
/** A broker is suspected of hanging after this time. An empty fetch returns within 500 ms. */
const SILENT_MS = 1_000;
/** Brokers before Kafka 2.4 may report a new leader with a stale epoch during a reassignment. */
const EPOCHS_FROM_VERSION = 9;
const UNKNOWN_TOPIC: number = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

/** Calls in the same slot share one connection per broker. */
export type ConnectionSlot = number;
const COMMON_SLOT: ConnectionSlot = 0;

export type CallOptions = {
  readonly timeoutMs?: number;
  /** False if the request gets no response (Produce with acks 0). */
  readonly answered?: boolean;
  readonly slot?: ConnectionSlot;
};

type Refreshed = (outcome: Outcome<null>) => void;
/** A metadata request in flight, and the refreshes queued behind it. */
type PendingRefresh = {
  readonly sinceMs: number;
  readonly next: { readonly names: Set<string>; readonly done: Refreshed[] };
};

type Body<Q extends Shape> = Draft<Message<Q>> | ((version: number) => Draft<Message<Q>>);
type Done<R extends Shape> = (outcome: Outcome<Infer<Message<R>>>) => void;

export class Cluster {
  readonly ports: ClientPorts;
  readonly options: Required<Omit<ClientOptions, "tls" | "login" | "reported" | "warn">> &
    ClientOptions;
  private readonly picture = new ClusterPicture();
  private readonly connections = new Map<string, ClientConnection>();
  /** Time of the last timeout, by broker address. */
  private readonly silent = new Map<string, number>();
  /**
   * Address of a broker to avoid, because its metadata looked stale. It may be cut off from the
   * cluster and still respond.
   */
  private doubted: string | undefined;
  private features: { readonly epoch: number; readonly levels: ReadonlyMap<string, number> } = {
    epoch: -Infinity,
    levels: new Map(),
  };
  private asking: PendingRefresh | undefined;
  private nextKnown = 0;
  private nextSlot = COMMON_SLOT + 1;
  private over = false;
  /** Reason that the last connection closed. */
  lastFault: Fault | undefined;

  constructor(ports: ClientPorts, options: ClientOptions) {
    this.ports = ports;
    this.options = {
      clientId: "gofka-client",
      requestTimeoutMs: 30_000,
      retryBackoffMs: 50,
      retryMultiplier: 2,
      retryBackoffMsMax: 1_000,
      allowAutoTopicCreation: true,
      ...options,
    };
  }

  /** True after `close`. Callers should stop retrying. */
  get isClosed(): boolean {
    return this.over;
  }

  topic(name: string): TopicInfo | undefined {
    return this.picture.topics.get(name);
  }

  partition(topic: string, index: number): PartitionInfo | undefined {
    return this.picture.topics.get(topic)?.partitions.get(index);
  }

  /** True if the broker's address is known. */
  hasBroker(nodeId: number): boolean {
    return this.picture.brokers.has(nodeId);
  }

  /** True if the cached metadata has a leader for the partition. */
  hasLeader(topic: string, index: number): boolean {
    return (this.partition(topic, index)?.leaderId ?? -1) >= 0;
  }

  /** True if a leader newer than `epoch` is already known, so no refresh is needed. */
  hasLaterLeader(topic: string, index: number, epoch: number): boolean {
    return this.hasLeader(topic, index) && this.partition(topic, index)!.leaderEpoch > epoch;
  }

  /** Applies a leader hint from a broker that no longer leads the partition. */
  applyLeaderHint(topic: string, index: number, hint: LeaderHint): void {
    this.picture.applyLeaderHint(topic, index, hint);
  }

  /** Returns the error code from the topic's last metadata lookup, or undefined if it succeeded. */
  refusalOf(name: string): number | undefined {
    return this.picture.refusals.get(name);
  }

  /** Returns the names of all cached topics. */
  topicNames(): string[] {
    return [...this.picture.topics.keys()];
  }

  /** Returns the last known finalized level of a feature, or 0. */
  featureLevel(name: string): number {
    return this.features.levels.get(name) ?? 0;
  }

  /** Records a broker address learned outside of a metadata refresh. */
  introduce(nodeId: number, address: SocketAddress): void {
    this.picture.brokers.set(nodeId, address);
  }

  /** Sends a request to any broker, avoiding `notAt` if possible. Returns the chosen address. */
  callAny<Q extends Shape, R extends Shape>(
    api: ApiPair<Q, R>,
    body: Body<Q>,
    done: Done<R>,
    { notAt, ...options }: CallOptions & { readonly notAt?: SocketAddress | undefined } = {},
  ): SocketAddress | undefined {
    if (this.over) {
      done(failure("stopped", "the client is closed"));
      return undefined;
    }
    const address = this.anyAddress(notAt === undefined ? this.doubted : keyOf(notAt));
    this.connectionTo(address, COMMON_SLOT).request(api, body, done, options);
    return address;
  }

  /** Sends a request to a specific broker. Fails with `stopped` if the broker is unknown. */
  callBroker<Q extends Shape, R extends Shape>(
    nodeId: number,
    api: ApiPair<Q, R>,
    body: Body<Q>,
    done: Done<R>,
    { slot = COMMON_SLOT, ...options }: CallOptions = {},
  ): void {
    if (this.over) return done(failure("stopped", "the client is closed"));
    const address = this.picture.brokers.get(nodeId);
    if (address === undefined)
      return done(failure("stopped", `there is no broker ${nodeId} in the cluster metadata`));
    this.connectionTo(address, slot).request(api, body, done, options);
  }

  /**
   * Allocates a separate set of connections. Responses arrive in request order, so a long-polling
   * fetch needs its own slot or it would block later requests.
   */
  openSlot(): ConnectionSlot {
    return this.nextSlot++;
  }

  /** Closes the slot's connections, failing their pending requests. */
  closeSlot(slot: ConnectionSlot): void {
    for (const [key, connection] of [...this.connections]) {
      if (key.endsWith(` ${slot}`)) connection.close();
    }
  }

  /**
   * Refreshes the metadata of these topics, or of all topics for `null`. Calls made while a refresh
   * is in flight share the next request, because a failed leader triggers one call per partition.
   */
  refresh(names: readonly string[] | null, done: (outcome: Outcome<null>) => void): void {
    if (names === null) return this.askTopics(null, done);
    this.refreshTogether(names, [done]);
  }

  private ask(names: readonly string[], waiting: readonly Refreshed[]): void {
    const sinceMs = this.ports.clock.monotonicMs();
    const asking: PendingRefresh = { sinceMs, next: { names: new Set(), done: [] } };
    this.asking = asking;
    this.askTopics(names, (outcome) => {
      if (this.asking === asking) this.asking = undefined;
      const { next } = asking;
      if (next.done.length > 0) this.refreshTogether([...next.names], next.done);
      for (const done of waiting) done(outcome);
    });
  }

  private refreshTogether(names: readonly string[], waiting: readonly Refreshed[]): void {
    const { asking } = this;
    const silentMs = asking === undefined ? 0 : this.ports.clock.monotonicMs() - asking.sinceMs;
    // Don't queue behind a slow request: its broker may be paused.
    if (asking === undefined || silentMs > SILENT_MS) return this.ask(names, waiting);
    for (const name of names) asking.next.names.add(name);
    asking.next.done.push(...waiting);
  }

  private askTopics(names: readonly string[] | null, done: Refreshed): void {
    let hasEpochs = false;
    const body = (version: number) => {
      hasEpochs = version >= EPOCHS_FROM_VERSION;
      return {
        topics: names?.map((name) => ({ name })) ?? null,
        allowAutoTopicCreation: names !== null && this.options.allowAutoTopicCreation,
      };
    };
    const api = { request: MetadataRequest, response: MetadataResponse };
    // A closed client fails the call before it returns.
    let asked: SocketAddress | undefined = undefined;
    asked = this.callAny(api, body, (outcome) => {
      if (!outcome.ok) {
        // A broker with stale metadata closes the connection. Avoid it, even if other requests
        // reconnect to it.
        if (asked !== undefined) this.doubted = keyOf(asked);
        return done(outcome);
      }
      const known = (names ?? this.topicNames()).filter((name) => this.topic(name) !== undefined);
      this.picture.learn(outcome.value, { isWhole: names === null, hasEpochs });
      const isDenied = known.some((name) => this.topic(name) === undefined);
      const isUnknown = names?.some((name) => this.refusalOf(name) === UNKNOWN_TOPIC) === true;
      const hasOthers = this.picture.brokers.size > 1 || this.options.bootstrap.length > 1;
      if ((isDenied || (isUnknown && hasOthers)) && asked !== undefined) {
        this.doubted = keyOf(asked);
      }
      done({ ok: true, value: null });
    });
  }

  /** Calls `run` after the backoff delay for `attempt`, which starts at 1. */
  backOff(attempt: number, run: () => void): void {
    const { retryBackoffMs, retryMultiplier, retryBackoffMsMax } = this.options;
    const delayMs = retryBackoffMs * retryMultiplier ** (attempt - 1);
    this.ports.clock.startTimer(Math.min(delayMs, retryBackoffMsMax), run);
  }

  close(): void {
    this.over = true;
    for (const connection of [...this.connections.values()]) connection.close();
  }

  /**
   * Picks the connected broker with the shortest outstanding wait. Ties go to the first connection,
   * because another broker may not have seen our latest change yet. A broker that timed out is
   * skipped until it responds again, since a paused broker keeps its connections open. Without a
   * usable connection, rotates through the known and bootstrap brokers.
   */
  private anyAddress(notAt?: string): SocketAddress {
    let best: ClientConnection | undefined;
    let leastMs = SILENT_MS;
    for (const connection of this.connections.values()) {
      const { answeredMs, owesAnswerMs, address } = connection;
      const silentMs = this.silent.get(keyOf(address)) ?? -Infinity;
      if (owesAnswerMs >= leastMs || answeredMs < silentMs || keyOf(address) === notAt) continue;
      [best, leastMs] = [connection, owesAnswerMs];
    }
    if (best !== undefined) return best.address;
    const known = [...this.picture.brokers.values(), ...this.options.bootstrap];
    const isOut = (address: SocketAddress): boolean =>
      this.silent.has(keyOf(address)) || keyOf(address) === notAt;
    // Give timed-out brokers another chance: they may have been waiting for other nodes.
    if (known.every(isOut)) this.silent.clear();
    const hasOther = !known.every(isOut);
    for (;;) {
      const address = known[this.nextKnown++ % known.length];
      if (address === undefined) {
        throw new RangeError("a client needs at least one bootstrap server");
      }
      if (!hasOther || !isOut(address)) return address;
    }
  }

  private connectionTo(address: SocketAddress, slot: ConnectionSlot): ClientConnection {
    const key = `${keyOf(address)} ${slot}`;
    const known = this.connections.get(key);
    if (known !== undefined) return known;
    const { clientId, requestTimeoutMs, tls, login, reported } = this.options;
    const options: ConnectionOptions = {
      clientId,
      requestTimeoutMs,
      tls,
      login,
      responseBytesMax: RESPONSE_BYTES_MAX,
      ...(reported !== undefined && { reported }),
      introduced: ({ finalizedFeaturesEpoch: epoch, finalizedFeatures }) => {
        if (epoch < this.features.epoch) return;
        const levels = new Map(
          finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]),
        );
        this.features = { epoch, levels };
      },
    };
    const closed = (fault: Fault): void => {
      this.lastFault = fault;
      // A broker with suspect metadata is better than an unreachable one.
      if (fault.fault !== "stopped" && keyOf(address) !== this.doubted) this.doubted = undefined;
      if (fault.fault === "timeout")
        this.silent.set(keyOf(address), this.ports.clock.monotonicMs());
      if (this.connections.get(key) === connection) this.connections.delete(key);
    };
    const connection: ClientConnection = new ClientConnection(this.ports, address, options, closed);
    this.connections.set(key, connection);
    return connection;
  }
}

function keyOf({ host, port }: SocketAddress): string {
  return `${host}:${port}`;
}
