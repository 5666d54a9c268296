// The group actor's public messages. A group's key is `<coordinator key>/<group ID>`, and it runs
// on its coordinator's worker. The coordinator forwards client requests, and the group replies
// directly to the caller.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from "../../../protocol/src/kafka/messages/68-consumer-group-heartbeat.ts";
import type { GroupSettings } from "../../config/group-config.ts";
import type { ActorRef, Call, Cast, Spawnable } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { StoredRecord } from "../coordinator/records.ts";
import { placePartition } from "../partition/messages.ts";

export const groupKind = "group";

export function groupRef(coordinatorKey: string, groupId: string): ActorRef<GroupProtocol> {
  return refTo(groupKind, `${coordinatorKey}/${groupId}`);
}

/**
 * Places the group with its coordinator, whose key `<topic ID>-<index>` precedes the first slash.
 */
export function placeGroup(key: string, workerCount: number): number {
  return placePartition(key.slice(0, key.indexOf("/")), workerCount);
}

export type GroupActorSettings = {
  readonly groupId: string;
  /** Topic ID of `__consumer_offsets`. */
  readonly topicId: string;
  readonly index: number;
  readonly config: GroupSettings;
  /** The group's records in log order. */
  readonly records: readonly StoredRecord[];
  /** All topics at load time. Offsets for any other topic belong to a deleted one. */
  readonly topics: TopicList;
};

/** Lets the coordinator spawn groups. */
export const spawnableGroup: Spawnable<GroupActorSettings> = { kind: groupKind };

export type CatalogTopic = {
  readonly name: string;
  readonly topicId: string;
  readonly partitionCount: number;
};

/** All topics in the cluster. Immutable, and shared by the groups on a worker. */
export type TopicList = {
  /** Increases with every change. */
  readonly version: number;
  readonly topics: readonly CatalogTopic[];
};

export const noTopics: TopicList = { version: -1, topics: [] };

/** An error for the request as a whole. */
export type Refused = {
  readonly refused: ErrorCode;
  readonly why?: string;
  /** Topics that a pattern matched. The caller must authorize them and retry with `judged`. */
  readonly matched?: readonly string[];
};

export function isRefused(reply: object): reply is Refused {
  return "refused" in reply;
}

// ------------------------------------------------------------ the classic protocol

export type JoinProtocol = { readonly name: string; readonly metadata: Uint8Array };

/** The group takes ownership of the byte arrays. */
export type JoinArgs = {
  readonly groupId: string;
  /** Empty for a new member. */
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly protocolType: string;
  readonly protocols: readonly JoinProtocol[];
  /** KIP-394: a new member receives its ID and must rejoin with it. */
  readonly requiresKnownMemberId: boolean;
  /** KIP-814: a returning static leader can be asked to skip the assignment. */
  readonly supportsSkippingAssignment: boolean;
  /** The client's reason for joining (KIP-800). */
  readonly reason: string | null;
};

export type JoinedMember = {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly metadata: Uint8Array;
};

export type JoinReply = {
  readonly errorCode: ErrorCode;
  readonly generationId: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly leader: string;
  readonly skipAssignment: boolean;
  readonly memberId: string;
  /** Empty unless the member is the leader. */
  readonly members: readonly JoinedMember[];
};

/** Builds a failed JoinGroup reply. */
export function noJoin(errorCode: ErrorCode, memberId: string): JoinReply {
  return {
    errorCode,
    generationId: -1,
    protocolType: null,
    protocolName: null,
    leader: "",
    skipAssignment: false,
    memberId,
    members: [],
  };
}

type MemberOfGeneration = {
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
};

export type SyncArgs = MemberOfGeneration & {
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  /** Sent by the leader. The group takes ownership of the byte arrays. */
  readonly assignments: readonly { readonly memberId: string; readonly assignment: Uint8Array }[];
};

export type SyncReply = {
  readonly errorCode: ErrorCode;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly assignment: Uint8Array;
};

