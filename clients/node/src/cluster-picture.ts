// The client's metadata cache: brokers, topics and partition leaders. Brokers learn of changes at
// different times, so a response can be older than the cache. A leader is never replaced by one
// with a lower epoch (KIP-320).

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataResponse } from "../../../protocol/src/kafka/messages/03-metadata.ts";
import type { SocketAddress } from "../../../protocol/src/ports.ts";

export type PartitionInfo = {
  /** -1 if there's no leader. */
  readonly leaderId: number;
  /** -1 if the broker is too old to report it. */
  readonly leaderEpoch: number;
  /** Racks of the partition's replicas. Brokers without a rack are omitted. */
  readonly racks: ReadonlySet<string>;
};

export type TopicInfo = {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: ReadonlyMap<number, PartitionInfo>;
};

/** The current leader and its address, as attached to an error response (KIP-951). */
export type LeaderHint = {
  readonly leader: { readonly leaderId: number; readonly leaderEpoch: number };
  readonly endpoints: readonly (SocketAddress & { readonly nodeId: number })[];
};

type PartitionMetadata = MetadataResponse["topics"][number]["partitions"][number];
type Topic = Omit<TopicInfo, "partitions"> & { readonly partitions: Map<number, PartitionInfo> };

export class ClusterPicture {
  readonly brokers = new Map<number, SocketAddress>();
  /** The last metadata error code of each topic that couldn't be looked up. */
  readonly refusals = new Map<string, number>();
  #topics = new Map<string, Topic>();

  get topics(): ReadonlyMap<string, TopicInfo> {
    return this.#topics;
  }

  /**
   * Applies a metadata response. With `isWhole`, unlisted topics are dropped. `hasEpochs` means its
   * leader epochs are reliable.
   */
  learn(
    metadata: MetadataResponse,
    { isWhole, hasEpochs }: { readonly isWhole: boolean; readonly hasEpochs: boolean },
  ): void {
    const formerBrokers = new Map(this.brokers);
    const former = this.#topics;
    if (isWhole) this.#topics = new Map();
    this.brokers.clear();
    const racks = new Map<number, string | null>();
    for (const { nodeId, host, port, rack } of metadata.brokers) {
      this.brokers.set(nodeId, { host, port });
      racks.set(nodeId, rack);
    }
    const partitionOf = (
      reported: PartitionMetadata,
      known: PartitionInfo | undefined,
    ): PartitionInfo => {
      const leaderEpoch = hasEpochs ? reported.leaderEpoch : -1;
      const replicas = reported.replicaNodes.map((node) => racks.get(node));
      const itsRacks = new Set(replicas.filter((rack) => typeof rack === "string"));
      if (known === undefined || leaderEpoch < 0 || leaderEpoch >= known.leaderEpoch) {
        return { leaderId: reported.leaderId, leaderEpoch, racks: itsRacks };
      }
      const address = formerBrokers.get(known.leaderId);
      if (address !== undefined && !this.brokers.has(known.leaderId)) {
        this.brokers.set(known.leaderId, address);
      }
      return { ...known, racks: itsRacks };
    };
    for (const { errorCode, name, topicId, partitions } of metadata.topics) {
      if (name === null) continue;
      if (errorCode !== ErrorCode.NONE) {
        this.#topics.delete(name);
        this.refusals.set(name, errorCode);
        continue;
      }
      this.refusals.delete(name);
      // Epochs restart when a topic is recreated, and only topic ids can reveal that.
      const isSame = topicId !== ZERO_UUID && former.get(name)?.topicId === topicId;
      const known = isSame ? former.get(name)?.partitions : undefined;
      const infos = partitions.map((reported) => {
        return [
          reported.partitionIndex,
          partitionOf(reported, known?.get(reported.partitionIndex)),
        ] as const;
      });
      this.#topics.set(name, { name, topicId, partitions: new Map(infos) });
    }
  }

  /** Applies a leader hint, unless it's stale or the leader's address is unknown. */
  applyLeaderHint(topic: string, index: number, { leader, endpoints }: LeaderHint): void {
    const { leaderId, leaderEpoch } = leader;
    const partitions = this.#topics.get(topic)?.partitions;
    const known = partitions?.get(index);
    if (known === undefined || leaderId < 0 || leaderEpoch <= known.leaderEpoch) return;
    const place = endpoints.find(({ nodeId }) => nodeId === leaderId);
    if (place !== undefined) this.brokers.set(leaderId, { host: place.host, port: place.port });
    if (this.brokers.has(leaderId)) partitions?.set(index, { ...known, leaderId, leaderEpoch });
  }
}
