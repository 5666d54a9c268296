// Selects the rules for the current state, and applies the checks that all states share.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type {
  PartitionOfTransaction,
  ProducerIdentity,
  Status,
  TransactionState,
} from "../messages.ts";
import { hasPartition, isExhausted, isPrepared } from "../state.ts";
import { complete } from "./completed.ts";
import { empty } from "./empty.ts";
import { ongoing } from "./ongoing.ts";
import { prepared } from "./prepared.ts";
import type { Add, Decision, End, Init, Rules } from "./rule.ts";
import { identityError, refuse } from "./rule.ts";

/** The coordinator handles Dead, and PrepareEpochFence is never stored (see changes.ts). */
const byStatus: Readonly<Record<Exclude<Status, "Dead" | "PrepareEpochFence">, Rules>> = {
  Empty: empty,
  Ongoing: ongoing,
  PrepareCommit: prepared,
  PrepareAbort: prepared,
  CompleteCommit: complete,
  CompleteAbort: complete,
};

function rulesOf({ status }: TransactionState): Rules {
  return status === "Dead" || status === "PrepareEpochFence" ? prepared : byStatus[status];
}

/** Undefined for an unknown transactional ID. */
export type MaybeState = TransactionState | undefined;

const unknownId = refuse(ErrorCode.INVALID_PRODUCER_ID_MAPPING);

export function decideInit(state: MaybeState, request: Init): Decision {
  if (state === undefined) return first(request);
  const { producerId, producerEpoch } = request;
  const isItself =
    producerId === -1 ||
    isPrepared(state) ||
    producerId === state.producerId ||
    // The producer's ID was rotated, but it missed the response.
    (producerId === state.previousProducerId && isExhausted(producerEpoch));
  return isItself
    ? rulesOf(state).initProducerId(state, request)
    : refuse(ErrorCode.PRODUCER_FENCED);
}

/** Initializes a new transactional ID. Ignores the producer ID and epoch in the request. */
function first({ freshProducerId, timeoutMs, nowMs }: Init): Decision {
  if (freshProducerId === -1) return { does: "needProducerId" };
  const to: TransactionState = {
    status: "Empty",
    producerId: freshProducerId,
    producerEpoch: 0,
    previousProducerId: -1,
    nextProducerId: -1,
    lastProducerEpoch: -1,
    timeoutMs,
    topics: [],
    startedMs: -1,
    updatedMs: nowMs,
    transactionVersion: 0,
  };
  return { does: "change", to };
}

export function decideAdd(state: MaybeState, request: Add): Decision {
  return state === undefined ? unknownId : rulesOf(state).addPartitions(state, request);
}

export function decideEnd(state: MaybeState, request: End): Decision {
  return state === undefined ? unknownId : rulesOf(state).endTransaction(state, request);
}

/** Checks that the partitions are in the transaction. Returns one error code for each. */
export function verify(
  state: MaybeState,
  request: ProducerIdentity & { readonly partitions: readonly PartitionOfTransaction[] },
): readonly ErrorCode[] {
  const { partitions } = request;
  const decision = state === undefined ? unknownId : identityError(state, request);
  if (state === undefined || decision !== undefined) {
    const errorCode = decision?.does === "refuse" ? decision.errorCode : ErrorCode.NONE;
    return partitions.map(() => errorCode);
  }
  if (isPrepared(state)) return partitions.map(() => ErrorCode.CONCURRENT_TRANSACTIONS);
  return partitions.map((partition) =>
    hasPartition(state, partition) ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE,
  );
}
