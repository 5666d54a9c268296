// Keys for idempotent producers and transactions.

import type { ConfigDefinition } from "../definition.ts";
import { boolean, int, short } from "../definition.ts";

export const transactionDefinitions: readonly ConfigDefinition[] = [
  int(
    "producer.id.expiration.ms",
    "86400000",
    "low",
    "How long a partition remembers an idempotent producer that writes nothing.",
    { atLeast: 1, scope: "cluster-wide" },
  ),
  int(
    "producer.id.expiration.check.interval.ms",
    "600000",
    "low",
    "How often partitions check for expired producer ids.",
    { atLeast: 1, internal: true },
  ),
  int(
    "transaction.max.timeout.ms",
    "900000",
    "high",
    "Longest transaction timeout that a producer may request.",
    { atLeast: 1 },
  ),
  int(
    "transactional.id.expiration.ms",
    "604800000",
    "high",
    "How long an unused transactional id is remembered.",
    { atLeast: 1 },
  ),
  int(
    "transaction.abort.timed.out.transaction.cleanup.interval.ms",
    "10000",
    "low",
    "How often timed-out transactions are aborted.",
    { atLeast: 1 },
  ),
  int(
    "transaction.remove.expired.transaction.cleanup.interval.ms",
    "3600000",
    "low",
    "How often expired transactional ids are removed.",
    { atLeast: 1 },
  ),
  boolean(
    "transaction.partition.verification.enable",
    "true",
    "low",
    "Whether a partition asks the coordinator before it accepts a transactional write.",
    { scope: "cluster-wide" },
  ),
  boolean(
    "transaction.two.phase.commit.enable",
    "false",
    "low",
    "Whether transactions of an external coordinator, which never time out, are allowed.",
  ),
  int(
    "transaction.state.log.load.buffer.size",
    "5242880",
    "high",
    "Bytes read at once when a coordinator loads its transactions.",
    { atLeast: 1 },
  ),
  int(
    "transaction.state.log.min.isr",
    "2",
    "high",
    "Replicas of the transaction topic that must have a write.",
    { atLeast: 1 },
  ),
  int(
    "transaction.state.log.num.partitions",
    "50",
    "high",
    "Number of partitions of the transaction topic; must not change once it exists.",
    { atLeast: 1 },
  ),
  short(
    "transaction.state.log.replication.factor",
    "3",
    "high",
    "Replication factor of the transaction topic.",
    { atLeast: 1 },
  ),
  int(
    "transaction.state.log.segment.bytes",
    "104857600",
    "high",
    "Segment size of the transaction topic.",
    { atLeast: 1 },
  ),
  int(
    "add.partitions.to.txn.retry.backoff.ms",
    "20",
    "high",
    "Delay before the broker retries adding a partition to a transaction.",
    { atLeast: 1 },
  ),
  int(
    "add.partitions.to.txn.retry.backoff.max.ms",
    "100",
    "high",
    "Total time that the broker spends trying to add a partition to a transaction.",
    { atLeast: 0 },
  ),
];
