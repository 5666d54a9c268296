// UnregisterBroker (`ClusterControlManager.unregisterBroker`): removes a broker that won't come
// back.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { withoutBroker } from "../brokers.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext, Refusal } from "../plan.ts";
import { accepted, refusal } from "../plan.ts";

export const unregisterBroker = planned({
  message: { brokerId: "number" },
  askedBy: "anyNode",
  plan: (context, { brokerId }) => planUnregisterBroker(context, brokerId),
  refuse: (_, why) => why,
  answeredWhen: "applied",
  ifLost: "report",
});

/** The broker keeps its replica assignments. Other replicas take over leadership where possible. */
export function planUnregisterBroker(context: PlanContext, brokerId: number): Plan<Refusal> {
  const broker = context.image.brokers().get(brokerId);
  if (broker === undefined) {
    const message = `Broker ID ${brokerId} is not currently registered`;
    return { records: [], results: refusal(ErrorCode.BROKER_ID_NOT_REGISTERED, message) };
  }
  const value = { brokerId, brokerEpoch: broker.brokerEpoch };
  const records = [
    ...withoutBroker(context, broker),
    { kind: "UnregisterBrokerRecord", value } as const,
  ];
  return { records, results: accepted, inParts: true };
}
