// What a client knows of its cluster: brokers and their connections, topics and their leaders. Finds
// the broker for a partition and asks again where the picture was out of date.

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
  /** First pause before something is tried again, in milliseconds. Default: 50. */
  readonly retryBackoffMs?: number;
  /** Each later pause is this many times as long. Default: 2. */
  readonly retryMultiplier?: number;
  /** Longest pause in milliseconds. Default: 1,000. */
  readonly retryBackoffMsMax?: number;
  readonly allowAutoTopicCreation?: boolean;
  readonly tls?: TlsDialOptions | undefined;
  readonly login?: ClientLogin | undefined;
  /** Hears of each request that was answered, or not in time. */
  readonly reported?: (request: RequestReport) => void;
  /** Hears what an administrator should know, in a sentence. */
  readonly warn?: (sentence: string) => void;
};

const RESPONSE_BYTES_MAX = 128 * 1024 * 1024;
/** Brokers answer a fetch without records after half a second. */
const SILENT_MS = 1_000;
/** Brokers before Kafka 2.4 may tell an old epoch with a new leader while replicas are moved. */
const EPOCHS_FROM_VERSION = 9;
const UNKNOWN_TOPIC: number = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

/** Calls of one slot share a connection per broker. */
export type ConnectionSlot = number;
const COMMON_SLOT: ConnectionSlot = 0;

export type CallOptions = {
  readonly timeoutMs?: number;
  /** False: there will be no answer (Produce with acks 0). */
  readonly answered?: boolean;
  readonly slot?: ConnectionSlot;
};

type Refreshed = (outcome: Outcome<null>) => void;
/** A question for topics that is under way, and who has come since. */
type Asking = {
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
  /** When a broker was last found to answer nothing. */
  private readonly silent = new Map<string, number>();
  /** It denied a topic that is wanted: it may be cut off from the others, and answers all the same. */
  private doubted: string | undefined;
  private features: { readonly epoch: number; readonly levels: ReadonlyMap<string, number> } = {
    epoch: -Infinity,
    levels: new Map(),
  };
  private asking: Asking | undefined;
  private nextKnown = 0;
  private nextSlot = COMMON_SLOT + 1;
  private over = false;
  /** Why a connection ended last. */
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

  /** Nothing is asked any more, and nothing need be tried again. */
  get isClosed(): boolean {
    return this.over;
  }

  topic(name: string): TopicInfo | undefined {
    return this.picture.topics.get(name);
  }

  partition(topic: string, index: number): PartitionInfo | undefined {
    return this.picture.topics.get(topic)?.partitions.get(index);
  }

  /** Whether it can be asked, as far as we know. */
  hasBroker(nodeId: number): boolean {
    return this.picture.brokers.has(nodeId);
  }

  /** Whether anybody takes records for the partition, as far as we know. */
  hasLeader(topic: string, index: number): boolean {
    return (this.partition(topic, index)?.leaderId ?? -1) >= 0;
  }

  /** Whether somebody leads the partition who came after the leader of `epoch`: it need not be looked for. */
  hasLaterLeader(topic: string, index: number, epoch: number): boolean {
    return this.hasLeader(topic, index) && this.partition(topic, index)!.leaderEpoch > epoch;
  }

  /** A broker that does not lead the partition has told who does. */
  heed(topic: string, index: number, hint: LeaderHint): void {
    this.picture.heed(topic, index, hint);
  }

  /** With which error the brokers last answered when they were asked for the topic; undefined: with none. */
  refusalOf(name: string): number | undefined {
    return this.picture.refusals.get(name);
  }

  /** All topics that have been heard of. */
  topicNames(): string[] {
    return [...this.picture.topics.keys()];
  }

  /** On which level of a feature the cluster has settled, as far as it has been told; 0: on none. */
  featureLevel(name: string): number {
    return this.features.levels.get(name) ?? 0;
  }

  /** Somebody has told us of a broker. */
  introduce(nodeId: number, address: SocketAddress): void {
    this.picture.brokers.set(nodeId, address);
  }

  /** Asks any broker, but `notAt` only if there is no other; tells which. */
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

  /** Asks one broker; `stopped` when it is not known (any more). */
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
      return done(
        failure("stopped", `there is no broker ${nodeId} in the metadata of the cluster`),
      );
    this.connectionTo(address, slot).request(api, body, done, options);
  }

  /**
   * Answers come in the order of the questions, so a fetch that waits for data would hold up everything
   * behind it: whoever fetches does so in a slot of its own.
   */
  openSlot(): ConnectionSlot {
    return this.nextSlot++;
  }

  /** Nobody waits for answers in it any more. */
  closeSlot(slot: ConnectionSlot): void {
    for (const [key, connection] of [...this.connections]) {
      if (key.endsWith(` ${slot}`)) connection.close();
    }
  }

  /**
   * The picture of these topics, asked for anew; `null`: of all topics that there are. Whoever asks while an answer is
   * awaited shares the next question with all others who do: a leader that fails has many partitions.
   */
  refresh(names: readonly string[] | null, done: (outcome: Outcome<null>) => void): void {
    if (names === null) return this.askTopics(null, done);
    this.refreshTogether(names, [done]);
  }

  private ask(names: readonly string[], waiting: readonly Refreshed[]): void {
    const sinceMs = this.ports.clock.monotonicMs();
    const asking: Asking = { sinceMs, next: { names: new Set(), done: [] } };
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
    // A broker that is silent for so long may be paused: nobody else waits for it.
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
        // A broker that can't follow the metadata closes the connection, and other requests may open one there again.
        if (asked !== undefined) this.doubted = keyOf(asked);
        return done(outcome);
      }
      const known = (names ?? this.topicNames()).filter((name) => this.topic(name) !== undefined);
      this.picture.learn(outcome.value, { isWhole: names === null, hasEpochs });
      const isDenied = known.some((name) => this.topic(name) === undefined);
      const isUnheardOf = names?.some((name) => this.refusalOf(name) === UNKNOWN_TOPIC) === true;
      const hasOthers = this.picture.brokers.size > 1 || this.options.bootstrap.length > 1;
      if ((isDenied || (isUnheardOf && hasOthers)) && asked !== undefined) {
        this.doubted = keyOf(asked);
      }
      done({ ok: true, value: null });
    });
  }

  /** Waits as long as it should before try number `attempt` (from 1 on). */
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
   * The broker that answers soonest of those that there is a connection to, the first one if several do: another may not
   * know yet what this one has been asked to change. One that was silent is left alone until it answers somebody, for a
   * paused broker keeps its connections open. Else the next of those that we have heard of or were given.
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
    // One that was silent may have waited for others itself.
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
      // Better a broker in doubt than one that cannot be reached.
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
