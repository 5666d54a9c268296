// The group coordinator for one partition of `__consumer_offsets`. It loads the partition, spawns
// an actor for each group in it, and forwards each request to its group. A new group's actor starts
// with the first request that names it, and stops once the group has no state.

import type { GroupSettings } from "../../config/group-config.ts";
import { withGroupOverrides } from "../../config/group-config.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type {
  ActorKind,
  Cast,
  Environment,
  Handlers,
  Outbox,
  ReplyTo,
} from "../../runtime/actor.ts";
import type { ActorOfId } from "../coordinator/actors-by-id.ts";
import { ActorsById } from "../coordinator/actors-by-id.ts";
import type { StoredRecord } from "../coordinator/records.ts";
import { idAfterType } from "../coordinator/replay.ts";
import type { LoadingCasts } from "../coordinator/loading.ts";
import { Serving } from "../coordinator/loading.ts";
import type {
  DeletedTopic,
  GroupProtocol,
  GroupRequests,
  ListedGroup,
  TopicList,
} from "../group/messages.ts";
import { groupRef, noTopics, spawnableGroup } from "../group/messages.ts";
import { partitionRef, placePartition } from "../partition/messages.ts";
import type {
  GroupCoordinatorProtocol,
  GroupCoordinatorSettings,
  GroupOverrides,
} from "./messages.ts";
import { groupCoordinatorKind } from "./messages.ts";
import type { TransactionCasts } from "./transactions.ts";
import { GroupTransactions, noMarkerHere } from "./transactions.ts";

/** Longest delay that a timer supports. */
const TIMER_MS_MAX = 0x7fff_ffff;

type Self = GroupCoordinatorProtocol &
  LoadingCasts &
  TransactionCasts & { expirationDue: Cast<Record<string, never>> };
type Args<K extends keyof Self> = Self[K]["args"];
type Reply<K extends keyof Self> = ReplyTo<Self[K]["reply"]>;

type LiveGroup = ActorOfId<GroupProtocol> & {
  /** Undefined while the group has no state. */
  summary: ListedGroup | undefined;
  /** The topic list that was last sent to the group. */
  topics: TopicList;
};

/** Requests for which the group needs a current topic list. */
const needTopics: ReadonlySet<keyof GroupRequests> = new Set([
  "consumerHeartbeat",
  "joinGroup",
  "leaveGroup",
]);

class GroupCoordinator implements Handlers<Self> {
  readonly #out: Outbox<Self>;
  readonly #settings: GroupCoordinatorSettings;
  readonly #groups: ActorsById<GroupProtocol, LiveGroup>;
  readonly #serving: Serving;
  readonly #transactions: GroupTransactions;
  #config: GroupSettings;
  #topics = noTopics;
  #overrides: GroupOverrides;
  /** Topics that were deleted during loading. The log may still have offsets for them. */
  #deletedMeanwhile: DeletedTopic[] = [];

