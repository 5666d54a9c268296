// Allocates a block of producer ids to a broker. No id is ever allocated twice.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { brokerEpochError } from "../brokers.ts";
import { planned } from "../operation.ts";

/** Same as Kafka's `ProducerIdsBlock.PRODUCER_ID_BLOCK_SIZE`. */
const PRODUCER_ID_BLOCK = 1000;

export const allocateProducerIds = planned({
  message: { brokerId: "number", brokerEpoch: "number" },
  askedBy: ({ brokerId }) => brokerId,
  plan: ({ image }, { brokerId, brokerEpoch }) => {
    const errorCode = brokerEpochError(image, brokerId, brokerEpoch);
    if (errorCode !== ErrorCode.NONE) return { records: [], results: noProducerIds(errorCode) };
    const firstProducerId = image.nextProducerId;
    const nextProducerId = firstProducerId + PRODUCER_ID_BLOCK;
    const value = { brokerId, brokerEpoch, nextProducerId };
    const results = { errorCode, firstProducerId, count: PRODUCER_ID_BLOCK };
    return { records: [{ kind: "ProducerIdsRecord", value }], results };
  },
  refuse: (_, { errorCode }) => noProducerIds(errorCode),
  answeredWhen: "committed",
  ifLost: "retry",
});

function noProducerIds(errorCode: ErrorCode) {
  return { errorCode, firstProducerId: -1, count: 0 };
}
