// Records that an application has written for itself and processed since are deleted now and then: nobody else reads them,
// and their topics keep records for ever.

import { Admin } from "../../../node/src/admin.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import type { OffsetToCommit } from "../../../node/src/group/group-offsets.ts";

const EVERY_MS = 30_000;

export class RepartitionPurge {
  readonly #cluster: Cluster;
  readonly #own: ReadonlySet<string>;
  readonly #done = new Map<string, number>();
  #dueMs: number;

  /** `own`: the topics that the application has made for that. Others' may have names like theirs. */
  constructor(cluster: Cluster, own: ReadonlySet<string>) {
    this.#cluster = cluster;
    this.#own = own;
    this.#dueMs = cluster.ports.clock.monotonicMs() + EVERY_MS;
  }

  /** `committed`: how far all partitions are. What cannot be deleted now is with the next. */
  maybeRun(committed: () => readonly OffsetToCommit[]): void {
    const nowMs = this.#cluster.ports.clock.monotonicMs();
    if (nowMs < this.#dueMs) return;
    this.#dueMs = nowMs + EVERY_MS;
    const admin = new Admin(this.#cluster);
    for (const { topic, partition, offset } of committed()) {
      const key = keyOf({ topic, partition });
      if (!this.#own.has(topic) || offset <= (this.#done.get(key) ?? 0)) continue;
      admin.deleteRecords(topic, partition, offset, (outcome) => {
        if (outcome.ok && outcome.value.errorCode === 0) this.#done.set(key, offset);
      });
    }
  }
}
