// How a request comes to its answer. Where this controller leads, it is planned against everything that
// is proposed, its records are proposed, and it is answered when they are committed and every worker has
// applied them. Where another leads, it goes there, and is answered here when this node has followed.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataImage } from "../../metadata/image.ts";
import type { ArgsOf, Outbox, ReplyTo } from "../../runtime/actor.ts";
import { raftNodeRef } from "../raft-node/messages.ts";
import type { ControllerSelf } from "./events.ts";
import type { Forwarding } from "./forwarding.ts";
import { MutationQuotas } from "./mutation-quotas.ts";
import type { Planned, Registrar, Relayed } from "./operation.ts";
import { lostOverRequest } from "./operation.ts";
import type { OperationName } from "./operation-protocol.ts";
import { operationOf } from "./operation-protocol.ts";
import type { PlanContext, Refusal } from "./plan.ts";
import { refusal } from "./plan.ts";
import type { Proposer } from "./proposer.ts";
import { whyOf } from "./reasons.ts";
import { Waiters } from "./waiters.ts";

const EXPIRE_EVERY_MS = 1000;
/** Answers waiting for an offset; more are told to try again. */
const WAITERS_MAX = 10_000;

const notController = refusal(ErrorCode.NOT_CONTROLLER, null);
/** With words: whoever may ask again is to know that it may have been done (`askController`). */
const lost = refusal(ErrorCode.NOT_CONTROLLER, lostOverRequest);
const mayBeDone = refusal(
  ErrorCode.NOT_CONTROLLER,
  "The controller changed during the request, and topics have changed since: the request may have been carried out.",
);
const tooLate = refusal(ErrorCode.REQUEST_TIMED_OUT, null);
const tooBusy = refusal(
  ErrorCode.REQUEST_TIMED_OUT,
  "Too many requests wait for the controller; try again later.",
);

const failures = { nobodyLeads: notController, lost, timeout: tooLate } as const;

/** One request for a planned operation, and whom it is to be answered to. */
type Request = {
  readonly name: OperationName;
  readonly operation: Planned<unknown, unknown>;
  readonly args: unknown;
  readonly to: ReplyTo<unknown>;
};

/** How an answer is told, whichever it is. */
type Ending = {
  readonly answer: () => void;
  readonly refuse: (why: Refusal) => void;
  readonly waiters: Waiters;
  readonly timeoutMs: number;
};
type AnswersOutbox = Pick<Outbox<ControllerSelf>, "ask" | "pass" | "reply" | "startTimer">;

type AnswerContext = {
  readonly timeoutMs: number;
  readonly mutationBurstMs: number;
  readonly proposer: Proposer;
  readonly forwarding: Forwarding;
  readonly monotonicMs: () => number;
  readonly contextOf: (image: MetadataImage) => PlanContext;
  readonly brokers: Registrar;
  /** The last offset that is committed, and that which every worker has applied. */
  readonly committed: () => number;
  readonly applied: () => number;
  /** The last offset at which topics or their partitions came, went or became more. */
  readonly topicsChangedAt: () => number;
};

export class Answers {
  readonly #out: AnswersOutbox;
  readonly #context: AnswerContext;
  readonly #mutationQuotas: MutationQuotas;
  /** Wait for the commit alone, or for every worker too. */
  readonly #forCommit = new Waiters();
  readonly #forWorkers = new Waiters();
  /** Answers that change nothing and wait to hear that this node still leads. */
  readonly #toConfirm = new Map<number, Ending>();
  #nextConfirm = 1;
  /** Wait for a proposal to be answered; in order. */
  #uncommitted: (Ending & { readonly proposal: number; readonly deadlineMs: number })[] = [];
  #isExpiring = false;

  constructor(out: AnswersOutbox, context: AnswerContext) {
    this.#out = out;
    this.#context = context;
    this.#mutationQuotas = new MutationQuotas(context.mutationBurstMs, context.monotonicMs);
  }

