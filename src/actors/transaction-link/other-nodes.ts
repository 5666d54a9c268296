// Queues and pending questions for the transaction links of other nodes. Each node has its own, so
// an unreachable node doesn't delay requests to the rest.

import { firstCorrelationId } from "../../base/correlation-ids.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Environment, PeerTarget, ReplyTo } from "../../runtime/actor.ts";
import type { KnownBroker } from "../replication/messages.ts";
import { ANSWER_WITHIN_MS, repeatError } from "./local-node.ts";
import type { Item, Question } from "./wire.ts";
import { CHANNEL, codeCount, ITEMS_MAX } from "./wire.ts";
import type { TransactionLinkOutbox } from "./events.ts";

/** Maximum pending questions per node. Further ones get a retriable error. */
const WAITING_MAX = 10_000;
/** Maximum error codes per message, so that a few large questions don't exceed the size limit. */
const CODES_MAX = 20_000;
/** How long an unused stream stays open. */
const KEPT_MS = 60_000;
/** Timeout for opening a stream. After that, the partition may have a new leader. */
const REACHED_WITHIN_MS = 2_000;
/** Timeout after sending. The other node has to wait for its own actors. */
const ANSWERED_WITHIN_MS = 2 * ANSWER_WITHIN_MS;
const WATCH_MS = 500;

type Codes = readonly ErrorCode[];
type PendingQuestion = {
  readonly question: Question;
  readonly replyTo: ReplyTo<Codes>;
  untilMs: number;
};

type Node = {
  /** Worker index -> queued answers, for each open stream. Each worker has its own link. */
  readonly streams: Map<number, Item[]>;
  isFull: boolean;
  isDialled: boolean;
  usedMs: number;
  /** Queued questions, which any of the node's workers can answer. */
  toAsk: Item[];
  readonly asked: Map<number, PendingQuestion>;
};

export class OtherNodes {
  readonly #out: Pick<TransactionLinkOutbox, "peer" | "tell" | "self" | "reply" | "startTimer">;
  readonly #environment: Pick<Environment, "monotonicMs" | "uint32">;
  readonly #nodes = new Map<number, Node>();
  #brokers: ReadonlyMap<number, KnownBroker> = new Map();
  #next: number;
  #isFlushScheduled = false;
  #isWatching = false;

  constructor(
    out: Pick<TransactionLinkOutbox, "peer" | "tell" | "self" | "reply" | "startTimer">,
    environment: Pick<Environment, "monotonicMs" | "uint32">,
  ) {
    this.#out = out;
    this.#next = firstCorrelationId(environment);
    this.#environment = environment;
  }

  // ------------------------------------------------------------ known brokers

  brokersKnown(brokers: ReadonlyMap<number, KnownBroker>): void {
    const before = this.#brokers;
    this.#brokers = brokers;
    for (const [nodeId, node] of this.#nodes) {
      const { host, port } = brokers.get(nodeId) ?? { host: "", port: -1 };
      const was = before.get(nodeId);
      if (was?.host === host && was.port === port) continue;
      if (!brokers.has(nodeId)) this.#forget(nodeId, node);
      else if (node.isDialled) this.#dial(nodeId, node);
    }
  }

  /**
   * A frozen or partitioned node's stream may stay open. Fail its questions so that callers retry.
   */
  fenced(nodeId: number): void {
    const node = this.#nodes.get(nodeId);
    if (node !== undefined) this.#giveUp(node, () => true);
  }

