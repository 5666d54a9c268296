// Transaction states, and the search for the transaction that an operator wants to abort.

import type { ActiveProducer } from "../../clients/node/src/index.ts";

/** `TransactionState` in Kafka. */
export const transactionStates = [
  ...["Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"],
  ...["PrepareEpochFence", "Dead"],
];

export function isOpen(state: string): boolean {
  return state === "Ongoing" || state.startsWith("Prepare");
}

/** Returns the producer whose open transaction matches. An undefined field matches any value. */
export function findOpenTransaction(
  producers: readonly ActiveProducer[],
  wanted: Readonly<Record<"start" | "producerId", number | undefined>>,
): ActiveProducer | undefined {
  return producers.find(
    ({ producerId, transactionStart }) =>
      transactionStart !== null &&
      (wanted.start === undefined || transactionStart === wanted.start) &&
      (wanted.producerId === undefined || producerId === wanted.producerId),
  );
}
