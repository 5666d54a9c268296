// Promise wrapper around the transactional producer, for tests and tools.
//
//   const producer = client.transactionalProducer({ transactionalId: "transfers" });
//   await producer.transaction((transaction) => {
//     transaction.send("accounts", { key: "ann", value: "-5" });
//     transaction.send("accounts", { key: "bob", value: "+5" });
//   });

import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { OffsetToCommit } from "../group/group-offsets.ts";
import type { OffsetsInTransaction } from "../group/offsets-in-transaction.ts";
import type { PromisingGroupConsumer } from "../group/promising-group-consumer.ts";
import type { RecordInput, Sent } from "../record-input.ts";
import { deliveryOf, recordOf } from "../record-input.ts";
import type { TransactionalOptions } from "./transactional-producer.ts";
import { TransactionalProducer } from "./transactional-producer.ts";

type Done = (failure: ClientError | undefined) => void;

/** An open transaction. Its records and offsets become visible when it commits. */
export class Transaction {
  private readonly cluster: Cluster;
  private readonly core: TransactionalProducer;

  constructor(cluster: Cluster, core: TransactionalProducer) {
    this.cluster = cluster;
    this.core = core;
  }

  /** Awaiting this is optional: the commit waits for all sends, and fails if one failed. */
  send(topic: string, input: RecordInput): Promise<Sent> {
    const record = recordOf(input, this.cluster.ports.clock);
    return deliveryOf(topic, (delivered) => {
      this.core.send(topic, input.partition, record, delivered);
    });
  }

  /**
   * Commits a consumer's offsets in this transaction. Default: its current positions. The consumer
   * must have auto-commit off, and needs `readCommitted` to skip aborted input.
   */
  commitOffsets(
    consumer: PromisingGroupConsumer,
    offsets?: readonly OffsetToCommit[],
  ): Promise<void> {
    return this.commit(consumer.forTransaction(offsets));
  }

  /**
   * Commits offsets for a group without members, which an application uses only to store its
   * position.
   */
  commitOffsetsOf(groupId: string, offsets: readonly OffsetToCommit[]): Promise<void> {
    const outsider = { memberId: "", generationId: -1, groupInstanceId: null };
    return this.commit({ groupId, offsets, identity: () => outsider, committed: () => {} });
  }

  private commit(read: OffsetsInTransaction): Promise<void> {
    const committed = promised((done) => this.core.commitOffsets(read, done));
    committed.catch(() => {});
    return committed;
  }
}

export class PromisingTransactionalProducer {
  private readonly cluster: Cluster;
  private readonly core: TransactionalProducer;

  constructor(cluster: Cluster, options: TransactionalOptions) {
    this.cluster = cluster;
    this.core = new TransactionalProducer(cluster, options);
  }

  /**
   * True once a newer producer with the same transactional id has taken over, or a transaction has
   * timed out.
   */
  get isFenced(): boolean {
    return this.core.isFenced;
  }

  /**
   * Commits if `work` succeeds; aborts and rethrows if it throws. A `ClientError` of kind `refused`
   * means the transaction was aborted, and `unknown` that it may have committed. After
   * PRODUCER_FENCED, no further transaction can start. Only one can be open at a time.
   */
  async transaction<T>(work: (transaction: Transaction) => Promise<T> | T): Promise<T> {
    await promised((done) => this.core.begin(done));
    let result: T;
    try {
      result = await work(new Transaction(this.cluster, this.core));
    } catch (reason) {
      await this.abort(reason);
      throw reason;
    }
    await promised((done) => this.core.end(true, done));
    return result;
  }

  /** Fencing replaces an earlier `ClientError`, because it's the root cause. */
  private async abort(reason: unknown): Promise<void> {
    try {
      await promised((done) => this.core.end(false, done));
    } catch (fenced) {
      if (reason instanceof ClientError) throw fenced;
    }
  }

  /** Must not be called during a transaction. */
  close(): void {
    this.core.close();
  }
}

function promised(run: (done: Done) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    run((failure) => {
      if (failure === undefined) resolve();
      else reject(failure);
    });
  });
}
