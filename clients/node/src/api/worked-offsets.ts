// Tracks the offsets that a consumer has processed, and commits them.

import type { ClientError } from "../client-error.ts";
import type { GroupConsumer } from "../group/group-consumer.ts";
import type { OffsetToCommit } from "../group/group-offsets.ts";
import type { TopicPartition } from "../group/topic-partition.ts";
import { keyOf } from "../group/topic-partition.ts";

type PartitionOffsets = TopicPartition & { offset: number; committed: number };

export type CommitPlan = {
  readonly isAutomatic: boolean;
  /**
   * If neither this nor `messages` is set, commits after each batch unless a commit is in flight.
   */
  readonly intervalMs: number | undefined;
  readonly messages: number | undefined;
};

export class WorkedOffsets {
  readonly #core: Pick<GroupConsumer, "commit">;
  readonly #monotonicMs: () => number;
  readonly #committed: (offsets: readonly OffsetToCommit[]) => void;
  readonly #partitions = new Map<string, PartitionOffsets>();
  #plan: CommitPlan = { isAutomatic: false, intervalMs: undefined, messages: undefined };
  #sinceCommit = 0;
  #lastMs: number;
  #isCommitting = false;
  #hasFailed = false;

  constructor(
    core: Pick<GroupConsumer, "commit">,
    monotonicMs: () => number,
    committed: (offsets: readonly OffsetToCommit[]) => void,
  ) {
    this.#core = core;
    this.#monotonicMs = monotonicMs;
    this.#committed = committed;
    this.#lastMs = monotonicMs();
  }

  set plan(plan: CommitPlan) {
    this.#plan = plan;
  }

  /** `offset` is the next offset to process. */
  workedTo({ topic, partition }: TopicPartition, key: string, offset: number, count = 1): void {
    const worked = this.#partitions.get(key);
    if (worked === undefined)
      this.#partitions.set(key, { topic, partition, offset, committed: -1 });
    else worked.offset = offset;
    this.#sinceCommit += count;
  }

  offsetOf(partition: TopicPartition): number | undefined {
    return this.#partitions.get(keyOf(partition))?.offset;
  }

  /** Drops the offsets of partitions that were revoked or repositioned. */
  forget(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#partitions.delete(keyOf(partition));
  }

  uncommitted(): OffsetToCommit[] {
    const open = [...this.#partitions.values()].filter((each) => each.offset !== each.committed);
    return open.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
  }

  /** Commits at the interval or threshold if one is set, and otherwise when `isBatchDone`. */
  commitIfDue(isBatchDone: boolean): void {
    const { isAutomatic, intervalMs, messages } = this.#plan;
    if (!isAutomatic || this.#isCommitting) return;
    const isPlanned = intervalMs !== undefined || messages !== undefined;
    const isDue = isPlanned ? this.#isLimitReached() : isBatchDone;
    // The next commit includes the offsets of a failed one.
    if (isDue) void this.commit(false).catch(() => {});
  }

  /** For `commitOffsetsIfNecessary()`: as in kafkajs, interval and threshold also apply without `autoCommit`. */
  async commitOnRequest(): Promise<void> {
    if (this.#plan.isAutomatic) this.commitIfDue(true);
    else if (this.#isLimitReached()) await this.commit(true);
  }

  #isLimitReached(): boolean {
    const { intervalMs, messages } = this.#plan;
    return (
      (messages !== undefined && this.#sinceCommit >= messages) ||
      (intervalMs !== undefined && this.#monotonicMs() - this.#lastMs >= intervalMs)
    );
  }

  /** Called after every poll, so that a due or failed commit doesn't wait for the next message. */
  commitLeft(): void {
    const isAgain = this.#hasFailed && this.#plan.isAutomatic && !this.#isCommitting;
    if (isAgain) void this.commit(false).catch(() => {});
    else this.commitIfDue(false);
  }

  /** Commits before partitions are revoked, if auto-commit is on. */
  async commitLast(): Promise<void> {
    if (this.#plan.isAutomatic) await this.commit(false);
  }

  /** Rejects with a `ClientError`. With `persistent`, retries retriable errors first. */
  commit(
    persistent: boolean,
    offsets: readonly OffsetToCommit[] = this.uncommitted(),
  ): Promise<void> {
    this.#sinceCommit = 0;
    this.#lastMs = this.#monotonicMs();
    if (offsets.length === 0) return Promise.resolve();
    this.#isCommitting = true;
    return new Promise((resolve, reject) => {
      this.#core.commit(offsets, { persistent }, (failure: ClientError | undefined) => {
        this.#isCommitting = false;
        this.#hasFailed = failure !== undefined;
        if (failure !== undefined) return reject(failure);
        this.markCommitted(offsets);
        this.#committed(offsets);
        resolve();
      });
    });
  }

  markCommitted(offsets: readonly OffsetToCommit[]): void {
    for (const each of offsets) {
      const worked = this.#partitions.get(keyOf(each));
      if (worked !== undefined) worked.committed = each.offset;
    }
  }
}
