// The actor for a transactional ID with a current or recent transaction. It receives requests
// through the coordinator and replies directly to the caller.
//
//   rules/            decides what a request does, one file per state
//   requests.ts       queued requests and their replies
//   marker-writer.ts  writes the commit or abort markers
//
// One state change is written at a time and takes effect once it's durable. Other requests wait in
// a queue, and consecutive AddPartitions requests share a write. If the producer's next transaction
// is already waiting when the markers are done, only that new state is written.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type {
  ActorKind,
  Cast,
  Environment,
  Handlers,
  Outbox,
  ReplyTo,
} from "../../runtime/actor.ts";
import type { MarkerCasts } from "./marker-writer.ts";
import { MarkerWriter } from "./marker-writer.ts";
import type {
  TransactionProtocol,
  TransactionRequests,
  TransactionSettings,
  TransactionState,
} from "./messages.ts";
import { placeTransaction, transactionCoordinatorRef, transactionKind } from "./messages.ts";
import type { Request, RequestResult } from "./requests.ts";
import { addRequest, endRequest, initRequest, timeOutRequest } from "./requests.ts";
import { completed } from "./rules/changes.ts";
import type { MaybeState } from "./rules/index.ts";
import { verify } from "./rules/index.ts";
import { isInProgress, isPrepared } from "./state.ts";

const TIMEOUT_RETRY_MS = 10_000;
/**
 * A producer has only a few requests in flight. Beyond this limit, requests get a retriable error.
 */
const WAITING_MAX = 1_000;

type TransactionEvents = MarkerCasts & {
  stored: Cast<{ outcome: Outcome<{ readonly errorCode: ErrorCode }>; context: null }>;
  /** The transaction that started at `startedMs` has timed out. */
  timeOut: Cast<{ readonly startedMs: number }>;
  /** A request that is waiting for the previous transaction to end may have timed out. */
  waitDue: Cast<Record<string, never>>;
  idleDue: Cast<{ readonly requestCount: number }>;
};

type TransactionSelf = TransactionProtocol & TransactionEvents;

type Args<K extends keyof TransactionSelf> = TransactionSelf[K]["args"];

export type Reply<K extends keyof TransactionSelf> = ReplyTo<TransactionSelf[K]["reply"]>;

type DecidedRequest = { readonly request: Request; readonly result: RequestResult };

