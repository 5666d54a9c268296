// The transaction link's internal messages: bulk lane events, timers and routine results.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { BulkCasts, Call, Cast, Outbox, ReplyTo } from "../../runtime/actor.ts";
import type { PartitionsReply } from "../transaction/messages.ts";
import type { Question } from "./wire.ts";
import type { TransactionLinkProtocol } from "./messages.ts";

type Nothing = Record<string, never>;
type Codes = readonly ErrorCode[];
type Answered<Context> = Cast<{ readonly outcome: Outcome<Codes>; readonly context: Context }>;

export type TransactionLinkEvents = BulkCasts & {
  /**
   * Sends a question to any node, including this one. Being a call lets several run in parallel.
   */
  askNode: Call<{ readonly nodeId: number; readonly question: Question }, Codes>;
  answered: Answered<{ readonly replyTo: ReplyTo<Codes>; readonly question: Question }>;
  answeredOther: Answered<{
    readonly nodeId: number;
    readonly workerIndex: number;
    readonly id: number;
    readonly question: Question;
  }>;
  joinsDue: Cast<Nothing>;
  marked: Answered<{ readonly replyTo: ReplyTo<PartitionsReply>; readonly count: number }>;
  searched: Cast<{
    readonly outcome: Outcome<boolean | null>;
    readonly context: ReplyTo<{ readonly isOngoing: boolean | null }>;
  }>;
  /** Sends everything that this run of turns has queued. */
  flushDue: Cast<Nothing>;
  /** Time to check for questions that have timed out. */
  overdue: Cast<Nothing>;
};

export type Self = TransactionLinkProtocol & TransactionLinkEvents;
export type TransactionLinkOutbox = Outbox<Self>;
export type Args<K extends keyof Self> = Self[K]["args"];
export type Reply<K extends keyof Self> = ReplyTo<Self[K]["reply"]>;
