// Asks all clusters at once, without letting one that hangs hold up the answers of the others.

import { clearTimeout, setTimeout } from "../../../protocol/src/base/timers.ts";
import type { Cluster } from "../cluster.ts";
import { ApiError } from "../errors.ts";

const DEADLINE_MS = 8_000;
/** Time that the other clusters get once one has answered. */
const GRACE_MS = 1_000;

export class ClusterPoll {
  readonly #clusters: readonly Cluster[];
  /** Clusters that missed their last deadline. They get no grace until they answer again. */
  readonly #late = new Set<Cluster>();

  constructor(clusters: readonly Cluster[]) {
    this.#clusters = clusters;
  }

  /** Returns the results in the order of the clusters. */
  async ask<T>(question: (cluster: Cluster) => Promise<T>): Promise<PromiseSettledResult<T>[]> {
    const results = new Map<Cluster, PromiseSettledResult<T>>();
    const { promise: enough, resolve } = Promise.withResolvers<void>();
    const deadline = setTimeout(resolve, DEADLINE_MS);
    let grace: NodeJS.Timeout | undefined;
    for (const cluster of this.#clusters) {
      void Promise.allSettled([question(cluster)]).then(([result]) => {
        results.set(cluster, result);
        if (result.status === "fulfilled") {
          this.#late.delete(cluster);
          grace ??= setTimeout(resolve, GRACE_MS).unref();
        }
        const isDone = (each: Cluster) =>
          results.has(each) || (grace !== undefined && this.#late.has(each));
        if (this.#clusters.every(isDone)) resolve();
      });
    }
    await enough;
    clearTimeout(deadline);
    clearTimeout(grace);
    return this.#clusters.map((cluster) => results.get(cluster) ?? this.#missed(cluster));
  }

  #missed(cluster: Cluster): PromiseRejectedResult {
    this.#late.add(cluster);
    const reason = new ApiError(503, `cluster "${cluster.name}" isn't responding`, 50003);
    return { status: "rejected", reason };
  }
}
