// Generates the records that clients send in a single-node world. For the checkers, it tracks each
// record's outcome and the record seen at each offset.

import type { DeliveryReport, OutgoingRecord } from "../../../clients/node/src/producer-batch.ts";
import type { RecordView } from "../../../protocol/src/kafka/record-batch.ts";
import { Prng } from "../../../src/base/prng.ts";

/** A record that a producer has sent. */
export type Send = {
  readonly id: number;
  readonly topic: string;
  readonly index: number;
  readonly producer: string;
  /** Position among this producer's records for this partition. */
  readonly number: number;
  readonly idempotent: boolean;
  readonly acks: number;
  readonly record: OutgoingRecord;
  outcome: "pending" | DeliveryReport["kind"];
  /** Error code, if the record wasn't acknowledged. */
  code: string;
  offset: number;
  settledAtMs: number;
};

export type TopicPromise = {
  /** Acknowledged records survive a power cut. */
  readonly survivesPowerCut: boolean;
  /**
   * Age after which an acknowledged record survives a power cut. Infinity if there's no such
   * guarantee.
   */
  readonly survivesAfterMs: number;
  /** Records carry the log append time instead of the producer's timestamp. */
  readonly appendTime: boolean;
  /** Retention may delete old records. */
  readonly mayExpire: boolean;
  /** Minimum lifetime of tombstones. Undefined if the topic isn't compacted. */
  readonly tombstonesStayMs?: number | undefined;
};

export class PartitionHistory {
  readonly topic: string;
  readonly index: number;
  readonly promise: TopicPromise;
  readonly sends: Send[] = [];
  /** Id of the record seen or acknowledged at each offset, and the reverse mapping. */
  readonly idAt = new Map<number, number>();
  readonly offsetOf = new Map<number, number>();
  /**
   * Increases whenever an unsynced suffix may have been lost, which invalidates earlier
   * observations.
   */
  lossGeneration = 0;
  readonly lossesAtMs: number[] = [];
  /** Highest offset in any DeleteRecords request. */
  deletableUpTo = 0;
  /** Highest low watermark in any DeleteRecords response. */
  deletedUpTo = 0;
  /** True if a fault has moved the wall clock, which tombstone expiry depends on. */
  clockMoved = false;
  private readonly numbers = new Map<string, number>();

  constructor(topic: string, index: number, promise: TopicPromise) {
    this.topic = topic;
    this.index = index;
    this.promise = promise;
  }

  get isCompacted(): boolean {
    return this.promise.tombstonesStayMs !== undefined;
  }

  get name(): string {
    return `${this.topic}-${this.index}`;
  }

  nextNumber(producer: string): number {
    const number = this.numbers.get(producer) ?? 0;
    this.numbers.set(producer, number + 1);
    return number;
  }

  deletionRequested(offset: number): void {
    this.deletableUpTo = Math.max(this.deletableUpTo, offset);
  }

  deletionAcknowledged(offset: number): void {
    this.deletedUpTo = Math.max(this.deletedUpTo, offset);
  }

  wallClockMoved(): void {
    this.clockMoved = true;
  }

  /** Records that a read or an acknowledgement placed this record at this offset. */
  observe(id: number, offset: number): void {
    this.idAt.set(offset, id);
    if (!this.offsetOf.has(id)) this.offsetOf.set(id, offset);
  }

  /** Called after a power cut or a failed sync. */
  maybeLost(atMs: number): void {
    if (this.promise.survivesPowerCut) return;
    this.lossGeneration += 1;
    this.lossesAtMs.push(atMs);
    this.idAt.clear();
    this.offsetOf.clear();
  }
}

export class History {
  readonly sends: Send[] = [];
  private readonly partitions = new Map<string, PartitionHistory>();
  private readonly promises = new Map<string, TopicPromise>();
  private readonly material: RecordGenerator;

  constructor(seed: number) {
    this.material = new RecordGenerator(new Prng(seed, "material"));
  }

  promiseTopic(topic: string, promise: TopicPromise): void {
    this.promises.set(topic, promise);
  }

  promiseOf(topic: string): TopicPromise | undefined {
    return this.promises.get(topic);
  }

