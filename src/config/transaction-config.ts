// What transaction coordinators and their topic are configured to, typed.

import type { ConfigReader } from "./config-value.ts";

export type TransactionSettings = {
  /** That a producer may ask for. */
  readonly timeoutMaxMs: number;
  /** Of transactional ids that nobody uses. */
  readonly idExpirationMs: number;
  readonly idExpirationCheckIntervalMs: number;
  readonly loadBufferBytes: number;
  readonly topicPartitionCount: number;
  readonly topicSegmentBytes: number;
  readonly topicMinInSync: number;
  /** How long a write may wait for the end of the producer's transaction before. */
  readonly addPatienceMs: number;
};

export function transactionSettings(reader: ConfigReader): TransactionSettings {
  return {
    timeoutMaxMs: reader.number("transaction.max.timeout.ms"),
    idExpirationMs: reader.number("transactional.id.expiration.ms"),
    idExpirationCheckIntervalMs: reader.number(
      "transaction.remove.expired.transaction.cleanup.interval.ms",
    ),
    loadBufferBytes: reader.number("transaction.state.log.load.buffer.size"),
    topicPartitionCount: reader.number("transaction.state.log.num.partitions"),
    topicSegmentBytes: reader.number("transaction.state.log.segment.bytes"),
    topicMinInSync: reader.number("transaction.state.log.min.isr"),
    addPatienceMs: reader.number("add.partitions.to.txn.retry.backoff.max.ms"),
  };
}
