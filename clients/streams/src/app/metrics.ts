// Application metrics, under the names that Kafka Streams uses.

import type { StoreUsage } from "../state/task-state.ts";

/** One metric value, such as `process-total` in the group `stream-task-metrics`. */
export type Metric = {
  /** Name, as in Kafka Streams. */
  readonly name: string;
  /** Group, such as `stream-thread-metrics`. */
  readonly group: string;
  /** Labels, such as `thread-id` and `task-id`. */
  readonly tags: Readonly<Record<string, string>>;
  /** Current value. Times are in milliseconds and rates per second. */
  readonly value: number | string;
};

export class MemberMetrics {
  readonly #startedMs: number;
  #processed = 0;
  #processMs = 0;
  #commits = 0;
  #commitMs = 0;
  #pollMs = 0;

  constructor(nowMs: number) {
    this.#startedMs = nowMs;
  }

  countPoll(durationMs: number): void {
    this.#pollMs += durationMs;
  }

  countProcessed(records: number, durationMs: number): void {
    this.#processed += records;
    this.#processMs += durationMs;
  }

  countCommit(durationMs: number): void {
    this.#commits += 1;
    this.#commitMs += durationMs;
  }

  metrics(threadId: string, nowMs: number): Metric[] {
    const aliveMs = Math.max(1, nowMs - this.#startedMs);
    const values = {
      "process-total": this.#processed,
      "process-rate": (this.#processed * 1_000) / aliveMs,
      "process-latency-avg": mean(this.#processMs, this.#processed),
      "process-ratio": this.#processMs / aliveMs,
      "commit-total": this.#commits,
      "commit-rate": (this.#commits * 1_000) / aliveMs,
      "commit-latency-avg": mean(this.#commitMs, this.#commits),
      "commit-ratio": this.#commitMs / aliveMs,
      "poll-ratio": this.#pollMs / aliveMs,
    };
    return metricsOf("stream-thread-metrics", { "thread-id": threadId }, values);
  }
}

export class TaskMetrics {
  #processed = 0;
  #dropped = 0;
  #latenessMs = 0;

  countProcessed(records: number, latenessMs: number): void {
    this.#processed += records;
    this.#latenessMs += latenessMs;
  }

  countDropped(): void {
    this.#dropped += 1;
  }

  metrics(threadId: string, taskId: string, recordsLeft: number): Metric[] {
    const values = {
      "process-total": this.#processed,
      "dropped-records-total": this.#dropped,
      "record-lateness-avg": mean(this.#latenessMs, this.#processed),
      "restore-remaining-records-total": recordsLeft,
    };
    return metricsOf("stream-task-metrics", { "thread-id": threadId, "task-id": taskId }, values);
  }
}

/** Store metrics of an active or standby task. */
export function storeMetrics(
  threadId: string,
  taskId: string,
  stores: readonly StoreUsage[],
): Metric[] {
  return stores.flatMap(({ store, gets, puts, restoredCount }) => {
    const tags = { "thread-id": threadId, "task-id": taskId, "state-id": store };
    const values = { "get-total": gets, "put-total": puts, "restore-total": restoredCount };
    return metricsOf("stream-state-metrics", tags, values);
  });
}

export function metricsOf(
  group: string,
  tags: Metric["tags"],
  values: Readonly<Record<string, number | string>>,
): Metric[] {
  return Object.entries(values).map(([name, value]) => ({ name, group, tags, value }));
}

function mean(sum: number, count: number): number {
  return count === 0 ? 0 : sum / count;
}
