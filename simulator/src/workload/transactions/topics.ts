// The topics that transactions write to. They sync before acknowledging.

import type { TransactionDraw } from "./config.ts";

export const MONEY_TOPIC = "money";
export const COPIES_TOPIC = "copies";

export type TransactionTopic = {
  readonly name: string;
  readonly partitions: number;
  readonly configs: Readonly<Record<string, string>>;
};

const compacted = {
  "cleanup.policy": "compact",
  "internal.segment.bytes": "2000",
  "min.cleanable.dirty.ratio": "0.01",
  "delete.retention.ms": "100",
  "segment.ms": "1000",
};

export function transactionTopics(draw: TransactionDraw): TransactionTopic[] {
  const { partitions, isCompacted, copiers } = draw;
  const configs = { "gofka.flush.policy": "group", ...(isCompacted ? compacted : {}) };
  const names = copiers > 0 ? [MONEY_TOPIC, COPIES_TOPIC] : [MONEY_TOPIC];
  return names.map((name) => ({ name, partitions, configs }));
}

export type TransactionPartition = { readonly topic: string; readonly index: number };

export function transactionPartitions(draw: TransactionDraw): TransactionPartition[] {
  return transactionTopics(draw).flatMap(({ name: topic, partitions }) =>
    Array.from({ length: partitions }, (_, index) => ({ topic, index })),
  );
}
