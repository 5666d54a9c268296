// A worker's transaction link. It carries requests between partitions and transaction coordinators,
// on this node or another.
//
//   local-node.ts   answers questions for this node's actors
//   other-nodes.ts  sends questions to other nodes
//   wire.ts         the messages between nodes

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { HISTOGRAM_CELLS, observe } from "../../base/histogram.ts";
import { OFFSETS_TOPIC } from "../../metadata/topic-names.ts";
import type { ActorKind, Environment, Handlers, ReplyTo } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, askAll, askEffect } from "../../runtime/routine.ts";
import { brokerRef } from "../broker/messages.ts";
import { partitionOfId } from "../coordinator/partition-of-id.ts";
import { ANSWER_WITHIN_MS, answerHere, repeatError } from "./local-node.ts";
import type { Question } from "./wire.ts";
import { CHANNEL, readItems } from "./wire.ts";
import type { Args, Reply, Self, TransactionLinkOutbox } from "./events.ts";
import type { TransactionLinkProtocol, TransactionLinkSettings } from "./messages.ts";
import { transactionLinkKind } from "./messages.ts";
import { OtherNodes } from "./other-nodes.ts";

type Codes = readonly ErrorCode[];
type Coordinators = Args<"coordinatorsMoved">;

const noCoordinators: Coordinators = { topicId: "", leaders: [] };
/** Allows for both nodes to wait for their actors. */
const NODE_ANSWERS_WITHIN_MS = 3 * ANSWER_WITHIN_MS;

class TransactionLink implements Handlers<Self> {
  readonly #out: TransactionLinkOutbox;
  readonly #settings: TransactionLinkSettings;
  readonly #others: OtherNodes;
  readonly #environment: Environment;
  readonly #joins = new Joins();
  readonly #joinTimes = new Float64Array(HISTOGRAM_CELLS);
  #joinsFailed = 0;
  #coordinators = noCoordinators;

  constructor(
    settings: TransactionLinkSettings,
    out: TransactionLinkOutbox,
    environment: Environment,
  ) {
    this.#out = out;
    this.#settings = settings;
    this.#environment = environment;
    this.#others = new OtherNodes(out, environment);
    out.peer({ do: "subscribe", lane: "bulk", channel: CHANNEL });
  }

  // ------------------------------------------------------------ to a coordinator

