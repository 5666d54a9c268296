// What all tasks of a process have in common.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import type { OffsetToCommit } from "../../../node/src/group/group-offsets.ts";
import type { TopicPartition } from "../../../node/src/group/topic-partition.ts";
import type { ChangelogRecord } from "../state/store-definition.ts";
import type { TaskState } from "../state/task-state.ts";
import type { TaskEnvironment } from "../task/environment.ts";
import type { Topology } from "../topology/topology.ts";
import type { ActiveTask } from "./active-task.ts";
import type { ChangelogReader } from "./changelog-reader.ts";
import type { RecordCollector } from "./record-collector.ts";
import type { TaskPlan, TaskPlans } from "./task-plan.ts";

export type TaskServices = {
  readonly topology: Topology;
  readonly applicationId: string;
  readonly collector: RecordCollector;
  readonly changelogs: ChangelogReader;
  readonly bufferedRecordsMax: number;
  readonly maxTaskIdleMs: number;
  /** Time goes on with the clock when a task gets nothing for so long; Infinity: never. */
  silentAfterMs(plan: TaskPlan): number;
  /** Nothing of an open transaction is read. */
  readonly readCommitted: boolean;
  monotonicMs(): number;
  wallMs(): number;
  /** Of the next record that will be read; undefined: not known yet. */
  positionOf(partition: TopicPartition): number | undefined;
  /** How far the group has come, by the key of the partition. */
  committed(
    partitions: readonly TopicPartition[],
    done: (outcome: Outcome<ReadonlyMap<string, OffsetToCommit>>) => void,
  ): void;
  later(delayMs: number, run: () => void): void;
  warn(message: string): void;
  /** `changed` hears of every row that is put. */
  openState(plan: TaskPlan, changed: (store: string, record: ChangelogRecord) => void): TaskState;
  /** As the topics are now. */
  plansNow(): TaskPlans;
  topicIdOf(topic: string): string | undefined;
  environmentOf(task: ActiveTask, state: TaskState): TaskEnvironment;
};
