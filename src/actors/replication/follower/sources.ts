// The nodes that this worker's followers replicate from, called sources. Each is dialed while a
// partition follows it. If several streams to a source exist, any one of them is used until it
// breaks.

import { Slots } from "../../../base/slots.ts";
import type { ReplicatorOutbox } from "../events.ts";
import type { KnownBroker } from "../messages.ts";
import type { FollowerMessage, Limits, RecordsItem, Session } from "../wire.ts";
import { inMessages } from "../wire.ts";

/**
 * How long an unused stream stays open. After an election, the other node may use it to follow this
 * one, and closing it at once would interrupt that.
 */
const IDLE_MS = 10_000;

/** The subscription id of a partition that isn't subscribed. */
export const NO_SUB = 0;

/** The fields of a followed partition that go into messages. */
type Progress = {
  readonly sub: number;
  readonly topicId: string;
  readonly index: number;
  readonly leaderEpoch: number;
  readonly endOffset: number;
  readonly lastEpoch: number;
  readonly logStartOffset: number;
  readonly bytesAcknowledged: number;
};

/** One source: its current stream, and the messages that wait to be sent on it. */
export class Source<P extends Progress = Progress> {
  readonly nodeId: number;
  readonly #partitions = new Set<P>();
  #workerIndex: number | undefined;
  #session: Session | undefined;
  #hasLoggedError = false;
  #bytesPending = 0;
  readonly #follows = new Set<P>();
  readonly #haves = new Set<P>();
  #leaves: number[] = [];

  constructor(nodeId: number) {
    this.nodeId = nodeId;
  }

  get partitions(): ReadonlySet<P> {
    return this.#partitions;
  }

  /** The source's worker at the other end of the stream. Undefined without a session. */
  get workerIndex(): number | undefined {
    return this.#workerIndex;
  }

  get hasSession(): boolean {
    return this.#session !== undefined;
  }

  /** Bytes received that the partitions haven't stored yet. */
  get bytesPending(): number {
    return this.#bytesPending;
  }

  addPendingBytes(bytes: number): void {
    this.#bytesPending += bytes;
  }

  add(partition: P): void {
    this.#partitions.add(partition);
  }

  delete(partition: P): void {
    this.#partitions.delete(partition);
  }

  /** Drops everything that was queued for the previous session. */
  setSession(workerIndex: number | undefined, session: Session | undefined): void {
    this.#workerIndex = workerIndex;
    this.#session = session;
    this.#hasLoggedError = false;
    this.#leaves = [];
    this.#follows.clear();
    this.#haves.clear();
  }

  /**
   * Returns true only the first time in a session, because a broken leader usually repeats its
   * mistake.
   */
  shouldLogError(): boolean {
    const isFirst = !this.#hasLoggedError;
    this.#hasLoggedError = true;
    return isFirst;
  }

  queueFollow(partition: P): void {
    this.#follows.add(partition);
  }

  queueHave(partition: P): void {
    this.#haves.add(partition);
  }

  queueLeave(sub: number): void {
    this.#leaves.push(sub);
  }