  onJoinTransaction(join: Args<"joinTransaction">, replyTo: Reply<"joinTransaction">): void {
    if (this.#joins.add(join, replyTo)) this.#out.tell(this.#out.self, "joinsDue", {});
  }

  onRead(_: Args<"read">, replyTo: Reply<"read">): void {
    const times = new Uint8Array(this.#joinTimes.slice().buffer);
    this.#out.reply(replyTo, { times, failed: this.#joinsFailed });
  }

  onJoinsDue(): void {
    for (const group of this.#joins.take()) this.#out.run(this.#join(group));
  }

  *#join({ waiting, ...producer }: JoinBatch): Routine<void> {
    const { transactionalId, producerId, producerEpoch, adds } = producer;
    const { topicId, leaders } = this.#coordinators;
    const index = leaders.length === 0 ? 0 : partitionOfId(transactionalId, leaders.length);
    const nodeId = leaders[index] ?? -1;
    const { named, replies } = groupByTopic(waiting);
    const question: Question = [
      "add",
      [topicId, index],
      transactionalId,
      producerId,
      producerEpoch,
      adds,
      named,
    ];
    const askedMs = this.#environment.monotonicMs();
    const codes = yield* this.#askOne(nodeId, question);
    observe(this.#joinTimes, 0, 1000 * (this.#environment.monotonicMs() - askedMs));
    this.#joinsFailed += codes.filter((code) => code !== ErrorCode.NONE).length;
    replies.forEach((replyTo, at) => this.#out.reply(replyTo, { errorCode: codes[at]! }));
  }

  *#askOne(nodeId: number, question: Question): Routine<Codes> {
    if (nodeId === this.#settings.nodeId) {
      return yield* answerHere(question, this.#settings.addPatienceMs);
    }
    const args = { nodeId, question };
    const outcome = yield* ask(this.#self, "askNode", args, NODE_ANSWERS_WITHIN_MS);
    return outcome.ok ? outcome.value : repeatError(question, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }

  get #self() {
    return this.#out.self;
  }

  // ------------------------------------------------------------ to partitions

  onWriteMarkers(args: Args<"writeMarkers">, replyTo: Reply<"writeMarkers">): void {
    const context = { replyTo, count: args.partitions.length };
    this.#out.run(this.#writeMarkers(args), { context, into: "marked" });
  }

  onMarked({ outcome, context }: Args<"marked">): void {
    const { replyTo, count } = context;
    const errorCodes = outcome.ok
      ? outcome.value
      : Array.from({ length: count }, () => ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.#out.reply(replyTo, { errorCodes });
  }

  *#writeMarkers({ marker, partitions }: Args<"writeMarkers">): Routine<Codes> {
    const broker = brokerRef(this.#out.workerIndex);
    const located = yield* ask(broker, "locate", { partitions }, ANSWER_WITHIN_MS);
    const places = located.ok ? located.value.places : [];
    const codes = partitions.map(() => ErrorCode.NOT_LEADER_OR_FOLLOWER as ErrorCode);
    /** Leader ID -> indexes into `partitions`. */
    const led = new Map<number, number[]>();
    places.forEach((place, at) => {
      if (place === null) codes[at] = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      else if (place.leaderId !== -1) {
        const others = led.get(place.leaderId);
        if (others === undefined) led.set(place.leaderId, [at]);
        else others.push(at);
      }
    });
    const { producerId, producerEpoch, coordinatorEpoch, isCommit, transactionVersion } = marker;
    const questions = [...led].map(([nodeId, all]) => {
      const question: Question = [
        "mark",
        producerId,
        producerEpoch,
        coordinatorEpoch,
        isCommit,
        transactionVersion,
        all.map((at) => {
          const { topicName, index } = partitions[at]!;
          return [places[at]!.topicId, index, topicName === OFFSETS_TOPIC];
        }),
      ];
      return askEffect(this.#self, "askNode", { nodeId, question }, NODE_ANSWERS_WITHIN_MS);
    });
    const outcomes = yield* askAll<Codes>(questions);
    [...led.values()].forEach((all, i) => {
      const outcome = outcomes[i]!;
      if (outcome.ok) all.forEach((at, j) => (codes[at] = outcome.value[j]!));
    });
    return codes;
  }

  // ------------------------------------------------------------ to all coordinators

  onIsOngoing(args: Args<"isOngoing">, replyTo: Reply<"isOngoing">): void {
    this.#out.run(this.#search(args), { context: replyTo, into: "searched" });
  }

  onSearched({ outcome, context }: Args<"searched">): void {
    this.#out.reply(context, { isOngoing: outcome.ok ? outcome.value : null });
  }

  *#search(transaction: Args<"isOngoing">): Routine<boolean | null> {
    const { producerId, producerEpoch, topicName, index } = transaction;
    const { topicId, leaders } = this.#coordinators;
    const questions = leaders.map((nodeId, at) => {
      const question: Question = [
        "knows",
        [topicId, at],
        producerId,
        producerEpoch,
        topicName,
        index,
      ];
      return askEffect(this.#self, "askNode", { nodeId, question }, NODE_ANSWERS_WITHIN_MS);
    });
    const outcomes = yield* askAll<Codes>(questions);
    const codes = outcomes.map((outcome) => (outcome.ok ? outcome.value[0] : undefined));
    if (codes.includes(ErrorCode.NONE)) return true;
    return codes.every((code) => code === ErrorCode.INVALID_TXN_STATE) ? false : null;
  }

  // ------------------------------------------------------------ one node

  onAskNode({ nodeId, question }: Args<"askNode">, replyTo: Reply<"askNode">): void {
    if (nodeId !== this.#settings.nodeId) return this.#others.ask(nodeId, question, replyTo);
    const answer = answerHere(question, this.#settings.addPatienceMs);
    this.#out.run(answer, { context: { replyTo, question }, into: "answered" });
  }

  onAnswered({ outcome, context }: Args<"answered">): void {
    const { replyTo, question } = context;
    this.#out.reply(replyTo, codesOfOutcome(outcome, question));
  }

  onBulkMessage({ nodeId, workerIndex, message }: Args<"bulkMessage">): void {
    const items = readItems(message);
    if (items === undefined) {
      return this.#out.log("error", "invalid message about transactions", { peer: nodeId });
    }
    for (const [kind, id, what] of items) {
      if (kind === "answer") this.#others.answered(nodeId, id, what);
      else {
        const context = { nodeId, workerIndex, id, question: what };
        const answer = answerHere(what, this.#settings.addPatienceMs);
        this.#out.run(answer, { context, into: "answeredOther" });
      }
    }
  }

  onAnsweredOther({ outcome, context }: Args<"answeredOther">): void {
    const { nodeId, workerIndex, id, question } = context;
    this.#others.answer(nodeId, workerIndex, id, codesOfOutcome(outcome, question));
  }

  // ------------------------------------------------------------ messages from the broker and the bulk lane

  onCoordinatorsMoved(coordinators: Coordinators): void {
    this.#coordinators = coordinators;
  }

  onBrokersKnown({ brokers }: Args<"brokersKnown">): void {
    this.#others.brokersKnown(new Map(brokers.map((broker) => [broker.nodeId, broker])));
  }

  onBrokersFenced({ nodeIds }: Args<"brokersFenced">): void {
    for (const nodeId of nodeIds) this.#others.fenced(nodeId);
  }

  onBulkOpened({ nodeId, workerIndex }: Args<"bulkOpened">): void {
    this.#others.opened(nodeId, workerIndex);
  }

  onBulkClosed({ nodeId, workerIndex }: Args<"bulkClosed">): void {
    this.#others.closed(nodeId, workerIndex);
  }

  onBulkFull({ nodeId }: Args<"bulkFull">): void {
    this.#others.full(nodeId, true);
  }

  onBulkDrained({ nodeId }: Args<"bulkDrained">): void {
    this.#others.full(nodeId, false);
  }

  onFlushDue(): void {
    this.#others.flushDue();
  }

  onOverdue(): void {
    this.#others.overdue();
  }
}

function codesOfOutcome(outcome: Args<"answered">["outcome"], question: Question): Codes {
  return outcome.ok ? outcome.value : repeatError(question, ErrorCode.UNKNOWN_SERVER_ERROR);
}

// ------------------------------------------------------------ batching joins
//
// Partitions that join a transaction in the same run of turns share one request, so the coordinator
// writes a single record.

type Join = TransactionLinkProtocol["joinTransaction"]["args"];
type JoinReplyTo = ReplyTo<{ readonly errorCode: ErrorCode }>;
type PendingJoin = {
  readonly topicName: string;
  readonly index: number;
  readonly replyTo: JoinReplyTo;
};

type JoinBatch = Pick<Join, "transactionalId" | "producerId" | "producerEpoch" | "adds"> & {
  readonly waiting: PendingJoin[];
};

class Joins {
  #groups = new Map<string, JoinBatch>();

  /** Returns true for the first join since `take()`. */
  add(join: Join, replyTo: JoinReplyTo): boolean {
    const { transactionalId, producerId, producerEpoch, adds, topicName, index } = join;
    const isFirst = this.#groups.size === 0;
    const key = `${producerId} ${producerEpoch} ${adds} ${transactionalId}`;
    const group = this.#groups.get(key);
    const waiting = { topicName, index, replyTo };
    if (group !== undefined) group.waiting.push(waiting);
    else {
      this.#groups.set(key, {
        transactionalId,
        producerId,
        producerEpoch,
        adds,
        waiting: [waiting],
      });
    }
    return isFirst;
  }

  take(): Iterable<JoinBatch> {
    const groups = this.#groups.values();
    this.#groups = new Map();
    return groups;
  }
}

/** Groups the partitions by topic. `replies` has the same order as the response's error codes. */
function groupByTopic(waiting: readonly PendingJoin[]): {
  readonly named: readonly (readonly [topicName: string, indexes: readonly number[]])[];
  readonly replies: readonly JoinReplyTo[];
} {
  const byTopic = new Map<string, PendingJoin[]>();
  for (const each of waiting) {
    const others = byTopic.get(each.topicName);
    if (others === undefined) byTopic.set(each.topicName, [each]);
    else others.push(each);
  }
  return {
    named: [...byTopic].map(([topicName, all]) => [topicName, all.map(({ index }) => index)]),
    replies: [...byTopic.values()].flat().map(({ replyTo }) => replyTo),
  };
}

export const transactionLinkActor: ActorKind<Self, TransactionLinkSettings> = {
  kind: transactionLinkKind,
  create: (settings, out, environment) => new TransactionLink(settings, out, environment),
  placeOn: (key) => Number(key),
  // The callers limit how many requests they have in flight.
  mailbox: { messagesMax: 1_000_000, bytesMax: 256 * 1024 * 1024 },
};
