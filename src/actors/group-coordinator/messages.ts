// What a group coordinator hears: the public face of actors/group-coordinator. There is one for each
// partition of the offsets topic, on the worker of that partition and under its key.

import type { GroupSettings } from "../../config/group-config.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, Call, Cast, Spawnable } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { CoordinatorRecord } from "../coordinator/records.ts";
import type { DeletedTopic, GroupRequests, ListedGroup, TopicList } from "../group/messages.ts";
import type { TransactionMarker } from "../transaction-link/messages.ts";

export const groupCoordinatorKind = "group-coordinator";

export function groupCoordinatorRef(
  topicId: string,
  index: number,
): ActorRef<GroupCoordinatorProtocol> {
  return refTo(groupCoordinatorKind, `${topicId}-${index}`);
}

export type GroupCoordinatorSettings = {
  /** Of the offsets topic. */
  readonly topicId: string;
  readonly index: number;
  readonly config: GroupSettings;
  readonly overrides: GroupOverrides;
};

/** For the broker, which creates the coordinators of its worker. */
export const spawnableGroupCoordinator: Spawnable<GroupCoordinatorSettings> = {
  kind: groupCoordinatorKind,
};

/** By group id: its configs as they were set. */
export type GroupOverrides = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Offsets of a group, to be written as part of a transaction. */
export type TransactionalAppend = {
  readonly groupId: string;
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly adds: boolean;
  readonly records: readonly CoordinatorRecord[];
};

export type GroupCoordinatorProtocol = GroupRequests & {
  /** Empty filters let everything through. */
  listGroups: Call<
    { readonly states: readonly string[]; readonly types: readonly string[] },
    { readonly errorCode: ErrorCode; readonly groups: readonly ListedGroup[] }
  >;

  /**
   * Writes the marker by the coordinator's partition; the offsets of the transaction count or go. Answered
   * as a partition answers, when that is so.
   */
  endTransaction: Call<TransactionMarker, { readonly errorCode: ErrorCode }>;

  configure: Cast<{ readonly config: GroupSettings }>;
  /** What single groups are configured to; those that are not named are as the broker is. */
  configureGroups: Cast<{ readonly overrides: GroupOverrides }>;
  topicsChanged: Cast<{ readonly topics: TopicList }>;
  topicsDeleted: Cast<{ readonly topics: readonly DeletedTopic[] }>;
  /** Takes no more requests and lets nobody wait; what is being written still gets its answer. */
  drain: Cast<Record<string, never>>;
  /** Ends the coordinator's groups; after the answer it may be stopped. */
  resign: Call<Record<string, never>, Record<string, never>>;

  // From its groups.

  appendInTransaction: Call<
    TransactionalAppend,
    { readonly errorCode: ErrorCode; readonly baseOffset: number }
  >;
  groupChanged: Cast<ListedGroup>;
  /**
   * There is nothing in the group, in memory or in the log. `heard` is how many messages it had got,
   * so that one that is on its way is not lost with the group.
   */
  groupIdle: Cast<{ readonly groupId: string; readonly requestCount: number }>;
};
