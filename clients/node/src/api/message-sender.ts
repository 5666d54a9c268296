// Routes the messages of a `send` to their partitions and writes them into batches, without
// allocating an object or promise per message. When the buffer is full, messages wait in order. A
// metadata lookup delays only the messages for its topic.
//
// Hot path.

import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import { nextPartition, partitionOfKey } from "../partitioner.ts";
import type { PartitionQueue } from "../producer-queue.ts";
import type { Producer } from "../producer.ts";
import type { DeliveryReport } from "../producer-batch.ts";
import { deliveryFailure, permanentTopicError } from "./delivery-failure.ts";
import type { Message, RecordMetadata, TopicMessages } from "./messages-to-send.ts";
import { checkMessages, headersOf, timestampOf } from "./messages-to-send.ts";
import type { TicketOwner } from "./send-ticket.ts";
import { PartitionShare, SendTicket } from "./send-ticket.ts";

/** Returns the partition number for a message that doesn't specify one. */
export type Partitioner = (choice: {
  readonly topic: string;
  readonly partitionMetadata: readonly { readonly partitionId: number; readonly leader: number }[];
  readonly message: Message;
}) => number;

export type SenderOptions = {
  /** Limit on the size of unacknowledged messages. */
  readonly bufferBytesMax: number;
  readonly partitioner: Partitioner | undefined;
  /** Interval for refreshing topic metadata to discover new partitions. */
  readonly metadataMaxAgeMs: number;
  /** Time and attempt limits for a metadata lookup while no broker responds. */
  readonly retryWithinMs: number;
  readonly attemptsMax: number;
  /** Called whenever `count` messages have succeeded or failed. */
  readonly settled?: ((failure: ClientError | undefined, count: number) => void) | undefined;
};

/** Routing state of a topic. */
type Target = { readonly queues: PartitionQueue[]; sticky: number; lookedUpMs: number };
/** The messages of one `send` for one topic. Those before index `at` are already written. */
type Load = TopicMessages & {
  readonly ticket: SendTicket;
  readonly bytes: number;
  at: number;
  shares: PartitionShare[];
  /** A partition that a message specifies but the metadata lacks, or -1. */
  wanted: number;
  /** True if refreshing the metadata didn't find that partition either. */
  isLookedUp: boolean;
};

const TOPIC_ATTEMPTS_MAX = 8;
/** Lookups to try for a new partition, since brokers don't all learn of it at the same time. */
const PARTITION_ATTEMPTS_MAX = 4;

export class MessageSender implements TicketOwner {
  readonly #cluster: Cluster;
  readonly #producer: Producer;
  readonly #options: SenderOptions;
  readonly #targets = new Map<string, Target>();
  readonly #open = new Set<SendTicket>();
  /** Loads waiting for buffer space, in order. */
  #waiting: Load[] = [];
  /** Loads waiting for metadata, by topic. */
  readonly #unplaced = new Map<string, Load[]>();
  /** Size of all waiting loads, of both kinds. */
  #waitingBytes = 0;
  #isGoingOn = false;
  /** Number of `flush` calls in progress. Batches don't linger while it's above zero. */
  #flushes = 0;

