// The tasks that this member of the group has: each is begun with what the group has committed, restored, and run from
// there; after a failure all begin anew.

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
  /** Tasks may begin to run now: nothing is being processed or committed. */
  isIdle(): boolean;
  changed(): void;
  failed(reason: unknown): void;
};

/** What ListOffsets calls the end. */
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
  /** How often a task has begun: answers for earlier lives are of no interest. */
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

  /** Of the task that reads this partition. */
  reading(partition: TopicPartition): ActiveTask | undefined {
    const plan = this.#plans.of(partition);
    return plan && this.#tasks.get(plan.id);
  }

  // ------------------------------------------------------------ coming and going

  add(partitions: readonly TopicPartition[]): void {
    const held = new Set(this.#consumer.assignment().map(keyOf));
    // Nothing is read before the stores are restored.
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

  /** Undefined: whoever shares the tasks out has a version of the application that reads more topics. */
  #planOf(partition: TopicPartition): TaskPlan | undefined {
    const known = this.#plans.of(partition);
    if (known !== undefined) return known;
    this.#plans.grow(this.#services.plansNow());
    const plan = this.#plans.of(partition);
    if (!this.#plans.read(partition.topic)) return undefined;
    const isKept = plan?.stores.some(({ changelog }) => changelog !== undefined) !== false;
    if (plan !== undefined && !isKept) return plan;
    throw new StreamsError(
      `${partition.topic} has more partitions than when the application's stores were made, so keys lie elsewhere now: reset the application`,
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

  // ------------------------------------------------------------ from nothing to running

  /** What was not committed never was; then all begin anew. */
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

  /** What an earlier transaction has left open is ended first, then the group knows how far it is, then the logs are read. */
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
        const message = `no transaction can be begun: ${failure.message}`;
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
        `the group ${this.#services.applicationId} does not know how far it had come, as after offsets.retention.minutes without a member, and there are rows in its stores: what is read again counts twice. Reset the application to begin anew`,
      );
    }
    try {
      task.run(committed);
    } catch (reason) {
      return this.#events.failed(reason);
    }
    for (const input of inputs) {
      // Without one the consumer looks for where to begin.
      const offset = task.startOffsetOf(keyOf(input), committed);
      if (offset !== undefined) this.#consumer.seek(input, offset);
    }
    this.#consumer.resume(inputs);
    // Of a single partition the next record is the next record.
    if (inputs.length > 1) for (const input of inputs) this.#fetchEndOffset(task, input);
  }

  /** A partition without records tells nothing by itself: is there nothing, or has it yet to come? */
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

// Errors of the cluster that no second attempt mends.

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
