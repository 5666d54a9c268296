// The group actor. It receives one group's requests through the coordinator, routes them to the
// protocol that the group uses, and replies directly to the caller.
//
//   state.ts          the protocol in use, and state that both protocols share
//   classic/          the classic protocol; `ClassicGroup` owns its state
//   consumer/         the consumer protocol (KIP-848); `ConsumerGroup` owns its state
//   offsets/          committed offsets; `OffsetStore` owns them
//   rebalance-log.ts  causes, durations and results of rebalances
//   records.ts        the format in `__consumer_offsets`
//
// Clients don't see a change until it's durable, so everything that was acknowledged survives a
// restart.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorKind, Environment, Handlers, Outbox } from "../../runtime/actor.ts";
import type { StoredRecord } from "../coordinator/records.ts";
import { CONSUMER_PROTOCOL_TYPE, describeGroup } from "./classic/classic-group.ts";
import {
  completeJoin,
  drainMembers,
  expireSessions,
  initialJoinDue,
  rebalance,
  restoreGroup,
  syncDue,
} from "./classic/rebalance.ts";
import { heartbeat, joinGroup, leaveGroup, storeDue, syncGroup } from "./classic/requests.ts";
import { ConsumerGroup } from "./consumer/consumer-group.ts";
import {
  expireConsumers,
  serveClassicHeartbeat,
  serveClassicJoin,
  serveClassicLeave,
  serveClassicSync,
  serveDescribe,
  serveHeartbeat,
} from "./consumer/requests.ts";
import type { GroupActorSettings, GroupRequests, ListedGroup } from "./messages.ts";
import { groupKind, placeGroup } from "./messages.ts";
import {
  commitInTransaction,
  commitOffsets,
  committedInTransaction,
  consumerFetchError,
  fetchOffsets,
} from "./offsets/commit-and-fetch.ts";
import {
  deleteGroup,
  deleteOffsets,
  expireOffsets,
  removeOffsetsOfMissingTopics,
  removeOffsetsOfTopics,
} from "./offsets/removal.ts";
import { readRecord } from "./records.ts";
import type { Args, GroupEvents, GroupSelf, Reply } from "./state.ts";
import { GroupState } from "./state.ts";

class Group implements Handlers<GroupSelf> {
  readonly #g: GroupState;
  /** Requests received from the coordinator. */
  #requestCount = 0;
  /** The last summary sent to the coordinator. */
  #reported: ListedGroup | undefined;
  #isDraining = false;

