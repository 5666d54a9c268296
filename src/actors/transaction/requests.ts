// Requests in a transaction's queue. Each knows which rule decides it and how to send its reply.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ArgsOf, ReplyOf } from "../../runtime/actor.ts";
import type { ProducerIdReply, TransactionRequests, TransactionState } from "./messages.ts";
import { completed, fenced } from "./rules/changes.ts";
import type { MaybeState } from "./rules/index.ts";
import { decideAdd, decideEnd, decideInit } from "./rules/index.ts";
import type { Decision } from "./rules/rule.ts";
import { isPrepared } from "./state.ts";

export type RequestResult = {
  readonly errorCode: ErrorCode;
  /** The state that determines the producer's next ID and epoch. */
  readonly state?: MaybeState;
  readonly needsProducerId?: true;
};

export type Request = {
  readonly isAdd: boolean;
  /** Deadline for waiting on the previous transaction. */
  readonly untilMs: number;
  readonly decide: (state: MaybeState) => Decision;
  readonly answer: (result: RequestResult) => void;
};

type Now = {
  readonly wallMs: number;
  readonly monotonicMs: number;
  readonly clusterVersion: number;
};
type ReplyCallback<K extends keyof TransactionRequests> = (
  reply: ReplyOf<TransactionRequests, K>,
) => void;

export function initRequest(
  args: ArgsOf<TransactionRequests, "initProducerId">,
  { wallMs: nowMs, clusterVersion }: Now,
  answer: ReplyCallback<"initProducerId">,
): Request {
  return {
    isAdd: false,
    untilMs: 0,
    decide: (state) => decideInit(state, { ...args, clusterVersion, nowMs }),
    answer: (result) => answer(identityReply(result)),
  };
}

export function addRequest(
  args: ArgsOf<TransactionRequests, "addPartitions">,
  { wallMs: nowMs, monotonicMs }: Now,
  answer: ReplyCallback<"addPartitions">,
): Request {
  const { partitions, waitMs } = args;
  return {
    isAdd: true,
    untilMs: monotonicMs + waitMs,
    decide: (state) => decideAdd(state, { ...args, nowMs }),
    answer: ({ errorCode }) => answer({ errorCodes: partitions.map(() => errorCode) }),
  };
}

export function endRequest(
  args: ArgsOf<TransactionRequests, "endTransaction">,
  { wallMs: nowMs }: Now,
  answer: ReplyCallback<"endTransaction">,
): Request {
  return {
    isAdd: false,
    untilMs: 0,
    decide: (state) => decideEnd(state, { ...args, nowMs }),
    answer: (result) => answer(identityReply(result)),
  };
}

/** An internal request that aborts the transaction if it's still running. */
export function timeOutRequest(
  startedMs: number,
  { wallMs: nowMs, clusterVersion }: Now,
  onResult: (result: RequestResult) => void,
): Request {
  return {
    isAdd: false,
    untilMs: 0,
    decide: (state) =>
      state?.status === "Ongoing" && state.startedMs === startedMs
        ? { does: "change", to: fenced(state, clusterVersion, nowMs) }
        : { does: "refuse", errorCode: ErrorCode.INVALID_TXN_STATE },
    answer: onResult,
  };
}

function identityReply({ errorCode, state, needsProducerId }: RequestResult): ProducerIdReply {
  if (needsProducerId) return { needsProducerId };
  if (errorCode !== ErrorCode.NONE || state === undefined) {
    return { errorCode, producerId: -1, producerEpoch: -1 };
  }
  const { producerId, producerEpoch } = afterCompletion(state);
  return { errorCode, producerId, producerEpoch };
}

/** Completing a transaction may give the producer a new ID. */
function afterCompletion(state: TransactionState): TransactionState {
  return isPrepared(state) ? completed(state, 0) : state;
}
