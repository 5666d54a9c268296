// Owns this member's active tasks. Each task fetches its committed offsets, restores its stores,
// and runs. After a failure, all tasks restart from the last commit.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { Admin } from "../../../node/src/admin.ts";
import type { ClientError } from "../../../node/src/client-error.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import type { GroupConsumer } from "../../../node/src/group/group-consumer.ts";
import type { TopicPartition } from "../../../node/src/group/topic-partition.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import { nameOf } from "../../../node/src/record-input.ts";
import { StreamsError } from "../streams-error.ts";
import type { CommittedOffsets } from "./active-task.ts";
import { ActiveTask } from "./active-task.ts";
import type { StandbyTasks } from "./standby-tasks.ts";
import type { StreamsProducer } from "./streams-producer.ts";
import type { TaskPlan, TaskPlans } from "./task-plan.ts";
import type { TaskServices } from "./task-services.ts";

export type MemberParts = {
  readonly cluster: Cluster;
  readonly consumer: GroupConsumer;
  readonly streamsProducer: StreamsProducer;
  readonly standbys: StandbyTasks;
};

type TaskManagerEvents = {
  /** True if nothing is being processed or committed, so tasks may start running. */
  isIdle(): boolean;
  changed(): void;
  failed(reason: unknown): void;
};

/** ListOffsets timestamp for the end offset. */
const LATEST = -1;

type Restored = {
  readonly task: ActiveTask;
  readonly committed: CommittedOffsets;
  readonly epoch: number;
};

export class TaskManager {
  readonly #cluster: Cluster;
  readonly #consumer: GroupConsumer;
  readonly #streamsProducer: StreamsProducer;
  readonly #plans: TaskPlans;
  readonly #services: TaskServices;
  readonly #events: TaskManagerEvents;
  readonly #standbys: StandbyTasks;
  readonly #tasks = new Map<string, ActiveTask>();
  /** Incremented on every start of a task, so that responses to an earlier start are ignored. */
  readonly #epochs = new Map<ActiveTask, number>();
  #restored: Restored[] = [];
  #hasWarned = false;

  constructor(
    { cluster, consumer, streamsProducer, standbys }: MemberParts,
    plans: TaskPlans,
    services: TaskServices,
    events: TaskManagerEvents,
  ) {
    this.#standbys = standbys;
    this.#cluster = cluster;
    this.#consumer = consumer;
    this.#streamsProducer = streamsProducer;
    this.#plans = plans;
    this.#services = services;
    this.#events = events;
  }

