// The replicator actor of a worker. It has two halves, which know nothing of each other and share the streams to
// other nodes: leader/ serves their followers, follower/ follows for the partitions of this worker.

import type { ActorKind, Environment, Handlers, ReplyTo } from "../../runtime/actor.ts";
import type { ReplicationSettings } from "../../config/broker-config.ts";
import { Alterations } from "./alterations.ts";
import type { Limits } from "./conversation.ts";
import { CHANNEL, isOfFollower, readMessage } from "./conversation.ts";
import type { ArgsOf, ReplicatorOutbox, Self } from "./events.ts";
import { SayTurn } from "./events.ts";
import { FollowerHalf } from "./follower/follower-half.ts";
import { LeaderHalf } from "./leader/leader-half.ts";
import type { IsrOutcome, ReplicatorSettings } from "./messages.ts";
import { replicatorKind, replicatorRef } from "./messages.ts";

class Replicator implements Handlers<Self> {
  readonly #out: ReplicatorOutbox;
  readonly #settings: ReplicatorSettings;
  readonly #say: SayTurn;
  readonly #leader: LeaderHalf;
  readonly #follower: FollowerHalf;
  readonly #alterations: Alterations;

  constructor(settings: ReplicatorSettings, out: ReplicatorOutbox, environment: Environment) {
    const { nodeId, config, batchBytesMax } = settings;
    this.#out = out;
    this.#settings = settings;
    this.#say = new SayTurn(out);
    this.#leader = new LeaderHalf(out, this.#say);
    this.#follower = new FollowerHalf(out, environment, this.#say, {
      nodeId,
      limits: limitsOf(config),
      backoffMs: config.fetchBackoffMs,
      batchBytesMax,
    });
    this.#alterations = new Alterations(out, nodeId);
    out.peer({ do: "hear", lane: "bulk", channel: CHANNEL });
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
    this.#alterations.brokerEpoch = byId.get(nodeId)?.brokerEpoch ?? -1;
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
    this.#alterations.propose(proposal, replyTo);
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
    this.#leader.full(nodeId, workerIndex, true);
  }

  onBulkDrained({ nodeId, workerIndex }: ArgsOf<"bulkDrained">): void {
    this.#leader.full(nodeId, workerIndex, false);
  }

  onBulkMessage({ nodeId, workerIndex, message: said }: ArgsOf<"bulkMessage">): void {
    const message = readMessage(said);
    if (message === undefined) {
      this.#leader.invalid(nodeId, workerIndex);
      this.#follower.invalid(nodeId, workerIndex);
    } else if (isOfFollower(message)) this.#leader.heard(nodeId, workerIndex, message);
    else this.#follower.heard(nodeId, message);
  }

  // ------------------------------------------------------------ its own events

  onSayDue(): void {
    this.#say.begin();
    this.#leader.say();
    this.#follower.say();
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

/** Half of what a node may send ahead is on its way while the other half is being written. */
function limitsOf({ fetchMaxBytes, fetchResponseMaxBytes }: ReplicationSettings): Limits {
  return [fetchMaxBytes, fetchResponseMaxBytes, fetchResponseMaxBytes];
}

export const replicatorActor: ActorKind<Self, ReplicatorSettings> = {
  kind: replicatorKind,
  create: (settings, out, environment) => new Replicator(settings, out, environment),
  placeOn: (key) => Number(key),
  // What comes from other nodes has a bound for each stream (leader/follower-link.ts).
  mailbox: { messagesMax: 1_000_000, bytesMax: Number.MAX_SAFE_INTEGER },
};
