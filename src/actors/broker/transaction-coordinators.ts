// The transaction coordinators of this worker: one beside each partition of `__transaction_state` that it leads. Their
// markers carry the epoch that they lead in, so in another one there is another coordinator.

import { levelOf, TRANSACTION_VERSION } from "../../metadata/features.ts";
import type { MetadataImage } from "../../metadata/image.ts";
import { TRANSACTIONS_TOPIC } from "../../metadata/topic-names.ts";
import type { ActorRef } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { askAll, askEffect } from "../../runtime/routine.ts";
import type {
  CoordinatorConfig,
  PartitionOfTransaction,
  TransactionCoordinatorProtocol,
} from "../transaction/messages.ts";
import {
  spawnableTransactionCoordinator,
  transactionCoordinatorKind,
} from "../transaction/messages.ts";
import { transactionLinkRef } from "../transaction-link/messages.ts";
import type { PlaceOfPartition } from "./messages.ts";
import type { BrokerState, OwnPartition } from "./state.ts";

const RESIGN_TIMEOUT_MS = 30_000;

/** A coordinator has the key of its partition. */
function coordinatorRef(key: string): ActorRef<TransactionCoordinatorProtocol> {
  return refTo(transactionCoordinatorKind, key);
}

function configOf(b: BrokerState, image: MetadataImage): CoordinatorConfig {
  return { config: b.config.transaction, clusterVersion: levelOf(image, TRANSACTION_VERSION) };
}

/** Of those partitions that lead and serve; of the others when they do. */
export function startTransactionCoordinators(b: BrokerState, keys: Iterable<string>): void {
  const topic = b.image?.topicByName(TRANSACTIONS_TOPIC);
  if (b.image === undefined || topic === undefined || b.draining) return;
  const config = configOf(b, b.image);
  for (const key of keys) {
    const own = b.partitions.get(key);
    if (own?.topicId !== topic.topicId || !own.isOpen || own.leaving || !own.role.leads) continue;
    if (b.transactionCoordinators.has(key)) continue;
    const { topicId, index, role } = own;
    const { leaderEpoch } = role;
    b.transactionCoordinators.set(key, leaderEpoch);
    b.out.spawn(spawnableTransactionCoordinator, key, { topicId, index, leaderEpoch, ...config });
  }
}

/** Of partitions that go, or that are led by somebody else or in another epoch. */
export function* endTransactionCoordinators(
  b: BrokerState,
  gone: readonly OwnPartition[],
): Routine<void> {
  if (b.transactionCoordinators.size === 0) return;
  const leaving = new Set(gone.map(({ key }) => key));
  const refs = [...b.transactionCoordinators]
    .filter(([key, epoch]) => {
      const role = b.partitions.get(key)?.role;
      return leaving.has(key) || role?.leads !== true || role.leaderEpoch !== epoch;
    })
    .map(([key]) => coordinatorRef(key));
  yield* askAll(refs.map((ref) => askEffect(ref, "resign", {}, RESIGN_TIMEOUT_MS)));
  for (const ref of refs) {
    b.out.stopActor(ref);
    b.transactionCoordinators.delete(ref.key);
  }
}

/** The broker's settings have changed, or the cluster's features. */
export function configureTransactionCoordinators(b: BrokerState, image: MetadataImage): void {
  if (b.transactionCoordinators.size === 0) return;
  const config = configOf(b, image);
  for (const key of b.transactionCoordinators.keys()) {
    b.out.tell(coordinatorRef(key), "configure", config);
  }
}

export function drainTransactionCoordinators(b: BrokerState): void {
  for (const key of b.transactionCoordinators.keys()) b.out.tell(coordinatorRef(key), "drain", {});
}

/** The worker's transaction link asks the coordinators where they are. */
export function tellCoordinatorPlaces(b: BrokerState, image: MetadataImage): void {
  const topic = image.topicByName(TRANSACTIONS_TOPIC);
  if (topic === undefined) return;
  const { topicId } = topic;
  const leaders = topic.partitions.map(({ leader }) => leader);
  const told = `${topicId} ${leaders.join(" ")}`;
  if (told === b.coordinatorPlacesTold) return;
  b.coordinatorPlacesTold = told;
  const link = transactionLinkRef(b.out.workerIndex);
  b.out.tell(link, "coordinatorsMoved", { topicId, leaders });
}

/** Null: there is no such topic, or it has no such partition. Before there is an image nobody leads. */
export function placeOf(
  image: MetadataImage | undefined,
  { topicName, index }: PartitionOfTransaction,
): PlaceOfPartition | null {
  if (image === undefined) return { topicId: "", leaderId: -1 };
  const topic = image.topicByName(topicName);
  const partition = topic?.partitions[index];
  if (topic === undefined || partition === undefined) return null;
  return { topicId: topic.topicId, leaderId: partition.leader };
}