  carryOut(name: OperationName, args: unknown, to: ReplyTo<unknown>): void {
    const operation = operationOf(name);
    if (operation.by === "raftNode") return this.#relay(name, operation, args, to);
    const request = { name, operation, args, to };
    const { image } = this.#context.proposer;
    if (image === undefined) return this.#forward(request);
    const { unlessChangedSince = Infinity } = args as { readonly unlessChangedSince?: number };
    const hasChanged = this.#context.topicsChangedAt() > unlessChangedSince;
    const isDoneOnce = operation.ifLost === "askAgainUnlessTopicsChanged";
    if (isDoneOnce && hasChanged) this.#refuse(request, mayBeDone);
    else this.#plan(request, image);
  }

  /** The client's timeout, if that is longer than the node's. Another node may have sent anything. */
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
   * An answer with nothing to commit waits as well: it may rest on a change that was proposed before and
   * is not committed yet.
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
    const ending: Ending = {
      answer: () => this.#out.reply(to, answer),
      refuse: (why) => this.#refuse(request, why),
      waiters: this.#waitersFor(operation),
      timeoutMs: this.#timeoutOf(args),
    };
    // What changes nothing could be told by a leader that is none any more (Raft 6.4).
    const { validateOnly = false } = args as { readonly validateOnly?: boolean };
    if (validateOnly || records.length === 0) return this.#confirm(ending);
    const why = whyOf(request.name, args);
    const refused =
      inParts === true ? proposer.proposeInParts(records, why) : proposer.propose(records, why);
    if (refused !== undefined) return ending.refuse(refused);
    this.#answerAfterProposals(ending);
  }

  /** When all that has been proposed so far is committed, wherever it comes to stand. */
  #answerAfterProposals(ending: Ending): void {
    const { proposer, committed, monotonicMs } = this.#context;
    const { proposed, answered } = proposer;
    if (proposed === answered) return this.#answerAt(committed(), ending);
    this.#uncommitted.push({
      ...ending,
      proposal: proposed,
      deadlineMs: monotonicMs() + ending.timeoutMs,
    });
    this.#expireLater();
  }

  /** The next proposal has been answered: it is committed up to there, or given up. */
  proposed(lastOffset: number | null): void {
    const { answered } = this.#context.proposer;
    const due = this.#uncommitted.filter(({ proposal }) => proposal <= answered);
    this.#uncommitted = this.#uncommitted.filter(({ proposal }) => proposal > answered);
    for (const ending of due) {
      if (lastOffset === null) ending.refuse(lost);
      else this.#answerAt(lastOffset, ending);
    }
  }

  /** Answered by the Raft node where this controller leads. */
  #relay(
    name: OperationName,
    operation: Relayed<unknown, unknown>,
    args: unknown,
    to: ReplyTo<unknown>,
  ): void {
    const { call, answerAtOnce, nobodyLeads, lost: unanswered } = operation;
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
      failed: (why) => this.#out.reply(to, why === "nobodyLeads" ? nobodyLeads : unanswered),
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

  #confirm(ending: Ending): void {
    const id = this.#nextConfirm++;
    this.#toConfirm.set(id, ending);
    const options = { timeoutMs: Infinity, context: { id }, into: "confirmed" } as const;
    this.#out.ask(raftNodeRef(), "confirm", { term: this.#context.proposer.term }, options);
  }

  confirmed({ outcome, context: { id } }: ArgsOf<ControllerSelf, "confirmed">): void {
    const ending = this.#toConfirm.get(id);
    this.#toConfirm.delete(id);
    const { image } = this.#context.proposer;
    const leads = outcome.ok && outcome.value.ok && image !== undefined;
    if (ending === undefined) return;
    if (leads) this.#answerAfterProposals(ending);
    else ending.refuse(notController);
  }

  #answerAt(offset: number, { answer, refuse, waiters, timeoutMs }: Ending): void {
    waiters.add({
      offset,
      deadlineMs: this.#context.monotonicMs() + timeoutMs,
      answer,
      fail: (errorCode) =>
        refuse(errorCode === ErrorCode.NOT_CONTROLLER ? lost : refusal(errorCode, null)),
    });
    this.answerDue();
  }

  /** This node leads no more: nobody knows what becomes of what is not committed. */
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
    for (const { refuse } of late) refuse(tooLate);
    this.#context.forwarding.expire(nowMs);
    this.#forCommit.expire(nowMs, ErrorCode.REQUEST_TIMED_OUT);
    this.#forWorkers.expire(nowMs, ErrorCode.REQUEST_TIMED_OUT);
    this.answerDue();
  }
}
