// The state that all request handlers of a group share: which protocol is in use, the settings, the
// journal and the session timer.

import { randomUuid } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { GroupSettings } from "../../config/group-config.ts";
import { OFFSETS_TOPIC } from "../../metadata/topic-names.ts";
import type { ActorRef, Cast, Environment, Outbox, ReplyTo } from "../../runtime/actor.ts";
import type { JournalCasts } from "../coordinator/journal.ts";
import { Journal } from "../coordinator/journal.ts";
import { PendingChanges } from "../coordinator/pending-changes.ts";
import { tooLargeFor } from "../coordinator/records.ts";
import type { GroupCoordinatorProtocol } from "../group-coordinator/messages.ts";
import { groupCoordinatorRef } from "../group-coordinator/messages.ts";
import { partitionRef } from "../partition/messages.ts";
import { ClassicGroup } from "./classic/classic-group.ts";
import type { ConsumerGroup, GroupContext } from "./consumer/consumer-group.ts";
import type { GroupActorSettings, GroupProtocol, GroupRequests, TopicList } from "./messages.ts";
import { catalogOf, noTopics } from "./messages.ts";
import type { TransactionalCommitCasts } from "./offsets/commit-and-fetch.ts";
import { OffsetStore } from "./offsets/offset-store.ts";
import { RebalanceLog } from "./rebalance-log.ts";

/** Timers and write results that the group sends to itself. */
export type GroupEvents = JournalCasts &
  TransactionalCommitCasts & {
    /** A member's deadline may have passed. */
    sessionsDue: Cast<Record<string, never>>;
    /**
     * The initial rebalance delay is over. `graceMs` is extra time for members with a pending ID.
     */
    initialJoinDue: Cast<{ delayMs: number; remainingMs: number; graceMs: number }>;
    /** The deadline for rejoining has passed. */
    joinDue: Cast<Record<string, never>>;
    /** The deadline for sending SyncGroup has passed. */
    syncDue: Cast<{ generationId: number }>;
    /** The deadline for storing an assignment or a join has passed. */
    storeDue: Cast<{ generationId: number }>;
  };
export type GroupSelf = GroupProtocol & GroupEvents;

export type Args<K extends keyof GroupRequests> = GroupRequests[K]["args"];
export type Reply<K extends keyof GroupRequests> = ReplyTo<GroupRequests[K]["reply"]>;

export class GroupState {
  readonly groupId: string;
  readonly out: Outbox<GroupSelf>;
  readonly environment: Environment;
  readonly coordinator: ActorRef<GroupCoordinatorProtocol>;
  readonly journal: Journal;
  /** Changes to the consumer group that aren't durable yet. */
  readonly changes: PendingChanges;
  readonly offsets = new OffsetStore();
  readonly rebalanceLog = new RebalanceLog(this);
  #classic = new ClassicGroup();
  #consumer: ConsumerGroup | undefined;
  #config: GroupSettings;
  #topics = noTopics;
  #isClassicStored = false;
  #isDeleting = false;
  /** When the `sessions` timer fires, or Infinity if it isn't running. */
  #sessionsDueMs = Infinity;
  /** JoinGroup requests of classic members in a consumer group, waiting only for the log write. */
  readonly #unstoredJoins = new Set<Reply<"joinGroup">>();