export type LeavingMember = {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly reason: string | null;
};

export type LeftMember = {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly errorCode: ErrorCode;
};

export type DescribedMember = {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly metadata: Uint8Array;
  readonly assignment: Uint8Array;
};

export type DescribedGroup = {
  readonly state: string;
  readonly protocolType: string;
  readonly protocolName: string;
  readonly members: readonly DescribedMember[];
};

// ------------------------------------------------------------ the consumer protocol (KIP-848)

export type ConsumerHeartbeatArgs = ConsumerGroupHeartbeatRequest & {
  readonly apiVersion: number;
  readonly clientId: string;
  readonly clientHost: string;
  /**
   * Authorization result for the topics that a pattern matched. If omitted, all topics are allowed.
   */
  readonly judged?: { readonly names: readonly string[]; readonly hidden: readonly string[] };
};

export type ConsumerHeartbeatReply = Omit<ConsumerGroupHeartbeatResponse, "throttleTimeMs">;

export type AssignedTopic = { readonly topicId: string; readonly partitions: readonly number[] };

type DescribedConsumer = {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly memberEpoch: number;
  readonly clientId: string;
  readonly clientHost: string;
  readonly subscribedTopicNames: readonly string[];
  readonly subscribedTopicRegex: string;
  readonly assigned: readonly AssignedTopic[];
  readonly target: readonly AssignedTopic[];
  /** True if the member uses the classic protocol. */
  readonly isClassic: boolean;
};

export type DescribedConsumerGroup = {
  readonly state: string;
  readonly groupEpoch: number;
  readonly assignmentEpoch: number;
  readonly assignorName: string;
  readonly members: readonly DescribedConsumer[];
};

// ------------------------------------------------------------ offsets

type CommittedPartition = {
  readonly partitionIndex: number;
  readonly offset: bigint;
  readonly leaderEpoch: number;
  readonly metadata: string;
};

export type CommitArgs = {
  readonly groupId: string;
  /** -1 if the caller isn't a member. */
  readonly generationIdOrMemberEpoch: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** -1 to use the broker's retention. */
  readonly retentionTimeMs: number;
  readonly apiVersion: number;
  readonly topics: readonly {
    readonly name: string;
    readonly topicId: string;
    readonly partitions: readonly CommittedPartition[];
  }[];
};

/** Offsets that take effect when the producer's transaction commits. */
export type TransactionalCommitArgs = Omit<CommitArgs, "retentionTimeMs"> & {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** If true, this request also adds the group to the transaction (KIP-890). */
  readonly adds: boolean;
};

/** One error code per partition, in request order. */
export type PartitionErrors = { readonly errorCodes: readonly ErrorCode[] };

export type TopicPartitions = { readonly name: string; readonly partitions: readonly number[] };

export type FetchOffsetsArgs = {
  readonly groupId: string;
  readonly memberId: string | null;
  readonly memberEpoch: number;
  readonly requireStable: boolean;
  /** Null fetches all offsets. A nonzero topic ID must match the one that was committed. */
  readonly topics: readonly (TopicPartitions & { readonly topicId: string })[] | null;
};

export type FetchedPartition = CommittedPartition & { readonly errorCode: ErrorCode };

export type FetchOffsetsReply = {
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: readonly FetchedPartition[];
  }[];
};

// ------------------------------------------------------------ rebalance causes

export type RebalanceCause =
  | "member joined"
  | "member rejoined"
  | "member left"
  | "session expired"
  | "join not repeated in time"
  | "subscription changed"
  | "leader rejoined"
  | "static member returned"
  | "no assignment asked for in time"
  | "assignment not stored"
  | "too many members"
  | "partitions not given up in time"
  | "topics changed";

/** A count of 0 means that the topic doesn't exist. */
export type ChangedTopic = {
  readonly name: string;
  readonly partitionsBefore: number;
  readonly partitions: number;
};

