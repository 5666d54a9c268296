// The transactional producer with promises, for people, tests and tools.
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

/** What it takes part in counts when it commits: for readers of what is committed, and for groups. */
export class Transaction {
  private readonly cluster: Cluster;
  private readonly core: TransactionalProducer;

  constructor(cluster: Cluster, core: TransactionalProducer) {
    this.cluster = cluster;
    this.core = core;
  }

  /** Need not be waited for: the commit does, and fails when this has. */
  send(topic: string, input: RecordInput): Promise<Sent> {
    const record = recordOf(input, this.cluster.ports.clock);
    return deliveryOf(topic, (delivered) => {
      this.core.send(topic, input.partition, record, delivered);
    });
  }

  /**
   * How far a group has read. Without offsets: all that the consumer has handed out. It must not commit by itself, and
   * hands out what others have committed with `readCommitted` alone.
   */
  commitOffsets(
    consumer: PromisingGroupConsumer,
    offsets?: readonly OffsetToCommit[],
  ): Promise<void> {
    return this.commit(consumer.forTransaction(offsets));
  }

  /** For a group without members, such as one that a program keeps for itself. */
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

  /** A later producer of the same transactional id has taken its place, or a transaction took too long. */
  get isFenced(): boolean {
    return this.core.isFenced;
  }

  /**
   * Commits when `work` has returned, and aborts when it throws, which is thrown on. A `ClientError` of the kind `refused`
   * says that the transaction was aborted, one of the kind `unknown` that it may have been committed; with the code
   * PRODUCER_FENCED there will be no other. One transaction at a time.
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

  /** That it is fenced explains what else has failed. */
  private async abort(reason: unknown): Promise<void> {
    try {
      await promised((done) => this.core.end(false, done));
    } catch (fenced) {
      if (reason instanceof ClientError) throw fenced;
    }
  }

  /** Not within a transaction. */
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