  /** Empties the queues. Skips partitions whose subscription has ended in the meantime. */
  *takeMessages(limits: Limits): Generator<FollowerMessage> {
    const session = this.#session;
    const leaves = this.#leaves;
    this.#leaves = [];
    const haves = takeSubscribed(this.#haves);
    const follows = takeSubscribed(this.#follows);
    if (session === undefined) return;
    for (const chunk of inMessages(leaves)) yield ["leave", session, chunk];
    for (const chunk of inMessages(haves)) yield ["have", session, chunk.map(haveItem)];
    for (const chunk of inMessages(follows))
      yield ["follow", session, limits, chunk.map(followItem)];
  }
}

function takeSubscribed(queue: Set<Progress>): readonly Progress[] {
  const subscribed: Progress[] = [];
  for (const partition of queue) if (partition.sub !== NO_SUB) subscribed.push(partition);
  if (queue.size > 0) queue.clear();
  return subscribed;
}

function haveItem({ sub, endOffset, logStartOffset, bytesAcknowledged }: Progress) {
  return [sub, endOffset, logStartOffset, bytesAcknowledged] as const;
}

function followItem(partition: Progress) {
  const { sub, topicId, index, leaderEpoch, endOffset, lastEpoch, logStartOffset } = partition;
  return [sub, topicId, index, leaderEpoch, endOffset, lastEpoch, logStartOffset] as const;
}

export class Sources<P extends Progress> {
  readonly #out: Pick<ReplicatorOutbox, "peer" | "startTimer">;
  readonly #nodeId: number;
  readonly #sources = new Map<number, Source<P>>();
  /** Per node, the workers that have an open stream, oldest first. */
  readonly #streams = new Map<number, Set<number>>();
  #brokers: ReadonlyMap<number, KnownBroker> = new Map();
  #lastSession = 0;

  constructor(out: Pick<ReplicatorOutbox, "peer" | "startTimer">, nodeId: number) {
    this.#out = out;
    this.#nodeId = nodeId;
  }

  all(): Iterable<Source<P>> {
    return this.#sources.values();
  }

  get(nodeId: number): Source<P> | undefined {
    return this.#sources.get(nodeId);
  }

  getOrDial(nodeId: number): Source<P> {
    const existing = this.#sources.get(nodeId);
    if (existing !== undefined) return existing;
    const source = new Source<P>(nodeId);
    this.#sources.set(nodeId, source);
    this.#dial(nodeId);
    this.#startSession(source);
    return source;
  }

  /**
   * Removes a partition from its source, and schedules closing the source if that was its last one.
   */
  release(source: Source<P>, partition: P): void {
    source.delete(partition);
    if (source.partitions.size === 0) this.#out.startTimer("sources", IDLE_MS, "sourcesDue", {});
  }

  closeUnused(): void {
    for (const { nodeId, partitions } of [...this.#sources.values()]) {
      if (partitions.size > 0) continue;
      this.#sources.delete(nodeId);
      this.#out.peer({ do: "forget", lane: "bulk", nodeId });
    }
  }

  /**
   * Returns true if this node has a new broker epoch, which starts a new session with every source.
   */
  brokersKnown(brokers: ReadonlyMap<number, KnownBroker>): boolean {
    const before = this.#brokers;
    this.#brokers = brokers;
    for (const nodeId of this.#sources.keys()) {
      const { host, port } = before.get(nodeId) ?? { host: "", port: -1 };
      const now = brokers.get(nodeId);
      if (now?.host !== host || now.port !== port) this.#dial(nodeId);
    }
    const ownEpoch = brokers.get(this.#nodeId)?.brokerEpoch;
    if (before.get(this.#nodeId)?.brokerEpoch === ownEpoch) return false;
    for (const source of this.#sources.values()) this.#startSession(source);
    return true;
  }

  /** Returns the source if the stream starts a new session with it. */
  opened(nodeId: number, workerIndex: number): Source<P> | undefined {
    const streams = this.#streams.get(nodeId) ?? new Set();
    this.#streams.set(nodeId, streams);
    streams.add(workerIndex);
    const source = this.#sources.get(nodeId);
    // A new stream to the same worker replaces the old one, whose last messages may be lost.
    const isAffected = source?.workerIndex === undefined || source.workerIndex === workerIndex;
    if (source === undefined || !isAffected) return undefined;
    this.#startSession(source);
    return source;
  }

  /** Returns the source if its session was on this stream. */
  closed(nodeId: number, workerIndex: number): Source<P> | undefined {
    const streams = this.#streams.get(nodeId);
    streams?.delete(workerIndex);
    if (streams?.size === 0) this.#streams.delete(nodeId);
    const source = this.#sources.get(nodeId);
    if (source?.workerIndex !== workerIndex) return undefined;
    this.#startSession(source);
    return source;
  }

  #dial(nodeId: number): void {
    const broker = this.#brokers.get(nodeId);
    if (broker === undefined) return;
    const { host, port } = broker;
    this.#out.peer({ do: "dial", lane: "bulk", nodeId, address: { host, port } });
  }

  /** Uses the oldest open stream. Without a stream or a registration, the source has no session. */
  #startSession(source: Source<P>): void {
    const ownEpoch = this.#brokers.get(this.#nodeId)?.brokerEpoch;
    const [workerIndex] = this.#streams.get(source.nodeId) ?? [];
    if (ownEpoch === undefined || workerIndex === undefined)
      source.setSession(undefined, undefined);
    else source.setSession(workerIndex, [ownEpoch, ++this.#lastSession]);
  }
}

type ReceivedMessage = {
  readonly source: Source | undefined;
  readonly bytes: number;
  unfinished: number;
};

/** The message id of a call without records. */
export const NO_MESSAGE = -1;

/**
 * The `records` messages that are still being appended. All records of a message share one buffer,
 * so all its bytes are pending for the source until the last partition has replied.
 */
export class ReceivedMessages {
  readonly #messages = new Slots<ReceivedMessage>();

  /** Returns the message's id. Call `finish` after passing its items on. */
  add(source: Source | undefined, items: readonly RecordsItem[]): number {
    if (items.length === 0) return NO_MESSAGE;
    const bytes = items.reduce((sum, item) => sum + item[5].length, 0);
    source?.addPendingBytes(bytes);
    return this.#messages.put({ source, bytes, unfinished: 1 });
  }

  /** Counts a call to a partition. Call `finish` when it returns. */
  start(message: number): void {
    const received = this.#messages.at(message);
    if (received !== undefined) received.unfinished += 1;
  }

  finish(message: number): void {
    const received = this.#messages.at(message);
    if (received === undefined) return;
    received.unfinished -= 1;
    if (received.unfinished > 0) return;
    this.#messages.takeOut(message);
    received.source?.addPendingBytes(-received.bytes);
  }
}
