// Writes transactional offset commits and transaction markers to the coordinator's partition. Each
// commit is its own batch, and one marker ends a producer's commits for all groups. This class
// tracks the groups in each transaction, in log order, so that each is notified when it ends.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { buildBatch } from "../../../protocol/src/kafka/record-batch.ts";
import { unpooled } from "../../base/lease.ts";
import type { ActorRef, Cast, Environment, ReplyTo } from "../../runtime/actor.ts";
import { errorOfAppend, PRODUCE_VERSION, hideSizeError } from "../coordinator/journal.ts";
import type { PartitionProtocol, ProduceReply } from "../partition/messages.ts";
import type { TransactionMarker } from "../transaction-link/messages.ts";
import type { GroupCoordinatorProtocol, TransactionalAppend } from "./messages.ts";

type AppendReply = ReplyTo<GroupCoordinatorProtocol["appendInTransaction"]["reply"]>;
type MarkerReply = ReplyTo<GroupCoordinatorProtocol["endTransaction"]["reply"]>;
type Appending = { groupId: string; producerId: number; replyTo: AppendReply };
type Ending = { marker: TransactionMarker; replyTo: MarkerReply };

/** Part of the coordinator's protocol. The coordinator passes these to `GroupTransactions`. */
export type TransactionCasts = {
  appendedInTransaction: Cast<{ outcome: Outcome<ProduceReply>; context: Appending }>;
  markerWritten: Cast<{ outcome: Outcome<{ errorCode: ErrorCode }>; context: Ending }>;
};

type AskOptions<Context, Into> = { timeoutMs: number; context: Context; into: Into };

export type TransactionOutbox = {
  ask(
    to: ActorRef<PartitionProtocol>,
    kind: "produce",
    args: PartitionProtocol["produce"]["args"],
    options: AskOptions<Appending, "appendedInTransaction">,
  ): void;
  ask(
    to: ActorRef<PartitionProtocol>,
    kind: "endTransaction",
    args: TransactionMarker,
    options: AskOptions<Ending, "markerWritten">,
  ): void;
  reply<R>(to: ReplyTo<R>, value: R): void;
};

/** Errors that are returned to the producer unchanged. Others are mapped to coordinator errors. */
const codesOfTransactions: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.TRANSACTION_ABORTABLE,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
]);

/** Retriable reply from a coordinator that is still loading or has resigned. */
export const noMarkerHere = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };

export class GroupTransactions {
  readonly #out: TransactionOutbox;
  readonly #environment: Environment;
  readonly #partition: ActorRef<PartitionProtocol>;
  /** Producer ID -> groups with offsets in its transaction. */
  readonly #groupIds = new Map<number, Set<string>>();

  constructor(
    out: TransactionOutbox,
    environment: Environment,
    partition: ActorRef<PartitionProtocol>,
  ) {
    this.#out = out;
    this.#environment = environment;
    this.#partition = partition;
  }

  /** Records that the group has pending offsets in the producer's transaction. */
  note(producerId: number, groupId: string): void {
    const groupIds = this.#groupIds.get(producerId);
    if (groupIds === undefined) this.#groupIds.set(producerId, new Set([groupId]));
    else groupIds.add(groupId);
  }

  append(args: TransactionalAppend, replyTo: AppendReply): void {
    const { groupId, producerId, producerEpoch, transactionalId, adds, records } = args;
    const timestampMs = this.#environment.wallMs();
    const batch = buildBatch(
      records.map(({ key, value }) => ({ key, value, timestampMs })),
      { producerId, producerEpoch, transactional: true },
    );
    const transaction = { transactionalId, adds };
    this.#out.ask(
      this.#partition,
      "produce",
      { batch: unpooled(batch), acks: -1, produceVersion: PRODUCE_VERSION, transaction },
      {
        timeoutMs: Infinity,
        context: { groupId, producerId, replyTo },
        into: "appendedInTransaction",
      },
    );
  }

  appended({ outcome, context }: TransactionCasts["appendedInTransaction"]["args"]): void {
    const { groupId, producerId, replyTo } = context;
    const errorCode =
      outcome.ok && codesOfTransactions.has(outcome.value.errorCode)
        ? outcome.value.errorCode
        : hideSizeError(errorOfAppend(outcome));
    const baseOffset = outcome.ok ? outcome.value.baseOffset : -1;
    if (errorCode === ErrorCode.NONE) this.note(producerId, groupId);
    this.#out.reply(replyTo, { errorCode, baseOffset });
  }

  end(marker: TransactionMarker, replyTo: MarkerReply): void {
    const options = {
      timeoutMs: Infinity,
      context: { marker, replyTo },
      into: "markerWritten" as const,
    };
    this.#out.ask(this.#partition, "endTransaction", marker, options);
  }

  /** Returns the groups to notify before replying. */
  ended({ outcome, context }: TransactionCasts["markerWritten"]["args"]): readonly string[] {
    if (!outcome.ok || outcome.value.errorCode !== ErrorCode.NONE) return [];
    const { producerId } = context.marker;
    const groupIds = [...(this.#groupIds.get(producerId) ?? [])];
    this.#groupIds.delete(producerId);
    return groupIds;
  }
}