  get all(): readonly ActiveTask[] {
    return [...this.#tasks.values()];
  }

  get running(): readonly ActiveTask[] {
    return this.all.filter((task) => task.running !== undefined);
  }

  /** Returns the task that reads this partition. */
  reading(partition: TopicPartition): ActiveTask | undefined {
    const plan = this.#plans.of(partition);
    return plan && this.#tasks.get(plan.id);
  }

  // ------------------------------------------------------------ assignment

  add(partitions: readonly TopicPartition[]): void {
    const held = new Set(this.#consumer.assignment().map(keyOf));
    // Don't read input until the stores are restored.
    this.#consumer.pause(partitions);
    for (const plan of new Set(partitions.flatMap((each) => this.#planOf(each) ?? []))) {
      if (this.#tasks.has(plan.id) || !plan.inputs.every((input) => held.has(keyOf(input))))
        continue;
      this.#standbys.release(plan.id);
      const task = new ActiveTask(plan, this.#services);
      this.#tasks.set(plan.id, task);
      this.#start(task);
    }
    this.#standbys.follow((id) => this.#tasks.has(id));
  }

  /**
   * Returns undefined if the group leader runs a version of the application that reads more topics.
   */
  #planOf(partition: TopicPartition): TaskPlan | undefined {
    const known = this.#plans.of(partition);
    if (known !== undefined) return known;
    this.#plans.grow(this.#services.plansNow());
    const plan = this.#plans.of(partition);
    if (!this.#plans.read(partition.topic)) return undefined;
    const isKept = plan?.stores.some(({ changelog }) => changelog !== undefined) !== false;
    if (plan !== undefined && !isKept) return plan;
    throw new StreamsError(
      `${partition.topic} has more partitions than when the application's stores were created, so keys now map to other partitions; reset the application`,
    );
  }

  remove(tasks: Iterable<ActiveTask>): void {
    for (const task of tasks) {
      this.#tasks.delete(task.plan.id);
      this.#epochs.delete(task);
      task.close();
    }
    this.#standbys.follow((id) => this.#tasks.has(id));
  }

  // ------------------------------------------------------------ starting tasks

  /** Discards uncommitted work and restarts all tasks. */
  restartAll(attempt: number): void {
    for (const task of this.all) {
      this.#nextEpoch(task);
      task.drop();
      this.#consumer.pause(task.plan.inputs);
    }
    this.#streamsProducer.abort(() => {
      this.#cluster.backOff(attempt, () => {
        for (const task of this.all) if (task.running === undefined) this.#start(task);
      });
    });
  }

  #nextEpoch(task: ActiveTask): number {
    const epoch = (this.#epochs.get(task) ?? 0) + 1;
    this.#epochs.set(task, epoch);
    return epoch;
  }

  /** The order matters: end any open transaction, fetch the committed offsets, then restore. */
  #start(task: ActiveTask, attempt = 1): void {
    const epoch = this.#nextEpoch(task);
    const isStale = (): boolean => this.#epochs.get(task) !== epoch || this.#cluster.isClosed;
    const retry = (): void => {
      this.#cluster.backOff(attempt, () => {
        if (!isStale()) this.#start(task, attempt + 1);
      });
    };
    this.#streamsProducer.open((failure) => {
      if (isStale()) return;
      if (failure !== undefined && isFatal(failure)) {
        const message = `can't start a transaction: ${failure.message}`;
        return this.#events.failed(new StreamsError(message, { cause: failure }));
      }
      if (failure !== undefined) return retry();
      this.#consumer.committed(task.plan.inputs, (outcome) => {
        if (isStale()) return;
        if (!outcome.ok) return retry();
        const committed = outcome.value;
        const done = (): void => {
          this.#restored.push({ task, committed, epoch });
          if (this.#events.isIdle()) this.runRestored();
        };
        task.restore(committed, done, (reason) => this.#events.failed(reason));
      });
    });
  }

  runRestored(): void {
    if (this.#restored.length === 0) return;
    for (const { task, committed, epoch } of this.#restored.splice(0)) {
      if (this.#epochs.get(task) === epoch) this.#run(task, committed);
    }
    this.#events.changed();
  }

  #run(task: ActiveTask, committed: CommittedOffsets): void {
    const { inputs } = task.plan;
    if (!this.#hasWarned && task.hasLostOffsets(committed)) {
      this.#hasWarned = true;
      this.#services.warn(
        `the group ${this.#services.applicationId} has no committed offsets (they expire after offsets.retention.minutes without a member) but its stores have rows, so records that are read again will count twice. Reset the application to start over`,
      );
    }
    try {
      task.run(committed);
    } catch (reason) {
      return this.#events.failed(reason);
    }
    for (const input of inputs) {
      // Without an offset, the consumer applies its reset policy.
      const offset = task.startOffsetOf(keyOf(input), committed);
      if (offset !== undefined) this.#consumer.seek(input, offset);
    }
    this.#consumer.resume(inputs);
    // Only a task with several inputs needs end offsets, to merge them by timestamp.
    if (inputs.length > 1) for (const input of inputs) this.#fetchEndOffset(task, input);
  }

  /**
   * An empty fetch doesn't show whether the partition has no records or they haven't arrived yet.
   */
  #fetchEndOffset(task: ActiveTask, input: TopicPartition, attempt = 1): void {
    const epoch = this.#epochs.get(task);
    const { topic, partition } = input;
    const onReply = (outcome: Outcome<{ readonly errorCode: number; readonly offset: number }>) => {
      if (this.#epochs.get(task) !== epoch || this.#cluster.isClosed) return;
      if (outcome.ok && outcome.value.errorCode === ErrorCode.NONE) {
        return task.endsAt(keyOf(input), outcome.value.offset);
      }
      this.#cluster.backOff(attempt, () => this.#fetchEndOffset(task, input, attempt + 1));
    };
    const { readCommitted } = this.#services;
    new Admin(this.#cluster).listOffset(topic, partition, LATEST, onReply, { readCommitted });
  }
}

/** Cluster errors that a retry can't fix. */
const fatalErrors: ReadonlySet<string> = new Set([
  "MESSAGE_TOO_LARGE",
  "RECORD_LIST_TOO_LARGE",
  "INVALID_RECORD",
  "INVALID_TIMESTAMP",
  "INVALID_TOPIC_EXCEPTION",
  "INVALID_TRANSACTION_TIMEOUT",
  "UNSUPPORTED_VERSION",
  "UNSUPPORTED_COMPRESSION_TYPE",
  "TOPIC_AUTHORIZATION_FAILED",
  "GROUP_AUTHORIZATION_FAILED",
  "CLUSTER_AUTHORIZATION_FAILED",
  "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
  "SASL_AUTHENTICATION_FAILED",
]);

export function isFatal({ code }: ClientError): boolean {
  return fatalErrors.has(nameOf(code));
}
