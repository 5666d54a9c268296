// A broker reports that a disk error has made a replica unwritable until the node restarts. The
// replica leaves the ISR, and another one leads. A sole replica is left as it is.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { brokerEpochError } from "../brokers.ts";
import { planned } from "../operation.ts";
import { PartitionPlanner } from "../partition-planner.ts";
import type { Plan, PlanContext } from "../plan.ts";
import type { ValueOf } from "../shape.ts";

const message = {
  brokerId: "number",
  brokerEpoch: "number",
  topicId: "string",
  index: "number",
} as const;

export const failReplica = planned({
  message,
  askedBy: ({ brokerId }) => brokerId,
  plan: planFailReplica,
  refuse: (_, { errorCode }) => ({ errorCode }),
  answeredWhen: "committed",
  ifLost: "retry",
});

export function planFailReplica(
  context: PlanContext,
  { brokerId, brokerEpoch, topicId, index }: ValueOf<typeof message>,
): Plan<{ errorCode: ErrorCode }> {
  const errorCode = brokerEpochError(context.image, brokerId, brokerEpoch);
  const broker = context.image.brokers().get(brokerId);
  const topic = context.image.topicById(topicId);
  const partition = topic?.partitions[index];
  const nothing = { records: [], results: { errorCode } };
  if (errorCode !== ErrorCode.NONE || broker === undefined || topic === undefined) return nothing;
  if (partition === undefined || partition.replicas.length === 1) return nothing;
  if (!partition.replicas.includes(brokerId)) return nothing;
  const planner = new PartitionPlanner(context, { broker, mayLead: false });
  const isr = partition.isr.filter((id) => id !== brokerId);
  // Its last writes may not have reached the disk.
  const record = planner.change(topic, partition, { isr, unclean: brokerId });
  return { records: record === undefined ? [] : [record], results: { errorCode } };
}
