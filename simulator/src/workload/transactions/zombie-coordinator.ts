// Imitates a coordinator that was replaced during a pause and still tries to end transactions. It
// sends WriteTxnMarkers like a Kafka coordinator, and every partition must reject them.

import type { Prng } from "../../../../src/base/prng.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from "../../../../protocol/src/kafka/messages/27-write-txn-markers.ts";
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from "../../../../protocol/src/kafka/messages/61-describe-producers.ts";
import type { TransactionalClient } from "./client.ts";

const writeMarkers = { request: WriteTxnMarkersRequest, response: WriteTxnMarkersResponse };
const describe = { request: DescribeProducersRequest, response: DescribeProducersResponse };

type PartitionLeader = {
  readonly leaderId: number;
  readonly topic: string;
  readonly index: number;
};

export class ZombieCoordinator {
  private readonly client: TransactionalClient;
  private readonly prng: Prng;
  private readonly perMille: number;

  constructor(client: TransactionalClient, perMille: number) {
    this.client = client;
    this.prng = client.prng.stream("old coordinator");
    this.perMille = perMille;
  }

  /** `producerId` must have an open transaction in the partition. */
  sometimesEnd(producerId: number, { leaderId, topic, index }: PartitionLeader): void {
    if (this.prng.below(1_000) >= this.perMille) return;
    const { cluster } = this.client;
    const topics = [{ name: topic, partitionIndexes: [index] }];
    cluster.callBroker(leaderId, describe, { topics }, (outcome) => {
      const found = outcome.ok ? outcome.value.topics[0]?.partitions[0]?.activeProducers : [];
      const producer = found?.find((each) => each.producerId === producerId);
      // While the transaction is open, all in-sync replicas have the previous marker, so any future
      // leader knows its coordinator epoch.
      const isOpen = producer !== undefined && producer.currentTxnStartOffset >= 0;
      // Skip if the coordinator is the first one or unknown, because there may be no older epoch.
      if (!isOpen || producer.coordinatorEpoch < 1) return;
      const { producerEpoch } = producer;
      const coordinatorEpoch = producer.coordinatorEpoch - 1;
      const transactionResult = this.prng.chance(0.5);
      const marker = { producerId, producerEpoch, coordinatorEpoch, transactionResult, topics };
      cluster.callBroker(leaderId, writeMarkers, { markers: [marker] }, (answer) => {
        const written = answer.ok ? answer.value.markers[0]?.topics[0]?.partitions[0] : undefined;
        this.client.verdict.hold(
          written?.errorCode !== ErrorCode.NONE,
          "a replaced coordinator ends no transaction",
          () => `producer ${producerId} in ${topic}-${index}, epoch ${coordinatorEpoch}`,
        );
      });
    });
  }
}
