// Takes a request to the controller from arrival to reply. The active controller plans it against
// all proposed changes, proposes its records, and replies once they're committed and every worker
// has applied them. Any other controller forwards the request, and replies once this node has
// caught up with the result.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataImage } from "../../metadata/image.ts";
import type { ArgsOf, Outbox, ReplyTo } from "../../runtime/actor.ts";
import { raftNodeRef } from "../raft-node/messages.ts";
import type { ControllerSelf } from "./messages.ts";
import type { Forwarding } from "./forwarding.ts";
import { MutationQuotas } from "./mutation-quotas.ts";
import type { OperationName } from "./operation-protocol.ts";
import { operationOf } from "./operation-protocol.ts";
import type { Planned, Registrar, Relayed } from "./operation.ts";
import { outcomeUnknown } from "./operation.ts";
import type { PlanContext, Refusal } from "./plan.ts";
import { refusal } from "./plan.ts";
import type { ChangeReason, Proposer } from "./proposer.ts";

const EXPIRE_EVERY_MS = 1000;
/** Maximum number of pending replies. Further requests are rejected with a retriable error. */
const WAITERS_MAX = 10_000;

const notController = refusal(ErrorCode.NOT_CONTROLLER, null);
/**
 * The message warns a caller that retries (`askController`) that the request may have succeeded.
 */
const lost = refusal(ErrorCode.NOT_CONTROLLER, outcomeUnknown);
const mayBeDone = refusal(
  ErrorCode.NOT_CONTROLLER,
  "The controller changed during the request, and topics have changed since: the request may have been carried out.",
);
const timedOut = refusal(ErrorCode.REQUEST_TIMED_OUT, null);
const tooBusy = refusal(
  ErrorCode.REQUEST_TIMED_OUT,
  "Too many requests are waiting for the controller. Try again later.",
);

const failures = { noLeader: notController, lost, timeout: timedOut } as const;

/** A request for a planned operation, and where to send the reply. */
type Request = {
  readonly name: OperationName;
  readonly operation: Planned<unknown, unknown>;
  readonly args: unknown;
  readonly to: ReplyTo<unknown>;
};

/** A reply that has been planned but not sent yet. */
type PendingReply = {
  readonly answer: () => void;
  readonly refuse: (why: Refusal) => void;
  readonly waiters: Waiters;
  readonly timeoutMs: number;
};
type RequestsOutbox = Pick<Outbox<ControllerSelf>, "ask" | "pass" | "reply" | "startTimer">;

type RequestContext = {
  readonly timeoutMs: number;
  readonly mutationBurstMs: number;
  readonly proposer: Proposer;
  readonly forwarding: Forwarding;
  readonly monotonicMs: () => number;
  readonly contextOf: (image: MetadataImage) => PlanContext;
  readonly brokers: Registrar;
  /** The last committed offset, and the last offset that every worker has applied. */
  readonly committed: () => number;
  readonly applied: () => number;
  /** The last offset at which topics or partitions were created or deleted. */
  readonly topicsChangedAt: () => number;
};

export class Requests {
  readonly #out: RequestsOutbox;
  readonly #context: RequestContext;
  readonly #mutationQuotas: MutationQuotas;
  /** Replies that wait for the commit only, and replies that also wait for every worker. */
  readonly #forCommit = new Waiters();
  readonly #forWorkers = new Waiters();
  /** Replies that change nothing and wait for confirmation that this node still leads. */
  readonly #toConfirm = new Map<number, PendingReply>();
  #nextConfirm = 1;
  /** Replies that wait for the outcome of a proposal, in order. */
  #uncommitted: (PendingReply & { readonly proposal: number; readonly deadlineMs: number })[] = [];
  #isExpiring = false;

  constructor(out: RequestsOutbox, context: RequestContext) {
    this.#out = out;
    this.#context = context;
    this.#mutationQuotas = new MutationQuotas(context.mutationBurstMs, context.monotonicMs);
  }

  execute(name: OperationName, args: unknown, to: ReplyTo<unknown>): void {
    const operation = operationOf(name);
    if (operation.by === "raftNode") return this.#relay(name, operation, args, to);
    const request = { name, operation, args, to };
    const { image } = this.#context.proposer;
    if (image === undefined) return this.#forward(request);
    const { unlessChangedSince = Infinity } = args as { readonly unlessChangedSince?: number };
    const hasChanged = this.#context.topicsChangedAt() > unlessChangedSince;
    const isDoneOnce = operation.ifLost === "retryUnlessTopicsChanged";
    if (isDoneOnce && hasChanged) this.#refuse(request, mayBeDone);
    else this.#plan(request, image);
  }

  /**
   * The longer of the client's timeout and the node's. `args` may come from another node, so it's
   * validated.
   */
  #timeoutOf(args: unknown): number {
    const { clientTimeoutMs } = args as { readonly clientTimeoutMs?: unknown };
    const asked = Number.isSafeInteger(clientTimeoutMs) ? (clientTimeoutMs as number) : 0;
    return Math.max(asked, this.#context.timeoutMs);
  }