  partition(topic: string, index: number): PartitionHistory {
    const key = `${topic}-${index}`;
    let partition = this.partitions.get(key);
    if (partition === undefined) {
      const promise = this.promises.get(topic);
      if (promise === undefined) throw new Error(`this world has no topic ${topic}`);
      partition = new PartitionHistory(topic, index, promise);
      this.partitions.set(key, partition);
    }
    return partition;
  }

  all(): PartitionHistory[] {
    return [...this.partitions.values()];
  }

  /** Creates and tracks a new, unique record. */
  newSend(
    to: { topic: string; index: number },
    producer: { name: string; idempotent: boolean; acks: number },
    timestampMs: number,
    size: "any" | "small" = "any",
  ): Send {
    const id = this.sends.length;
    const partition = this.partition(to.topic, to.index);
    const number = partition.nextNumber(producer.name);
    const send: Send = {
      id,
      topic: to.topic,
      index: to.index,
      producer: producer.name,
      number,
      idempotent: producer.idempotent,
      acks: producer.acks,
      record: this.material.record(id, timestampMs, size, partition.isCompacted),
      outcome: "pending",
      code: "",
      offset: -1,
      settledAtMs: -1,
    };
    this.sends.push(send);
    partition.sends.push(send);
    return send;
  }

  settle(send: Send, delivery: DeliveryReport, atMs: number): void {
    send.outcome = delivery.kind;
    send.settledAtMs = atMs;
    if (delivery.kind === "ok") send.offset = delivery.offset;
    else send.code = delivery.code;
  }
}

// Each generated value starts with the record's id, and its other bytes are derived from that id.

const ID_BYTES = 4;
const MAGIC = 0x60fa;
/** A tombstone has no value, so it carries its id in this header. */
const ID_HEADER = "id";

class RecordGenerator {
  private readonly prng: Prng;

  constructor(prng: Prng) {
    this.prng = prng;
  }

  /**
   * `keyed` is for compacted topics: most records use one of a few keys, and some are tombstones.
   */
  record(id: number, timestampMs: number, size: "any" | "small", keyed: boolean): OutgoingRecord {
    const { prng } = this;
    if (keyed && prng.below(4) === 0) return this.tombstone(id, timestampMs);
    const padding = size === "small" ? 10 : this.padding();
    const value = new Uint8Array(ID_BYTES + 2 + padding);
    const view = new DataView(value.buffer);
    view.setUint32(0, id);
    view.setUint16(ID_BYTES, MAGIC);
    for (let at = ID_BYTES + 2; at < value.length; at++) value[at] = (id * 7 + at * 13) & 0xff;
    const key = keyed ? this.key() : prng.below(3) === 0 ? null : prng.bytes(prng.below(12));
    const headers =
      prng.below(5) === 0
        ? [{ key: `h${id % 7}`, value: prng.chance(0.5) ? null : prng.bytes(3) }]
        : [];
    return { key, value, headers, timestampMs };
  }

  private tombstone(id: number, timestampMs: number): OutgoingRecord {
    const value = new Uint8Array(ID_BYTES + 2);
    const view = new DataView(value.buffer);
    view.setUint32(0, id);
    view.setUint16(ID_BYTES, MAGIC);
    return { key: this.key(), value: null, headers: [{ key: ID_HEADER, value }], timestampMs };
  }

  private key(): Uint8Array {
    const { prng } = this;
    return prng.below(8) === 0 ? prng.bytes(8) : Uint8Array.of(prng.below(6));
  }

  /**
   * Usually small, but sometimes larger than a small segment, an index interval or a socket's
   * window.
   */
  private padding(): number {
    const kind = this.prng.below(100);
    if (kind < 80) return this.prng.below(60);
    if (kind < 98) return this.prng.below(1_000);
    return this.prng.below(20_000);
  }
}

/** Returns the record's id, or undefined if this world didn't generate it. */
export function idOf(record: Pick<RecordView, "value" | "headers">): number | undefined {
  const header = record.headers.find(({ key }) => key === ID_HEADER);
  const value = record.value ?? header?.value ?? null;
  if (value === null || value.byteLength < ID_BYTES + 2) return undefined;
  const view = new DataView(value.buffer, value.byteOffset);
  return view.getUint16(ID_BYTES) === MAGIC ? view.getUint32(0) : undefined;
}
