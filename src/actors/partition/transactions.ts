// A leader's checks on transactions (KIP-890, KIP-664).
//
// Before the first batch of a transaction is appended, the coordinator must confirm that the
// partition is part of it. After that, the log itself shows the transaction as open. The
// coordinator is asked outside the write queue, so that other producers don't wait for it.
//
// A transaction that no coordinator knows would block `read_committed` consumers forever, so the
// leader aborts it. That happens with logs that another cluster wrote, for example.

import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  baseSequenceOf,
  noProducerId,
  producerEpochOf,
  producerIdOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask } from "../../runtime/routine.ts";
import type { BatchInfo } from "../../storage/log.ts";
import type { UnstableTransaction } from "../../storage/producers/unstable-transactions.ts";
import type { TransactionMarker } from "../transaction-link/messages.ts";
import { transactionLinkRef } from "../transaction-link/messages.ts";
import type { TransactionOfBatch } from "./messages.ts";
import type { ArgsOf, Replica } from "./replica.ts";

/** The transaction link has a shorter timeout of its own. This one only covers a dead link. */
const LINK_TIMEOUT_MS = 30_000;
/** An attempt is only repeated if a marker arrives during it, which is rare. */
const VERIFY_ATTEMPTS_MAX = 5;
/** Beyond this many producers, the oldest verification is dropped and has to be repeated. */
const PRODUCERS_MAX = 10_000;
/** Extra time for the coordinator to abort an expired transaction itself. */
const ABORT_GRACE_MS = 60_000;
const ABORT_RETRY_MS = 60_000;

/** First Produce version whose clients understand TRANSACTION_ABORTABLE. */
const KNOWS_ABORTABLE_FROM_VERSION = 11;
/** First Produce version with a new producer epoch for each transaction. */
const HAS_OWN_EPOCH_FROM_VERSION = 12;

/**
 * The coordinator's confirmation for one producer epoch (Kafka's `VerificationStateEntry`). A batch
 * carries this object through the write queue, so that a later confirmation can't validate an
 * earlier batch.
 */
type VerificationState = {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** True if the producer uses a new epoch for each transaction. */
  readonly hasOwnEpoch: boolean;
  /** Lowest sequence seen. If that batch is rejected, a later one must not open the transaction. */
  lowestSequence: number;
  isConfirmed: boolean;
  /** A marker arrived while the request was in flight, and may have ended this very transaction. */
  isStale: boolean;
  /** In arrival order. Undefined while no request is in flight. */
  pending: PendingBatch[] | undefined;
};
export type Verification = Readonly<VerificationState>;

type PendingBatch = {
  /** `verification` is undefined if the batch doesn't need one. */
  readonly accept: (verification?: Verification) => void;
  readonly reject: (errorCode: ErrorCode, message: string | null) => void;
};

export class Transactions {
  private readonly replica: Replica;
  /** A producer almost always has one verification, for its latest epoch. */
  private readonly byProducer = new Map<number, readonly VerificationState[]>();
  private pendingBatches = 0;
  private isTimerRunning = false;

  constructor(replica: Replica) {
    this.replica = replica;
  }

  /** Number of batches that wait for a coordinator. */
  get pendingCount(): number {
    return this.pendingBatches;
  }

  // ------------------------------------------------------------ before a batch is queued

  /**
   * Calls `accept` once the batch's transaction is known to include this partition, or else
   * `reject`.
   */
  verify(
    { batch, produceVersion }: ArgsOf<"produce">,
    transaction: TransactionOfBatch,
    { accept, reject }: PendingBatch,
  ): void {
    const producerId = producerIdOf(batch);
    const producerEpoch = producerEpochOf(batch);
    if (producerId === noProducerId) return accept();
    if (transaction.transactionalId === "") return reject(ErrorCode.INVALID_REQUEST, null);
    if (this.replica.log.producers.hasTransaction(producerId, producerEpoch)) return accept();
    const verification = this.verificationOf(producerId, producerEpoch, transaction.adds);
    verification.lowestSequence = Math.min(verification.lowestSequence, baseSequenceOf(batch));
    if (verification.isConfirmed) return accept(verification);
    const isInFlight = verification.pending !== undefined;
    (verification.pending ??= []).push({
      accept,
      reject: (errorCode) => reject(...errorForClient(errorCode, produceVersion)),
    });
    this.pendingBatches += 1;
    if (!isInFlight) this.replica.out.run(this.askCoordinator(verification, transaction));
  }

