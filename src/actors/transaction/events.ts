// What a transaction hears beside its public messages: answers, and from itself.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Cast, ReplyTo } from "../../runtime/actor.ts";
import type { PartitionOfTransaction, PartitionsReply, TransactionProtocol } from "./messages.ts";

type Nothing = Record<string, never>;

export type TransactionEvents = {
  stored: Cast<{ outcome: Outcome<{ readonly errorCode: ErrorCode }>; context: null }>;
  marked: Cast<{
    outcome: Outcome<PartitionsReply>;
    context: { readonly partitions: readonly PartitionOfTransaction[] };
  }>;
  /** What could not be written at the end of a transaction is tried again. */
  endAgain: Cast<Nothing>;
  /** The producer has had its time for the transaction that began then. */
  timeOut: Cast<{ readonly startedMs: number }>;
  /** Who waits for the end of the transaction before has waited for long. */
  patienceOver: Cast<Nothing>;
  idleDue: Cast<{ readonly heard: number }>;
};

export type TransactionSelf = TransactionProtocol & TransactionEvents;
export type Args<K extends keyof TransactionSelf> = TransactionSelf[K]["args"];
export type Reply<K extends keyof TransactionSelf> = ReplyTo<TransactionSelf[K]["reply"]>;
