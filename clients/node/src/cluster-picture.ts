// What a client has been told of its cluster: brokers, topics, and who leads which partition. Brokers hear of a change one
// after the other, so an answer may be older than what is known: leaders have epochs, and a later one is never forgotten
// for an earlier one (KIP-320).

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataResponse } from "../../../protocol/src/kafka/messages/03-metadata.ts";
import type { SocketAddress } from "../../../protocol/src/ports.ts";

export type PartitionInfo = {
  /** -1: nobody leads it. */
  readonly leaderId: number;
  /** -1: brokers as old as that do not tell. */
  readonly leaderEpoch: number;
  /** Where its replicas are; those of brokers without one are missing. */
  readonly racks: ReadonlySet<string>;
};

export type TopicInfo = {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: ReadonlyMap<number, PartitionInfo>;
};

/** What a broker adds to a refusal: who leads instead, and where brokers are (KIP-951). */
export type LeaderHint = {
  readonly leader: { readonly leaderId: number; readonly leaderEpoch: number };
  readonly endpoints: readonly (SocketAddress & { readonly nodeId: number })[];
};

type Told = MetadataResponse["topics"][number]["partitions"][number];
type Topic = Omit<TopicInfo, "partitions"> & { readonly partitions: Map<number, PartitionInfo> };

export class ClusterPicture {
  readonly brokers = new Map<number, SocketAddress>();
  /** Why there is nothing to know of a topic. */
  readonly refusals = new Map<string, number>();
  #topics = new Map<string, Topic>();

  get topics(): ReadonlyMap<string, TopicInfo> {
    return this.#topics;
  }

  /** `isWhole`: topics that it does not name are gone. `hasEpochs`: those of its leaders can be relied on. */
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
    const partitionOf = (told: Told, known: PartitionInfo | undefined): PartitionInfo => {
      const leaderEpoch = hasEpochs ? told.leaderEpoch : -1;
      const replicas = told.replicaNodes.map((node) => racks.get(node));
      const itsRacks = new Set(replicas.filter((rack) => typeof rack === "string"));
      if (known === undefined || leaderEpoch < 0 || leaderEpoch >= known.leaderEpoch) {
        return { leaderId: told.leaderId, leaderEpoch, racks: itsRacks };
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
      // Epochs of a topic that was made anew begin anew; without ids nobody could tell.
      const isSame = topicId !== ZERO_UUID && former.get(name)?.topicId === topicId;
      const known = isSame ? former.get(name)?.partitions : undefined;
      const infos = partitions.map((told) => {
        return [told.partitionIndex, partitionOf(told, known?.get(told.partitionIndex))] as const;
      });
      this.#topics.set(name, { name, topicId, partitions: new Map(infos) });
    }
  }

  /** Old news change nothing, nor does a leader that cannot be reached. */
  heed(topic: string, index: number, { leader, endpoints }: LeaderHint): void {
    const { leaderId, leaderEpoch } = leader;
    const partitions = this.#topics.get(topic)?.partitions;
    const known = partitions?.get(index);
    if (known === undefined || leaderId < 0 || leaderEpoch <= known.leaderEpoch) return;
    const place = endpoints.find(({ nodeId }) => nodeId === leaderId);
    if (place !== undefined) this.brokers.set(leaderId, { host: place.host, port: place.port });
    if (this.brokers.has(leaderId)) partitions?.set(index, { ...known, leaderId, leaderEpoch });
  }
}
