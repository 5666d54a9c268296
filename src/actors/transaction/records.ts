// Encodes and decodes the records of `__transaction_state`, in Kafka's format (`TransactionLog`).

import {
  TransactionLogKey,
  TransactionLogValue,
} from "../../../protocol/src/kafka/records/transaction/00-transaction-log.ts";
import { Reader, WireError, Writer } from "../../../protocol/src/kafka/wire.ts";
import type { CoordinatorRecord, StoredRecord } from "../coordinator/records.ts";
import type { TransactionState } from "./messages.ts";
import { statuses } from "./messages.ts";

/** Record type, stored in the key's version field. */
const TRANSACTION_LOG = 0;
const KEY_VERSION = 0;
const KEY_BYTES = 64;
const VALUE_BYTES = 128;

/** Returns undefined for a malformed key or another record type. */
export function transactionalIdOf(key: Uint8Array): string | undefined {
  try {
    const reader = new Reader(key);
    if (reader.int16() !== TRANSACTION_LOG) return undefined;
    return TransactionLogKey.at(KEY_VERSION).decode(reader).transactionalId;
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

function keyOf(transactionalId: string): Uint8Array {
  const writer = new Writer(KEY_BYTES);
  writer.int16(TRANSACTION_LOG);
  TransactionLogKey.at(KEY_VERSION).encode(writer, { transactionalId });
  return writer.finish();
}

/** The format with tagged fields requires `transaction.version` 1 or later. */
export function stateRecord(
  transactionalId: string,
  state: TransactionState,
  clusterVersion: number,
): CoordinatorRecord {
  const version = clusterVersion >= 1 ? 1 : 0;
  const isTagged = version >= 1;
  const writer = new Writer(VALUE_BYTES);
  writer.int16(version);
  TransactionLogValue.at(version).encode(writer, {
    producerId: state.producerId,
    producerEpoch: state.producerEpoch,
    transactionTimeoutMs: state.timeoutMs,
    transactionStatus: statuses.indexOf(state.status),
    transactionPartitions: state.status === "Empty" ? null : state.topics,
    transactionLastUpdateTimestampMs: state.updatedMs,
    transactionStartTimestampMs: state.startedMs,
    ...(isTagged && {
      previousProducerId: state.previousProducerId,
      nextProducerId: state.nextProducerId,
      clientTransactionVersion: state.transactionVersion,
    }),
  });
  return { key: keyOf(transactionalId), value: writer.finish() };
}

export function tombstone(transactionalId: string): CoordinatorRecord {
  return { key: keyOf(transactionalId), value: null };
}

/** Returns undefined if the record is unreadable or has a status that is never stored. */
export function stateOf({ value }: Pick<StoredRecord, "value">): TransactionState | undefined {
  try {
    const reader = new Reader(value);
    const version = reader.int16();
    if (version < 0 || version > 1) return undefined;
    const read = TransactionLogValue.at(version).decode(reader);
    const status = statuses[read.transactionStatus];
    if (status === undefined || status === "Dead" || status === "PrepareEpochFence") {
      return undefined;
    }
    return {
      status,
      producerId: read.producerId,
      producerEpoch: read.producerEpoch,
      previousProducerId: read.previousProducerId,
      nextProducerId: read.nextProducerId,
      lastProducerEpoch: -1,
      timeoutMs: read.transactionTimeoutMs,
      topics: read.transactionPartitions ?? [],
      startedMs: read.transactionStartTimestampMs,
      updatedMs: read.transactionLastUpdateTimestampMs,
      transactionVersion: read.clientTransactionVersion,
    };
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
