// TxnOffsetCommit: offsets that count when the producer's transaction commits. Who may put them
// (`ClassicGroup` and `ConsumerGroup.validateOffsetCommit`, KIP-447) is decided here, who the producer is by
// the coordinator's partition.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Cast } from "../../../runtime/actor.ts";
import { consumerCommitError, EPOCH_FROM_VERSION } from "../consumer/offset-fencing.ts";
import type { TransactionalCommitArgs } from "../messages.ts";
import { offsetRecord } from "../records.ts";
import type { GroupState, Reply } from "../state.ts";
import { refuse } from "../state.ts";
import { isUnknown, stage } from "./commit.ts";
import type { OffsetOfPartition } from "./open-transactions.ts";

type Committing = {
  readonly producerId: number;
  readonly staged: readonly OffsetOfPartition[];
  readonly errorCodes: readonly ErrorCode[];
  readonly replyTo: Reply<"commitInTransaction">;
};

/** Mix into the group's protocol. */
export type TransactionalCommitCasts = {
  committedInTransaction: Cast<{
    outcome: Outcome<{ errorCode: ErrorCode; baseOffset: number }>;
    context: Committing;
  }>;
};

export function commitInTransaction(
  g: GroupState,
  args: TransactionalCommitArgs,
  replyTo: Reply<"commitInTransaction">,
): void {
  const error = commitError(g, args);
  if (error !== ErrorCode.NONE) return refuse<"commitInTransaction">(g, replyTo, error);
  const errorCodes: ErrorCode[] = [];
  const staged = stage(g, { ...args, retentionTimeMs: -1 }, errorCodes);
  if (staged.length === 0) return g.out.reply(replyTo, { errorCodes });
  g.offsets.transactions.begin(staged);
  const { groupId } = g;
  const { transactionalId, producerId, producerEpoch, adds } = args;
  const records = staged.map(({ topic, partition, stored }) =>
    offsetRecord(groupId, topic, partition, stored),
  );
  g.out.ask(
    g.coordinator,
    "appendInTransaction",
    { groupId, transactionalId, producerId, producerEpoch, adds, records },
    {
      timeoutMs: Infinity,
      context: { producerId, staged, errorCodes, replyTo },
      into: "committedInTransaction",
    },
  );
}

export function committedInTransaction(
  g: GroupState,
  { outcome, context }: TransactionalCommitCasts["committedInTransaction"]["args"],
): void {
  const { producerId, staged, errorCodes, replyTo } = context;
  const errorCode = outcome.ok ? outcome.value.errorCode : ErrorCode.NOT_COORDINATOR;
  if (!outcome.ok || errorCode !== ErrorCode.NONE) {
    g.offsets.transactions.failed(staged);
    return refuse<"commitInTransaction">(g, replyTo, errorCode);
  }
  for (const { stored } of staged) stored.recordOffset = outcome.value.baseOffset;
  g.offsets.transactions.written(producerId, staged);
  g.out.reply(replyTo, { errorCodes });
}

function commitError(g: GroupState, args: TransactionalCommitArgs): ErrorCode {
  const { classic, consumer } = g;
  const { generationIdOrMemberEpoch: generationId, memberId, groupInstanceId } = args;
  // Producers did not say on whose behalf before KIP-447, and need not.
  if (generationId < 0 && memberId === "" && groupInstanceId === null) return ErrorCode.NONE;
  if (consumer !== undefined) {
    // In all versions it is the epoch that such a member gives.
    const error = consumerCommitError(consumer, { ...args, apiVersion: EPOCH_FROM_VERSION });
    return error === ErrorCode.STALE_MEMBER_EPOCH ? ErrorCode.ILLEGAL_GENERATION : error;
  }
  if (generationId < 0 && classic.state === "Empty") return ErrorCode.NONE;
  if (isUnknown(g)) return ErrorCode.ILLEGAL_GENERATION;
  const error = classic.memberError(memberId, groupInstanceId);
  if (error !== ErrorCode.NONE) return error;
  return generationId === classic.generationId ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
}