  #waitersFor({ answeredWhen }: Request["operation"]): Waiters {
    return answeredWhen === "committed" ? this.#forCommit : this.#forWorkers;
  }

  #refuse({ operation, args, to }: Request, why: Refusal): void {
    this.#out.reply(to, operation.refuse(args, why));
  }

  /**
   * Even a reply with nothing to commit has to wait, because it may depend on an earlier change
   * that isn't committed yet.
   */
  #plan(request: Request, image: MetadataImage): void {
    const { operation, args, to } = request;
    const waiting = this.#waiting + this.#toConfirm.size;
    if (waiting >= WAITERS_MAX || this.#context.proposer.isFull) {
      return this.#refuse(request, tooBusy);
    }
    const { brokers, contextOf, proposer } = this.#context;
    const mutations = this.#mutationQuotas.open(image, (args as { payer?: unknown }).payer);
    const context = { ...contextOf(image), mutations };
    const { records, results, inParts } = operation.plan(context, args, brokers);
    const pauseMs = mutations?.pauseMs() ?? 0;
    const answer = pauseMs === 0 ? results : { ...(results as object), pauseMs };
    const pending: PendingReply = {
      answer: () => this.#out.reply(to, answer),
      refuse: (why) => this.#refuse(request, why),
      waiters: this.#waitersFor(operation),
      timeoutMs: this.#timeoutOf(args),
    };
    // Confirm leadership before answering a read: a deposed leader could answer it too (Raft 6.4).
    const { validateOnly = false } = args as { readonly validateOnly?: boolean };
    if (validateOnly || records.length === 0) return this.#confirm(pending);
    const why = reasonFor(request.name, args);
    const refused =
      inParts === true ? proposer.proposeInParts(records, why) : proposer.propose(records, why);
    if (refused !== undefined) return pending.refuse(refused);
    this.#answerAfterProposals(pending);
  }

  /** Replies once everything proposed so far is committed. */
  #answerAfterProposals(pending: PendingReply): void {
    const { proposer, committed, monotonicMs } = this.#context;
    const { proposed, answered } = proposer;
    if (proposed === answered) return this.#answerAt(committed(), pending);
    this.#uncommitted.push({
      ...pending,
      proposal: proposed,
      deadlineMs: monotonicMs() + pending.timeoutMs,
    });
    this.#expireLater();
  }

  /**
   * Handles the outcome of the oldest proposal: committed up to `lastOffset`, or abandoned (null).
   */
  proposed(lastOffset: number | null): void {
    const { answered } = this.#context.proposer;
    const due = this.#uncommitted.filter(({ proposal }) => proposal <= answered);
    this.#uncommitted = this.#uncommitted.filter(({ proposal }) => proposal > answered);
    for (const pending of due) {
      if (lastOffset === null) pending.refuse(lost);
      else this.#answerAt(lastOffset, pending);
    }
  }

  /** Passes the request to the leader's Raft node. */
  #relay(
    name: OperationName,
    operation: Relayed<unknown, unknown>,
    args: unknown,
    to: ReplyTo<unknown>,
  ): void {
    const { call, answerAtOnce, noLeader, lost: unanswered } = operation;
    const atOnce = answerAtOnce(args);
    if (atOnce !== undefined) return this.#out.reply(to, atOnce);
    const { proposer, forwarding, monotonicMs } = this.#context;
    if (proposer.image !== undefined) {
      return this.#out.pass(raftNodeRef(), call, args as never, to as never);
    }
    forwarding.forward({
      name,
      args,
      deadlineMs: monotonicMs() + this.#timeoutOf(args),
      answered: (value) => this.#out.reply(to, value),
      failed: (why) => this.#out.reply(to, why === "noLeader" ? noLeader : unanswered),
    });
    this.#expireLater();
  }

  #forward(request: Request): void {
    const { name, args, to } = request;
    const timeoutMs = this.#timeoutOf(args);
    this.#context.forwarding.forward({
      name,
      args,
      deadlineMs: this.#context.monotonicMs() + timeoutMs,
      answered: (value, offset) =>
        this.#answerAt(offset, {
          answer: () => this.#out.reply(to, value),
          refuse: (why) => this.#refuse(request, why),
          waiters: this.#waitersFor(request.operation),
          timeoutMs,
        }),
      failed: (why) => this.#refuse(request, failures[why]),
    });
    this.#expireLater();
  }

  #confirm(pending: PendingReply): void {
    const id = this.#nextConfirm++;
    this.#toConfirm.set(id, pending);
    const options = { timeoutMs: Infinity, context: { id }, into: "confirmed" } as const;
    this.#out.ask(raftNodeRef(), "confirm", { term: this.#context.proposer.term }, options);
  }

  confirmed({ outcome, context: { id } }: ArgsOf<ControllerSelf, "confirmed">): void {
    const pending = this.#toConfirm.get(id);
    this.#toConfirm.delete(id);
    const { image } = this.#context.proposer;
    const leads = outcome.ok && outcome.value.ok && image !== undefined;
    if (pending === undefined) return;
    if (leads) this.#answerAfterProposals(pending);
    else pending.refuse(notController);
  }

  #answerAt(offset: number, { answer, refuse, waiters, timeoutMs }: PendingReply): void {
    waiters.add({
      offset,
      deadlineMs: this.#context.monotonicMs() + timeoutMs,
      answer,
      fail: (errorCode) =>
        refuse(errorCode === ErrorCode.NOT_CONTROLLER ? lost : refusal(errorCode, null)),
    });
    this.answerDue();
  }

  /** Fails the replies that wait for uncommitted changes, whose outcome is now unknown. */
  lostLeadership(committed: number): void {
    for (const { refuse } of this.#uncommitted.splice(0)) refuse(lost);
    this.#forCommit.failBeyond(committed, ErrorCode.NOT_CONTROLLER);
    this.#forWorkers.failBeyond(committed, ErrorCode.NOT_CONTROLLER);
  }

  answerDue(): void {
    const committed = this.#context.committed();
    this.#forCommit.reached(committed);
    this.#forWorkers.reached(Math.min(committed, this.#context.applied()));
    this.#expireLater();
  }

  #expireLater(): void {
    if (this.#isExpiring || this.#waiting + this.#context.forwarding.size === 0) return;
    this.#isExpiring = true;
    this.#out.startTimer("expire", EXPIRE_EVERY_MS, "expireDue", {});
  }

  get #waiting(): number {
    return this.#uncommitted.length + this.#forCommit.size + this.#forWorkers.size;
  }

  expire(): void {
    this.#isExpiring = false;
    const nowMs = this.#context.monotonicMs();
    const late = this.#uncommitted.filter(({ deadlineMs }) => deadlineMs <= nowMs);
    this.#uncommitted = this.#uncommitted.filter(({ deadlineMs }) => deadlineMs > nowMs);
    for (const { refuse } of late) refuse(timedOut);
    this.#context.forwarding.expire(nowMs);
    this.#forCommit.expire(nowMs, ErrorCode.REQUEST_TIMED_OUT);
    this.#forWorkers.expire(nowMs, ErrorCode.REQUEST_TIMED_OUT);
    this.answerDue();
  }
}

