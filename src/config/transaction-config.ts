// ------------------------------------------------------------------ transactions

import type { ConfigReader } from "./config-value.ts";

export type TransactionSettings = {
  /** The longest timeout that a producer may request. */
  readonly timeoutMaxMs: number;
  /** Time after which an unused transactional id expires. */
  readonly idExpirationMs: number;
  readonly idExpirationCheckIntervalMs: number;
  readonly loadBufferBytes: number;
  readonly topicPartitionCount: number;
  readonly topicSegmentBytes: number;
  readonly topicMinInSync: number;
  /** How long a write may wait for the producer's previous transaction to end. */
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
