// Reads records, and writes what comes of them, exactly once each: the records that were written and how far the group has
// read are one transaction (consume-transform-produce, KIP-98 and KIP-447). Whatever fails on the way, the next
// attempt, here or at another member of the group, begins where the last commit has ended.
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

/** Called for one record after the other. What it does elsewhere may happen again when the transaction is repeated. */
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
   * Resolves when it has been closed. Rejects with what `process` throws, and when it is fenced: it has left the group then,
   * and nothing of the transaction counts.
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

  /** False: it was aborted, or may have been. */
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

  /** To where the group's last commit has ended, as far as the partitions are still ours. */
  private async goBack(records: readonly ConsumedRecord[], failures: number): Promise<void> {
    const firsts = new Map<string, TopicPartition & { readonly offset: number }>();
    for (const { topic, partition, offset } of records) {
      const key = keyOf({ topic, partition });
      if (!firsts.has(key)) firsts.set(key, { topic, partition, offset });
    }
    for (let attempt = failures; !this.isClosing; attempt++) {
      await new Promise<void>((resolve) => this.cluster.backOff(attempt, resolve));
      const held = this.consumer.assignment().filter((each) => firsts.has(keyOf(each)));
      // Those that are not will begin at what is committed, here or elsewhere.
      if (held.length === 0) return;
      try {
        // Ends what may still be open, so that nothing is undecided.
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

  /** After the transaction that is under way. */
  async close(): Promise<void> {
    this.isClosing = true;
    if (this.running === undefined) {
      await this.consumer.close();
      this.producer.close();
    }
    await this.running;
  }
}
