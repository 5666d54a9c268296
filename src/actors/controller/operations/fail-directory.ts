// A broker reports a failed data directory (`handleDirectoriesOffline`, KIP-858). Other replicas
// take over the partitions that it led there.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { brokerEpochError, directoryFailure } from "../brokers.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext } from "../plan.ts";
import type { ValueOf } from "../shape.ts";

const message = { brokerId: "number", brokerEpoch: "number", directoryId: "string" } as const;

export const failDirectory = planned({
  message,
  askedBy: ({ brokerId }) => brokerId,
  plan: planFailDirectory,
  refuse: (_, { errorCode }) => ({ errorCode }),
  answeredWhen: "committed",
  ifLost: "retry",
});

function planFailDirectory(
  context: PlanContext,
  { brokerId, brokerEpoch, directoryId }: ValueOf<typeof message>,
): Plan<{ errorCode: ErrorCode }> {
  const results = { errorCode: brokerEpochError(context.image, brokerId, brokerEpoch) };
  const broker = context.image.brokers().get(brokerId);
  const isKnown = broker !== undefined && results.errorCode === ErrorCode.NONE;
  const records = isKnown ? directoryFailure(context, broker, directoryId) : [];
  return { records, results, inParts: true };
}
