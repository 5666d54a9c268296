// AssignReplicasToDirs (KIP-858): a broker reports which data directories actually hold its
// replicas, after an administrator moved them or while they're being copied to a new disk.
//
// Leaderless partitions are skipped, because they may be waiting for the disk that the metadata
// names.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../../protocol/src/kafka/records/metadata-record.ts";
import { brokerEpochError } from "../brokers.ts";
import { planned } from "../operation.ts";
import { NO_LEADER } from "../partition-change.ts";
import { PartitionPlanner } from "../partition-planner.ts";
import type { Plan, PlanContext } from "../plan.ts";
import type { ValueOf } from "../shape.ts";

const replica = { topicId: "string", index: "number", directoryId: "string" } as const;
const message = { brokerId: "number", brokerEpoch: "number", replicas: [replica] } as const;

export const assignDirectories = planned({
  message,
  askedBy: ({ brokerId }) => brokerId,
  plan: planAssignDirectories,
  refuse: (_, { errorCode }) => ({ errorCode }),
  answeredWhen: "committed",
  ifLost: "retry",
});

function planAssignDirectories(
  context: PlanContext,
  { brokerId, brokerEpoch, replicas }: ValueOf<typeof message>,
): Plan<{ errorCode: ErrorCode }> {
  const { image } = context;
  const results = { errorCode: brokerEpochError(image, brokerId, brokerEpoch) };
  if (results.errorCode !== ErrorCode.NONE) return { records: [], results };
  const { logDirs } = image.brokers().get(brokerId)!;
  const planner = new PartitionPlanner(context);
  const records = replicas.flatMap(({ topicId, index, directoryId }): MetadataRecord[] => {
    const topic = image.topicById(topicId);
    const partition = topic?.partitions[index];
    if (topic === undefined || partition === undefined) return [];
    if (partition.leader === NO_LEADER || !logDirs.includes(directoryId)) return [];
    const record = planner.change(topic, partition, { moved: { brokerId, directoryId } });
    return record === undefined ? [] : [record];
  });
  return { records, results, inParts: true };
}
