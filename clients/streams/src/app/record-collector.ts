// Routes the tasks' output to the producer. Chooses partitions as Kafka's clients do, and fetches
// metadata for topics that are chosen per record.

import { ClientError } from "../../../node/src/client-error.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import { partitionOfKey, StickyPartitions } from "../../../node/src/partitioner.ts";
import type { DeliveryCallback } from "../../../node/src/producer-batch.ts";
import type { PartitionQueue } from "../../../node/src/producer-queue.ts";
import { Producer } from "../../../node/src/producer.ts";
import { nameOf } from "../../../node/src/record-input.ts";
import { RecordRouter } from "../../../node/src/record-router.ts";
import { StreamsError } from "../streams-error.ts";
import type { Collector, OutgoingStreamRecord } from "../task/environment.ts";
import type { Metric } from "./metrics.ts";
import { metricsOf } from "./metrics.ts";
import type { StreamsProducer } from "./streams-producer.ts";

/** Called once `count` consecutive records are written, starting at `offset`. */
type OffsetListener = (offset: number, count: number) => void;

/** `queues` is valid only until the producer is replaced. */
type TopicQueues = { queues: PartitionQueue[]; count: number };

const ATTEMPTS_MAX = 10;
/** Size limit of one record, as Java's `max.request.size`. */
const RECORD_BYTES_MAX = 1024 * 1024;

export class RecordCollector implements Collector {
  readonly #cluster: Cluster;
  readonly #streamsProducer: StreamsProducer;
  readonly #sticky = new StickyPartitions(0);
  readonly #topics = new Map<string, TopicQueues>();
  #producer: Producer | undefined;
  readonly #awaitingMetadata = new Map<string, OutgoingStreamRecord[]>();
  readonly #listener: DeliveryCallback;

  constructor(cluster: Cluster, streamsProducer: StreamsProducer) {
    this.#cluster = cluster;
    this.#streamsProducer = streamsProducer;
    this.#listener = this.listenerFor(() => {});
  }

  /** Returns a delivery callback for `send` that reports the records' offsets. */
  listenerFor(placed: OffsetListener): DeliveryCallback {
    return (delivery, count) => {
      if (delivery.kind === "ok") {
        placed(delivery.offset, count);
        return this.#streamsProducer.settle(undefined, count);
      }
      const failure = new ClientError(delivery.kind, delivery.code, "failed to write a record");
      this.#streamsProducer.settle(failure, count);
    };
  }

  partitionCount(topic: string): number {
    const count = this.#cluster.topic(topic)?.partitions.size;
    if (count !== undefined) return count;
    this.#cluster.refresh([topic], () => {});
    throw new StreamsError(
      `can't choose a partition of the unknown topic ${topic}; create the topic first`,
    );
  }

  send(record: OutgoingStreamRecord, listener: DeliveryCallback = this.#listener): void {
    const { topic, key, value } = record;
    const length = (key?.byteLength ?? 0) + (value?.byteLength ?? 0);
    if (length > RECORD_BYTES_MAX) {
      throw new RangeError(
        `a record for ${topic} has ${length} bytes; the limit is ${RECORD_BYTES_MAX}`,
      );
    }
    const waiting = this.#awaitingMetadata.get(topic);
    if (waiting !== undefined) return void waiting.push(record);
    const count = this.#cluster.topic(topic)?.partitions.size;
    if (count === undefined) return this.#awaitMetadata(record);
    if (this.#streamsProducer.expect(1))
      this.#write(record, this.#partitionOf(record, count), listener);
  }

  #partitionOf(
    { topic, partition, partitionBytes, key }: OutgoingStreamRecord,
    count: number,
  ): number {
    if (partition !== undefined) return partition;
    const bytes = partitionBytes ?? key;
    if (bytes !== null) return partitionOfKey(bytes, count);
    return this.#sticky.pick(
      topic,
      count,
      (index) => this.#streamsProducer.producer.isOpen(this.#queueOf(topic, index)),
      (index) => this.#cluster.hasLeader(topic, index),
    );
  }

  #write(
    { topic, key, value, headers, timestamp }: OutgoingStreamRecord,
    index: number,
    listener: DeliveryCallback,
  ): void {
    const queue = this.#queueOf(topic, index);
    this.#topics.get(topic)!.count += 1;
    this.#streamsProducer.producer.write(queue, key, value, headers, timestamp, listener);
  }

  #queueOf(topic: string, index: number): PartitionQueue {
    const { producer } = this.#streamsProducer;
    if (this.#producer !== producer) for (const each of this.#topics.values()) each.queues = [];
    this.#producer = producer;
    let known = this.#topics.get(topic);
    if (known === undefined) this.#topics.set(topic, (known = { queues: [], count: 0 }));
    return (known.queues[index] ??= producer.queueOf(topic, index));
  }

  metrics(threadId: string): Metric[] {
    return [...this.#topics].flatMap(([topic, { count }]) => {
      const tags = { "thread-id": threadId, "topic-name": topic };
      return metricsOf("stream-topic-metrics", tags, { "records-produced-total": count });
    });
  }

  // ------------------------------------------------------------ topics without metadata

  #awaitMetadata(first: OutgoingStreamRecord): void {
    const { topic } = first;
    // Count the lookup as in flight, so that a commit waits for it.
    if (!this.#streamsProducer.expect(1)) return;
    const waiting = [first];
    this.#awaitingMetadata.set(topic, waiting);
    this.#fetchPartitionCount(topic, 1, (count) => {
      this.#awaitingMetadata.delete(topic);
      if (count === undefined) {
        const failure = new ClientError("refused", "UNKNOWN_TOPIC_OR_PARTITION", topic);
        return this.#streamsProducer.settle(failure, 1);
      }
      for (const record of waiting) this.send(record);
      this.#streamsProducer.settle(undefined, 1);
    });
  }

  #fetchPartitionCount(
    topic: string,
    attempt: number,
    done: (count: number | undefined) => void,
  ): void {
    this.#cluster.refresh([topic], () => {
      const count = this.#cluster.topic(topic)?.partitions.size;
      const isOver = attempt >= ATTEMPTS_MAX || this.#cluster.isClosed;
      if (count !== undefined || isOver) return done(count);
      this.#cluster.backOff(attempt, () => this.#fetchPartitionCount(topic, attempt + 1, done));
    });
  }
}

/**
 * Dead letters of records that stopped the application. They're sent after all uncommitted work is
 * aborted, outside any transaction.
 */
export class FinalDeadLetters {
  readonly #cluster: Cluster;
  readonly #warn: (message: string) => void;
  readonly #letters: OutgoingStreamRecord[] = [];

  constructor(cluster: Cluster, warn: (message: string) => void) {
    this.#cluster = cluster;
    this.#warn = warn;
  }

  keep(letter: OutgoingStreamRecord): void {
    this.#letters.push(letter);
  }

  /** Calls `done` whether or not the writes succeed. */
  send(done: () => void): void {
    const letters = this.#letters.splice(0);
    let left = letters.length;
    if (left === 0) return done();
    const router = new RecordRouter(this.#cluster, new Producer(this.#cluster));
    for (const { topic, timestamp: timestampMs, key, value, headers } of letters) {
      router.send(topic, { key, value, headers, timestampMs }, (delivery) => {
        if (delivery.kind !== "ok") {
          this.#warn(`couldn't write a failed record to ${topic}: ${nameOf(delivery.code)}`);
        }
        left -= 1;
        if (left === 0) done();
      });
    }
  }
}
