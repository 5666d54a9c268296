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
import type { Committed } from "./active-task.ts";
import { LiveTask } from "./active-task.ts";
import type { Standbys } from "./standbys.ts";
import type { Outlet } from "./streams-producer.ts";
import type { TaskPlan, TaskPlans } from "./task-plan.ts";
import type { TaskWorld } from "./task-world.ts";

export type MemberParts = {
  readonly cluster: Cluster;
  readonly consumer: GroupConsumer;
  readonly outlet: Outlet;
  readonly standbys: Standbys;
};

type KeeperEvents = {
  /** Tasks may begin to run now: nothing is being processed or committed. */
  isQuiet(): boolean;
  changed(): void;
  failed(reason: unknown): void;
};

/** What ListOffsets calls the end. */
const LATEST = -1;

type Restored = { readonly task: LiveTask; readonly committed: Committed; readonly life: number };

export class TaskKeeper {
  readonly #cluster: Cluster;
  readonly #consumer: GroupConsumer;
  readonly #outlet: Outlet;
  readonly #plans: TaskPlans;
  readonly #world: TaskWorld;
  readonly #events: KeeperEvents;
  readonly #standbys: Standbys;
  readonly #tasks = new Map<string, LiveTask>();
  /** How often a task has begun: answers for earlier lives are of no interest. */
  readonly #lives = new Map<LiveTask, number>();
  #restored: Restored[] = [];
  #hasWarned = false;

  constructor(
    { cluster, consumer, outlet, standbys }: MemberParts,
    plans: TaskPlans,
    world: TaskWorld,
    events: KeeperEvents,
  ) {
    this.#standbys = standbys;
    this.#cluster = cluster;
    this.#consumer = consumer;
    this.#outlet = outlet;
    this.#plans = plans;
    this.#world = world;
    this.#events = events;
  }

  get all(): readonly LiveTask[] {
    return [...this.#tasks.values()];
  }

  get running(): readonly LiveTask[] {
    return this.all.filter((task) => task.running !== undefined);
  }

  /** Of the task that reads this partition. */
  reading(partition: TopicPartition): LiveTask | undefined {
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
      const task = new LiveTask(plan, this.#world);
      this.#tasks.set(plan.id, task);
      this.#begin(task);
    }
    this.#standbys.follow((id) => this.#tasks.has(id));
  }

  /** Undefined: whoever shares the tasks out has a version of the application that reads more topics. */
  #planOf(partition: TopicPartition): TaskPlan | undefined {
    const known = this.#plans.of(partition);
    if (known !== undefined) return known;
    this.#plans.grow(this.#world.plansNow());
    const plan = this.#plans.of(partition);
    if (!this.#plans.read(partition.topic)) return undefined;
    const isKept = plan?.stores.some(({ changelog }) => changelog !== undefined) !== false;
    if (plan !== undefined && !isKept) return plan;
    throw new StreamsError(
      `${partition.topic} has more partitions than when the application's stores were made, so keys lie elsewhere now: reset the application`,
    );
  }

  remove(tasks: Iterable<LiveTask>): void {
    for (const task of tasks) {
      this.#tasks.delete(task.plan.id);
      this.#lives.delete(task);
      task.close();
    }
    this.#standbys.follow((id) => this.#tasks.has(id));
  }

  // ------------------------------------------------------------ from nothing to running

  /** What was not committed never was; then all begin anew. */
  beginAgain(attempt: number): void {
    for (const task of this.all) {
      this.#nextLife(task);
      task.drop();
      this.#consumer.pause(task.plan.inputs);
    }
    this.#outlet.abort(() => {
      this.#cluster.backOff(attempt, () => {
        for (const task of this.all) if (task.running === undefined) this.#begin(task);
      });
    });
  }

  #nextLife(task: LiveTask): number {
    const life = (this.#lives.get(task) ?? 0) + 1;
    this.#lives.set(task, life);
    return life;
  }

  /** What an earlier transaction has left open is ended first, then the group knows how far it is, then the logs are read. */
  #begin(task: LiveTask, attempt = 1): void {
    const life = this.#nextLife(task);
    const isOver = (): boolean => this.#lives.get(task) !== life || this.#cluster.isClosed;
    const again = (): void => {
      this.#cluster.backOff(attempt, () => {
        if (!isOver()) this.#begin(task, attempt + 1);
      });
    };
    this.#outlet.open((failure) => {
      if (isOver()) return;
      if (failure !== undefined && isHopeless(failure)) {
        const why = `no transaction can be begun: ${failure.message}`;
        return this.#events.failed(new StreamsError(why, { cause: failure }));
      }
      if (failure !== undefined) return again();
      this.#consumer.committed(task.plan.inputs, (outcome) => {
        if (isOver()) return;
        if (!outcome.ok) return again();
        const committed = outcome.value;
        const done = (): void => {
          this.#restored.push({ task, committed, life });
          if (this.#events.isQuiet()) this.runRestored();
        };
        task.restore(committed, done, (reason) => this.#events.failed(reason));
      });
    });
  }

  runRestored(): void {
    if (this.#restored.length === 0) return;
    for (const { task, committed, life } of this.#restored.splice(0)) {
      if (this.#lives.get(task) === life) this.#run(task, committed);
    }
    this.#events.changed();
  }

  #run(task: LiveTask, committed: Committed): void {
    const { inputs } = task.plan;
    if (!this.#hasWarned && task.hasForgotten(committed)) {
      this.#hasWarned = true;
      this.#world.warn(
        `the group ${this.#world.applicationId} does not know how far it had come, as after offsets.retention.minutes without a member, and there are rows in its stores: what is read again counts twice. Reset the application to begin anew`,
      );
    }
    try {
      task.run(committed);
    } catch (reason) {
      return this.#events.failed(reason);
    }
    for (const input of inputs) {
      // Without one the consumer looks for where to begin.
      const offset = task.beginningOf(keyOf(input), committed);
      if (offset !== undefined) this.#consumer.seek(input, offset);
    }
    this.#consumer.resume(inputs);
    // Of a single partition the next record is the next record.
    if (inputs.length > 1) for (const input of inputs) this.#askForEnd(task, input);
  }

  /** A partition without records tells nothing by itself: is there nothing, or has it yet to come? */
  #askForEnd(task: LiveTask, input: TopicPartition, attempt = 1): void {
    const life = this.#lives.get(task);
    const { topic, partition } = input;
    const heard = (outcome: Outcome<{ readonly errorCode: number; readonly offset: number }>) => {
      if (this.#lives.get(task) !== life || this.#cluster.isClosed) return;
      if (outcome.ok && outcome.value.errorCode === ErrorCode.NONE) {
        return task.endsAt(keyOf(input), outcome.value.offset);
      }
      this.#cluster.backOff(attempt, () => this.#askForEnd(task, input, attempt + 1));
    };
    const { readCommitted } = this.#world;
    new Admin(this.#cluster).listOffset(topic, partition, LATEST, heard, { readCommitted });
  }
}

// Errors of the cluster that no second attempt mends.


const hopeless: ReadonlySet<string> = new Set([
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

export function isHopeless({ code }: ClientError): boolean {
  return hopeless.has(nameOf(code));
}
