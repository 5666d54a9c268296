// The chosen partitions of one topic, as one request sees them: looks up offsets, fetches records,
// and collects notices about what couldn't be read.

import type {
  DescribedPartition,
  KafkaAdmin,
  KafkaReader,
  OffsetAt,
  ReadBatch,
  ReadRange,
} from "../../../clients/node/src/index.ts";
import { RecordsError } from "../records-error.ts";
import type { Positions } from "./cursor.ts";
import { replaced } from "./cursor.ts";

export type LogOptions = {
  readonly admin: KafkaAdmin;
  readonly reader: KafkaReader;
  readonly topic: string;
  /** Default: all. */
  readonly partitions?: readonly number[] | undefined;
  readonly readCommitted: boolean;
  readonly signal: AbortSignal;
};

/** Offsets from `low` up to, but not including, `high`. */
export type Span = { readonly partition: number; readonly low: number; readonly high: number };

const NOTICES_MAX = 10;

export class TopicLog {
  readonly topic: string;
  readonly signal: AbortSignal;
  /** Undefined until `describe` returns. Null if the cluster has no topic ids. */
  #topicId: string | null | undefined;
  #gap: string | undefined;
  #mayRead = false;
  #available: readonly number[] = [];
  readonly #options: LogOptions;
  readonly #notices = new Set<string>();

  static async open(options: LogOptions): Promise<TopicLog> {
    const log = new TopicLog(options);
    await log.describe();
    return log;
  }

  private constructor(options: LogOptions) {
    this.topic = options.topic;
    this.signal = options.signal;
    this.#options = options;
  }

  get topicId(): string | null {
    return this.#topicId ?? null;
  }

  get notices(): readonly string[] {
    return [...this.#notices];
  }

  /** The first notice about records that exist but were left out. */
  get gap(): string | undefined {
    return this.#gap;
  }

  noticeGap(sentence: string): void {
    this.#gap ??= sentence;
    this.#notice(sentence);
  }

  noticeDeleted(partition: number, start: number): void {
    this.#notice(`Partition ${partition} starts at offset ${start}; earlier records were deleted.`);
  }

  #notice(sentence: string): void {
    if (this.#notices.size < NOTICES_MAX) this.#notices.add(sentence);
  }

  /** Returns the topic's partitions. Rejects if it's no longer the topic that was opened. */
  async checkTopic(): Promise<readonly DescribedPartition[]> {
    const { admin, topic } = this.#options;
    const [described] = await admin.describeTopics([topic]);
    if (described === undefined) throw new RecordsError("missing", `there's no topic "${topic}"`);
    const { topicId, partitions, error } = described;
    if (error !== null) throw error;
    if (this.#topicId !== undefined && this.#topicId !== topicId) throw replaced(topic);
    this.#topicId = topicId;
    return partitions;
  }

  /** Finds the partitions that have a leader now, and forgets earlier notices. */
  async describe(): Promise<void> {
    const { topic, partitions: chosen } = this.#options;
    const partitions = await this.checkTopic();
    const missing = chosen?.find((partition) => partition >= partitions.length);
    if (missing !== undefined) {
      const valid = `its partitions are 0 to ${partitions.length - 1}`;
      throw new RecordsError("missing", `topic "${topic}" has no partition ${missing}; ${valid}`);
    }
    const wanted = partitions.filter(({ partition }) => chosen?.includes(partition) ?? true);
    this.#available = wanted.filter(({ leader }) => leader >= 0).map((each) => each.partition);
    if (this.#available.length === 0) {
      throw new RecordsError("unavailable", `no chosen partition of "${topic}" has a leader`);
    }
    this.#notices.clear();
    for (const { partition, leader } of wanted) {
      if (leader < 0) this.noticeGap(`Partition ${partition} has no leader, so it's left out.`);
    }
  }

  /** Omits partitions that fail, unless all do. A time after the last record gives Infinity. */
  async offsets(at: OffsetAt, partitions = this.#available): Promise<Positions> {
    // The client may be closed by now, and a request would make it connect again.
    this.signal.throwIfAborted();
    const { admin, topic, readCommitted } = this.#options;
    const wanted = partitions.map((partition) => ({ topic, partition, at }));
    const offsets = new Map<number, number>();
    const found = await admin.listOffsets(wanted, { readCommitted });
    for (const { partition, offset, error } of found) {
      if (error === null) offsets.set(partition, offset < 0 ? Infinity : offset);
      else this.noticeGap(`Partition ${partition} is left out (${error.code}).`);
    }
    const error = found[0]?.error;
    if (offsets.size === 0 && error) throw error;
    return offsets;
  }

  /** Returns the end offsets. Rejects without the permission to read, even if there's no record. */
  async ends(): Promise<Positions> {
    const ends = await this.offsets("latest");
    if (this.#mayRead) return ends;
    const [partition, offset] = ends.entries().next().value!;
    const error = (await this.read([{ partition, offset }], 1))[0]?.error;
    if (error?.code === "TOPIC_AUTHORIZATION_FAILED") throw error;
    this.#mayRead = true;
    return ends;
  }

  async read(ranges: readonly ReadRange[], maxBytes: number): Promise<readonly ReadBatch[]> {
    const { reader, topic, readCommitted, signal } = this.#options;
    return await reader.read({ topic, ranges, readCommitted, maxBytes, signal });
  }
}
