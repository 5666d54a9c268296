// The group coordinator's public messages. There's one coordinator per partition of
// `__consumer_offsets`, with the same key and worker as that partition.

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
  /** Topic ID of `__consumer_offsets`. */
  readonly topicId: string;
  readonly index: number;
  readonly config: GroupSettings;
  readonly overrides: GroupOverrides;
};

/** Lets the broker actor spawn the coordinators on its worker. */
export const spawnableGroupCoordinator: Spawnable<GroupCoordinatorSettings> = {
  kind: groupCoordinatorKind,
};

/** Group ID -> dynamic configs, unparsed. */
export type GroupOverrides = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Offsets to write as part of a transaction. */
export type TransactionalAppend = {
  readonly groupId: string;
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly adds: boolean;
  readonly records: readonly CoordinatorRecord[];
};

export type GroupCoordinatorProtocol = GroupRequests & {
  /** An empty filter matches everything. */
  listGroups: Call<
    { readonly states: readonly string[]; readonly types: readonly string[] },
    { readonly errorCode: ErrorCode; readonly groups: readonly ListedGroup[] }
  >;

  /**
   * Writes the marker to the coordinator's partition, and commits or drops the transaction's
   * offsets. Returns the partition's error code.
   */
  endTransaction: Call<TransactionMarker, { readonly errorCode: ErrorCode }>;

  configure: Cast<{ readonly config: GroupSettings }>;
  /** Per-group configs. Groups that aren't listed use the broker's settings. */
  configureGroups: Cast<{ readonly overrides: GroupOverrides }>;
  topicsChanged: Cast<{ readonly topics: TopicList }>;
  topicsDeleted: Cast<{ readonly topics: readonly DeletedTopic[] }>;
  /** Rejects new requests and fails parked ones. Writes in flight are still answered. */
  drain: Cast<Record<string, never>>;
  /** Stops the coordinator's groups. After the reply, the coordinator can be stopped too. */
  resign: Call<Record<string, never>, Record<string, never>>;

  // From its groups.

  appendInTransaction: Call<
    TransactionalAppend,
    { readonly errorCode: ErrorCode; readonly baseOffset: number }
  >;
  groupChanged: Cast<ListedGroup>;
  /**
   * The group has no state in memory or in the log. `requestCount` is the number of requests it has
   * received, so that the coordinator doesn't stop it while another one is in flight.
   */
  groupIdle: Cast<{ readonly groupId: string; readonly requestCount: number }>;
};
