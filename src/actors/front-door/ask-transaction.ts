// Routes transactional requests to the coordinator of the transactional id's partition.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { hasTransactions } from "../../metadata/features.ts";
import type { PartitionRegistration } from "../../metadata/image.ts";
import { TRANSACTIONS_TOPIC } from "../../metadata/topic-names.ts";
import type { ActorRef, ArgsOf, Calls, ReplyOf } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask } from "../../runtime/routine.ts";
import { partitionOfId } from "../coordinator/partition-of-id.ts";
import type { ProduceReply } from "../partition/messages.ts";
import type { ProducerIdentity, TransactionCoordinatorProtocol } from "../transaction/messages.ts";
import { errorOfCoordinator } from "./ask-group.ts";
import type { RequestContext } from "./request-context.ts";
import type { FrontDoorServices } from "./services.ts";

/** Longer than a slow disk or replica takes, but shorter than clients' request timeouts. */
const TIMEOUT_MS = 25_000;

type P = TransactionCoordinatorProtocol;
type Coordinator = ActorRef<P>;
type WithErrorCodes = {
  readonly errorCode?: ErrorCode;
  readonly errorCodes?: readonly ErrorCode[];
};

/** Returns the coordinator's reply, or an error code if there is no valid reply. */
export function* askCoordinator<K extends Calls<P>>(
  context: RequestContext,
  kind: K,
  args: ArgsOf<P, K> & { readonly transactionalId: string },
): Routine<ReplyOf<P, K> | ErrorCode> {
  const { services } = context;
  if (!services.leadership.isConfirmed) yield* services.leadership.awaitConfirmation();
  const coordinator = coordinatorOf(context, args.transactionalId);
  if (typeof coordinator === "number") return coordinator;
  const outcome = yield* ask<P, K>(coordinator, kind, args, TIMEOUT_MS);
  if (!outcome.ok) return errorOfCoordinator(outcome);
  const { errorCode = ErrorCode.NONE, errorCodes = [errorCode] } = outcome.value as WithErrorCodes;
  const isStale = yield* isStaleRefusal(services, args.transactionalId, errorCodes);
  return isStale ? ErrorCode.NOT_COORDINATOR : outcome.value;
}

/**
 * Like `askCoordinator`, for requests that may need a new producer id. If the coordinator asks for
 * one, allocates it and retries.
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
    if (typeof reply === "number") return noProducer(reply);
    if (!("needsProducerId" in reply)) return reply;
    const taken = yield* takeProducerId(context);
    if (taken === undefined) return noProducer(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    freshProducerId = taken;
  }
}

export function* takeProducerId({ services, image }: RequestContext): Routine<number | undefined> {
  const brokerId = services.nodeId;
  const brokerEpoch = image.brokers().get(brokerId)?.brokerEpoch ?? -1;
  return yield* services.producerIds.take(services, { brokerId, brokerEpoch });
}

export function noProducer(errorCode: ErrorCode) {
  return { errorCode, producerId: -1, producerEpoch: -1 };
}

function coordinatorOf(
  { image, services }: RequestContext,
  transactionalId: string,
): Coordinator | ErrorCode {
  if (!hasTransactions(image)) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  const topic = image.topicByName(TRANSACTIONS_TOPIC);
  if (topic === undefined) return ErrorCode.NOT_COORDINATOR;
  const index = partitionOfId(transactionalId, topic.partitions.length);
  const partition = topic.partitions[index];
  const isHere = partition?.leader === services.nodeId && services.leadership.mayServe(partition);
  return isHere ? services.transactionCoordinatorRefs.of(topic, index) : ErrorCode.NOT_COORDINATOR;
}

/** All transaction coordinators on this node. */
export function coordinatorsHere({ image, services }: RequestContext): readonly Coordinator[] {
  const topic = image.topicByName(TRANSACTIONS_TOPIC);
  if (topic === undefined) return [];
  return topic.partitions
    .filter(({ leader }) => leader === services.nodeId)
    .map(({ partitionId }) => services.transactionCoordinatorRefs.of(topic, partitionId));
}

/** Old clients know PRODUCER_FENCED as INVALID_PRODUCER_EPOCH. */
export function fencedAs(errorCode: ErrorCode, isOldClient: boolean): ErrorCode {
  const isFenced = errorCode === ErrorCode.PRODUCER_FENCED;
  return isFenced && isOldClient ? ErrorCode.INVALID_PRODUCER_EPOCH : errorCode;
}

/**
 * A coordinator returns these errors from memory, without a write that would fail if it had been
 * replaced. A node that's partitioned, or whose metadata disk hangs, may not know that the producer
 * has moved to another coordinator. Its errors would kill the producer or make it retry here
 * forever, so we only return them after the controller has confirmed the coordinator.
 */
const fromMemory: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.TRANSACTION_ABORTABLE,
]);

/** Whether any of the errors came from a coordinator that may have been replaced. */
export function* isStaleRefusal(
  services: FrontDoorServices,
  transactionalId: string,
  errorCodes: readonly ErrorCode[],
): Routine<boolean> {
  if (!errorCodes.some((errorCode) => fromMemory.has(errorCode))) return false;
  const known = partitionOf(services, transactionalId);
  if (known === undefined || known.replicas.length === 1) return false;
  if (!(yield* services.leadership.confirm())) return true;
  return partitionOf(services, transactionalId)?.leaderEpoch !== known.leaderEpoch;
}

/**
 * Partitions relay the coordinator's errors. Replaces stale ones with an error that sends the
 * producer to another node.
 */
export function* withoutStaleRefusals(
  services: FrontDoorServices,
  transactionalId: string,
  answers: readonly Outcome<ProduceReply>[],
): Routine<readonly Outcome<ProduceReply>[]> {
  const codes = answers.map((answer) => (answer.ok ? answer.value.errorCode : ErrorCode.NONE));
  if (!(yield* isStaleRefusal(services, transactionalId, codes))) return answers;
  const elsewhere = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: null };
  return answers.map((answer, at) =>
    answer.ok && fromMemory.has(codes[at]!) ? success({ ...answer.value, ...elsewhere }) : answer,
  );
}

function partitionOf(
  { image }: FrontDoorServices,
  transactionalId: string,
): PartitionRegistration | undefined {
  const partitions = image.topicByName(TRANSACTIONS_TOPIC)?.partitions;
  return partitions?.[partitionOfId(transactionalId, partitions.length)];
}
