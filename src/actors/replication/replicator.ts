// The replicator actor of a worker. Its two halves share the streams to other nodes and don't
// import each other: leader/ serves followers on those nodes, and follower/ receives records for
// this worker's partitions. wire.ts defines their messages.

import type { ActorKind, Environment, Handlers, ReplyTo } from "../../runtime/actor.ts";
import type { ReplicationSettings } from "../../config/broker-config.ts";
import { IsrProposer } from "./isr-proposer.ts";
import type { Limits } from "./wire.ts";
import { CHANNEL, isFromFollower, readMessage } from "./wire.ts";
import type { ArgsOf, ReplicatorOutbox, Self } from "./events.ts";
import { SendScheduler } from "./events.ts";
import { FollowerHalf } from "./follower/follower-half.ts";
import { LeaderHalf } from "./leader/leader-half.ts";
import type { IsrOutcome, ReplicatorSettings } from "./messages.ts";
import { replicatorKind, replicatorRef } from "./messages.ts";

class Replicator implements Handlers<Self> {
  readonly #out: ReplicatorOutbox;
  readonly #settings: ReplicatorSettings;
  readonly #scheduler: SendScheduler;
  readonly #leader: LeaderHalf;
  readonly #follower: FollowerHalf;
  readonly #isrProposer: IsrProposer;

  constructor(settings: ReplicatorSettings, out: ReplicatorOutbox, environment: Environment) {
    const { nodeId, config, batchBytesMax } = settings;
    this.#out = out;
    this.#settings = settings;
    this.#scheduler = new SendScheduler(out);
    this.#leader = new LeaderHalf(out, this.#scheduler);
    this.#follower = new FollowerHalf(out, environment, this.#scheduler, {
      nodeId,
      limits: limitsOf(config),
      backoffMs: config.fetchBackoffMs,
      batchBytesMax,
    });
    this.#isrProposer = new IsrProposer(out, nodeId);
    out.peer({ do: "subscribe", lane: "bulk", channel: CHANNEL });
    for (let index = 0; index < out.workerCount; index++) {
      if (index === out.workerIndex) continue;
      out.tell(replicatorRef(index), "workerStarted", { workerIndex: out.workerIndex });
    }
  }

  // ------------------------------------------------------------ the broker actor and partitions

  onBrokersKnown({ brokers }: ArgsOf<"brokersKnown">): void {
    const { clusterId, nodeId } = this.#settings;
    const runs = brokers.map(({ nodeId: id, incarnationId }) => ({ nodeId: id, incarnationId }));
    this.#out.peer({ do: "joinBulk", hello: { clusterId, nodeId, directoryId: null }, runs });
    const byId = new Map(brokers.map((broker) => [broker.nodeId, broker]));
    this.#isrProposer.brokerEpoch = byId.get(nodeId)?.brokerEpoch ?? -1;
    this.#follower.brokersKnown(byId);
    this.#leader.brokersKnown(byId);
  }

  onFollow(args: ArgsOf<"follow">): void {
    this.#follower.follow(args);
  }

  onUnfollow({ topicId, index }: ArgsOf<"unfollow">): void {
    this.#follower.unfollow(topicId, index);
  }

  onLogGrown(args: ArgsOf<"logGrown">): void {
    this.#leader.logGrown(args);
  }

  onProposeIsr(proposal: ArgsOf<"proposeIsr">, replyTo: ReplyTo<IsrOutcome>): void {
    this.#isrProposer.propose(proposal, replyTo);
  }

  onWorkerStarted({ workerIndex }: ArgsOf<"workerStarted">): void {
    this.#leader.workerStarted(workerIndex);
  }

  // ------------------------------------------------------------ other nodes

  onBulkOpened({ nodeId, workerIndex }: ArgsOf<"bulkOpened">): void {
    this.#leader.opened(nodeId, workerIndex);
    this.#follower.opened(nodeId, workerIndex);
  }

  onBulkClosed({ nodeId, workerIndex }: ArgsOf<"bulkClosed">): void {
    this.#leader.closed(nodeId, workerIndex);
    this.#follower.closed(nodeId, workerIndex);
  }

  onBulkFull({ nodeId, workerIndex }: ArgsOf<"bulkFull">): void {
    this.#leader.setFull(nodeId, workerIndex, true);
  }

  onBulkDrained({ nodeId, workerIndex }: ArgsOf<"bulkDrained">): void {
    this.#leader.setFull(nodeId, workerIndex, false);
  }

  onBulkMessage({ nodeId, workerIndex, message: raw }: ArgsOf<"bulkMessage">): void {
    const message = readMessage(raw);
    if (message === undefined) {
      this.#leader.receiveMalformed(nodeId, workerIndex);
      this.#follower.receiveMalformed(nodeId, workerIndex);
    } else if (isFromFollower(message)) this.#leader.receive(nodeId, workerIndex, message);
    else this.#follower.receive(nodeId, message);
  }

  // ------------------------------------------------------------ timers and replies

  onSendDue(): void {
    this.#scheduler.reset();
    this.#leader.sendPending();
    this.#follower.sendPending();
  }

  onRead(args: ArgsOf<"read">): void {
    this.#leader.onRead(args);
  }

  onMarksDue(): void {
    this.#leader.marksDue();
  }

  onReplicated(args: ArgsOf<"replicated">): void {
    this.#follower.onReplicated(args);
  }

  onTruncated(args: ArgsOf<"truncated">): void {
    this.#follower.onTruncated(args);
  }

  onRetriesDue(): void {
    this.#follower.retriesDue();
  }

  onSourcesDue(): void {
    this.#follower.sourcesDue();
  }
}

/**
 * A partition gets at most half of the window, so one part can be in transit while another is being
 * written.
 */
function limitsOf({ fetchMaxBytes, fetchResponseMaxBytes }: ReplicationSettings): Limits {
  return [fetchMaxBytes, fetchResponseMaxBytes, fetchResponseMaxBytes];
}

export const replicatorActor: ActorKind<Self, ReplicatorSettings> = {
  kind: replicatorKind,
  create: (settings, out, environment) => new Replicator(settings, out, environment),
  placeOn: (key) => Number(key),
  // Flow control bounds the records from other nodes (see `FollowerLink`).
  mailbox: { messagesMax: 1_000_000, bytesMax: Number.MAX_SAFE_INTEGER },
};