  constructor(settings: GroupActorSettings, out: Outbox<GroupSelf>, environment: Environment) {
    const { groupId, topicId, index, config } = settings;
    const writer = { topic: OFFSETS_TOPIC, groupId };
    this.groupId = groupId;
    this.out = out;
    this.environment = environment;
    this.coordinator = groupCoordinatorRef(topicId, index);
    this.journal = new Journal(out, environment, partitionRef(topicId, index), writer);
    this.changes = new PendingChanges(this.journal, () => this.#afterRollback());
    this.#config = config;
  }

  // ------------------------------------------------------------ the protocol in use

  /** The classic group. Empty while the group uses the consumer protocol. */
  get classic(): ClassicGroup {
    return this.#classic;
  }

  /** The consumer group, or undefined while the group uses the classic protocol. */
  get consumer(): ConsumerGroup | undefined {
    return this.#consumer;
  }

  switchProtocol(classic: ClassicGroup, consumer: ConsumerGroup | undefined): void {
    this.#classic = classic;
    this.#consumer = consumer;
  }

  // ------------------------------------------------------------ input from the coordinator

  get config(): GroupSettings {
    return this.#config;
  }

  configure(config: GroupSettings): void {
    this.#config = config;
  }

  get topics(): TopicList {
    return this.#topics;
  }

  updateTopics(topics: TopicList): void {
    const isFirst = this.#topics.version < 0;
    this.#topics = topics;
    if (isFirst) this.rebalanceLog.snapshotTopics();
    this.#consumer?.requestMetadataRefresh();
  }

  /** Returns the settings, topics and time that consumer group logic needs for one request. */
  context(hidden: readonly string[] = []): GroupContext {
    const { environment } = this;
    return {
      settings: this.#config.consumer,
      topics: catalogOf(this.#topics),
      hidden,
      nowMs: environment.monotonicMs(),
      wallMs: environment.wallMs(),
      newMemberId: () => randomUuid((length) => environment.bytes(length)),
    };
  }

  // ------------------------------------------------------------ existence and deletion

  /** True if the group has no state, either in memory or in the log. */
  get isUnknown(): boolean {
    if (this.#consumer !== undefined) return false;
    return !this.#isClassicStored && this.offsets.isEmpty && !this.#classic.isInUse;
  }

  /** True if the log holds a classic group metadata record. Offsets don't count. */
  get isClassicStored(): boolean {
    return this.#isClassicStored;
  }

  markClassicStored(): void {
    this.#isClassicStored = true;
  }

  markClassicRemoved(): void {
    this.#isClassicStored = false;
  }

  /** True while the group's tombstones are being written. Requests get a retriable error. */
  get isDeleting(): boolean {
    return this.#isDeleting;
  }

  startDeleting(): void {
    this.#isDeleting = true;
  }

  stopDeleting(): void {
    this.#isDeleting = false;
  }

  /** Resets the group after its tombstones have been written. */
  reset(): void {
    this.#isClassicStored = false;
    this.#consumer = undefined;
    this.#classic.forget();
  }

  // ------------------------------------------------------------ the session timer

  /** Makes sure that the timer fires by `deadlineMs`. All members share this one timer. */
  watchSession(deadlineMs: number): void {
    if (deadlineMs >= this.#sessionsDueMs) return;
    this.#sessionsDueMs = deadlineMs;
    this.out.startTimer("sessions", deadlineMs - this.environment.monotonicMs(), "sessionsDue", {});
  }

  sessionTimerFired(): void {
    this.#sessionsDueMs = Infinity;
  }

  /** Gives each consumer group member a deadline, and starts the timer. */
  watchConsumers(consumer: ConsumerGroup): void {
    consumer.armDeadlines(this.context());
    this.watchSession(consumer.nextDeadlineMs());
  }

  /**
   * A rollback can bring back members that have no deadline. They may be dead, and there may be no
   * other member whose heartbeat would start the timer.
   */
  #afterRollback(): void {
    if (this.#consumer === undefined) return;
    this.#consumer.requestMetadataRefresh();
    this.watchConsumers(this.#consumer);
  }

  // ------------------------------------------------------------ replies

  addUnstoredJoin(replyTo: Reply<"joinGroup">): void {
    this.#unstoredJoins.add(replyTo);
  }

  /** Returns false if the request has already been refused. */
  takeUnstoredJoin(replyTo: Reply<"joinGroup">): boolean {
    return this.#unstoredJoins.delete(replyTo);
  }

  refuseUnstoredJoins(errorCode: ErrorCode): void {
    for (const replyTo of this.#unstoredJoins) this.refuse<"joinGroup">(replyTo, errorCode);
    this.#unstoredJoins.clear();
  }

  refuse<K extends keyof GroupRequests>(replyTo: Reply<K>, errorCode: ErrorCode): void {
    const refusal =
      errorCode === ErrorCode.MESSAGE_TOO_LARGE
        ? {
            refused: ErrorCode.UNKNOWN_SERVER_ERROR,
            why: `Cannot store the group: ${tooLargeFor(OFFSETS_TOPIC)}`,
          }
        : { refused: errorCode };
    this.out.reply(replyTo as ReplyTo<typeof refusal>, refusal);
  }
}
