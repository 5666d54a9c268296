// What the rooms of a group actor share.

import type { GroupSettings } from "../../config/group-config.ts";
import { OFFSETS_TOPIC } from "../../metadata/topic-names.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, Cast, Outbox, ReplyTo, Environment } from "../../runtime/actor.ts";
import type { Journal, JournalCasts } from "../coordinator/journal.ts";
import type { PendingChanges } from "../coordinator/pending-changes.ts";
import { tooLargeFor } from "../coordinator/too-large.ts";
import type { GroupCoordinatorProtocol } from "../group-coordinator/messages.ts";
import type { ClassicGroup } from "./classic/classic-group.ts";
import type { ConsumerGroup } from "./consumer/consumer-group.ts";
import type { GroupProtocol, GroupRequests, Rebalance, TopicList } from "./messages.ts";
import type { TransactionalCommitCasts } from "./offsets/commit-in-transaction.ts";
import type { OffsetStore } from "./offsets/offset-store.ts";
import type { Sharing } from "./sharing.ts";

/** What a group tells itself. */
export type GroupEvents = JournalCasts &
  TransactionalCommitCasts & {
    /** A member's time may be up. */
    sessionsDue: Cast<Record<string, never>>;
    /** The first rebalance has waited for more members; `patienceMs` is for those who have an id. */
    initialJoinDue: Cast<{ delayMs: number; remainingMs: number; patienceMs: number }>;
    /** Those who have not joined again by now are left behind. */
    joinDue: Cast<Record<string, never>>;
    /** Those who have not asked for their assignment by now are out. */
    syncDue: Cast<{ generationId: number }>;
    /** The assignments, or who has joined, are on disk by now, or count as not stored. */
    storeDue: Cast<{ generationId: number }>;
  };
export type GroupSelf = GroupProtocol & GroupEvents;

export type Args<K extends keyof GroupRequests> = GroupRequests[K]["args"];
export type Reply<K extends keyof GroupRequests> = ReplyTo<GroupRequests[K]["reply"]>;

export type GroupState = {
  readonly groupId: string;
  readonly out: Outbox<GroupSelf>;
  readonly environment: Environment;
  readonly coordinator: ActorRef<GroupCoordinatorProtocol>;
  readonly journal: Journal;
  /** Empty while it is a consumer group. */
  classic: ClassicGroup;
  /** Undefined: it is a classic group. */
  consumer: ConsumerGroup | undefined;
  /** Of the consumer group. */
  readonly changes: PendingChanges;
  /** As last told by the coordinator. */
  topics: TopicList;
  readonly offsets: OffsetStore;
  config: GroupSettings;
  /** The log holds a record of the classic group itself, beside its offsets. */
  isStored: boolean;
  /** Its end is being written: who asks now is to come again. */
  isDeleting: boolean;
  isDraining: boolean;
  /** Of classic members in a consumer group: they wait for the log alone. */
  readonly joinsToStore: Set<Reply<"joinGroup">>;
  /** When the timer `sessions` will look at the members; Infinity: it does not run. */
  sessionsDueMs: number;
  /** Of the topics that the group reads, as of its last rebalance. */
  partitionCounts: ReadonlyMap<string, number>;
  /** The rebalance that is under way. */
  sharing: Sharing | undefined;
  /** The newest last; so many are kept. */
  readonly rebalances: Rebalance[];
};

export function refuse<K extends keyof GroupRequests>(
  g: GroupState,
  replyTo: ReplyTo<GroupRequests[K]["reply"]>,
  errorCode: ErrorCode,
): void {
  const refusal =
    errorCode === ErrorCode.MESSAGE_TOO_LARGE
      ? {
          refused: ErrorCode.UNKNOWN_SERVER_ERROR,
          why: `Cannot store the group: ${tooLargeFor(OFFSETS_TOPIC)}`,
        }
      : { refused: errorCode };
  g.out.reply(replyTo as ReplyTo<typeof refusal>, refusal);
}
