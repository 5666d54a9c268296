// Where to read instead of at the leader: a leader sends readers of a rack to a replica there (KIP-392). It is asked again
// after a while, when another leads, and when that replica fails; for some time it is then not told the rack, so that it
// serves the reader itself.

import type { PartitionInfo } from "./cluster-picture.ts";
import type { Cluster } from "./cluster.ts";

export type NearbyReplica = {
  readonly nodeId: number;
  /** Of the leader that has named it. */
  readonly leaderEpoch: number;
  readonly untilMs: number;
};

const READ_THERE_MS = 300_000;
/** By then a leader knows that a broker is gone. */
const LEADERS_ONLY_MS = 10_000;

export class NearbyReplicas {
  readonly #cluster: Cluster;
  readonly #rackId: string;
  #leadersOnlyUntilMs = -Infinity;

  constructor(cluster: Cluster, rackId: string) {
    this.#cluster = cluster;
    this.#rackId = rackId;
  }

  /** What brokers are told; empty: they are to send us nowhere. */
  get rackId(): string {
    return this.#nowMs < this.#leadersOnlyUntilMs ? "" : this.#rackId;
  }

  isOfUse(replica: NearbyReplica, leader: PartitionInfo): boolean {
    const isNamed = replica.leaderEpoch === leader.leaderEpoch;
    return isNamed && this.#nowMs < replica.untilMs && this.#cluster.hasBroker(replica.nodeId);
  }

  /** Undefined: the broker that has answered goes on by itself. */
  toldBy(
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

  /** One could not be reached, or has not got what we read. */
  failed(): void {
    this.#leadersOnlyUntilMs = this.#nowMs + LEADERS_ONLY_MS;
  }

  get #nowMs(): number {
    return this.#cluster.ports.clock.monotonicMs();
  }
}