export type Rebalance = {
  readonly atMs: number;
  /** The generation or group epoch that the rebalance ended. */
  readonly generationId: number;
  readonly cause: RebalanceCause;
  /** Empty if no single member caused the rebalance. */
  readonly memberId: string;
  readonly clientId: string;
  readonly groupInstanceId: string | null;
  /** The client's reason (KIP-800), or why the assignment couldn't be stored. */
  readonly reason: string | null;
  /** Subscribed topics that changed since the previous rebalance. */
  readonly changedTopics: readonly ChangedTopic[];
};

// ------------------------------------------------------------ the protocol

/** Client requests, which the coordinator forwards. */
export type GroupRequests = {
  joinGroup: Call<JoinArgs, JoinReply | Refused>;
  syncGroup: Call<SyncArgs, SyncReply | Refused>;
  heartbeat: Call<MemberOfGeneration, { readonly errorCode: ErrorCode } | Refused>;
  leaveGroup: Call<
    { readonly groupId: string; readonly members: readonly LeavingMember[] },
    { readonly members: readonly LeftMember[] } | Refused
  >;
  describeGroup: Call<{ readonly groupId: string }, DescribedGroup | Refused>;
  consumerHeartbeat: Call<ConsumerHeartbeatArgs, ConsumerHeartbeatReply | Refused>;
  describeConsumerGroup: Call<{ readonly groupId: string }, DescribedConsumerGroup | Refused>;
  deleteGroup: Call<{ readonly groupId: string }, { readonly errorCode: ErrorCode } | Refused>;
  commitOffsets: Call<CommitArgs, PartitionErrors | Refused>;
  commitInTransaction: Call<TransactionalCommitArgs, PartitionErrors | Refused>;
  fetchOffsets: Call<FetchOffsetsArgs, FetchOffsetsReply | Refused>;
  deleteOffsets: Call<
    { readonly groupId: string; readonly topics: readonly TopicPartitions[] },
    PartitionErrors | Refused
  >;
  /** Returns recent rebalances, newest first. */
  rebalances: Call<
    { readonly groupId: string },
    { readonly rebalances: readonly Rebalance[] } | Refused
  >;
};

/** Includes the ID, because a new topic may already have the same name. */
export type DeletedTopic = { readonly name: string; readonly topicId: string };

export type GroupProtocol = GroupRequests & {
  configure: Cast<{ readonly config: GroupSettings }>;
  topicsChanged: Cast<{ readonly topics: TopicList }>;
  /** Removes the offsets of these topics. */
  topicsDeleted: Cast<{ readonly topics: readonly DeletedTopic[] }>;
  expireOffsets: Cast<Record<string, never>>;
  /** Sent for a transaction that includes offsets of this group. */
  transactionEnded: Cast<{ readonly producerId: number; readonly isCommit: boolean }>;
  /** Fails all long-waiting requests because the node is shutting down. */
  drain: Cast<Record<string, never>>;
};

/** A group's entry in ListGroups. */
export type GroupSummary = {
  readonly groupId: string;
  readonly state: string;
  readonly protocolType: string;
  readonly groupType: "classic" | "consumer";
};

export type ListedGroup = GroupSummary & { readonly memberCount: number };

// A `TopicList` indexed by name and ID. Each list is indexed only once.

export type TopicCatalog = {
  readonly version: number;
  byName(name: string): CatalogTopic | undefined;
  byId(topicId: string): CatalogTopic | undefined;
  names(): Iterable<string>;
};

const catalogs = new WeakMap<TopicList, TopicCatalog>();

export function catalogOf(list: TopicList): TopicCatalog {
  let catalog = catalogs.get(list);
  if (catalog === undefined) {
    const byName = new Map(list.topics.map((topic) => [topic.name, topic]));
    const byId = new Map(list.topics.map((topic) => [topic.topicId, topic]));
    catalog = {
      version: list.version,
      byName: (name) => byName.get(name),
      byId: (topicId) => byId.get(topicId),
      names: () => byName.keys(),
    };
    catalogs.set(list, catalog);
  }
  return catalog;
}
