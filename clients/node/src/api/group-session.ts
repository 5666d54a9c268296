// One run of a consumer, from `run` to `stop`: its group membership, its batches and its processed
// offsets.

import type { Clock } from "../../../../protocol/src/ports.ts";
import type { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import { GroupConsumer } from "../group/group-consumer.ts";
import type { RebalanceListener } from "../group/group-consumer.ts";
import type { TopicPartition } from "../group/topic-partition.ts";
import { keyOf } from "../group/topic-partition.ts";
import type { Task } from "./batch-supply.ts";
import { BatchSupply } from "./batch-supply.ts";
import type { ConsumerEvents } from "./consumer-events.ts";
import { consumerEvents } from "./consumer-events.ts";
import type { EventListeners } from "./event-listeners.ts";
import type { ConsumerOptions } from "./consumer-options.ts";
import { groupOptionsOf } from "./consumer-options.ts";
import { offsetOf } from "./kafka-transaction.ts";
import type { Assignment, Subscriptions } from "./subscriptions.ts";
import { WorkedOffsets } from "./worked-offsets.ts";

const EMPTY_MS = 3_000;

type RebalanceCallback = ConsumerOptions["onPartitionsAssigned"];

export class GroupSession {
  readonly core: GroupConsumer;
  readonly supply: BatchSupply;
  readonly offsets: WorkedOffsets;
  /**
   * Resolves once the first partitions and their start offsets are known, or the session is closed.
   */
  readonly ready: Promise<void>;
  readonly #closing = Promise.withResolvers<void>();
  /** Resolves when `close` is called. */
  readonly closing = this.#closing.promise;
  readonly #options: ConsumerOptions;
  readonly #events: EventListeners<ConsumerEvents>;
  readonly #broken: (reason: Error) => void;
  readonly #cluster: Cluster;
  readonly #clock: Clock;
  /** Deadline after which an empty assignment is accepted as the first one. */
  readonly #emptyUntilMs: number;
  #isAssigned = false;
  #becomeReady!: () => void;
  #failBeforeReady!: (reason: Error) => void;
  #isOver = false;

  /** Calls `broken` for a fatal error after `ready` has resolved. Earlier errors reject `ready`. */
  constructor(
    cluster: Cluster,
    options: ConsumerOptions,
    { choice, isFromBeginning, assigned }: Subscriptions,
    events: EventListeners<ConsumerEvents>,
    broken: (reason: Error) => void,
  ) {
    this.#options = options;
    this.#events = events;
    this.#broken = broken;
    this.#cluster = cluster;
    this.#clock = cluster.ports.clock;
    // With the `consumer` protocol, a member joins before it receives its assignment.
    const emptyMs = options.protocol === "consumer" ? EMPTY_MS : 0;
    this.#emptyUntilMs = this.#clock.monotonicMs() + emptyMs;
    this.ready = new Promise((resolve, reject) => {
      this.#becomeReady = resolve;
      this.#failBeforeReady = reject;
    });
    this.core = new GroupConsumer(
      cluster,
      {
        ...groupOptionsOf(options, isFromBeginning),
        ...(assigned && { fixedPartitions: assigned }),
      },
      this.#listener(assigned ?? []),
      { truncated: (partition, endOffset) => this.#truncated(partition, endOffset) },
    );
    this.supply = new BatchSupply(this.core, (failure) => this.#polled(failure));
    this.offsets = new WorkedOffsets(
      this.core,
      () => this.#clock.monotonicMs(),
      (offsets) => {
        const { groupId } = options;
        events.emit(consumerEvents.COMMIT_OFFSETS, { groupId, offsets });
      },
    );
    this.core.subscribe(choice);
    this.supply.start();
  }

  /** Ends a task. If it was interrupted, reading resumes after the last processed message. */
  ended(task: Task): void {
    if (task.truncatedAt !== undefined) {
      task.next = Math.min(task.next, task.truncatedAt);
      this.offsets.forget([task.batches]);
    }
    if (task.comesAgain) this.core.seek(task.batches, task.next);
    const { topic, partition, fetchOffset: firstOffset } = task.batches;
    const event = { topic, partition, firstOffset, nextOffset: task.next };
    this.#events.emit(consumerEvents.END_BATCH_PROCESS, event);
    this.supply.done(task);
  }

  pause(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) {
      const task = this.supply.taskOf(partition);
      if (task !== undefined && !task.isStale) task.isStale = task.comesAgain = true;
    }
    this.core.pause(partitions);
  }

  resume(partitions: readonly TopicPartition[]): void {
    this.core.resume(partitions);
  }

  /** Returns false if the partition isn't assigned to this consumer. */
  seek(partition: TopicPartition, offset: number): boolean {
    const isOurs = this.core.seek(partition, offset);
    this.supply.abandon(partition);
    // Commit the new position, so that the partition's next owner starts there.
    if (isOurs) this.offsets.workedTo(partition, keyOf(partition), offset, 0);
    return isOurs;
  }

  /** Handles log truncation: the current message is the last one processed from earlier fetches. */
  #truncated(partition: TopicPartition, endOffset: number | undefined): void {
    this.offsets.forget([partition]);
    const task = this.supply.taskOf(partition);
    // The partition was already repositioned, or is being revoked.
    if (task === undefined || (task.isStale && !task.comesAgain)) return;
    task.isStale = true;
    task.counts = false;
    task.comesAgain = endOffset !== undefined;
    task.truncatedAt = endOffset ?? 0;
  }

  /**
   * Rewinds running tasks to the committed offsets. Without one, a task restarts at its current
   * message.
   */
  async returnToCommitted(partitions: readonly TopicPartition[]): Promise<void> {
    for (let attempt = 1; !this.#isOver; attempt++) {
      const held = partitions.flatMap((partition) => this.supply.taskOf(partition) ?? []);
      const open = held.filter(({ isStale }) => !isStale).map(({ batches }) => batches);
      if (open.length === 0) return;
      const outcome = await new Promise<Parameters<Parameters<GroupConsumer["committed"]>[1]>[0]>(
        (resolve) => this.core.committed(open, resolve),
      );
      if (!outcome.ok) {
        await new Promise<void>((resolve) => this.#cluster.backOff(attempt, resolve));
        continue;
      }
      for (const task of held) {
        task.next = outcome.value.get(task.key)?.offset ?? task.next;
        if (!task.isStale) task.isStale = task.comesAgain = true;
        task.counts = false;
      }
      return;
    }
  }

  /** Waits for the current messages, commits if auto-commit is on, and leaves the group. */
  async close(): Promise<void> {
    this.#isOver = true;
    this.#closing.resolve();
    this.supply.stop();
    await this.supply.interrupt();
    await new Promise<void>((resolve) => this.core.close(resolve));
    // Release a `run` call that is still waiting for partitions.
    this.#becomeReady();
  }

  #polled(failure: ClientError | undefined): void {
    if (failure !== undefined) return this.fail(failure);
    this.offsets.commitLeft();
    if (this.supply.isReady || !this.#isAssigned) return;
    const assigned = this.core.assignment();
    if (assigned.length === 0 && this.#clock.monotonicMs() < this.#emptyUntilMs) return;
    if (!assigned.every((each) => this.core.position(each) !== undefined)) return;
    this.supply.isReady = true;
    this.#becomeReady();
  }

  fail(reason: Error): void {
    if (this.#isOver) return;
    this.#isOver = true;
    if (this.supply.isReady) this.#broken(reason);
    else this.#failBeforeReady(reason);
  }

  #listener(begin: readonly Assignment[]): RebalanceListener {
    const { groupId, onPartitionsAssigned, onPartitionsRevoked, onPartitionsLost } = this.#options;
    return {
      assigned: (partitions, done) => {
        this.#isAssigned = true;
        for (const { topic, partition, offset } of begin) {
          if (offset !== undefined) this.core.seek({ topic, partition }, offsetOf(offset));
        }
        const { memberId } = this.core.identity;
        this.#events.emit(consumerEvents.GROUP_JOIN, { groupId, memberId, assigned: partitions });
        this.#notify(onPartitionsAssigned, partitions, done);
      },
      revoked: (partitions, done) => {
        this.#events.emit(consumerEvents.REBALANCING, { groupId, revoked: partitions });
        void this.#giveUp(partitions, onPartitionsRevoked, done);
      },
      lost: (partitions, done) => {
        for (const partition of partitions) this.supply.abandon(partition);
        this.offsets.forget(partitions);
        this.#notify(onPartitionsLost, partitions, done);
      },
    };
  }

  async #giveUp(
    partitions: readonly TopicPartition[],
    callback: RebalanceCallback,
    done: () => void,
  ): Promise<void> {
    await this.supply.interrupt(partitions);
    // The next owner starts from this commit.
    await this.offsets.commitLast().catch(() => {});
    await new Promise<void>((resolve) => this.#notify(callback, partitions, resolve));
    this.offsets.forget(partitions);
    done();
  }

  #notify(
    callback: RebalanceCallback,
    partitions: readonly TopicPartition[],
    done: () => void,
  ): void {
    const notifying = async (): Promise<void> => {
      try {
        if (partitions.length > 0) await callback?.(partitions);
      } catch (reason) {
        this.fail(reason instanceof Error ? reason : new Error(String(reason)));
      }
      done();
    };
    void notifying();
  }
}
