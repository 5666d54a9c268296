// An exactly-once consume-transform-produce loop (KIP-98, KIP-447). The output records and the
// group's offsets are committed in one transaction. After any failure, the next attempt starts from
// the last commit, whether on this member or another.
//
//   const processor = client.processor(
//     { groupId: "shouters", topics: ["words"], transactionalId: "shouter-1" },
//     (record, transaction) => {
//       transaction.send("shouts", { key: record.key, value: shout(record.value) });
//     },
//   );
//   await processor.run();

import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { ConsumedRecord } from "../consumer.ts";
import type { GroupConsumerOptions } from "../group/group-consumer-options.ts";
import type { PromisingGroupConsumer } from "../group/promising-group-consumer.ts";
import type { SubscriptionChoice } from "../group/subscription.ts";
import type { TopicPartition } from "../group/topic-partition.ts";
import { keyOf } from "../group/topic-partition.ts";
import type {
  PromisingTransactionalProducer,
  Transaction,
} from "./promising-transactional-producer.ts";
import type { TransactionalOptions } from "./transactional-producer.ts";

export type ProcessorOptions = TransactionalOptions &
  Omit<GroupConsumerOptions, "autoCommit" | "autoCommitIntervalMs" | "readCommitted"> & {
    readonly topics: SubscriptionChoice;
  };

/**
 * Called for each record in order. Side effects outside the transaction may repeat if it's retried.
 */
export type Process = (record: ConsumedRecord, transaction: Transaction) => Promise<void> | void;

const POLL_MS = 500;

export class Processor {
  private readonly cluster: Cluster;
  private readonly consumer: PromisingGroupConsumer;
  private readonly producer: PromisingTransactionalProducer;
  private readonly process: Process;
  private running: Promise<void> | undefined;
  private isClosing = false;

  constructor(
    cluster: Cluster,
    consumer: PromisingGroupConsumer,
    producer: PromisingTransactionalProducer,
    process: Process,
  ) {
    this.cluster = cluster;
    this.consumer = consumer;
    this.producer = producer;
    this.process = process;
  }

  /**
   * Resolves once the processor is closed. Rejects if `process` throws or the producer is fenced.
   * By then it has left the group, and the open transaction isn't committed.
   */
  run(): Promise<void> {
    this.running ??= this.loop();
    return this.running;
  }

  private async loop(): Promise<void> {
    let failures = 0;
    try {
      while (!this.isClosing) {
        const records = await this.consumer.poll(POLL_MS);
        if (records.length === 0) continue;
        if (await this.commit(records)) failures = 0;
        else await this.goBack(records, (failures += 1));
      }
    } finally {
      await this.consumer.close();
      this.producer.close();
    }
  }

  /** Returns false if the transaction was aborted or its outcome is unknown. */
  private async commit(records: readonly ConsumedRecord[]): Promise<boolean> {
    try {
      await this.producer.transaction(async (transaction) => {
        for (const record of records) await this.process(record, transaction);
        await transaction.commitOffsets(this.consumer);
      });
      return true;
    } catch (reason) {
      if (!(reason instanceof ClientError) || this.producer.isFenced) throw reason;
      return false;
    }
  }

  /** Rewinds the partitions that we still own to their committed offsets. */
  private async goBack(records: readonly ConsumedRecord[], failures: number): Promise<void> {
    const firsts = new Map<string, TopicPartition & { readonly offset: number }>();
    for (const { topic, partition, offset } of records) {
      const key = keyOf({ topic, partition });
      if (!firsts.has(key)) firsts.set(key, { topic, partition, offset });
    }
    for (let attempt = failures; !this.isClosing; attempt++) {
      await new Promise<void>((resolve) => this.cluster.backOff(attempt, resolve));
      const held = this.consumer.assignment().filter((each) => firsts.has(keyOf(each)));
      // Revoked partitions restart from their committed offsets anyway.
      if (held.length === 0) return;
      try {
        // An empty transaction forces the previous one to complete or abort.
        await this.producer.transaction(() => {});
        const committed = await this.consumer.committed(held);
        for (const each of held) {
          const { offset } = committed.get(keyOf(each)) ?? firsts.get(keyOf(each))!;
          this.consumer.seekIfAssigned(each, offset);
        }
        return;
      } catch (reason) {
        if (!(reason instanceof ClientError) || this.producer.isFenced) throw reason;
      }
    }
  }

  /** Waits for the current transaction, then closes. */
  async close(): Promise<void> {
    this.isClosing = true;
    if (this.running === undefined) {
      await this.consumer.close();
      this.producer.close();
    }
    await this.running;
  }
}
