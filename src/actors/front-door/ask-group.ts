// Routes group requests to the coordinator of the group's `__consumer_offsets` partition.

import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { OFFSETS_TOPIC } from "../../metadata/topic-names.ts";
import type { ActorRef } from "../../runtime/actor.ts";
import type { Effect, Routine } from "../../runtime/routine.ts";
import { ask, askAll, askEffect } from "../../runtime/routine.ts";
import { partitionOfId } from "../coordinator/partition-of-id.ts";
import type { GroupCoordinatorProtocol } from "../group-coordinator/messages.ts";
import type { GroupRequests, Refused } from "../group/messages.ts";
import type { RequestContext } from "./request-context.ts";

/** The part of a request context that's needed to find a coordinator. */
export type CoordinatorContext = Pick<RequestContext, "image" | "services">;
type Kind = keyof GroupRequests;
type Reply<K extends Kind> = GroupRequests[K]["reply"];

/** Returns the group's reply. Faults are converted to refusals. */
export function* askGroup<K extends Kind>(
  context: CoordinatorContext,
  kind: K,
  args: GroupRequests[K]["args"],
  timeoutMs: number,
): Routine<Reply<K> | Refused> {
  const { leadership } = context.services;
  if (!leadership.isConfirmed) yield* leadership.awaitConfirmation();
  const ref = coordinatorOf(context, args.groupId);
  if (ref === undefined) return { refused: ErrorCode.NOT_COORDINATOR };
  const outcome = yield* ask<GroupRequests, K>(ref, kind, args, timeoutMs);
  return replyOrRefusal<Reply<K>>(outcome as Outcome<Reply<K>>);
}

/** Asks several groups in parallel. Replies are in request order. */
export function* askGroups<K extends Kind>(
  context: CoordinatorContext,
  kind: K,
  requests: readonly GroupRequests[K]["args"][],
  timeoutMs: number,
): Routine<(Reply<K> | Refused)[]> {
  const { leadership } = context.services;
  if (!leadership.isConfirmed) yield* leadership.awaitConfirmation();
  const refs = requests.map(({ groupId }) => coordinatorOf(context, groupId));
  const questions: Effect[] = [];
  refs.forEach((ref, i) => {
    if (ref === undefined) return;
    questions.push(askEffect<GroupRequests, K>(ref, kind, requests[i]!, timeoutMs));
  });
  const outcomes = yield* askAll<Reply<K>>(questions);
  let asked = 0;
  return refs.map((ref) =>
    ref === undefined
      ? { refused: ErrorCode.NOT_COORDINATOR }
      : replyOrRefusal<Reply<K>>(outcomes[asked++]!),
  );
}

/**
 * Whether this node still coordinates its groups. Checks with the controller if the offsets topic
 * is replicated, because another node could have taken over.
 */
export function* stillCoordinates({ image, services }: CoordinatorContext): Routine<boolean> {
  const partitions = image.topicByName(OFFSETS_TOPIC)?.partitions ?? [];
  const isReplicated = partitions.some(({ replicas }) => replicas.length > 1);
  return !isReplicated || (yield* services.leadership.confirm());
}

function replyOrRefusal<R>(outcome: Outcome<R>): R | Refused {
  return outcome.ok ? outcome.value : { refused: errorOfCoordinator(outcome) };
}

/**
 * Error code for a group or transaction coordinator that didn't reply because it's busy or has
 * moved.
 */
export function errorOfCoordinator({ fault }: Fault): ErrorCode {
  return fault === "timeout" || fault === "mailboxFull"
    ? ErrorCode.COORDINATOR_NOT_AVAILABLE
    : ErrorCode.NOT_COORDINATOR;
}

/** Returns undefined if the coordinator isn't on this node. */
function coordinatorOf(
  { image, services }: CoordinatorContext,
  groupId: string,
): ActorRef<GroupCoordinatorProtocol> | undefined {
  const topic = image.topicByName(OFFSETS_TOPIC);
  if (topic === undefined) return undefined;
  const index = partitionOfId(groupId, topic.partitions.length);
  const partition = topic.partitions[index];
  if (partition?.leader !== services.nodeId || !services.leadership.mayServe(partition))
    return undefined;
  return services.coordinatorRefs.of(topic, index);
}

/** All group coordinators on this node. */
export function coordinatorsOf({
  image,
  services,
}: CoordinatorContext): ActorRef<GroupCoordinatorProtocol>[] {
  const topic = image.topicByName(OFFSETS_TOPIC);
  if (topic === undefined) return [];
  return topic.partitions
    .filter(({ leader }) => leader === services.nodeId)
    .map(({ partitionId }) => services.coordinatorRefs.of(topic, partitionId));
}