  constructor(settings: GroupCoordinatorSettings, out: Outbox<Self>, environment: Environment) {
    this.#out = out;
    this.#settings = settings;
    this.#config = settings.config;
    this.#overrides = settings.overrides;
    this.#groups = new ActorsById(out);
    const partition = partitionRef(settings.topicId, settings.index);
    this.#transactions = new GroupTransactions(out, environment, partition);
    this.#serving = new Serving(out, {
      partition,
      chunkBytes: settings.config.offsetsLoadBufferBytes,
      idOf: idAfterType,
    });
  }

  onLoaded({ outcome }: Args<"loaded">): void {
    const { index } = this.#settings;
    if (!this.#serving.loaded(outcome)) return;
    if (!outcome.ok) {
      const { fault, detail } = outcome;
      return this.#out.log("error", "cannot load groups from a partition of __consumer_offsets", {
        index,
        fault,
        detail,
      });
    }
    const { records, unreadable } = outcome.value;
    for (const [groupId, stored] of outcome.value.byId()) {
      this.#spawnGroup(groupId, stored);
      for (const { producerId } of stored) {
        if (producerId !== undefined) this.#transactions.note(producerId, groupId);
      }
    }
    if (unreadable > 0) {
      this.#out.log("warn", "skipped unreadable records in a partition of __consumer_offsets", {
        index,
        unreadable,
      });
    }
    const deleted = this.#deletedMeanwhile.splice(0);
    if (deleted.length > 0) this.onTopicsDeleted({ topics: deleted });
    const groups = this.#groups.size;
    if (records > 0)
      this.#out.log("info", "loaded groups from a partition of __consumer_offsets", {
        index,
        groups,
        records,
      });
    this.#startExpiration();
  }

  // ------------------------------------------------------------ requests

  onJoinGroup(args: Args<"joinGroup">, replyTo: Reply<"joinGroup">): void {
    this.#pass("joinGroup", args, replyTo);
  }
  onSyncGroup(args: Args<"syncGroup">, replyTo: Reply<"syncGroup">): void {
    this.#pass("syncGroup", args, replyTo);
  }
  onHeartbeat(args: Args<"heartbeat">, replyTo: Reply<"heartbeat">): void {
    this.#pass("heartbeat", args, replyTo);
  }
  onLeaveGroup(args: Args<"leaveGroup">, replyTo: Reply<"leaveGroup">): void {
    this.#pass("leaveGroup", args, replyTo);
  }
  onConsumerHeartbeat(args: Args<"consumerHeartbeat">, replyTo: Reply<"consumerHeartbeat">): void {
    this.#pass("consumerHeartbeat", args, replyTo);
  }
  onDescribeConsumerGroup(
    args: Args<"describeConsumerGroup">,
    replyTo: Reply<"describeConsumerGroup">,
  ): void {
    this.#pass("describeConsumerGroup", args, replyTo);
  }
  onDescribeGroup(args: Args<"describeGroup">, replyTo: Reply<"describeGroup">): void {
    this.#pass("describeGroup", args, replyTo);
  }
  onDeleteGroup(args: Args<"deleteGroup">, replyTo: Reply<"deleteGroup">): void {
    this.#pass("deleteGroup", args, replyTo);
  }
  onCommitOffsets(args: Args<"commitOffsets">, replyTo: Reply<"commitOffsets">): void {
    this.#pass("commitOffsets", args, replyTo);
  }
  onCommitInTransaction(
    args: Args<"commitInTransaction">,
    replyTo: Reply<"commitInTransaction">,
  ): void {
    this.#pass("commitInTransaction", args, replyTo);
  }
  onFetchOffsets(args: Args<"fetchOffsets">, replyTo: Reply<"fetchOffsets">): void {
    this.#pass("fetchOffsets", args, replyTo);
  }
  onDeleteOffsets(args: Args<"deleteOffsets">, replyTo: Reply<"deleteOffsets">): void {
    this.#pass("deleteOffsets", args, replyTo);
  }
  onRebalances(args: Args<"rebalances">, replyTo: Reply<"rebalances">): void {
    this.#pass("rebalances", args, replyTo);
  }

  #pass<K extends keyof GroupRequests>(
    kind: K,
    args: GroupRequests[K]["args"],
    replyTo: ReplyTo<GroupRequests[K]["reply"]>,
  ): void {
    const { refusal } = this.#serving;
    if (refusal !== undefined) {
      const refused = { refused: refusal };
      return this.#out.reply(replyTo as ReplyTo<typeof refused>, refused);
    }
    const group = this.#groups.get(args.groupId) ?? this.#spawnGroup(args.groupId, []);
    if (needTopics.has(kind)) this.#sendTopics(group, this.#topics);
    this.#groups.pass<K>(group, kind, args, replyTo);
  }

  #spawnGroup(groupId: string, records: readonly StoredRecord[]): LiveGroup {
    const { topicId, index } = this.#settings;
    const ref = groupRef(this.#out.self.key, groupId);
    const config = this.#configOf(groupId);
    const settings = { groupId, topicId, index, config, records, topics: this.#topics };
    this.#out.spawn(spawnableGroup, ref.key, settings);
    const group: LiveGroup = { ref, passed: 0, summary: undefined, topics: noTopics };
    this.#groups.add(groupId, group);
    return group;
  }

  // ------------------------------------------------------------ transactions

  onEndTransaction(marker: Args<"endTransaction">, replyTo: Reply<"endTransaction">): void {
    if (this.#serving.refusal === undefined) this.#transactions.end(marker, replyTo);
    else this.#out.reply(replyTo, noMarkerHere);
  }

  onMarkerWritten(args: Args<"markerWritten">): void {
    const { producerId, isCommit } = args.context.marker;
    for (const groupId of this.#transactions.ended(args)) {
      const group = this.#groups.get(groupId);
      if (group !== undefined) {
        this.#out.tell(group.ref, "transactionEnded", { producerId, isCommit });
      }
    }
    this.#out.reply(args.context.replyTo, args.outcome.ok ? args.outcome.value : noMarkerHere);
  }

  onAppendInTransaction(
    args: Args<"appendInTransaction">,
    replyTo: Reply<"appendInTransaction">,
  ): void {
    this.#transactions.append(args, replyTo);
  }

  onAppendedInTransaction(args: Args<"appendedInTransaction">): void {
    this.#transactions.appended(args);
  }

  // ------------------------------------------------------------ the list of groups

  onListGroups({ states, types }: Args<"listGroups">, replyTo: Reply<"listGroups">): void {
    const { refusal } = this.#serving;
    if (refusal !== undefined) {
      return this.#out.reply(replyTo, { errorCode: refusal, groups: [] });
    }
    const among = (list: readonly string[], text: string): boolean =>
      list.length === 0 || list.some((each) => each.toLowerCase() === text.toLowerCase());
    const groups: ListedGroup[] = [];
    for (const { summary } of this.#groups.values()) {
      if (summary === undefined) continue;
      if (among(states, summary.state) && among(types, summary.groupType)) groups.push(summary);
    }
    this.#out.reply(replyTo, { errorCode: ErrorCode.NONE, groups });
  }

  // ------------------------------------------------------------ messages from groups

  onGroupChanged(summary: Args<"groupChanged">): void {
    const group = this.#groups.get(summary.groupId);
    if (group === undefined) return;
    group.summary = summary;
    // An empty group needs no topic list, and would keep an old one in memory.
    if (summary.state === "Empty") this.#sendTopics(group, noTopics);
  }

  onGroupIdle({ groupId, requestCount }: Args<"groupIdle">): void {
    const group = this.#groups.get(groupId);
    if (group === undefined) return;
    group.summary = undefined;
    this.#groups.endIdle(groupId, requestCount);
  }

  // ------------------------------------------------------------ messages from the broker

  onConfigure({ config }: Args<"configure">): void {
    const { offsetsRetentionCheckIntervalMs: before } = this.#config;
    this.#config = config;
    this.#configureAll();
    if (this.#serving.refusal !== undefined) return;
    // If every settings change restarted the timer, frequent changes would keep postponing the
    // check.
    if (config.offsetsRetentionCheckIntervalMs !== before) this.#startExpiration();
  }

  onConfigureGroups({ overrides }: Args<"configureGroups">): void {
    this.#overrides = overrides;
    this.#configureAll();
  }

  #configureAll(): void {
    for (const [groupId, { ref }] of this.#groups) {
      this.#out.tell(ref, "configure", { config: this.#configOf(groupId) });
    }
  }

  #configOf(groupId: string): GroupSettings {
    const overrides = Object.hasOwn(this.#overrides, groupId)
      ? this.#overrides[groupId]
      : undefined;
    return overrides === undefined ? this.#config : withGroupOverrides(this.#config, overrides);
  }

  /** Each group gets the new list with the next request that needs it. */
  onTopicsChanged({ topics }: Args<"topicsChanged">): void {
    this.#topics = topics;
  }

  #sendTopics(group: LiveGroup, topics: TopicList): void {
    if (group.topics === topics) return;
    group.topics = topics;
    this.#out.tell(group.ref, "topicsChanged", { topics });
  }

  onTopicsDeleted({ topics }: Args<"topicsDeleted">): void {
    if (this.#serving.isLoading) this.#deletedMeanwhile.push(...topics);
    for (const { ref } of this.#groups.values()) this.#out.tell(ref, "topicsDeleted", { topics });
  }

  #startExpiration(): void {
    const intervalMs = this.#config.offsetsRetentionCheckIntervalMs;
    this.#out.startTimer("expiration", Math.min(intervalMs, TIMER_MS_MAX), "expirationDue", {});
  }

  onExpirationDue(): void {
    for (const { ref } of this.#groups.values()) this.#out.tell(ref, "expireOffsets", {});
    this.#startExpiration();
  }

  onDrain(): void {
    this.#serving.giveUp();
    this.#out.stopTimer("expiration");
    for (const { ref } of this.#groups.values()) this.#out.tell(ref, "drain", {});
  }

  onResign(_: Args<"resign">, replyTo: Reply<"resign">): void {
    this.#serving.giveUp();
    this.#out.stopTimer("expiration");
    this.#groups.endAll();
    this.#out.reply(replyTo, {});
  }
}

export const groupCoordinatorActor: ActorKind<Self, GroupCoordinatorSettings> = {
  kind: groupCoordinatorKind,
  create: (settings, out, environment) => new GroupCoordinator(settings, out, environment),
  placeOn: placePartition,
  mailbox: { messagesMax: 100_000, bytesMax: 256 * 1024 * 1024 },
};
