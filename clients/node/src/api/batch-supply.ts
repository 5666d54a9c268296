// Keeps a consumer in its group, and gives batches to whoever has time for them: one of a partition at a time, so that its
// messages stay in order. The consumer is polled all the while, so a slow message holds up nothing but its own
// partition; partitions change hands when the message that is being worked on is done.

import type { ClientError } from "../client-error.ts";
import type { BatchChoice, HandedBatches } from "../group/assigned-partition.ts";
import type { GroupConsumer } from "../group/group-consumer.ts";
import type { TopicPartition } from "../group/topic-partition.ts";
import { keyOf } from "../group/topic-partition.ts";

/** What one worker has of one partition. */
export type Task = {
  readonly key: string;
  readonly batches: HandedBatches;
  /** Of the next message to be worked on. */
  next: number;
  /** The rest is not to be worked on: the partition is others', or read from elsewhere, or paused. */
  isStale: boolean;
  /** The rest is to be read again, when the partition goes on. */
  comesAgain: boolean;
  /** False: how far it has been worked on says nothing any more, and is not committed. */
  counts: boolean;
  /** The log was cut there meanwhile: what has been worked on behind it has never been. */
  cutAt?: number;
};

export type BatchSource = Pick<GroupConsumer, "pollBatches" | "chooseAgain">;

/** A poll without news ends after so long; before the consumer is ready it is looked at more often. */
const POLL_MS = 1_000;
const POLL_FIRST_MS = 20;

export class BatchSupply {
  readonly #source: BatchSource;
  readonly #polled: (failure: ClientError | undefined) => void;
  readonly #tasks = new Map<string, Task>();
  readonly #takers: ((task: Task | undefined) => void)[] = [];
  /** Who waits for tasks to end. */
  #ending: (() => void)[] = [];
  #isOver = false;
  isReady = false;

  /** `polled` hears after each poll, and why there will be no other. */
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

  /** The next batches; undefined: there will be none. Each has to be given back by `done`. */
  take(): Promise<Task | undefined> {
    if (this.#isOver) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      this.#takers.push(resolve);
      this.#source.chooseAgain();
    });
  }

  /** The partition is others', or read from elsewhere: nothing of what is being worked on there is of interest. */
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

  /** The messages that are being worked on are the last ones of these partitions, or of all. Resolves after them. */
  async interrupt(partitions?: readonly TopicPartition[]): Promise<void> {
    const keys = partitions?.map(keyOf) ?? [...this.#tasks.keys()];
    const tasks = keys.flatMap((key) => this.#tasks.get(key) ?? []);
    for (const task of tasks) task.isStale = true;
    while (tasks.some((task) => this.#tasks.get(task.key) === task)) {
      await new Promise<void>((resolve) => this.#ending.push(resolve));
    }
  }

  /** Nobody is given anything any more. */
  stop(): void {
    this.#isOver = true;
    for (const taker of this.#takers.splice(0)) taker(undefined);
  }

  #give(batches: HandedBatches): void {
    const taker = this.#takers.shift();
    // Stopped meanwhile: whoever has the partition next begins where the last commit has ended.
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
