// Which transactional ids ListTransactions shows, and whose transaction a partition has.

import type {
  ListedTransaction,
  PartitionOfTransaction,
  ProducerIdentity,
  TransactionCoordinatorProtocol,
  TransactionState,
} from "../messages.ts";
import { hasPartition, isUnderWay } from "../state.ts";

type States = ReadonlyMap<string, TransactionState>;
type Filters = TransactionCoordinatorProtocol["listTransactions"]["args"];

export function listed(states: States, filters: Filters, nowMs: number): ListedTransaction[] {
  const statuses = new Set(filters.statuses);
  const producerIds = new Set(filters.producerIds);
  const { runsForMs } = filters;
  const transactions: ListedTransaction[] = [];
  for (const [transactionalId, { status, producerId, startedMs }] of states) {
    if (statuses.size > 0 && !statuses.has(status)) continue;
    if (producerIds.size > 0 && !producerIds.has(producerId)) continue;
    if (runsForMs >= 0 && nowMs - startedMs <= runsForMs) continue;
    transactions.push({ transactionalId, producerId, status });
  }
  return transactions;
}

export function isKnown(
  states: States,
  transaction: ProducerIdentity & PartitionOfTransaction,
): boolean {
  for (const state of states.values()) {
    const isIts = state.producerId === transaction.producerId && isUnderWay(state);
    if (isIts && hasPartition(state, transaction)) return true;
  }
  return false;
}
