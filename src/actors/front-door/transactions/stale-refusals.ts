// A transaction coordinator refuses requests from memory, without a write that would fail if it had been replaced. A node that
// is cut off, or whose metadata disk hangs, may not know that the producer has moved on at another coordinator. Its refusals
// would end the producer, or make it retry there for ever. So they are passed on only after the controller has confirmed the
// coordinator.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { success } from "../../../../protocol/src/base/outcome.ts";
import type { PartitionRegistration } from "../../../metadata/image.ts";
import { TRANSACTIONS_TOPIC } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { partitionOfId } from "../../coordinator/partition-of-id.ts";
import type { ProduceReply } from "../../partition/messages.ts";
import type { FrontDesk } from "../front-desk.ts";

const fromMemory: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.TRANSACTION_ABORTABLE,
]);

/** Whether any of the codes is a refusal by a coordinator that may have been replaced. */
export function* isStaleRefusal(
  desk: FrontDesk,
  transactionalId: string,
  errorCodes: readonly ErrorCode[],
): Routine<boolean> {
  if (!errorCodes.some((errorCode) => fromMemory.has(errorCode))) return false;
  const known = partitionOf(desk, transactionalId);
  if (known === undefined || known.replicas.length === 1) return false;
  if (!(yield* desk.standing.confirm())) return true;
  return partitionOf(desk, transactionalId)?.leaderEpoch !== known.leaderEpoch;
}

/** Partitions pass on what the coordinator has said. Its stale refusals become a code that sends the producer to other nodes. */
export function* withoutStaleRefusals(
  desk: FrontDesk,
  transactionalId: string,
  answers: readonly Outcome<ProduceReply>[],
): Routine<readonly Outcome<ProduceReply>[]> {
  const codes = answers.map((answer) => (answer.ok ? answer.value.errorCode : ErrorCode.NONE));
  if (!(yield* isStaleRefusal(desk, transactionalId, codes))) return answers;
  const elsewhere = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: null };
  return answers.map((answer, at) =>
    answer.ok && fromMemory.has(codes[at]!) ? success({ ...answer.value, ...elsewhere }) : answer,
  );
}

function partitionOf(
  { image }: FrontDesk,
  transactionalId: string,
): PartitionRegistration | undefined {
  const partitions = image.topicByName(TRANSACTIONS_TOPIC)?.partitions;
  return partitions?.[partitionOfId(transactionalId, partitions.length)];
}