  private verificationOf(
    producerId: number,
    producerEpoch: number,
    hasOwnEpoch: boolean,
  ): VerificationState {
    const all = this.byProducer.get(producerId) ?? [];
    const existing = all.find((verification) => verification.producerEpoch === producerEpoch);
    if (existing !== undefined) return existing;
    const verification = {
      producerId,
      producerEpoch,
      hasOwnEpoch,
      lowestSequence: Infinity,
      isConfirmed: false,
      isStale: false,
      pending: undefined,
    };
    // The producer has moved to a new epoch, so drop its idle verifications.
    const inFlight = all.filter(({ pending }) => pending !== undefined);
    this.byProducer.set(producerId, [...inFlight, verification]);
    if (this.byProducer.size > PRODUCERS_MAX) this.dropOldestProducer();
    return verification;
  }

  private dropOldestProducer(): void {
    for (const [producerId, all] of this.byProducer) {
      if (all.some(({ pending }) => pending !== undefined)) continue;
      this.byProducer.delete(producerId);
      return;
    }
  }

  private *askCoordinator(
    verification: VerificationState,
    { transactionalId, adds }: TransactionOfBatch,
  ): Routine<void> {
    const { producerId, producerEpoch } = verification;
    const { topicName, index } = this.replica.settings;
    const link = transactionLinkRef(this.replica.out.workerIndex);
    const request = { transactionalId, producerId, producerEpoch, topicName, index, adds };
    let errorCode: ErrorCode = ErrorCode.NETWORK_EXCEPTION;
    for (let attempts = 0; attempts < VERIFY_ATTEMPTS_MAX; attempts++) {
      verification.isStale = false;
      const reply = yield* ask(link, "joinTransaction", request, LINK_TIMEOUT_MS);
      errorCode = reply.ok ? reply.value.errorCode : ErrorCode.NETWORK_EXCEPTION;
      if (!verification.isStale || errorCode !== ErrorCode.NONE) break;
      errorCode = ErrorCode.CONCURRENT_TRANSACTIONS;
    }
    verification.isConfirmed = errorCode === ErrorCode.NONE;
    for (const { accept, reject } of this.takePending(verification)) {
      if (verification.isConfirmed) accept(verification);
      else reject(errorCode, null);
    }
  }

  private takePending(verification: VerificationState): readonly PendingBatch[] {
    const { pending = [] } = verification;
    verification.pending = undefined;
    this.pendingBatches -= pending.length;
    return pending;
  }

  rejectAll(errorCode: ErrorCode): void {
    const all = [...this.byProducer.values()].flat();
    this.byProducer.clear();
    for (const verification of all) {
      verification.isConfirmed = false;
      for (const { reject } of this.takePending(verification)) reject(errorCode, null);
    }
  }

  // ------------------------------------------------------------ in the write queue

  /** Returns the error for a transactional batch, or undefined if it may be appended. */
  checkBatch(
    { producerId, producerEpoch, baseSequence }: BatchInfo,
    verification: Verification | undefined,
    nowMs: number,
  ): { readonly errorCode: ErrorCode; readonly message: string } | undefined {
    const { producers } = this.replica.log;
    if (producers.hasTransaction(producerId, producerEpoch)) return undefined;
    if (verification?.isConfirmed !== true) {
      const message = "Record was not part of an ongoing transaction";
      return { errorCode: ErrorCode.INVALID_TXN_STATE, message };
    }
    const mayBeFirst =
      baseSequence <= 0 || !verification.hasOwnEpoch || producers.knows(producerId, nowMs);
    if (mayBeFirst && baseSequence <= verification.lowestSequence) return undefined;
    const expected = mayBeFirst ? verification.lowestSequence : 0;
    const message = `the batch has sequence number ${baseSequence}, but the transaction starts at ${expected}`;
    return { errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, message };
  }

  /** Drops the verification once the log shows the transaction as open. */
  afterAppend({ producerId, producerEpoch }: BatchInfo, verification: Verification): void {
    if (!this.replica.log.producers.hasTransaction(producerId, producerEpoch)) return;
    this.drop(verification);
    this.startTimer();
  }

  /**
   * Invalidates the producer's verifications. From transaction version 2 on, a marker with a
   * verification's own epoch ends the previous transaction, so that verification stays valid.
   */
  beforeMarker({ producerId, producerEpoch, transactionVersion }: TransactionMarker): void {
    for (const verification of this.byProducer.get(producerId) ?? []) {
      if (transactionVersion >= 2 && producerEpoch <= verification.producerEpoch) continue;
      verification.isConfirmed = false;
      if (verification.pending === undefined) this.drop(verification);
      else verification.isStale = true;
    }
  }

