// Fetched records of one partition that wait to be processed. The head is already deserialized,
// because its timestamp decides which of a task's queues goes next.

import type { RecordPlace, StreamRecord } from "../processor.ts";
import type { SourceNode } from "../topology/nodes.ts";
import type { SourceRecord } from "./environment.ts";

export type Head = { readonly record: StreamRecord; readonly source: SourceRecord };

export type QueueEvents = {
  /** Return to skip the record, or throw to stop processing. */
  failed(reason: unknown, place: RecordPlace, source: SourceRecord): void;
  dropped(reason: string, place: RecordPlace): void;
};

/** JavaScript callers may also return a Date, a fraction, or a numeric string. */
function wholeMilliseconds(time: number | Date | string): number {
  const ms = Math.floor(Number(time));
  if (typeof time === "number" || !Number.isNaN(ms)) return ms;
  throw new TypeError(`timestampOf must return milliseconds since 1970, not "${String(time)}"`);
}

export class RecordQueue {
  readonly topic: string;
  readonly partition: number;
  readonly node: SourceNode;
  readonly #events: QueueEvents;
  #waiting: readonly SourceRecord[] = [];
  #at = 0;
  readonly #later: (readonly SourceRecord[])[] = [];
  #size = 0;
  #head: Head | undefined;
  /** Highest timestamp of any record that has reached the head. */
  timeMs = -1;
  /** Highest timestamp of any record taken. */
  takenTimeMs = -1;
  /** Offset after the last record that was taken or skipped. */
  nextOffset: number | undefined;

  constructor(topic: string, partition: number, node: SourceNode, events: QueueEvents) {
    this.topic = topic;
    this.partition = partition;
    this.node = node;
    this.#events = events;
  }

  /** Includes the head. */
  get size(): number {
    return this.#size + (this.#head === undefined ? 0 : 1);
  }

  /** Restores the partition time after a restart. */
  resume(timeMs: number): void {
    this.timeMs = timeMs;
    this.takenTimeMs = timeMs;
  }

  add(records: readonly SourceRecord[]): void {
    if (records.length === 0) return;
    this.#size += records.length;
    this.#later.push(records);
  }

  get head(): Head | undefined {
    while (this.#head === undefined && this.#size > 0) this.#head = this.#decode(this.#next());
    return this.#head;
  }

  take(): Head | undefined {
    const { head } = this;
    this.#head = undefined;
    if (head === undefined) return undefined;
    this.nextOffset = head.source.offset + 1;
    this.takenTimeMs = Math.max(this.takenTimeMs, head.record.timestamp);
    return head;
  }

  /** Drops all queued records. */
  clear(): void {
    this.#later.length = 0;
    this.#waiting = [];
    this.#at = 0;
    this.#size = 0;
    this.#head = undefined;
  }

  #next(): SourceRecord {
    if (this.#at === this.#waiting.length) {
      this.#waiting = this.#later.shift()!;
      this.#at = 0;
    }
    this.#size -= 1;
    return this.#waiting[this.#at++]!;
  }

  #decode(source: SourceRecord): Head | undefined {
    const place = { topic: this.topic, partition: this.partition, offset: source.offset };
    const { node } = this;
    try {
      const key = source.key === null ? null : node.key.deserialize(source.key);
      const value = source.value === null ? null : node.value.deserialize(source.value);
      const { headers } = source;
      const record = { key, value, timestamp: source.timestamp, headers };
      const chosen = node.timestampOf?.({ ...record, ...place }, this.timeMs);
      const timestamp = wholeMilliseconds(chosen ?? source.timestamp);
      if (timestamp >= 0) {
        this.timeMs = Math.max(this.timeMs, timestamp);
        return {
          record: timestamp === source.timestamp ? record : { ...record, timestamp },
          source,
        };
      }
      this.#events.dropped("it has a negative timestamp", place);
    } catch (reason) {
      this.#events.failed(reason, place, source);
    }
    this.nextOffset = source.offset + 1;
    return undefined;
  }
}