  constructor(settings: GroupActorSettings, out: Outbox<GroupSelf>, environment: Environment) {
    const { config, records, topics } = settings;
    this.#g = new GroupState(settings, out, environment);
    restore(this.#g, records);
    removeOffsetsOfMissingTopics(this.#g, topics);
    if (this.#g.classic.members.size > config.membersMax) {
      rebalance(this.#g, "too many members", undefined, null);
    }
    this.#reportSummary();
  }

  // ------------------------------------------------------------ members

  onJoinGroup(args: Args<"joinGroup">, replyTo: Reply<"joinGroup">): void {
    this.#serve<"joinGroup">(replyTo, ({ consumer }) => {
      if (consumer === undefined) joinGroup(this.#g, args, replyTo);
      else serveClassicJoin(this.#g, consumer, args, replyTo);
    });
  }

  onSyncGroup(args: Args<"syncGroup">, replyTo: Reply<"syncGroup">): void {
    this.#serve<"syncGroup">(replyTo, ({ consumer }) => {
      if (consumer === undefined) syncGroup(this.#g, args, replyTo);
      else serveClassicSync(this.#g, consumer, args, replyTo);
    });
  }

  onHeartbeat(args: Args<"heartbeat">, replyTo: Reply<"heartbeat">): void {
    this.#serve<"heartbeat">(replyTo, ({ consumer, out }) => {
      if (consumer === undefined) out.reply(replyTo, { errorCode: heartbeat(this.#g, args) });
      else serveClassicHeartbeat(this.#g, consumer, args, replyTo);
    });
  }

  onLeaveGroup(args: Args<"leaveGroup">, replyTo: Reply<"leaveGroup">): void {
    this.#serve<"leaveGroup">(replyTo, ({ consumer, out }) => {
      if (consumer === undefined) {
        return out.reply(replyTo, { members: leaveGroup(this.#g, args.members) });
      }
      serveClassicLeave(this.#g, consumer, args, replyTo);
    });
  }

  onConsumerHeartbeat(args: Args<"consumerHeartbeat">, replyTo: Reply<"consumerHeartbeat">): void {
    this.#serve<"consumerHeartbeat">(replyTo, () => {
      serveHeartbeat(this.#g, args, replyTo);
      this.#g.rebalanceLog.consumerHeartbeatHandled(args.memberId);
    });
  }

  // ------------------------------------------------------------ offsets

  onCommitOffsets(args: Args<"commitOffsets">, replyTo: Reply<"commitOffsets">): void {
    this.#serve<"commitOffsets">(replyTo, () => commitOffsets(this.#g, args, replyTo));
  }

  onCommitInTransaction(
    args: Args<"commitInTransaction">,
    replyTo: Reply<"commitInTransaction">,
  ): void {
    this.#serve<"commitInTransaction">(replyTo, () => commitInTransaction(this.#g, args, replyTo));
  }

  onFetchOffsets(args: Args<"fetchOffsets">, replyTo: Reply<"fetchOffsets">): void {
    this.#serve<"fetchOffsets">(replyTo, () => {
      const { consumer, offsets, out } = this.#g;
      const error = consumer ? consumerFetchError(consumer, args) : ErrorCode.NONE;
      if (error !== ErrorCode.NONE) return this.#g.refuse<"fetchOffsets">(replyTo, error);
      out.reply(replyTo, fetchOffsets(offsets, args));
    });
  }

  onDeleteOffsets({ topics }: Args<"deleteOffsets">, replyTo: Reply<"deleteOffsets">): void {
    this.#serve<"deleteOffsets">(replyTo, () => deleteOffsets(this.#g, topics, replyTo));
  }

  // ------------------------------------------------------------ administration and updates

  onDescribeGroup(_: Args<"describeGroup">, replyTo: Reply<"describeGroup">): void {
    this.#serve<"describeGroup">(replyTo, () => {
      const { out, groupId, classic, consumer } = this.#g;
      if (consumer === undefined && !this.#g.isUnknown) {
        return out.reply(replyTo, describeGroup(classic));
      }
      const why = `Group ${groupId} ${consumer ? "is not a classic group" : "not found"}.`;
      out.reply(replyTo, { refused: ErrorCode.GROUP_ID_NOT_FOUND, why });
    });
  }

  onDescribeConsumerGroup(
    _: Args<"describeConsumerGroup">,
    replyTo: Reply<"describeConsumerGroup">,
  ): void {
    this.#serve<"describeConsumerGroup">(replyTo, () => serveDescribe(this.#g, replyTo));
  }

  onDeleteGroup(_: Args<"deleteGroup">, replyTo: Reply<"deleteGroup">): void {
    this.#serve<"deleteGroup">(replyTo, () => deleteGroup(this.#g, replyTo));
  }

  onRebalances(_: Args<"rebalances">, replyTo: Reply<"rebalances">): void {
    this.#serve<"rebalances">(replyTo, () =>
      this.#g.out.reply(replyTo, { rebalances: this.#g.rebalanceLog.newestFirst() }),
    );
  }

  onConfigure({ config }: GroupSelf["configure"]["args"]): void {
    this.#g.configure(config);
  }

  onTopicsChanged({ topics }: GroupSelf["topicsChanged"]["args"]): void {
    this.#g.updateTopics(topics);
  }

  onTopicsDeleted({ topics }: GroupSelf["topicsDeleted"]["args"]): void {
    this.#g.classic.findSubscribedTopics();
    removeOffsetsOfTopics(this.#g, topics);
    this.#afterTurn();
  }

  onExpireOffsets(): void {
    expireOffsets(this.#g);
    this.#afterTurn();
  }

  onTransactionEnded({ producerId, isCommit }: GroupSelf["transactionEnded"]["args"]): void {
    this.#g.offsets.endTransaction(producerId, isCommit);
    this.#afterTurn();
  }

  onDrain(): void {
    this.#isDraining = true;
    drainMembers(this.#g);
  }

  // ------------------------------------------------------------ timers and write results

  onAppended({ outcome }: GroupEvents["appended"]["args"]): void {
    this.#g.journal.appended(outcome);
    this.#afterTurn();
  }

  onCommittedInTransaction(args: GroupEvents["committedInTransaction"]["args"]): void {
    committedInTransaction(this.#g, args);
    this.#afterTurn();
  }

  onJournalDue(): void {
    this.#g.journal.due();
    this.#afterTurn();
  }

  onSessionsDue(): void {
    this.#g.sessionTimerFired();
    const { consumer } = this.#g;
    if (consumer === undefined) expireSessions(this.#g);
    else expireConsumers(this.#g, consumer);
    this.#afterTurn();
  }

  onInitialJoinDue(args: GroupEvents["initialJoinDue"]["args"]): void {
    initialJoinDue(this.#g, args);
    this.#afterTurn();
  }

  onJoinDue(): void {
    completeJoin(this.#g);
    this.#afterTurn();
  }

  onSyncDue({ generationId }: GroupEvents["syncDue"]["args"]): void {
    syncDue(this.#g, generationId);
    this.#afterTurn();
  }

  onStoreDue({ generationId }: GroupEvents["storeDue"]["args"]): void {
    storeDue(this.#g, generationId);
    this.#afterTurn();
  }

  // ------------------------------------------------------------ common request handling

  #serve<K extends keyof GroupRequests>(replyTo: Reply<K>, request: (g: GroupState) => void): void {
    this.#requestCount += 1;
    if (this.#isDraining) this.#g.refuse<K>(replyTo, ErrorCode.NOT_COORDINATOR);
    else if (this.#g.isDeleting) {
      this.#g.refuse<K>(replyTo, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    } else request(this.#g);
    this.#afterTurn();
  }

  /** Keeps the coordinator's group list current, and reports when the actor can be stopped. */
  #afterTurn(): void {
    this.#g.rebalanceLog.reportIfFinished();
    const { out, coordinator, groupId, journal } = this.#g;
    if (this.#g.isUnknown && journal.isIdle) {
      this.#reported = undefined;
      return out.tell(coordinator, "groupIdle", { groupId, requestCount: this.#requestCount });
    }
    this.#reportSummary();
  }

  #reportSummary(): void {
    const { out, coordinator, changes } = this.#g;
    // Changes that aren't durable yet are reported later, once they are.
    if (this.#g.isUnknown || !changes.isEmpty) return;
    const summary = summaryOf(this.#g);
    const { state, protocolType, groupType, memberCount } = summary;
    const reported = this.#reported;
    if (
      reported?.state === state &&
      reported.protocolType === protocolType &&
      reported.groupType === groupType &&
      reported.memberCount === memberCount
    ) {
      return;
    }
    this.#reported = summary;
    out.tell(coordinator, "groupChanged", summary);
  }
}

function summaryOf({ groupId, classic, consumer }: GroupState): ListedGroup {
  return consumer === undefined
    ? {
        groupId,
        state: classic.state,
        protocolType: classic.protocolType ?? "",
        groupType: "classic",
        memberCount: classic.members.size,
      }
    : {
        groupId,
        state: consumer.state,
        protocolType: CONSUMER_PROTOCOL_TYPE,
        groupType: "consumer",
        memberCount: consumer.members.size,
      };
}

// Loads the group from its records in `__consumer_offsets`.

function restore(g: GroupState, records: readonly StoredRecord[]): void {
  const { groupId } = g;
  for (const record of records) {
    const read = readRecord(record);
    if (!read.ok) {
      g.out.log("error", "skipped an unreadable group record in __consumer_offsets", {
        groupId,
        detail: read.detail,
      });
      continue;
    }
    switch (read.value.kind) {
      case "offset": {
        const { topic, partition, stored } = read.value;
        const { producerId } = record;
        if (producerId === undefined) g.offsets.put(topic, partition, stored);
        else g.offsets.transactions.put(producerId, { topic, partition, stored });
        break;
      }
      case "groupMetadata":
        g.markClassicStored();
        restoreGroup(g, read.value.value);
        break;
      case "consumerGroup": {
        const consumer = g.consumer ?? new ConsumerGroup(groupId);
        consumer.applyRecord(read.value.record);
        g.switchProtocol(g.classic, consumer);
        break;
      }
      case "unknown":
        g.out.log("warn", "skipped a group record of an unknown type in __consumer_offsets", {
          groupId,
          type: read.value.type,
        });
    }
  }
  if (g.consumer !== undefined) g.watchConsumers(g.consumer);
}

export const groupActor: ActorKind<GroupSelf, GroupActorSettings> = {
  kind: groupKind,
  create: (settings, out, environment) => new Group(settings, out, environment),
  placeOn: placeGroup,
  mailbox: { messagesMax: 100_000, bytesMax: 256 * 1024 * 1024 },
};
