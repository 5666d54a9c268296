// A batch of a transaction on its way into the log. When the transaction is open here already, it goes the way of all
// batches. Else the transaction's coordinator is asked first, once for all that the producer sends meanwhile, and
// outside of the write queue: whoever has another coordinator, or none, does not wait for it.
//
// What the coordinator says is told as Kafka tells it, by the version of the client's request (`ReplicaManager`,
// `AddPartitionsToTxnManager`).

import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  baseSequenceOf,
  noProducerId,
  producerEpochOf,
  producerIdOf,
} from "../../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { ask } from "../../../runtime/routine.ts";
import type { BatchInfo } from "../../../storage/log.ts";
import { transactionLinkRef } from "../../transaction-link/messages.ts";
import type { TransactionOfBatch } from "../messages.ts";
import type { ArgsOf, PartitionState } from "../state.ts";
import { watchTransactions } from "./abandoned-transactions.ts";
import type { Verification, Waiting } from "./verifications.ts";

/** The link answers before that; this is for one that has died. */
const ASK_TIMEOUT_MS = 30_000;
/** Markers come one at a time, and hardly ever while somebody asks. */
const ASKED_MAX = 5;

/** From these versions of Produce on clients know the code, and have an epoch for each transaction. */
const KNOWS_ABORTABLE_FROM_VERSION = 11;
const HAS_OWN_EPOCH_FROM_VERSION = 12;

type ProduceArgs = ArgsOf<"produce">;

/** Lets the batch in when its transaction is known to go on; `enter` hears by whose word that is. */
export function verifyTransaction(
  p: PartitionState,
  { batch, produceVersion }: ProduceArgs,
  transaction: TransactionOfBatch,
  { enter, refuse }: Waiting,
): void {
  const producerId = producerIdOf(batch);
  const producerEpoch = producerEpochOf(batch);
  if (producerId === noProducerId) return enter();
  if (transaction.transactionalId === "") return refuse(ErrorCode.INVALID_REQUEST, null);
  if (p.log.producers.hasTransaction(producerId, producerEpoch)) return enter();
  const { verifications } = p;
  const verification = verifications.of(producerId, producerEpoch, transaction.adds);
  const sequence = baseSequenceOf(batch);
  if (sequence < verification.lowestSequence) verification.lowestSequence = sequence;
  if (verification.isGood) return enter(verification);
  const isAsked = verification.waiting !== undefined;
  verifications.wait(verification, {
    enter,
    refuse: (errorCode) => refuse(...answerTo(errorCode, produceVersion)),
  });
  if (!isAsked) p.out.run(askCoordinator(p, verification, transaction));
}

function* askCoordinator(
  p: PartitionState,
  verification: Verification,
  { transactionalId, adds }: TransactionOfBatch,
): Routine<void> {
  const { producerId, producerEpoch } = verification;
  const { topicName, index } = p.settings;
  const question = { transactionalId, producerId, producerEpoch, topicName, index, adds };
  let errorCode: ErrorCode = ErrorCode.NETWORK_EXCEPTION;
  for (let asked = 0; asked < ASKED_MAX; asked++) {
    verification.isVoid = false;
    const link = transactionLinkRef(p.out.workerIndex);
    const answer = yield* ask(link, "joinTransaction", question, ASK_TIMEOUT_MS);
    errorCode = answer.ok ? answer.value.errorCode : ErrorCode.NETWORK_EXCEPTION;
    // What it says was true before a marker came, or is no yes anyway.
    if (!verification.isVoid || errorCode !== ErrorCode.NONE) break;
    errorCode = ErrorCode.CONCURRENT_TRANSACTIONS;
  }
  verification.isGood = errorCode === ErrorCode.NONE;
  for (const { enter, refuse } of p.verifications.take(verification)) {
    if (verification.isGood) enter(verification);
    else refuse(errorCode, null);
  }
}

/** Codes that older clients do not try again after, or take for the end. */
function answerTo(errorCode: ErrorCode, produceVersion: number): [ErrorCode, string | null] {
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
  const why = `Unable to verify the partition has been added to the transaction. Underlying error: ${describeError(errorCode).name}`;
  return [ErrorCode.NOT_ENOUGH_REPLICAS, why];
}

/** Why a batch of a transaction is not appended, in the write queue; undefined: it is. */
export function refusalInTransaction(
  p: PartitionState,
  { producerId, producerEpoch, baseSequence }: BatchInfo,
  verification: Verification | undefined,
  nowMs: number,
): { readonly errorCode: ErrorCode; readonly message: string } | undefined {
  const { producers } = p.log;
  if (producers.hasTransaction(producerId, producerEpoch)) return undefined;
  if (verification?.isGood !== true) {
    const message = "Record was not part of an ongoing transaction";
    return { errorCode: ErrorCode.INVALID_TXN_STATE, message };
  }
  const isFirst =
    baseSequence <= 0 || !verification.hasOwnEpoch || producers.knows(producerId, nowMs);
  if (isFirst && baseSequence <= verification.lowestSequence) return undefined;
  const expected = isFirst ? verification.lowestSequence : 0;
  const message = `the batch has sequence number ${baseSequence}, and the first of the transaction has ${expected}`;
  return { errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, message };
}

/** From now on the log itself tells that the transaction goes on. */
export function transactionBegun(
  p: PartitionState,
  { producerId, producerEpoch }: BatchInfo,
  verification: Verification,
): void {
  if (!p.log.producers.hasTransaction(producerId, producerEpoch)) return;
  p.verifications.end(verification);
  watchTransactions(p);
}