  constructor(cluster: Cluster, producer: Producer, options: SenderOptions) {
    this.#cluster = cluster;
    this.#producer = producer;
    this.#options = options;
    producer.freed = () => {
      if (this.#waiting.length > 0) this.#goOn();
    };
  }

  send(topics: readonly TopicMessages[]): Promise<RecordMetadata[]> {
    return this.sendExpected(topics, () => undefined);
  }

  /** Calls `expect` with the message count first. If it returns an error, nothing is sent. */
  sendExpected(
    topics: readonly TopicMessages[],
    expect: (count: number) => ClientError | undefined,
  ): Promise<RecordMetadata[]> {
    let count = 0;
    for (const each of topics) {
      checkMessages(each);
      count += each.messages.length;
    }
    const refusal = expect(count);
    if (refusal !== undefined) throw refusal;
    const ticket = new SendTicket(this, count);
    if (count > 0) this.#open.add(ticket);
    for (const { topic, messages } of topics) {
      if (messages.length === 0) continue;
      const unwritten = { ticket, bytes: 0, at: 0, shares: [], wanted: -1, isLookedUp: false };
      const load: Load = { topic, messages, ...unwritten };
      const isFirst = this.#waiting.length === 0 && !this.#unplaced.has(topic);
      if (isFirst && this.#write(load)) continue;
      this.#wait(load);
    }
    return ticket.promise;
  }

  /** Resolves once all messages sent so far have succeeded or failed. */
  async flush(): Promise<void> {
    this.#flushes += 1;
    this.#producer.flush();
    await Promise.allSettled([...this.#open].map(({ promise }) => promise));
    this.#flushes -= 1;
  }

  /** Fails all messages that haven't been sent yet. */
  abandon(code: string, about: string): void {
    const waiting = [this.#waiting, ...this.#unplaced.values()].flat();
    this.#waiting = [];
    this.#unplaced.clear();
    this.#refuseAll(waiting, new ClientError("refused", code, about));
    this.#producer.abandon(code);
    this.#producer.stopLingering();
  }

  // ------------------------------------------------------------ ticket callbacks

  settled(delivery: DeliveryReport, share: PartitionShare, count: number): ClientError | undefined {
    const failure =
      delivery.kind === "ok"
        ? undefined
        : deliveryFailure(delivery, `${share.topicName}-${share.partition}`, this.#cluster);
    this.#options.settled?.(failure, count);
    return failure;
  }

  ended(ticket: SendTicket): void {
    this.#open.delete(ticket);
  }

  // ------------------------------------------------------------ writing batches

  /** Returns false if messages remain, because the buffer is full or metadata is missing. */
  #write(load: Load): boolean {
    const { topic, messages, ticket, shares } = load;
    const target = this.#targetOf(topic);
    if (target === undefined) return false;
    const producer = this.#producer;
    const { bufferBytesMax } = this.#options;
    const nowMs = this.#cluster.ports.clock.wallMs();
    for (; load.at < messages.length; load.at++) {
      if (producer.bufferedBytes >= bufferBytesMax) return false;
      const message = messages[load.at]!;
      const { key = null, value, headers, timestamp } = message;
      const index = this.#partitionOf(topic, target, message);
      const queue = target.queues[index];
      if (queue === undefined) {
        if (!load.isLookedUp && message.partition === index && index >= target.queues.length) {
          load.wanted = index;
          return false;
        }
        this.#refuseOne(load, index, target.queues.length);
        continue;
      }
      const share = (shares[index] ??= new PartitionShare(ticket, topic, index));
      const timestampMs = timestampOf(timestamp ?? nowMs);
      const list = headers === undefined ? undefined : headersOf(headers);
      producer.write(queue, key, value, list, timestampMs, share.onDelivery);
    }
    if (this.#flushes > 0) producer.flush();
    return true;
  }

  #partitionOf(topic: string, target: Target, message: Message): number {
    const { partition, key } = message;
    if (partition !== undefined && partition !== null) return partition;
    const { partitioner } = this.#options;
    const count = target.queues.length;
    if (partitioner !== undefined) {
      const leaders = [...this.#cluster.topic(topic)!.partitions];
      const partitionMetadata = leaders.map(([partitionId, { leaderId: leader }]) => {
        return { partitionId, leader };
      });
      try {
        return partitioner({ topic, partitionMetadata, message });
      } catch {
        return -1;
      }
    }
    if (key !== undefined && key !== null) return partitionOfKey(key, count);
    // Sticky partitioning: fill one batch, then move to the next partition (KIP-480).
    if (!this.#producer.isOpen(target.queues[target.sticky]!)) {
      target.sticky = nextPartition(target.sticky, count, (at) =>
        this.#cluster.hasLeader(topic, at),
      );
    }
    return target.sticky;
  }

  #refuseOne({ topic, ticket }: Load, index: number, count: number): void {
    const about = `${topic} has partitions 0 to ${count - 1}, but the message is for partition ${index}`;
    const failure = new ClientError("refused", "UNKNOWN_TOPIC_OR_PARTITION", about);
    this.#options.settled?.(failure, 1);
    ticket.refuse(failure, 1);
  }

  // ------------------------------------------------------------ topics

  #targetOf(topic: string): Target | undefined {
    const known = this.#cluster.topic(topic);
    if (known === undefined) return undefined;
    let target = this.#targets.get(topic);
    const nowMs = this.#nowMs;
    if (target === undefined) {
      const start = this.#cluster.ports.random?.uint32() ?? 0;
      target = { queues: [], sticky: start % known.partitions.size, lookedUpMs: nowMs };
      this.#targets.set(topic, target);
    }
    const { queues } = target;
    // The topic was deleted and recreated with fewer partitions.
    if (queues.length > known.partitions.size) {
      queues.length = known.partitions.size;
      target.sticky = 0;
    }
    while (queues.length < known.partitions.size) {
      queues.push(this.#producer.queueOf(topic, queues.length));
    }
    if (nowMs - target.lookedUpMs > this.#options.metadataMaxAgeMs) {
      target.lookedUpMs = nowMs;
      this.#cluster.refresh([topic], () => {});
    }
    return target;
  }

  get #nowMs(): number {
    return this.#cluster.ports.clock.monotonicMs();
  }

  #lookUp(topic: string, sinceMs: number, attempt = 1): void {
    this.#cluster.refresh([topic], (outcome) => {
      const count = this.#cluster.topic(topic)?.partitions.size ?? 0;
      const isKnown = count > 0;
      const loads = this.#unplaced.get(topic) ?? [];
      const isWhole = isKnown && loads.every(({ wanted }) => wanted < count);
      const permanentError = permanentTopicError(this.#cluster, topic);
      const { attemptsMax, retryWithinMs } = this.#options;
      const isLate = this.#nowMs - sinceMs >= retryWithinMs;
      const most = isKnown ? PARTITION_ATTEMPTS_MAX : TOPIC_ATTEMPTS_MAX;
      const isLast = outcome.ok ? attempt >= most : isLate || attempt >= attemptsMax;
      if (!isWhole && !isLast && permanentError === undefined && !this.#cluster.isClosed) {
        return this.#cluster.backOff(attempt, () => this.#lookUp(topic, sinceMs, attempt + 1));
      }
      this.#unplaced.delete(topic);
      for (const load of loads) {
        load.isLookedUp = load.wanted >= count;
        load.wanted = -1;
      }
      if (isKnown) {
        this.#waiting = this.#waiting.concat(loads);
        return this.#goOn();
      }
      const code = permanentError ?? String(this.#cluster.refusalOf(topic) ?? "no leader");
      this.#refuseAll(loads, deliveryFailure({ kind: "refused", code }, topic, this.#cluster));
    });
  }

  // ------------------------------------------------------------ waiting loads

  #wait(load: Load): void {
    const bytes = sizeOf(load);
    const { bufferBytesMax } = this.#options;
    if (this.#waitingBytes > 0 && this.#waitingBytes + bytes > bufferBytesMax) {
      const about = `${load.topic}: the send buffer is full (${bufferBytesMax} bytes are waiting); await send() before sending more`;
      return this.#refuse(load, new ClientError("refused", "BUFFER_FULL", about));
    }
    this.#waitingBytes += bytes;
    // Copy the array, because the caller may reuse it.
    const placed = { ...load, bytes, messages: load.messages.slice(load.at), at: 0 };
    const unplaced = this.#unplaced.get(load.topic);
    if (unplaced !== undefined) return void unplaced.push(placed);
    this.#waiting.push(placed);
    if (this.#waiting.length === 1) this.#goOn();
  }

  #goOn(): void {
    // Writing can settle earlier records, which reenters this method while a load is half written.
    if (this.#isGoingOn) return;
    this.#isGoingOn = true;
    for (let load = this.#waiting[0]; load !== undefined; load = this.#waiting[0]) {
      if (this.#cluster.topic(load.topic) === undefined) {
        this.#setAside(load.topic);
        continue;
      }
      if (this.#write(load)) {
        this.#waiting.shift();
        this.#waitingBytes -= load.bytes;
      } else if (load.wanted >= 0) this.#setAside(load.topic);
      else break;
    }
    this.#isGoingOn = false;
  }

  /** Sets aside all of the topic's loads, to keep them in order. */
  #setAside(topic: string): void {
    const [aside, others] = [[] as Load[], [] as Load[]];
    for (const load of this.#waiting) (load.topic === topic ? aside : others).push(load);
    this.#waiting = others;
    const unplaced = this.#unplaced.get(topic);
    this.#unplaced.set(topic, aside.concat(unplaced ?? []));
    if (unplaced === undefined) this.#lookUp(topic, this.#nowMs);
  }

  #refuseAll(loads: readonly Load[], failure: ClientError): void {
    for (const load of loads) {
      this.#waitingBytes -= load.bytes;
      this.#refuse(load, failure);
    }
  }

  #refuse({ ticket, messages, at }: Load, failure: ClientError): void {
    const count = messages.length - at;
    this.#options.settled?.(failure, count);
    ticket.refuse(failure, count);
  }
}

function sizeOf({ messages, at }: Load): number {
  let bytes = 0;
  for (let index = at; index < messages.length; index++) {
    const { key, value } = messages[index]!;
    bytes += 100 + (key?.length ?? 0) + (value?.length ?? 0);
  }
  return bytes;
}
