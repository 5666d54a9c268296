// A transactional id whose transaction is under way, or has just been. Requests come by way of the coordinator and
// are answered from here.
//
//   state.ts   what is known of the id
//   rules/     what a request does, one file for each state
//
// One change is being written at a time, and holds when it is durable; requests that come meanwhile wait for it.
// Partitions that are added together are written together. When all partitions of an ended transaction have their
// markers, the producer's next one may have begun to wait already: then that is all that is written.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorKind, Environment, Handlers, Outbox } from "../../runtime/actor.ts";
import { placeTransaction, transactionCoordinatorRef, transactionKind } from "./messages.ts";
import { Ending } from "./ending.ts";
import type { Args, Reply, TransactionSelf } from "./events.ts";
import type { TransactionRequests, TransactionSettings, TransactionState } from "./messages.ts";
import type { Came, Request } from "./requests.ts";
import { addRequest, endRequest, initRequest, timeOutRequest } from "./requests.ts";
import { completed } from "./rules/changes.ts";
import type { Known } from "./rules/index.ts";
import { verify } from "./rules/index.ts";
import { isPrepared, isUnderWay } from "./state.ts";

const TIME_OUT_AGAIN_MS = 10_000;
/** A producer has few requests under way; whoever has more is told to come again. */
const WAITING_MAX = 1_000;

type Told = { readonly request: Request; readonly came: Came };

class Transaction implements Handlers<TransactionSelf> {
  readonly #settings: TransactionSettings;
  readonly #out: Outbox<TransactionSelf>;
  readonly #environment: Environment;
  readonly #ending: Ending;
  #clusterVersion: number;
  /** As it is durable. */
  #state: Known;
  /** Who hears of the change that is being written, and how. */
  #storing: { readonly to: TransactionState; readonly told: readonly Told[] } | undefined;
  #waiting: Request[] = [];
  /** Until the transaction before has ended. */
  #parked: Request[] = [];
  /** Messages that the coordinator has sent. */
  #heard = 0;

  constructor(
    settings: TransactionSettings,
    out: Outbox<TransactionSelf>,
    environment: Environment,
  ) {
    this.#settings = settings;
    this.#out = out;
    this.#environment = environment;
    this.#clusterVersion = settings.clusterVersion;
    this.#state = settings.state ?? undefined;
    this.#ending = new Ending(out, settings.coordinatorEpoch);
    this.#entered(undefined);
    this.#goOn();
  }

  // ------------------------------------------------------------ requests

  onInitProducerId(args: Args<"initProducerId">, replyTo: Reply<"initProducerId">): void {
    this.#enter(initRequest(args, this.#now(), (reply) => this.#out.reply(replyTo, reply)));
  }

