// One transaction: its messages, and offsets of consumer groups, count together or not at all.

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

/** Offsets come as numbers, texts or bigints; each is that of the next message to be read. */
export type OffsetInput = number | string | bigint;

export type TopicOffsets = {
  readonly topic: string;
  readonly partitions: readonly { readonly partition: number; readonly offset: OffsetInput }[];
};

/** A consumer that shares its name in the group with the transaction. */
export type GroupMember = {
  /** @internal */
  offsetsForTransaction(topics: readonly TopicOffsets[] | undefined): OffsetsInTransaction;
  /** @internal Nobody knows whether they count: the member goes on where its group has committed. */
  returnToCommitted(partitions: readonly TopicPartition[]): Promise<void>;
};

const sendOffsetsRules = { consumer: anObject, consumerGroupId: aText, topics: anArray };
const placeRules = { partition: needed(aPartition), offset: needed(anOffset) };
const topicRules = { topic: needed(aText), partitions: needed(entriesOf(placeRules)) };

export class KafkaTransaction {
  readonly #cluster: Cluster;
  readonly #core: TransactionalProducer;
  readonly #sender: MessageSender;
  readonly #options: ProducerOptions;
  /** Whose offsets are part of it. */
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

  /** False once it is being ended. */
  isActive(): boolean {
    return this.#isActive;
  }

  /** Need not be waited for: `commit` does, and fails when this has. */
  send(record: TopicMessages): Promise<RecordMetadata[]> {
    return this.#send("send", record);
  }

  sendBatch(batch: {
    readonly topicMessages: readonly TopicMessages[];
  }): Promise<RecordMetadata[]> {
    return this.#send("sendBatch", batch);
  }

  /**
   * How far a group has read, as part of the transaction. With `consumer`, which must not commit by itself
   * (`run({ autoCommit: false })`), only while it is a member; `topics` left out: all that it has been given.
   */
  async sendOffsets(
    offsets:
      | { readonly consumer: GroupMember; readonly topics?: readonly TopicOffsets[] }
      | { readonly consumerGroupId: string; readonly topics: readonly TopicOffsets[] },
  ): Promise<void> {
    this.#mustBeActive();
    checkEntry("sendOffsets", offsets, sendOffsetsRules);
    const isNamed = "consumer" in offsets || "consumerGroupId" in offsets;
    if (!isNamed) throw new TypeError("sendOffsets needs a consumer, or a consumerGroupId");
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
   * Rejects with a `ClientError` of the kind `refused` when the transaction was aborted instead, and of the kind
   * `unknown` when nobody can tell.
   */
  async commit(): Promise<void> {
    await this.#end(true);
  }

  async abort(): Promise<void> {
    await this.#end(false);
  }

  /** @internal That the producer is fenced explains what else has failed. */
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

  /** The next transaction ends this one, one way or the other; then the groups know how far they are. */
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
      // Whoever does not wait for it hears of its failure from the commit.
      sent.catch(() => {});
      return sent;
    } catch (reason) {
      return Promise.reject(reason as Error);
    }
  }

  #mustBeActive(): void {
    if (this.#isActive && !this.#cluster.isClosed) return;
    throw new ClientError("refused", "INVALID_TXN_STATE", "the transaction is over: begin another");
  }
}

/** For a group without members, such as one that a program keeps for itself. */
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

/** Throws a `TypeError` for what is none. */
export function offsetOf(given: OffsetInput): number {
  if (anOffset.fits(given) && Number(given) >= 0) return Number(given);
  throw new TypeError(`an offset has to be a whole number from 0 on, not ${String(given)}`);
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
