// Controlled shutdown: fences a broker that is stopping, and moves leadership away from it.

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
  ifLost: "retry",
});

/** The broker is fenced immediately, and this incarnation is never unfenced again. */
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
