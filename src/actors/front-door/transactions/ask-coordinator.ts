// Requests that name a transactional id go to the coordinator of the partition that keeps it.

import type { Fault } from "../../../../protocol/src/base/outcome.ts";
import { hasTransactions } from "../../../metadata/features.ts";
import { TRANSACTIONS_TOPIC } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, ArgsOf, Calls, ReplyOf } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { ask } from "../../../runtime/routine.ts";
import { partitionOfId } from "../../coordinator/partition-of-id.ts";
import type {
  ProducerIdentity,
  TransactionCoordinatorProtocol,
} from "../../transaction/messages.ts";
import type { RequestContext } from "../request-context.ts";
import { isStaleRefusal } from "./stale-refusals.ts";

/** Longer than a disk or a replica takes, shorter than clients wait. */
const ANSWER_WITHIN_MS = 25_000;

type P = TransactionCoordinatorProtocol;
type Coordinator = ActorRef<P>;
type Coded = { readonly errorCode?: ErrorCode; readonly errorCodes?: readonly ErrorCode[] };

/** What the coordinator answers, or the code of what keeps it from answering. */
export function* askCoordinator<K extends Calls<P>>(
  context: RequestContext,
  kind: K,
  args: ArgsOf<P, K> & { readonly transactionalId: string },
): Routine<ReplyOf<P, K> | ErrorCode> {
  const { desk } = context;
  if (!desk.standing.isSure) yield* desk.standing.awaitAnswer();
  const coordinator = coordinatorOf(context, args.transactionalId);
  if (typeof coordinator === "number") return coordinator;
  const outcome = yield* ask<P, K>(coordinator, kind, args, ANSWER_WITHIN_MS);
  if (!outcome.ok) return errorOfCoordinator(outcome);
  const { errorCode = ErrorCode.NONE, errorCodes = [errorCode] } = outcome.value as Coded;
  const isStale = yield* isStaleRefusal(desk, args.transactionalId, errorCodes);
  return isStale ? ErrorCode.NOT_COORDINATOR : outcome.value;
}

/**
 * The same for what may need a producer id that nobody has: one is taken when the coordinator says so, and it is
 * asked again.
 */
export function* askForProducer<K extends "initProducerId" | "endTransaction">(
  context: RequestContext,
  kind: K,
  args: Omit<ArgsOf<P, K>, "freshProducerId"> & { readonly transactionalId: string },
): Routine<ProducerIdentity & { readonly errorCode: ErrorCode }> {
  let freshProducerId = -1;
  for (;;) {
    const asked = { ...args, freshProducerId } as unknown as ArgsOf<P, K> & typeof args;
    const reply = yield* askCoordinator(context, kind, asked);
    if (typeof reply === "number") return nobody(reply);
    if (!("needsProducerId" in reply)) return reply;
    const taken = yield* takeProducerId(context);
    if (taken === undefined) return nobody(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    freshProducerId = taken;
  }
}

export function* takeProducerId({ desk, image }: RequestContext): Routine<number | undefined> {
  const brokerId = desk.nodeId;
  const brokerEpoch = image.brokers().get(brokerId)?.brokerEpoch ?? -1;
  return yield* desk.producerIds.take(desk, { brokerId, brokerEpoch });
}

export function nobody(errorCode: ErrorCode) {
  return { errorCode, producerId: -1, producerEpoch: -1 };
}

/** It may come to answer later, or it is not here any more. */
export function errorOfCoordinator({ fault }: Fault): ErrorCode {
  return fault === "timeout" || fault === "mailboxFull"
    ? ErrorCode.COORDINATOR_NOT_AVAILABLE
    : ErrorCode.NOT_COORDINATOR;
}

function coordinatorOf(
  { image, desk }: RequestContext,
  transactionalId: string,
): Coordinator | ErrorCode {
  if (!hasTransactions(image)) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  const topic = image.topicByName(TRANSACTIONS_TOPIC);
  if (topic === undefined) return ErrorCode.NOT_COORDINATOR;
  const index = partitionOfId(transactionalId, topic.partitions.length);
  const partition = topic.partitions[index];
  const isHere = partition?.leader === desk.nodeId && desk.standing.maySpeakFor(partition);
  return isHere ? desk.transactionCoordinatorRefs.of(topic, index) : ErrorCode.NOT_COORDINATOR;
}

/** All coordinators of this node. */
export function coordinatorsHere({ image, desk }: RequestContext): readonly Coordinator[] {
  const topic = image.topicByName(TRANSACTIONS_TOPIC);
  if (topic === undefined) return [];
  return topic.partitions
    .filter(({ leader }) => leader === desk.nodeId)
    .map(({ partitionId }) => desk.transactionCoordinatorRefs.of(topic, partitionId));
}

/** Clients of before know it by its old name. */
export function fencedAs(errorCode: ErrorCode, isOldClient: boolean): ErrorCode {
  const isFenced = errorCode === ErrorCode.PRODUCER_FENCED;
  return isFenced && isOldClient ? ErrorCode.INVALID_PRODUCER_EPOCH : errorCode;
}
