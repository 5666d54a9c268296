// A transaction commits its messages and consumer offsets atomically.

import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { OffsetsInTransaction } from "../group/offsets-in-transaction.ts";
import type { TopicPartition } from "../group/topic-partition.ts";
import type { TransactionalProducer } from "../transactions/transactional-producer.ts";
import {
  anArray,
  anObject,
  anOffset,
  aPartition,
  aText,
  checkEntries,
  checkEntry,
  entriesOf,
  needed,
} from "./given-options.ts";
import type { MessageSender } from "./message-sender.ts";
import type { RecordMetadata, TopicMessages } from "./messages-to-send.ts";
import { topicsOf } from "./messages-to-send.ts";
import type { ProducerOptions } from "./producer-options.ts";

/** An offset as a number, a string or a bigint. */
export type OffsetInput = number | string | bigint;

/** Offsets to commit for a topic. Each is the offset of the next message to read. */
export type TopicOffsets = {
  /** Topic name. */
  readonly topic: string;
  /** Offset for each partition. */
  readonly partitions: readonly { readonly partition: number; readonly offset: OffsetInput }[];
};

/** A consumer whose offsets a transaction can commit. Pass the result of `kafka.consumer()`. */
export type GroupMember = {
  /** @internal */
  offsetsForTransaction(topics: readonly TopicOffsets[] | undefined): OffsetsInTransaction;
  /**
   * @internal Rewinds to the group's committed offsets after a transaction with an unknown outcome.
   */
  returnToCommitted(partitions: readonly TopicPartition[]): Promise<void>;
};

const sendOffsetsRules = { consumer: anObject, consumerGroupId: aText, topics: anArray };
const placeRules = { partition: needed(aPartition), offset: needed(anOffset) };
const topicRules = { topic: needed(aText), partitions: needed(entriesOf(placeRules)) };

/**
 * An open transaction. Its messages and offsets are committed atomically. Create one with
 * `producer.transaction()`.
 */
export class KafkaTransaction {
  readonly #cluster: Cluster;
  readonly #core: TransactionalProducer;
  readonly #sender: MessageSender;
  readonly #options: ProducerOptions;
  /** Consumers whose offsets are part of this transaction. */
  readonly #members = new Map<GroupMember, TopicPartition[]>();
  #isActive = true;

  /** @internal */
  constructor(
    cluster: Cluster,
    core: TransactionalProducer,
    sender: MessageSender,
    options: ProducerOptions,
  ) {
    this.#cluster = cluster;
    this.#core = core;
    this.#sender = sender;
    this.#options = options;
  }

  /** False once `commit` or `abort` has been called. */
  isActive(): boolean {
    return this.#isActive;
  }

  /**
   * Sends messages in this transaction. You don't have to await it: `commit` waits for all sends,
   * and fails if one failed.
   */
  send(record: TopicMessages): Promise<RecordMetadata[]> {
    return this.#send("send", record);
  }

  /** Like `send`, for several topics. */
  sendBatch(batch: {
    readonly topicMessages: readonly TopicMessages[];
  }): Promise<RecordMetadata[]> {
    return this.#send("sendBatch", batch);
  }

