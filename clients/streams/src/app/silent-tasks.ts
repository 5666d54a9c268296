// Lets time go on in tasks that get no records. Their partitions are asked first whether there really are none: a broker out
// of reach, or a transaction that is still open, is no silence.

import { Admin } from "../../../node/src/admin.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { LiveTask } from "./active-task.ts";
import type { ResolvedSettings } from "./settings.ts";
import type { Topology } from "../topology/topology.ts";
import type { TaskPlan } from "./task-plan.ts";
import { storesOf } from "./task-plan.ts";

/** What ListOffsets calls the end. */
const LATEST = -1;
const ASK_AGAIN_MS = 1_000;

type Asked = {
  /** The task's time when it was asked. */
  readonly streamTimeMs: number;
  readonly askedAtMs: number;
  /** Partitions that have not answered, or that have something. */
  left: number;
};

/** While results of the application's own tables wait for a commit, it is no silence. */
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
  readonly #asked = new WeakMap<LiveTask, Asked>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Called whenever records may be processed. */
  look(tasks: readonly LiveTask[]): void {
    for (const task of tasks) {
      const streamTimeMs = task.silentTimeMs;
      if (streamTimeMs === undefined) continue;
      const asked = this.#asked.get(task);
      if (asked?.left === 0) {
        this.#asked.delete(task);
        task.passTime(asked.streamTimeMs);
      } else if (asked === undefined || this.#nowMs() - asked.askedAtMs >= ASK_AGAIN_MS) {
        this.#ask(task, streamTimeMs);
      }
    }
  }

  #nowMs(): number {
    return this.#cluster.ports.clock.monotonicMs();
  }

  #ask(task: LiveTask, streamTimeMs: number): void {
    const { inputs } = task.plan;
    const asked: Asked = { streamTimeMs, askedAtMs: this.#nowMs(), left: inputs.length };
    this.#asked.set(task, asked);
    for (const input of inputs) {
      new Admin(this.#cluster).listOffset(input.topic, input.partition, LATEST, (outcome) => {
        if (!outcome.ok || outcome.value.errorCode !== ErrorCode.NONE) return;
        if (task.hasReached(keyOf(input), outcome.value.offset)) asked.left -= 1;
      });
    }
  }
}