  onAddPartitions(args: Args<"addPartitions">, replyTo: Reply<"addPartitions">): void {
    const answer = (reply: TransactionRequests["addPartitions"]["reply"]): void =>
      this.#out.reply(replyTo, reply);
    if (!args.verifyOnly) return this.#enter(addRequest(args, this.#now(), answer));
    this.#heard += 1;
    answer({ errorCodes: verify(this.#state, args) });
  }

  onEndTransaction(args: Args<"endTransaction">, replyTo: Reply<"endTransaction">): void {
    this.#enter(endRequest(args, this.#now(), (reply) => this.#out.reply(replyTo, reply)));
  }

  onConfigure({ clusterVersion }: Args<"configure">): void {
    this.#clusterVersion = clusterVersion;
  }

  #now() {
    return {
      wallMs: this.#environment.wallMs(),
      monotonicMs: this.#environment.monotonicMs(),
      clusterVersion: this.#clusterVersion,
    };
  }

  #enter(request: Request): void {
    this.#heard += 1;
    if (this.#waiting.length + this.#parked.length >= WAITING_MAX) {
      return request.answer({ errorCode: ErrorCode.CONCURRENT_TRANSACTIONS });
    }
    this.#waiting.push(request);
    this.#goOn();
  }

  // ------------------------------------------------------------ one change after another

  /** `from`: where it stands, if that is still to be written. */
  #goOn(from = this.#state): void {
    let state = from;
    const told: Told[] = [];
    while (this.#storing === undefined && this.#waiting.length > 0) {
      const [request] = this.#waiting;
      // Partitions are added together; anything else is for the next time.
      if (state !== this.#state && !request!.isAdd) break;
      this.#waiting.shift();
      const decision = request!.decide(state);
      if (decision.does === "wait") this.#park(request!);
      else {
        if (decision.does === "change") state = decision.to;
        const came = cameOf(decision, state);
        if (state === this.#state) request!.answer(came);
        else told.push({ request: request!, came });
      }
    }
    if (state !== undefined && state !== this.#state) this.#store(state, told);
    else this.#rest();
  }

  #store(to: TransactionState, told: readonly Told[]): void {
    const { transactionalId, topicId, index } = this.#settings;
    this.#storing = { to, told };
    const args = { transactionalId, state: to };
    const options = { timeoutMs: Infinity, context: null, into: "stored" as const };
    this.#out.ask(transactionCoordinatorRef(topicId, index), "store", args, options);
  }

  onStored({ outcome }: Args<"stored">): void {
    const { to, told } = this.#storing!;
    this.#storing = undefined;
    const errorCode = outcome.ok ? outcome.value.errorCode : ErrorCode.NOT_COORDINATOR;
    if (errorCode === ErrorCode.NONE) {
      const before = this.#state;
      this.#state = to;
      for (const { request, came } of told) request.answer(came);
      this.#entered(before);
    } else {
      for (const { request } of told) request.answer({ errorCode });
      // Its end is still to be written.
      if (this.#state !== undefined && isPrepared(this.#state)) this.#ending.tryAgain();
    }
    this.#goOn();
  }

  /** The state has changed, or has been found by a new coordinator. */
  #entered(before: Known): void {
    const state = this.#state;
    if (state === undefined) return;
    if (isPrepared(state)) this.#ending.begin(state);
    const isRunning = state.status === "Ongoing";
    if (isRunning === (before?.status === "Ongoing") && state.startedMs === before?.startedMs) {
      return;
    }
    if (!isRunning) return this.#out.stopTimer("timeOut");
    const passedMs = Math.max(0, this.#environment.wallMs() - state.startedMs);
    const { startedMs, timeoutMs } = state;
    this.#out.startTimer("timeOut", Math.max(0, timeoutMs - passedMs), "timeOut", { startedMs });
  }

  onTimeOut({ startedMs }: Args<"timeOut">): void {
    this.#waiting.push(timeOutRequest(startedMs, this.#now(), (came) => this.#timedOut(came)));
    this.#goOn();
  }

  #timedOut({ errorCode }: Came): void {
    const { transactionalId } = this.#settings;
    if (errorCode === ErrorCode.NONE) {
      return this.#out.log("info", "aborted a transaction that ran out of time", {
        transactionalId,
      });
    }
    const state = this.#state;
    if (state?.status !== "Ongoing") return;
    // What could not be written is tried again.
    this.#out.startTimer("timeOut", TIME_OUT_AGAIN_MS, "timeOut", { startedMs: state.startedMs });
  }

  // ------------------------------------------------------------ the end of a transaction

  onMarked(args: Args<"marked">): void {
    if (this.#ending.marked(args)) this.#complete();
  }

  onEndAgain(): void {
    if (this.#ending.again()) this.#complete();
  }

  #complete(): void {
    const state = this.#state;
    if (state === undefined || !isPrepared(state) || this.#storing !== undefined) return;
    this.#waiting.unshift(...this.#parked.splice(0));
    this.#goOn(completed(state, this.#environment.wallMs()));
  }

  #park(request: Request): void {
    const leftMs = request.untilMs - this.#environment.monotonicMs();
    if (leftMs <= 0) return request.answer({ errorCode: ErrorCode.CONCURRENT_TRANSACTIONS });
    this.#parked.push(request);
    if (this.#parked.length === 1) this.#out.startTimer("patience", leftMs, "patienceOver", {});
  }

  onPatienceOver(): void {
    const waiting = this.#parked;
    this.#parked = [];
    for (const request of waiting) this.#park(request);
  }

  // ------------------------------------------------------------ nothing to do

  #rest(): void {
    if (this.#isBusy) return;
    this.#out.startTimer("idle", this.#settings.idleMs, "idleDue", { heard: this.#heard });
  }

  get #isBusy(): boolean {
    const isWaiting = this.#waiting.length + this.#parked.length > 0;
    const isOpen = this.#state !== undefined && isUnderWay(this.#state);
    return this.#storing !== undefined || isWaiting || isOpen;
  }

  onIdleDue({ heard }: Args<"idleDue">): void {
    if (this.#isBusy) return;
    if (heard !== this.#heard) return this.#rest();
    const { transactionalId, topicId, index } = this.#settings;
    const coordinator = transactionCoordinatorRef(topicId, index);
    this.#out.tell(coordinator, "transactionIdle", { transactionalId, heard });
  }
}

function cameOf(decision: ReturnType<Request["decide"]>, state: Known): Came {
  switch (decision.does) {
    case "refuse":
      return { errorCode: decision.errorCode };
    case "needProducerId":
      return { errorCode: ErrorCode.NONE, needsProducerId: true };
    case "change":
      return { errorCode: decision.errorCode ?? ErrorCode.NONE, state };
    default:
      return { errorCode: ErrorCode.NONE, state };
  }
}

export const transactionActor: ActorKind<TransactionSelf, TransactionSettings> = {
  kind: transactionKind,
  create: (settings, out, environment) => new Transaction(settings, out, environment),
  placeOn: placeTransaction,
  mailbox: { messagesMax: 100_000, bytesMax: 64 * 1024 * 1024 },
};
