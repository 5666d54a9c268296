// Services that all tasks of an application instance share.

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
  /** Time without input after which stream time follows the clock. Infinity means never. */
  silentAfterMs(plan: TaskPlan): number;
  readonly readCommitted: boolean;
  monotonicMs(): number;
  wallMs(): number;
  /** Next offset to fetch, or undefined if not known yet. */
  positionOf(partition: TopicPartition): number | undefined;
  /** Fetches the group's committed offsets, keyed by partition. */
  committed(
    partitions: readonly TopicPartition[],
    done: (outcome: Outcome<ReadonlyMap<string, OffsetToCommit>>) => void,
  ): void;
  later(delayMs: number, run: () => void): void;
  warn(message: string): void;
  /** Calls `changed` for every changelog record. */
  openState(plan: TaskPlan, changed: (store: string, record: ChangelogRecord) => void): TaskState;
  /** Task plans for the current partition counts. */
  plansNow(): TaskPlans;
  topicIdOf(topic: string): string | undefined;
  environmentOf(task: ActiveTask, state: TaskState): TaskEnvironment;
};
