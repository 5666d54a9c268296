// A transaction that nobody will end: its coordinator has forgotten it, or was never asked, as with logs that another
// cluster has written. `read_committed` readers would wait for it for ever. One that has been open for longer than any
// may be is asked about, and aborted when no coordinator knows it.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { ask } from "../../../runtime/routine.ts";
import type { UnstableTransaction } from "../../../storage/producers/unstable-transactions.ts";
import { transactionLinkRef } from "../../transaction-link/messages.ts";
import type { PartitionState } from "../state.ts";

/** The coordinator aborts it itself when its time is over, and looks for such ones now and then (KIP-664). */
const GRACE_MS = 60_000;
const ASK_AGAIN_MS = 60_000;
const ASK_TIMEOUT_MS = 30_000;

/** Only leaders of logs with an open transaction have a timer. */
export function watchTransactions(p: PartitionState, leastDelayMs = 0): void {
  if (p.transactionTimerRunning || p.leading === undefined) return;
  const first = p.log.producers.transactions.firstOpen;
  if (first === undefined) return;
  p.transactionTimerRunning = true;
  const delayMs = Math.max(leastDelayMs, dueMs(p, first) - p.environment.wallMs());
  p.out.startTimer("transactions", delayMs, "transactionsDue", {});
}

function dueMs(p: PartitionState, { heardOfMs }: UnstableTransaction): number {
  return heardOfMs + p.settings.transactionMaxTimeoutMs + GRACE_MS;
}

export function transactionsDue(p: PartitionState): void {
  if (p.phase !== "open" || p.leading === undefined) {
    p.transactionTimerRunning = false;
    return;
  }
  p.out.run(lookAtTransactions(p));
}

function* lookAtTransactions(p: PartitionState): Routine<void> {
  const nowMs = p.environment.wallMs();
  const { leading } = p;
  let isAnyLate = false;
  for (const transaction of p.log.producers.transactions.open()) {
    if (dueMs(p, transaction) > nowMs || p.leading !== leading) break;
    isAnyLate = true;
    yield* abortIfAbandoned(p, transaction);
  }
  p.transactionTimerRunning = false;
  if (p.phase === "open") watchTransactions(p, isAnyLate ? ASK_AGAIN_MS : 0);
}

function* abortIfAbandoned(p: PartitionState, transaction: UnstableTransaction): Routine<void> {
  const { producerId, firstOffset } = transaction;
  const known = p.log.producers.epochsOf(producerId);
  if (known === undefined) return;
  const { topicName, index } = p.settings;
  const { producerEpoch, coordinatorEpoch } = known;
  const link = transactionLinkRef(p.out.workerIndex);
  const question = { producerId, producerEpoch, topicName, index };
  const asked = yield* ask(link, "isUnderWay", question, ASK_TIMEOUT_MS);
  const isAbandoned = asked.ok && asked.value.isUnderWay === false;
  if (!isAbandoned || transaction.lastOffset !== Infinity) return;
  const marker = {
    producerId,
    producerEpoch,
    coordinatorEpoch: Math.max(0, coordinatorEpoch),
    isCommit: false,
    transactionVersion: 0,
  };
  // By the link, as a coordinator's: whoever keeps offsets in this partition has to hear of it.
  const args = { marker, partitions: [{ topicName, index }] };
  const written = yield* ask(link, "writeMarkers", args, ASK_TIMEOUT_MS);
  const errorCode = written.ok ? written.value.errorCodes[0] : ErrorCode.REQUEST_TIMED_OUT;
  if (errorCode !== ErrorCode.NONE) return;
  const { directory } = p;
  const fields = { directory, producerId, producerEpoch, firstOffset };
  p.out.log("warn", "aborted a transaction that no coordinator knows", fields);
}