  /**
   * Commits a group's offsets as part of this transaction. With `consumer`, the commit succeeds
   * only while the consumer is a group member, and `topics` defaults to its resolved but
   * uncommitted offsets. Run that consumer with `autoCommit: false`.
   */
  async sendOffsets(
    offsets:
      | { readonly consumer: GroupMember; readonly topics?: readonly TopicOffsets[] }
      | { readonly consumerGroupId: string; readonly topics: readonly TopicOffsets[] },
  ): Promise<void> {
    this.#mustBeActive();
    checkEntry("sendOffsets", offsets, sendOffsetsRules);
    const isNamed = "consumer" in offsets || "consumerGroupId" in offsets;
    if (!isNamed) throw new TypeError("sendOffsets needs a consumer or a consumerGroupId");
    const read =
      "consumer" in offsets
        ? offsets.consumer.offsetsForTransaction(offsets.topics)
        : ofGroup(offsets.consumerGroupId, offsets.topics);
    if ("consumer" in offsets) {
      const { consumer } = offsets;
      this.#members.set(consumer, [...(this.#members.get(consumer) ?? []), ...read.offsets]);
    }
    await promised((done) => this.#core.commitOffsets(read, done));
  }

  /**
   * Commits the transaction. Rejects with a `ClientError` of kind `refused` if it was aborted
   * instead, or `unknown` if the outcome isn't known.
   */
  async commit(): Promise<void> {
    await this.#end(true);
  }

  /** Aborts the transaction. `read_committed` consumers never see its messages. */
  async abort(): Promise<void> {
    await this.#end(false);
  }

  /**
   * @internal Aborts after an error. Fencing replaces an earlier `ClientError`, because it's the
   * root cause.
   */
  async abortAfter(reason: unknown): Promise<void> {
    if (!this.#isActive) return;
    try {
      await this.abort();
    } catch (fenced) {
      if (reason instanceof ClientError) throw fenced;
    }
  }

  async #end(isCommit: boolean): Promise<void> {
    this.#mustBeActive();
    this.#isActive = false;
    try {
      await promised((done) => this.#core.end(isCommit, done));
    } catch (reason) {
      const isUnknown = reason instanceof ClientError && reason.kind === "unknown";
      if (isUnknown && this.#members.size > 0) await this.#decide();
      throw reason;
    }
  }

  /**
   * Settles an unknown outcome: starting another transaction forces this one to complete or abort.
   * The consumers then rewind to their committed offsets.
   */
  async #decide(): Promise<void> {
    for (let attempt = 1; !this.#core.isFenced && !this.#cluster.isClosed; attempt++) {
      try {
        await promised((done) => this.#core.begin(done));
        await promised((done) => this.#core.end(false, done));
        break;
      } catch {
        await new Promise<void>((resolve) => this.#cluster.backOff(attempt, resolve));
      }
    }
    for (const [member, partitions] of this.#members) await member.returnToCommitted(partitions);
  }

  #send(method: "send" | "sendBatch", given: object): Promise<RecordMetadata[]> {
    try {
      this.#mustBeActive();
      const topics = topicsOf(method, given, this.#options);
      const sent = this.#sender.sendExpected(topics, (count) => this.#core.expect(count));
      // Avoid an unhandled rejection. `commit` reports the failure if the caller doesn't await
      // this.
      sent.catch(() => {});
      return sent;
    } catch (reason) {
      return Promise.reject(reason as Error);
    }
  }

  #mustBeActive(): void {
    if (this.#isActive && !this.#cluster.isClosed) return;
    throw new ClientError(
      "refused",
      "INVALID_TXN_STATE",
      "the transaction has ended: start a new one",
    );
  }
}

/** Offsets for a group without members, which an application uses only to store its position. */
function ofGroup(groupId: string, topics: readonly TopicOffsets[]): OffsetsInTransaction {
  const outsider = { memberId: "", generationId: -1, groupInstanceId: null };
  const offsets = offsetsOf(topics);
  return { groupId, offsets, identity: () => outsider, committed: () => {} };
}

export function offsetsOf(topics: readonly TopicOffsets[]) {
  checkEntries("topics", topics, topicRules);
  return topics.flatMap(({ topic, partitions }) => {
    return partitions.map(({ partition, offset }) => {
      return { topic, partition: Number(partition), offset: offsetOf(offset) };
    });
  });
}

/** Throws a `TypeError` for an invalid offset. */
export function offsetOf(given: OffsetInput): number {
  if (anOffset.fits(given) && Number(given) >= 0) return Number(given);
  throw new TypeError(`an offset has to be a non-negative integer, not ${String(given)}`);
}

export function promised(
  run: (done: (failure: ClientError | undefined) => void) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    run((failure) => {
      if (failure === undefined) resolve();
      else reject(failure);
    });
  });
}
