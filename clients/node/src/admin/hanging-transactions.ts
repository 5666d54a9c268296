// Transactions that nobody will end: a partition has one open of which no coordinator knows. Readers of committed
// records wait behind it (KIP-664).

import type { AdminRequests, TopicPartition } from "./requests.ts";
import type { TransactionToAbort } from "./transactions.ts";
import { describeProducers, describeTransactions, listTransactions } from "./transactions.ts";

export type HangingTransaction = TransactionToAbort & {
  /** Where it begins. */
  readonly start: number;
  readonly lastTimestampMs: number;
  /** Null: no coordinator has ever heard of its producer. */
  readonly transactionalId: string | null;
};

/** Only those whose last record is older than the longest that a transaction may take can be told from slow ones. */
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
  // A coordinator that does not answer may know of them all.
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
