// Polls the group consumer and hands batches to idle workers, one task per partition at a time to
// keep its messages in order. Polling never stops, so a slow handler delays only its own partition
// and the consumer stays in its group. A partition is handed over once its current message is done.

import type { ClientError } from "../client-error.ts";
import type { BatchChoice, HandedBatches } from "../group/assigned-partition.ts";
import type { GroupConsumer } from "../group/group-consumer.ts";
import type { TopicPartition } from "../group/topic-partition.ts";
import { keyOf } from "../group/topic-partition.ts";

/** The batches of one partition that a worker is processing. */
export type Task = {
  readonly key: string;
  readonly batches: HandedBatches;
  /** Offset of the next message to process. */
  next: number;
  /** Skip the remaining messages: the partition was revoked, repositioned or paused. */
  isStale: boolean;
  /** Fetch the remaining messages again when the partition resumes. */
  comesAgain: boolean;
  /** False if the task's progress is obsolete and must not be committed. */
  counts: boolean;
  /** Offset at which the log was truncated while the task ran. Progress beyond it is discarded. */
  truncatedAt?: number;
};

export type BatchSource = Pick<GroupConsumer, "pollBatches" | "chooseAgain">;

/** Poll timeout. Polls are shorter until the consumer is ready, so that `run` resolves promptly. */
const POLL_MS = 1_000;
const POLL_FIRST_MS = 20;

export class BatchSupply {
  readonly #source: BatchSource;
  readonly #polled: (failure: ClientError | undefined) => void;
  readonly #tasks = new Map<string, Task>();
  readonly #takers: ((task: Task | undefined) => void)[] = [];
  /** Callbacks to run when a task ends. */
  #ending: (() => void)[] = [];
  #isOver = false;
  isReady = false;

  /** Calls `polled` after each poll. A failure means that polling has stopped. */
  constructor(source: BatchSource, polled: (failure: ClientError | undefined) => void) {
    this.#source = source;
    this.#polled = polled;
  }

  start(): void {
    const choice: BatchChoice = {
      partitionsMax: () => this.#takers.length,
      takes: (partition) => !this.#tasks.has(keyOf(partition)),
    };
    const poll = (): void => {
      if (this.#isOver) return;
      const maxWaitMs = this.isReady ? POLL_MS : POLL_FIRST_MS;
      this.#source.pollBatches(maxWaitMs, choice, (handed, failure) => {
        for (const batches of handed) this.#give(batches);
        this.#polled(failure);
        if (failure === undefined) poll();
      });
    };
    poll();
  }

  /** Resolves with the next task, or undefined once stopped. Pass each task to `done` afterward. */
  take(): Promise<Task | undefined> {
    if (this.#isOver) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      this.#takers.push(resolve);
      this.#source.chooseAgain();
    });
  }

  /** Discards the partition's running task, because the partition was lost or repositioned. */
  abandon(partition: TopicPartition): void {
    const task = this.taskOf(partition);
    if (task === undefined) return;
    task.isStale = true;
    task.comesAgain = task.counts = false;
  }

  done(task: Task): void {
    this.#tasks.delete(task.key);
    for (const look of this.#ending.splice(0)) look();
  }

  taskOf(partition: TopicPartition): Task | undefined {
    return this.#tasks.get(keyOf(partition));
  }

  /**
   * Stops these partitions (default: all) after their current message, and resolves when their
   * tasks have ended.
   */
  async interrupt(partitions?: readonly TopicPartition[]): Promise<void> {
    const keys = partitions?.map(keyOf) ?? [...this.#tasks.keys()];
    const tasks = keys.flatMap((key) => this.#tasks.get(key) ?? []);
    for (const task of tasks) task.isStale = true;
    while (tasks.some((task) => this.#tasks.get(task.key) === task)) {
      await new Promise<void>((resolve) => this.#ending.push(resolve));
    }
  }

  /** Stops handing out tasks. */
  stop(): void {
    this.#isOver = true;
    for (const taker of this.#takers.splice(0)) taker(undefined);
  }

  #give(batches: HandedBatches): void {
    const taker = this.#takers.shift();
    // Already stopped. The partition's next owner starts from the last commit.
    if (taker === undefined) return;
    const key = keyOf(batches);
    const task: Task = {
      key,
      batches,
      next: batches.fetchOffset,
      isStale: false,
      comesAgain: false,
      counts: true,
    };
    this.#tasks.set(key, task);
    taker(task);
  }
}