  private drop(verification: VerificationState): void {
    verification.isConfirmed = false;
    const { producerId } = verification;
    const others = (this.byProducer.get(producerId) ?? []).filter((each) => each !== verification);
    if (others.length === 0) this.byProducer.delete(producerId);
    else this.byProducer.set(producerId, others);
  }

  // ------------------------------------------------------------ abandoned transactions

  /** Only a leader with an open transaction has a timer. */
  startTimer(minDelayMs = 0): void {
    const { leadership, log, out, environment } = this.replica;
    if (this.isTimerRunning || leadership === undefined) return;
    const oldest = log.producers.transactions.firstOpen;
    if (oldest === undefined) return;
    this.isTimerRunning = true;
    const delayMs = Math.max(minDelayMs, this.overdueAtMs(oldest) - environment.wallMs());
    out.startTimer("transactions", delayMs, "transactionsDue", {});
  }

  private overdueAtMs({ seenAtMs }: UnstableTransaction): number {
    return seenAtMs + this.replica.settings.transactionMaxTimeoutMs + ABORT_GRACE_MS;
  }

  checkOverdue(): void {
    const { phase, leadership, out } = this.replica;
    if (phase === "open" && leadership !== undefined) out.run(this.abortAbandoned());
    else this.isTimerRunning = false;
  }

  private *abortAbandoned(): Routine<void> {
    const { replica } = this;
    const { leadership } = replica;
    const nowMs = replica.environment.wallMs();
    let isAnyOverdue = false;
    for (const transaction of replica.log.producers.transactions.open()) {
      if (this.overdueAtMs(transaction) > nowMs || replica.leadership !== leadership) break;
      isAnyOverdue = true;
      yield* this.abortIfAbandoned(transaction);
    }
    this.isTimerRunning = false;
    if (replica.phase === "open") this.startTimer(isAnyOverdue ? ABORT_RETRY_MS : 0);
  }

  private *abortIfAbandoned(transaction: UnstableTransaction): Routine<void> {
    const { log, out, settings, directory } = this.replica;
    const { producerId, firstOffset } = transaction;
    const epochs = log.producers.epochsOf(producerId);
    if (epochs === undefined) return;
    const { topicName, index } = settings;
    const { producerEpoch, coordinatorEpoch } = epochs;
    const link = transactionLinkRef(out.workerIndex);
    const request = { producerId, producerEpoch, topicName, index };
    const reply = yield* ask(link, "isOngoing", request, LINK_TIMEOUT_MS);
    const isAbandoned = reply.ok && reply.value.isOngoing === false;
    if (!isAbandoned || transaction.lastOffset !== Infinity) return;
    const marker = {
      producerId,
      producerEpoch,
      coordinatorEpoch: Math.max(0, coordinatorEpoch),
      isCommit: false,
      transactionVersion: 0,
    };
    // Go through the link, so that a group coordinator that stores offsets in this partition sees
    // the marker.
    const args = { marker, partitions: [{ topicName, index }] };
    const written = yield* ask(link, "writeMarkers", args, LINK_TIMEOUT_MS);
    if (!written.ok || written.value.errorCodes[0] !== ErrorCode.NONE) return;
    const fields = { directory, producerId, producerEpoch, firstOffset };
    out.log("warn", "aborted a transaction that no coordinator knows", fields);
  }
}

/**
 * Translates a coordinator's error as Kafka does (`ReplicaManager`, `AddPartitionsToTxnManager`),
 * because older clients treat some retriable errors as fatal.
 */
function errorForClient(errorCode: ErrorCode, produceVersion: number): [ErrorCode, string | null] {
  switch (errorCode) {
    case ErrorCode.PRODUCER_FENCED:
      return [ErrorCode.INVALID_PRODUCER_EPOCH, null];
    case ErrorCode.TRANSACTION_ABORTABLE:
      if (produceVersion >= KNOWS_ABORTABLE_FROM_VERSION) return [errorCode, null];
      return [ErrorCode.INVALID_TXN_STATE, "Partition was not added to the transaction"];
    case ErrorCode.INVALID_TXN_STATE:
      return [errorCode, "Partition was not added to the transaction"];
    case ErrorCode.CONCURRENT_TRANSACTIONS:
      if (produceVersion >= HAS_OWN_EPOCH_FROM_VERSION) return [errorCode, null];
      break;
    case ErrorCode.NETWORK_EXCEPTION:
    case ErrorCode.REQUEST_TIMED_OUT:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.NOT_COORDINATOR:
      break;
    default:
      return [errorCode, null];
  }
  const message = `Unable to verify the partition has been added to the transaction. Underlying error: ${describeError(errorCode).name}`;
  return [ErrorCode.NOT_ENOUGH_REPLICAS, message];
}