type Waiter = {
  readonly offset: number;
  readonly deadlineMs: number;
  readonly answer: () => void;
  readonly fail: (errorCode: ErrorCode) => void;
};

/** Replies that wait for an offset of the metadata log, each with a deadline. */
export class Waiters {
  /** In arrival order, which is also offset order. */
  #queue: Waiter[] = [];

  get size(): number {
    return this.#queue.length;
  }

  add(waiter: Waiter): void {
    this.#queue.push(waiter);
  }

  /** Sends the replies that wait for `offset` or less. */
  reached(offset: number): void {
    const first = this.#queue.findIndex((waiter) => waiter.offset > offset);
    const due = this.#queue.splice(0, first < 0 ? this.#queue.length : first);
    for (const { answer } of due) answer();
  }

  /** Fails the replies that wait for more than `offset`, which may never be committed. */
  failBeyond(offset: number, errorCode: ErrorCode): void {
    this.#fail((waiter) => waiter.offset > offset, errorCode);
  }

  expire(nowMs: number, errorCode: ErrorCode): void {
    this.#fail(({ deadlineMs }) => deadlineMs <= nowMs, errorCode);
  }

  #fail(isFailed: (waiter: Waiter) => boolean, errorCode: ErrorCode): void {
    const failed = this.#queue.filter(isFailed);
    this.#queue = this.#queue.filter((waiter) => !isFailed(waiter));
    for (const { fail } of failed) fail(errorCode);
  }
}

// Each operation's reason, as shown in the history. ISR changes need none: a replica leaves when it
// lags and joins when it has caught up.

type ReasonArgs = {
  readonly brokerId?: unknown;
  readonly broker?: { readonly brokerId?: unknown };
  /** Set by the front door that received the request. Another node may send any value. */
  readonly askedBy?: unknown;
};

const reasons: { readonly [Name in OperationName]?: (node: string) => string } = {
  changeConfigs: () => "settings were changed",
  createPartitions: () => "partitions were added",
  createTopics: () => "the topic was created",
  deleteTopics: () => "the topic was deleted",
  electLeaders: () => "an election was requested",
  failDirectory: (node) => `a data directory of ${node} failed`,
  failReplica: (node) => `${node} can no longer write to its replica`,
  reassignPartitions: () => "replicas were reassigned",
  registerBroker: (node) => `${node} started`,
  replaceConfigs: () => "settings were changed",
  stopBroker: (node) => `${node} shut down cleanly`,
  unregisterBroker: (node) => `${node} was unregistered`,
};

function reasonFor(name: OperationName, args: unknown): ChangeReason {
  const { brokerId, broker, askedBy } = args as ReasonArgs;
  const id = brokerId ?? broker?.brokerId;
  const node = typeof id === "number" ? `node ${id}` : "a node";
  const because = reasons[name]?.(node) ?? "";
  return typeof askedBy === "string" ? { because, askedBy } : { because };
}
