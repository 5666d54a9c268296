// Advances stream time in tasks that get no records (`silentAfterMs`). It checks the end offsets
// first: an unreachable broker or an open transaction isn't silence.

import { Admin } from "../../../node/src/admin.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ActiveTask } from "./active-task.ts";
import type { ResolvedSettings } from "./settings.ts";
import type { Topology } from "../topology/topology.ts";
import type { TaskPlan } from "./task-plan.ts";
import { storesOf } from "./task-plan.ts";

/** ListOffsets timestamp for the end offset. */
const LATEST = -1;
const RETRY_MS = 1_000;

type EndOffsetCheck = {
  /** Stream time to advance to if the check succeeds. */
  readonly streamTimeMs: number;
  readonly sentAtMs: number;
  /** Partitions that haven't responded or have unread records. */
  left: number;
};

/** Adds the commit interval if upstream tables may be holding results in their caches. */
export function silentAfterMs(
  { inputs }: TaskPlan,
  topology: Topology,
  { silentAfterMs: ownMs = Infinity, commitIntervalMs, cacheBytesMax }: ResolvedSettings,
): number {
  const writers = topology.subtopologies().filter(({ nodes }) =>
    inputs.some(({ ownName }) =>
      nodes.some((name) => {
        const node = topology.nodes.get(name);
        return node?.kind === "sink" && node.topic === ownName;
      }),
    ),
  );
  const hasTables = writers.some(({ nodes }) => storesOf(topology, nodes).length > 0);
  return hasTables && cacheBytesMax > 0 ? ownMs + commitIntervalMs : ownMs;
}

export class SilentTasks {
  readonly #cluster: Cluster;
  readonly #checks = new WeakMap<ActiveTask, EndOffsetCheck>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Called in every processing round. */
  check(tasks: readonly ActiveTask[]): void {
    for (const task of tasks) {
      const streamTimeMs = task.silentTimeMs;
      if (streamTimeMs === undefined) continue;
      const check = this.#checks.get(task);
      if (check?.left === 0) {
        this.#checks.delete(task);
        task.passTime(check.streamTimeMs);
      } else if (check === undefined || this.#nowMs() - check.sentAtMs >= RETRY_MS) {
        this.#fetchEndOffsets(task, streamTimeMs);
      }
    }
  }

  #nowMs(): number {
    return this.#cluster.ports.clock.monotonicMs();
  }

  #fetchEndOffsets(task: ActiveTask, streamTimeMs: number): void {
    const { inputs } = task.plan;
    const check: EndOffsetCheck = { streamTimeMs, sentAtMs: this.#nowMs(), left: inputs.length };
    this.#checks.set(task, check);
    for (const input of inputs) {
      new Admin(this.#cluster).listOffset(input.topic, input.partition, LATEST, (outcome) => {
        if (!outcome.ok || outcome.value.errorCode !== ErrorCode.NONE) return;
        if (task.hasReached(keyOf(input), outcome.value.offset)) check.left -= 1;
      });
    }
  }
}
