// Builds ConsumerGroupHeartbeat requests. The first request, and the first after a failure, carries
// all fields; the others carry only changes (KIP-848; Kafka's HeartbeatState).

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from "../../../../protocol/src/kafka/messages/68-consumer-group-heartbeat.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import type { Cluster } from "../cluster.ts";
import type { Identity } from "./membership.ts";
import type { TopicPartition } from "./topic-partition.ts";
import { byTopic, comparePartitions, keyOf } from "./topic-partition.ts";

export const heartbeatApi = {
  request: ConsumerGroupHeartbeatRequest,
  response: ConsumerGroupHeartbeatResponse,
};

type BodyOptions = {
  readonly groupId: string;
  readonly groupInstanceId: string | null;
  readonly serverAssignor: string | null;
  readonly rebalanceTimeoutMs: number;
  readonly rackId: string | null;
};

/** Request fields, serialized for comparison. */
type SentFields = { readonly topics: string; readonly pattern: string; readonly owned: string };
const nothing: SentFields = { topics: "", pattern: "", owned: "" };

/** Topic names, or a pattern for the coordinator to match (RE2/J syntax). */
export type WantedTopics = { readonly topics: readonly string[]; readonly pattern: string | null };

export class HeartbeatBody {
  private readonly cluster: Cluster;
  private readonly options: BodyOptions;
  /** Fields that the coordinator has acknowledged, or undefined if its state is unknown. */
  private known: SentFields | undefined;
  private sent: SentFields = nothing;
  private hasHadPattern = false;

  constructor(cluster: Cluster, options: BodyOptions) {
    this.cluster = cluster;
    this.options = options;
  }

  resendAll(): void {
    this.known = undefined;
  }

  hasNews(wanted: WantedTopics, owned: readonly TopicPartition[]): boolean {
    const fields = fieldsOf(wanted, owned);
    const { known } = this;
    return (
      known?.topics !== fields.topics ||
      known.pattern !== fields.pattern ||
      known.owned !== fields.owned
    );
  }

  /** Records that the last request succeeded. */
  answered(): void {
    this.known = this.sent;
  }

  next(
    { memberId, generationId }: Identity,
    wanted: WantedTopics,
    owned: readonly TopicPartition[],
  ): Draft<typeof ConsumerGroupHeartbeatRequest> {
    const { groupId, groupInstanceId, serverAssignor, rebalanceTimeoutMs, rackId } = this.options;
    const { known } = this;
    this.sent = fieldsOf(wanted, owned);
    const { topics, pattern } = this.sent;
    // Omit the pattern unless we ever had one, because version 0 doesn't support the field.
    this.hasHadPattern ||= pattern !== "";
    const isPatternNews = known === undefined ? this.hasHadPattern : pattern !== known.pattern;
    const always = { groupId, memberId, memberEpoch: generationId };
    const partial = {
      ...always,
      ...(known?.topics === topics ? {} : { subscribedTopicNames: wanted.topics }),
      ...(isPatternNews ? { subscribedTopicRegex: pattern } : {}),
      ...(known?.owned === this.sent.owned ? {} : { topicPartitions: this.byId(owned) }),
    };
    // A static member sends its instance id with every heartbeat.
    const named = { ...partial, instanceId: groupInstanceId };
    return known === undefined ? { ...named, rebalanceTimeoutMs, serverAssignor, rackId } : named;
  }

  private byId(owned: readonly TopicPartition[]) {
    return byTopic(owned).map(({ topic, partitions }) => ({
      topicId: this.cluster.topic(topic)?.topicId ?? ZERO_UUID,
      partitions,
    }));
  }
}

function fieldsOf({ topics, pattern }: WantedTopics, owned: readonly TopicPartition[]): SentFields {
  const ownedText = [...owned].sort(comparePartitions).map(keyOf).join();
  return { topics: topics.join(), pattern: pattern ?? "", owned: ownedText };
}
