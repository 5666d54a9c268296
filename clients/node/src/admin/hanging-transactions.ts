// Finds hanging transactions: those that are open in a partition but unknown to every coordinator.
// They never end, and they block `read_committed` consumers (KIP-664).

import type { AdminRequests, TopicPartition } from "./requests.ts";
import type { TransactionToAbort } from "./transactions.ts";
import { describeProducers, describeTransactions, listTransactions } from "./transactions.ts";

/** A transaction that is open in a partition but unknown to its coordinator. */
export type HangingTransaction = TransactionToAbort & {
  /** Offset of the transaction's first record. */
  readonly start: number;
  /** Timestamp of the producer's last record, in milliseconds since 1970. */
  readonly lastTimestampMs: number;
  /** Transactional id, or null if no coordinator knows the producer. */
  readonly transactionalId: string | null;
};

/** Ignores transactions written to within `olderThanMs`, which may just be slow. */
export async function findHangingTransactions(
  requests: AdminRequests,
  partitions: readonly TopicPartition[],
  olderThanMs: number,
): Promise<HangingTransaction[]> {
  const nowMs = requests.cluster.ports.clock.wallMs();
  const open = (await describeProducers(requests, partitions)).flatMap((partition) => {
    if (partition.error !== null) throw partition.error;
    return partition.producers
      .filter(({ lastTimestampMs }) => nowMs - lastTimestampMs > olderThanMs)
      .flatMap(({ transactionStart: start, ...producer }) =>
        start === null
          ? []
          : [{ ...producer, start, topic: partition.topic, partition: partition.partition }],
      );
  });
  if (open.length === 0) return [];
  const producerIds = [...new Set(open.map(({ producerId }) => producerId))];
  const { transactions, errors } = await listTransactions(requests, { producerIds });
  // A coordinator that didn't respond might know any of these transactions.
  for (const error of errors.values()) throw error;
  const ids = new Map(transactions.map((each) => [each.producerId, each.transactionalId]));
  const described = await describeTransactions(requests, [...ids.values()]);
  const known = new Set<string>();
  for (const { producerId, partitions: some, error } of described) {
    if (error !== null) throw error;
    for (const { topic, partition } of some) known.add(`${producerId} ${topic} ${partition}`);
  }
  return open
    .filter((each) => !known.has(`${each.producerId} ${each.topic} ${each.partition}`))
    .map((each) => ({ ...each, transactionalId: ids.get(each.producerId) ?? null }));
}
