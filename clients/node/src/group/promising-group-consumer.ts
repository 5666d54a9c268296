// Promise wrapper around the group consumer, for tests and tools.
//
//   const consumer = client.groupConsumer({ groupId: "readers", offsetReset: "earliest" });
//   consumer.subscribe(["words"]);
//   for await (const record of consumer) console.log(record.value);

import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { ConsumedRecord } from "../consumer.ts";
import type { GroupConsumerOptions } from "./group-consumer-options.ts";
import { GroupConsumer } from "./group-consumer.ts";
import type { RebalanceListener } from "./group-consumer.ts";
import type { OffsetToCommit } from "./group-offsets.ts";
import type { OffsetsInTransaction } from "./offsets-in-transaction.ts";
import type { Identity } from "./membership.ts";
import type { SubscriptionChoice } from "./subscription.ts";
import type { TopicPartition } from "./topic-partition.ts";

type RebalanceCallback = (partitions: readonly TopicPartition[]) => Promise<void> | void;

/** Each callback runs during a poll, which awaits it. If a callback throws, the poll rejects. */
export type PromisingListener = {
  readonly assigned?: RebalanceCallback;
  readonly revoked?: RebalanceCallback;
  readonly lost?: RebalanceCallback;
};

const ITERATOR_POLL_MS = 1_000;

export class PromisingGroupConsumer implements AsyncIterable<ConsumedRecord> {
  private readonly core: GroupConsumer;
  private readonly closed: () => void;
  private broken: { readonly reason: unknown } | undefined;
  private isClosed = false;

  /** Calls `closed` when the consumer has closed. */
  constructor(
    cluster: Cluster,
    options: GroupConsumerOptions,
    listener: PromisingListener,
    closed: () => void,
  ) {
    this.closed = closed;
    const core: RebalanceListener = {
      assigned: (partitions, done) => this.notify(listener.assigned, partitions, done),
      revoked: (partitions, done) => this.notify(listener.revoked, partitions, done),
      lost: (partitions, done) => this.notify(listener.lost, partitions, done),
    };
    this.core = new GroupConsumer(cluster, options, core);
  }

  /** Subscribes by name or pattern. The consumer joins the group on the next poll. */
  subscribe(choice: SubscriptionChoice): void {
    this.core.subscribe(choice);
  }

  /** Returns records as soon as any are available, or none on timeout. */
  async poll(maxWaitMs: number): Promise<readonly ConsumedRecord[]> {
    const records = await new Promise<readonly ConsumedRecord[]>((resolve, reject) => {
      this.core.poll(maxWaitMs, (polled, failure) => {
        if (failure === undefined) resolve(polled);
        else reject(failure);
      });
    });
    const { broken } = this;
    this.broken = undefined;
    if (broken !== undefined) throw broken.reason;
    return records;
  }

  /** Polls again only after the previous records are consumed. Ends when the consumer is closed. */
  async *[Symbol.asyncIterator](): AsyncGenerator<ConsumedRecord> {
    while (!this.isClosed) yield* await this.poll(ITERATOR_POLL_MS);
  }

  /** The member's identity, for committing through another client. */
  get identity(): Identity {
    return this.core.identity;
  }

  assignment(): TopicPartition[] {
    return this.core.assignment();
  }

  pause(partitions: readonly TopicPartition[]): void {
    this.core.pause(partitions);
  }

  resume(partitions: readonly TopicPartition[]): void {
    this.core.resume(partitions);
  }

  paused(): TopicPartition[] {
    return this.core.paused();
  }

  /** Returns false if the partition isn't assigned. */
  seekIfAssigned(partition: TopicPartition, offset: number): boolean {
    return this.core.seek(partition, offset);
  }

  seek(partition: TopicPartition, offset: number): void {
    if (this.seekIfAssigned(partition, offset)) return;
    const { topic, partition: index } = partition;
    throw new ClientError(
      "refused",
      "NOT_ASSIGNED",
      `${topic}-${index} is not assigned to this consumer`,
    );
  }

  position(partition: TopicPartition): number | undefined {
    return this.core.position(partition);
  }

  /** Resolves once the offsets are stored. Retries retriable errors. */
  commit(offsets?: readonly OffsetToCommit[]): Promise<void> {
    return new Promise((resolve, reject) => {
      this.core.commit(offsets, { persistent: true }, (failure) => {
        if (failure === undefined) resolve();
        else reject(failure);
      });
    });
  }

  /** Commits in the background, without retries. */
  commitSoon(
    offsets?: readonly OffsetToCommit[],
    done: (failure: ClientError | undefined) => void = () => {},
  ): void {
    this.core.commit(offsets, { persistent: false }, done);
  }

  /** For `Transaction.commitOffsets`. */
  forTransaction(offsets?: readonly OffsetToCommit[]): OffsetsInTransaction {
    return this.core.forTransaction(offsets);
  }

  /** Fetches the group's committed offsets, keyed by `topic-partition`. */
  committed(partitions: readonly TopicPartition[]): Promise<ReadonlyMap<string, OffsetToCommit>> {
    return new Promise((resolve, reject) => {
      this.core.committed(partitions, (outcome) => {
        if (outcome.ok) resolve(outcome.value);
        else reject(ClientError.ofFault(outcome));
      });
    });
  }

  /** Commits if auto-commit is on, revokes all partitions and leaves the group. */
  async close(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    await new Promise<void>((resolve) => this.core.close(resolve));
    this.closed();
  }

  private notify(
    callback: RebalanceCallback | undefined,
    partitions: readonly TopicPartition[],
    done: () => void,
  ) {
    const calling = async (): Promise<void> => {
      try {
        await callback?.(partitions);
      } catch (reason) {
        this.broken ??= { reason };
      }
      done();
    };
    void calling();
  }
}
