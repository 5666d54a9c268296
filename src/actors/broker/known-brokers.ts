// Tells the replicator and the transaction link of this worker which brokers there are, which run of each is registered, and where it is to
// be found. A node that has never had another beside it says nothing.

import type { BrokerRegistration, MetadataImage } from "../../metadata/image.ts";
import type { KnownBroker } from "../replication/messages.ts";
import { replicatorRef } from "../replication/messages.ts";
import { transactionLinkRef } from "../transaction-link/messages.ts";
import type { BrokerState } from "./state.ts";

/** Before partitions are told whom they follow. */
export function tellBrokers(b: BrokerState, image: MetadataImage): void {
  if (image.brokers().size < 2 && b.brokersTold === "") return;
  tellFenced(b, image);
  const brokers = knownBrokers(b, image);
  const told = JSON.stringify(brokers);
  if (told === b.brokersTold) return;
  b.brokersTold = told;
  b.out.tell(replicatorRef(b.out.workerIndex), "brokersKnown", { brokers });
  b.out.tell(transactionLinkRef(b.out.workerIndex), "brokersKnown", { brokers });
}

/** Other nodes lead in their place, so transactions needn't wait for their answers. */
function tellFenced(b: BrokerState, image: MetadataImage): void {
  const fenced = [...image.brokers().values()]
    .filter((broker) => broker.fenced)
    .map(({ brokerId }) => brokerId);
  const nodeIds = fenced.filter((nodeId) => !b.fencedTold.includes(nodeId));
  b.fencedTold = fenced;
  if (nodeIds.length === 0) return;
  b.out.tell(transactionLinkRef(b.out.workerIndex), "brokersFenced", { nodeIds });
}

export function knownBrokers(b: BrokerState, image: MetadataImage): readonly KnownBroker[] {
  const { interBrokerListener } = b.config.replication;
  return [...image.brokers().values()].flatMap(
    (broker) => knownBroker(broker, interBrokerListener) ?? [],
  );
}

function knownBroker(
  { brokerId, incarnationId, brokerEpoch, endPoints }: BrokerRegistration,
  listener: string | null,
): KnownBroker | undefined {
  const endPoint = endPoints.find(({ name }) => name === listener) ?? endPoints[0];
  if (endPoint === undefined) return undefined;
  const { host, port } = endPoint;
  return { nodeId: brokerId, host, port, incarnationId, brokerEpoch };
}
