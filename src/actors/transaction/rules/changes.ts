// State transitions that the rules share.

import { bumpsEpoch, EPOCH_MAX, isExhausted, withPartitions } from "../state.ts";
import type { TransactionState } from "../messages.ts";
import type { Add, Decision, End } from "./rule.ts";

/** Empty, Ongoing, CompleteCommit or CompleteAbort -> Ongoing. */
export function withAdded(state: TransactionState, { partitions, ...request }: Add): Decision {
  const isOngoing = state.status === "Ongoing";
  const topics = withPartitions(isOngoing ? state.topics : [], partitions);
  if (isOngoing && topics === state.topics) return { does: "answer" };
  const { nowMs, transactionVersion } = request;
  const to: TransactionState = {
    ...state,
    status: "Ongoing",
    previousProducerId: state.producerId,
    topics,
    startedMs: isOngoing ? state.startedMs : nowMs,
    updatedMs: nowMs,
    transactionVersion,
  };
  return { does: "change", to };
}

/** -> PrepareCommit or PrepareAbort. A producer that has run out of epochs also gets a new ID. */
export function ended(state: TransactionState, request: End): Decision {
  const { isCommit, transactionVersion, freshProducerId, nowMs } = request;
  const bumps = bumpsEpoch(transactionVersion);
  const needsId = bumps && isExhausted(state.producerEpoch);
  if (needsId && freshProducerId === -1) return { does: "needProducerId" };
  const to = prepared(state, isCommit, transactionVersion, nowMs);
  return { does: "change", to: needsId ? { ...to, nextProducerId: freshProducerId } : to };
}

function prepared(
  state: TransactionState,
  isCommit: boolean,
  transactionVersion: number,
  nowMs: number,
): TransactionState {
  const { producerId, producerEpoch, lastProducerEpoch, startedMs } = state;
  const bumps = bumpsEpoch(transactionVersion);
  return {
    ...state,
    status: isCommit ? "PrepareCommit" : "PrepareAbort",
    previousProducerId: producerId,
    nextProducerId: -1,
    producerEpoch: bumps ? Math.min(producerEpoch + 1, EPOCH_MAX) : producerEpoch,
    lastProducerEpoch: bumps ? producerEpoch : lastProducerEpoch,
    // A producer can abort without an ongoing transaction.
    startedMs: state.status === "Ongoing" ? startedMs : nowMs,
    updatedMs: nowMs,
    transactionVersion,
  };
}

/**
 * Ongoing -> PrepareEpochFence -> PrepareAbort in one step, after a timeout or when another
 * producer takes over. In transaction version 2, the abort's own epoch bump fences the producer.
 */
export function fenced(
  state: TransactionState,
  clusterVersion: number,
  nowMs: number,
): TransactionState {
  if (bumpsEpoch(clusterVersion)) return prepared(state, false, clusterVersion, nowMs);
  const producerEpoch = Math.min(state.producerEpoch + 1, EPOCH_MAX);
  const fence = { ...state, producerEpoch, lastProducerEpoch: -1 };
  return prepared(fence, false, 0, nowMs);
}

/** PrepareCommit -> CompleteCommit, PrepareAbort -> CompleteAbort: all partitions have their markers. */
export function completed(state: TransactionState, nowMs: number): TransactionState {
  const { producerId, producerEpoch, nextProducerId } = state;
  const hasNewId = nextProducerId !== -1;
  return {
    ...state,
    status: state.status === "PrepareCommit" ? "CompleteCommit" : "CompleteAbort",
    producerId: hasNewId ? nextProducerId : producerId,
    producerEpoch: hasNewId ? 0 : producerEpoch,
    previousProducerId: producerId,
    nextProducerId: -1,
    topics: [],
    updatedMs: nowMs,
  };
}
