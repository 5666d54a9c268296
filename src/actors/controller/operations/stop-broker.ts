// Controlled shutdown: a broker stops in good order, and nobody is to come to it any more.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { brokerEpochError, fencing } from "../brokers.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext } from "../plan.ts";
import type { ValueOf } from "../shape.ts";

const stopping = { brokerId: "number", brokerEpoch: "number" } as const;

export const stopBroker = planned({
  message: stopping,
  askedBy: ({ brokerId }) => brokerId,
  plan: planStopBroker,
  refuse: (_, { errorCode }) => ({ errorCode }),
  answeredWhen: "applied",
  ifLost: "askAgain",
});

/** Fenced at once, and not unfenced again in this incarnation. */
export function planStopBroker(
  context: PlanContext,
  { brokerId, brokerEpoch }: ValueOf<typeof stopping>,
): Plan<{ errorCode: ErrorCode }> {
  const { image } = context;
  const results = { errorCode: brokerEpochError(image, brokerId, brokerEpoch) };
  const broker = image.brokers().get(brokerId);
  const isDone = broker === undefined || (broker.fenced && broker.inControlledShutdown);
  if (results.errorCode !== ErrorCode.NONE || isDone) return { records: [], results };
  return { records: fencing(context, broker, true), results, inParts: true };
}
