// The fake broker's transaction coordinator, for the transactional id "x".

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { EndTxnRequest } from "../../../protocol/src/kafka/messages/26-end-txn.ts";
import type { FakeBroker } from "./fake-broker.ts";

/**
 * `level` is the cluster's `transaction.version`. Returns a live list of outcomes: true for a
 * commit, false for an abort.
 */
export function coordinateTransactions(broker: FakeBroker, level: number): readonly boolean[] {
  broker.features.set("transaction.version", level);
  const ends: boolean[] = [];
  let epoch = 0;
  broker.others.set("FindCoordinator", (_, errorCode) => {
    const found = { nodeId: 1, ...broker.address, errorCode, errorMessage: null };
    return { coordinators: [{ key: "x", ...found }] };
  });
  broker.others.set("AddPartitionsToTxn", (_, errorCode) => ({
    resultsByTopicV3AndBelow: [
      {
        name: "t",
        resultsByPartition: [{ partitionIndex: 0, partitionErrorCode: errorCode }],
      },
    ],
  }));
  broker.others.set("EndTxn", (body: EndTxnRequest, errorCode) => {
    if (errorCode !== ErrorCode.NONE) return { errorCode };
    const isAgain = level >= 2 && body.producerEpoch === epoch - 1;
    if (!isAgain) ends.push(body.committed);
    if (!isAgain && level >= 2) epoch = body.producerEpoch + 1;
    return { errorCode, producerId: body.producerId, producerEpoch: epoch };
  });
  return ends;
}