class Transaction implements Handlers<TransactionSelf> {
  readonly #settings: TransactionSettings;
  readonly #out: Outbox<TransactionSelf>;
  readonly #environment: Environment;
  readonly #markers: MarkerWriter;
  #clusterVersion: number;
  /** The durable state. */
  #state: MaybeState;
  /** The write in flight, and the requests to answer when it finishes. */
  #storing:
    | { readonly to: TransactionState; readonly decided: readonly DecidedRequest[] }
    | undefined;
  #waiting: Request[] = [];
  /** Requests that are waiting for the previous transaction to end. */
  #parked: Request[] = [];
  /** Requests received from the coordinator. */
  #requestCount = 0;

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
    this.#markers = new MarkerWriter(out, settings.coordinatorEpoch);
    this.#entered(undefined);
    this.#processQueue();
  }

  // ------------------------------------------------------------ requests

  onInitProducerId(args: Args<"initProducerId">, replyTo: Reply<"initProducerId">): void {
    this.#enter(initRequest(args, this.#now(), (reply) => this.#out.reply(replyTo, reply)));
  }

  onAddPartitions(args: Args<"addPartitions">, replyTo: Reply<"addPartitions">): void {
    const answer = (reply: TransactionRequests["addPartitions"]["reply"]): void =>
      this.#out.reply(replyTo, reply);
    if (!args.verifyOnly) return this.#enter(addRequest(args, this.#now(), answer));
    this.#requestCount += 1;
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
    this.#requestCount += 1;
    if (this.#waiting.length + this.#parked.length >= WAITING_MAX) {
      return request.answer({ errorCode: ErrorCode.CONCURRENT_TRANSACTIONS });
    }
    this.#waiting.push(request);
    this.#processQueue();
  }

  // ------------------------------------------------------------ state changes

  /** `from` is a newer state that hasn't been written yet, if there is one. */
  #processQueue(from = this.#state): void {
    let state = from;
    const decided: DecidedRequest[] = [];
    while (this.#storing === undefined && this.#waiting.length > 0) {
      const [request] = this.#waiting;
      // Only AddPartitions requests can join a pending change. Others wait for the next write.
      if (state !== this.#state && !request!.isAdd) break;
      this.#waiting.shift();
      const decision = request!.decide(state);
      if (decision.does === "wait") this.#park(request!);
      else {
        if (decision.does === "change") state = decision.to;
        const result = resultOf(decision, state);
        if (state === this.#state) request!.answer(result);
        else decided.push({ request: request!, result });
      }
    }
    if (state !== undefined && state !== this.#state) this.#store(state, decided);
    else this.#scheduleIdleCheck();
  }

  #store(to: TransactionState, decided: readonly DecidedRequest[]): void {
    const { transactionalId, topicId, index } = this.#settings;
    this.#storing = { to, decided };
    const args = { transactionalId, state: to };
    const options = { timeoutMs: Infinity, context: null, into: "stored" as const };
    this.#out.ask(transactionCoordinatorRef(topicId, index), "store", args, options);
  }

  onStored({ outcome }: Args<"stored">): void {
    const { to, decided } = this.#storing!;
    this.#storing = undefined;
    const errorCode = outcome.ok ? outcome.value.errorCode : ErrorCode.NOT_COORDINATOR;
    if (errorCode === ErrorCode.NONE) {
      const before = this.#state;
      this.#state = to;
      for (const { request, result } of decided) request.answer(result);
      this.#entered(before);
    } else {
      for (const { request } of decided) request.answer({ errorCode });
      // The transaction still has to be completed.
      if (this.#state !== undefined && isPrepared(this.#state)) this.#markers.scheduleRetry();
    }
    this.#processQueue();
  }

  /** Starts markers and timers after a state change, or after a new coordinator loads the state. */
  #entered(before: MaybeState): void {
    const state = this.#state;
    if (state === undefined) return;
    if (isPrepared(state)) this.#markers.begin(state);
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
    this.#waiting.push(timeOutRequest(startedMs, this.#now(), (result) => this.#timedOut(result)));
    this.#processQueue();
  }

  #timedOut({ errorCode }: RequestResult): void {
    const { transactionalId } = this.#settings;
    if (errorCode === ErrorCode.NONE) {
      return this.#out.log("info", "aborted a transaction that timed out", {
        transactionalId,
      });
    }
    const state = this.#state;
    if (state?.status !== "Ongoing") return;
    // The abort couldn't be written, so retry later.
    this.#out.startTimer("timeOut", TIMEOUT_RETRY_MS, "timeOut", { startedMs: state.startedMs });
  }

  // ------------------------------------------------------------ ending a transaction

  onMarked(args: Args<"marked">): void {
    if (this.#markers.marked(args)) this.#complete();
  }

  onEndAgain(): void {
    if (this.#markers.retry()) this.#complete();
  }

  #complete(): void {
    const state = this.#state;
    if (state === undefined || !isPrepared(state) || this.#storing !== undefined) return;
    this.#waiting.unshift(...this.#parked.splice(0));
    this.#processQueue(completed(state, this.#environment.wallMs()));
  }

  #park(request: Request): void {
    const leftMs = request.untilMs - this.#environment.monotonicMs();
    if (leftMs <= 0) return request.answer({ errorCode: ErrorCode.CONCURRENT_TRANSACTIONS });
    this.#parked.push(request);
    if (this.#parked.length === 1) this.#out.startTimer("patience", leftMs, "waitDue", {});
  }

  onWaitDue(): void {
    const waiting = this.#parked;
    this.#parked = [];
    for (const request of waiting) this.#park(request);
  }

  // ------------------------------------------------------------ idling

  #scheduleIdleCheck(): void {
    if (this.#isBusy) return;
    this.#out.startTimer("idle", this.#settings.idleMs, "idleDue", {
      requestCount: this.#requestCount,
    });
  }

  get #isBusy(): boolean {
    const isWaiting = this.#waiting.length + this.#parked.length > 0;
    const isOpen = this.#state !== undefined && isInProgress(this.#state);
    return this.#storing !== undefined || isWaiting || isOpen;
  }

  onIdleDue({ requestCount }: Args<"idleDue">): void {
    if (this.#isBusy) return;
    if (requestCount !== this.#requestCount) return this.#scheduleIdleCheck();
    const { transactionalId, topicId, index } = this.#settings;
    const coordinator = transactionCoordinatorRef(topicId, index);
    this.#out.tell(coordinator, "transactionIdle", { transactionalId, requestCount });
  }
}

function resultOf(decision: ReturnType<Request["decide"]>, state: MaybeState): RequestResult {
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
