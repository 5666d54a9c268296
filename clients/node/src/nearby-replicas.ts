// Fetching from followers: a leader can redirect a consumer to a replica in its rack (KIP-392). The
// consumer returns to the leader after a while, on a leader change, or if the replica fails. After
// a failure it withholds its rack for some time, so that the leader serves it directly.

import type { PartitionInfo } from "./cluster-picture.ts";
import type { Cluster } from "./cluster.ts";

export type NearbyReplica = {
  readonly nodeId: number;
  /** Epoch of the leader that chose this replica. */
  readonly leaderEpoch: number;
  readonly untilMs: number;
};

const READ_THERE_MS = 300_000;
/** Long enough for a leader to notice that a broker is down. */
const LEADERS_ONLY_MS = 10_000;

export class NearbyReplicas {
  readonly #cluster: Cluster;
  readonly #rackId: string;
  #leadersOnlyUntilMs = -Infinity;

  constructor(cluster: Cluster, rackId: string) {
    this.#cluster = cluster;
    this.#rackId = rackId;
  }

  /** Rack to send in fetches. Empty while redirects are unwanted. */
  get rackId(): string {
    return this.#nowMs < this.#leadersOnlyUntilMs ? "" : this.#rackId;
  }

  isUsable(replica: NearbyReplica, leader: PartitionInfo): boolean {
    const isNamed = replica.leaderEpoch === leader.leaderEpoch;
    return isNamed && this.#nowMs < replica.untilMs && this.#cluster.hasBroker(replica.nodeId);
  }

  /** Returns the replica that a response redirects to, or undefined to stay with this broker. */
  redirectFrom(
    nodeId: number,
    { preferredReadReplica: replicaId }: { readonly preferredReadReplica: number },
    { leaderEpoch }: { readonly leaderEpoch: number },
  ): NearbyReplica | undefined {
    if (replicaId < 0) return undefined;
    if (replicaId !== nodeId && this.#cluster.hasBroker(replicaId)) {
      return { nodeId: replicaId, leaderEpoch, untilMs: this.#nowMs + READ_THERE_MS };
    }
    this.failed();
    return undefined;
  }

  /** Called when a replica is unreachable or returns an error. */
  failed(): void {
    this.#leadersOnlyUntilMs = this.#nowMs + LEADERS_ONLY_MS;
  }

  get #nowMs(): number {
    return this.#cluster.ports.clock.monotonicMs();
  }
}
