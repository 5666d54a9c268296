// Routes records to partitions: by key, or by sticky partitioning if there's no key. Fetches the
// topic's metadata first if necessary.

import { fnv1a32 } from "../../../protocol/src/base/hash.ts";
import type { Cluster } from "./cluster.ts";
import { partitionOfKey, StickyPartitions } from "./partitioner.ts";
import type { DeliveryReport, OutgoingRecord } from "./producer-batch.ts";
import type { Producer } from "./producer.ts";

type Routed = {
  readonly record: OutgoingRecord;
  /** Undefined lets the router choose. */
  readonly partition: number | undefined;
  /** `index` is the partition, or -1 if none was chosen. */
  readonly delivered: (delivery: DeliveryReport, index: number) => void;
};

export class RecordRouter {
  private readonly cluster: Cluster;
  private readonly producer: Producer;
  private readonly attemptsMax: number;
  private readonly sticky: StickyPartitions;
  /** Records waiting for metadata, by topic. */
  private readonly waiting = new Map<string, Routed[]>();

  constructor(cluster: Cluster, producer: Producer, attemptsMax = 10) {
    this.cluster = cluster;
    this.producer = producer;
    this.attemptsMax = attemptsMax;
    this.sticky = new StickyPartitions(fnv1a32(cluster.options.clientId));
  }

  /**
   * A record with an explicit `partition` also waits behind earlier ones, or it would overtake
   * them.
   */
  send(
    topic: string,
    record: OutgoingRecord,
    delivered: Routed["delivered"],
    partition?: number,
  ): void {
    const routed = { record, partition, delivered };
    const waiting = this.waiting.get(topic);
    if (waiting !== undefined) waiting.push(routed);
    else if (partition === undefined && this.cluster.topic(topic) === undefined)
      this.ask(topic, [routed]);
    else this.route(topic, routed);
  }

  private route(topic: string, { record, partition, delivered }: Routed): void {
    const index = partition ?? this.choose(topic, record);
    this.producer.send(topic, index, record, (delivery) => delivered(delivery, index));
  }

  private choose(topic: string, { key }: OutgoingRecord): number {
    const partitionCount = this.cluster.topic(topic)!.partitions.size;
    if (key !== undefined && key !== null) return partitionOfKey(key, partitionCount);
    return this.sticky.pick(
      topic,
      partitionCount,
      (at) => this.producer.hasOpenBatch(topic, at),
      (at) => this.cluster.hasLeader(topic, at),
    );
  }

  private ask(topic: string, waiting: Routed[], attempt = 1): void {
    this.waiting.set(topic, waiting);
    this.cluster.refresh([topic], () => {
      const isKnown = this.cluster.topic(topic) !== undefined;
      if (!isKnown && attempt < this.attemptsMax && !this.cluster.isClosed) {
        return this.cluster.backOff(attempt, () => this.ask(topic, waiting, attempt + 1));
      }
      this.waiting.delete(topic);
      const code = String(this.cluster.refusalOf(topic) ?? "no leader");
      for (const routed of waiting) {
        if (isKnown) this.route(topic, routed);
        else routed.delivered({ kind: "refused", code }, routed.partition ?? -1);
      }
    });
  }
}