  #of(nodeId: number): Node {
    let node = this.#nodes.get(nodeId);
    if (node === undefined) {
      const streams = new Map<number, Item[]>();
      const usedMs = this.#environment.monotonicMs();
      node = { streams, isFull: false, isDialled: false, usedMs, toAsk: [], asked: new Map() };
      this.#nodes.set(nodeId, node);
    }
    return node;
  }

  #dial(nodeId: number, node: Node): void {
    const broker = this.#brokers.get(nodeId);
    if (broker === undefined) return;
    const { host, port } = broker;
    node.isDialled = true;
    this.#out.peer({ do: "dial", lane: "bulk", nodeId, address: { host, port } });
  }

  #forget(nodeId: number, node: Node): void {
    if (node.isDialled) this.#out.peer({ do: "forget", lane: "bulk", nodeId });
    node.isDialled = false;
    this.#giveUp(node, () => true);
  }

  // ------------------------------------------------------------ asking

  ask(nodeId: number, question: Question, replyTo: ReplyTo<Codes>): void {
    const node = this.#of(nodeId);
    const nowMs = this.#environment.monotonicMs();
    if (node.asked.size >= WAITING_MAX || !this.#brokers.has(nodeId)) {
      return this.#out.reply(replyTo, unreachable(question));
    }
    const id = this.#next++;
    node.asked.set(id, { question, replyTo, untilMs: nowMs + REACHED_WITHIN_MS });
    node.usedMs = nowMs;
    this.#watch();
    if (!node.isDialled) this.#dial(nodeId, node);
    node.toAsk.push(["ask", id, question]);
    this.#scheduleFlush();
  }

  answer(nodeId: number, workerIndex: number, id: number, codes: Codes): void {
    // If the stream has closed, the other side has already failed its question.
    const answers = this.#nodes.get(nodeId)?.streams.get(workerIndex);
    if (answers === undefined) return;
    answers.push(["answer", id, codes]);
    this.#scheduleFlush();
  }

  answered(nodeId: number, id: number, codes: Codes): void {
    const asked = this.#nodes.get(nodeId)?.asked;
    const call = asked?.get(id);
    if (asked === undefined || call === undefined) return;
    asked.delete(id);
    const isWhole = codes.length === codeCount(call.question);
    this.#out.reply(call.replyTo, isWhole ? codes : unreachable(call.question));
  }

  // ------------------------------------------------------------ sending

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#out.tell(this.#out.self, "flushDue", {});
  }

  flushDue(): void {
    this.#isFlushScheduled = false;
    for (const [nodeId, node] of this.#nodes) {
      for (const [workerIndex, answers] of node.streams) {
        this.#sendAll(node, { nodeId, workerIndex }, answers);
      }
      if (node.streams.size > 0) this.#sendAll(node, { nodeId }, node.toAsk);
    }
  }

  #sendAll(node: Node, to: PeerTarget, items: Item[]): void {
    while (items.length > 0 && !node.isFull) {
      const message = items.splice(0, fitting(items));
      const untilMs = this.#environment.monotonicMs() + ANSWERED_WITHIN_MS;
      for (const [kind, id] of message) {
        const asked = kind === "ask" ? node.asked.get(id) : undefined;
        if (asked !== undefined) asked.untilMs = untilMs;
      }
      this.#out.peer({ do: "send", lane: "bulk", channel: CHANNEL, ...to, message });
    }
  }

  // ------------------------------------------------------------ streams

  opened(nodeId: number, workerIndex: number): void {
    const node = this.#of(nodeId);
    // The new stream replaces an old one, which may have lost messages.
    if (node.streams.has(workerIndex)) this.#lost(node);
    node.streams.set(workerIndex, []);
    node.isFull = false;
    this.flushDue();
  }

  closed(nodeId: number, workerIndex: number): void {
    const node = this.#nodes.get(nodeId);
    if (node === undefined) return;
    node.streams.delete(workerIndex);
    node.isFull = false;
    this.#lost(node);
  }

  full(nodeId: number, isFull: boolean): void {
    this.#of(nodeId).isFull = isFull;
    if (!isFull) this.flushDue();
  }

  /** Fails all questions that were sent, since we can't know which ones arrived. */
  #lost(node: Node): void {
    const unsent = new Set(node.toAsk.map(([, id]) => id));
    this.#giveUp(node, (id) => !unsent.has(id));
  }

  #giveUp(node: Node, matches: (id: number, asked: PendingQuestion) => boolean): void {
    const gone = new Set<number>();
    for (const [id, asked] of node.asked) {
      if (!matches(id, asked)) continue;
      gone.add(id);
      node.asked.delete(id);
      this.#out.reply(asked.replyTo, unreachable(asked.question));
    }
    if (gone.size > 0) node.toAsk = node.toAsk.filter(([, id]) => !gone.has(id));
  }

  // ------------------------------------------------------------ timeouts

  #watch(): void {
    if (this.#isWatching) return;
    this.#isWatching = true;
    this.#out.startTimer("overdue", WATCH_MS, "overdue", {});
  }

  overdue(): void {
    this.#isWatching = false;
    const nowMs = this.#environment.monotonicMs();
    let isUsed = false;
    for (const [nodeId, node] of this.#nodes) {
      this.#giveUp(node, (_, { untilMs }) => untilMs <= nowMs);
      const isIdle = node.asked.size === 0 && nowMs - node.usedMs >= KEPT_MS;
      if (isIdle && node.isDialled) this.#forget(nodeId, node);
      isUsed ||= node.isDialled;
    }
    if (isUsed) this.#watch();
  }
}

function unreachable(question: Question): Codes {
  const isOfPartitions = question[0] === "mark";
  return repeatError(
    question,
    isOfPartitions ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.COORDINATOR_NOT_AVAILABLE,
  );
}

/** Returns how many items fit in one message, at least one. */
function fitting(items: readonly Item[]): number {
  let codes = 0;
  let count = 0;
  for (const [kind, , what] of items) {
    codes += kind === "ask" ? codeCount(what) : what.length;
    if (count > 0 && (codes > CODES_MAX || count >= ITEMS_MAX)) break;
    count += 1;
  }
  return count;
}
