// ElectLeaders (`ReplicationControlManager.electLeaders`): elects the preferred replica, or any
// available replica for a leaderless partition.

import type { MetadataImage } from "../../../metadata/image.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../../protocol/src/kafka/records/metadata-record.ts";
import { planned } from "../operation.ts";
import type { PartitionChange } from "../partition-change.ts";
import { NO_LEADER } from "../partition-change.ts";
import { PartitionPlanner } from "../partition-planner.ts";
import type { Plan, PlanContext, Refusal } from "../plan.ts";
import {
  accepted,
  isRefusal,
  listed,
  recordsPerRequestMax,
  refusal,
  tooManyPartitions,
} from "../plan.ts";
import type { ValueOf } from "../shape.ts";

/** `ElectionType`: 0 preferred, 1 unclean. If `topics` is null, all topics are included. */
const election = {
  electionType: "number",
  topics: [{ name: "string", partitionIds: ["number"] }, "?"],
} as const;
type LeaderElection = ValueOf<typeof election>;

type ElectionResult = {
  readonly name: string;
  readonly partitions: readonly (Refusal & { readonly partitionId: number })[];
};

export const electLeaders = planned({
  message: election,
  askedBy: "anyNode",
  plan: (context, asked) => listed(planElectLeaders(context, asked)),
  refuse: ({ topics }, why) => ({
    results: (topics ?? allTopics).map(({ name, partitionIds }) => ({
      name,
      partitions: partitionIds.map((partitionId) => ({ partitionId, ...why })),
    })),
  }),
  answeredWhen: "applied",
  ifLost: "retry",
});

/** Placeholder that carries the error if a request for all topics fails. */
const allTopics = [{ name: "", partitionIds: [-1] }];

const PREFERRED = 0;

export function planElectLeaders(
  context: PlanContext,
  { electionType, topics }: LeaderElection,
): Plan<readonly ElectionResult[]> {
  const { image } = context;
  const planner = new PartitionPlanner(context);
  const records: MetadataRecord[] = [];
  const elect = (name: string, partitionId: number) => {
    const elected = electLeader(image, planner, name, partitionId, electionType === PREFERRED);
    if (isRefusal(elected)) return { partitionId, ...elected };
    if (records.length >= recordsPerRequestMax) return { partitionId, ...tooManyPartitions };
    records.push(elected);
    return { partitionId, ...accepted };
  };
  if (topics !== null) {
    const results = topics.map(({ name, partitionIds }) => ({
      name,
      partitions: [...new Set(partitionIds)].map((partitionId) => elect(name, partitionId)),
    }));
    return { records, results };
  }
  // For all topics, the reply omits partitions that need no election.
  const results = image.topics().map(({ name, partitions }) => ({
    name,
    partitions: partitions
      .map(({ partitionId }) => elect(name, partitionId))
      .filter(({ errorCode }) => errorCode !== ErrorCode.ELECTION_NOT_NEEDED),
  }));
  return { records, results };
}

function electLeader(
  image: MetadataImage,
  planner: PartitionPlanner,
  name: string,
  partitionId: number,
  isPreferred: boolean,
): PartitionChange | Refusal {
  const topic = image.topicByName(name);
  if (topic === undefined) {
    return refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such topic as ${name}`);
  }
  const partition = topic.partitions[partitionId];
  if (partition === undefined) {
    const message = `No such partition as ${name}-${partitionId}`;
    return refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
  }
  const { leader, replicas } = partition;
  const isAsItShouldBe = isPreferred ? leader === replicas[0] : leader !== NO_LEADER;
  if (isAsItShouldBe)
    return refusal(
      ErrorCode.ELECTION_NOT_NEEDED,
      "Leader election not needed for topic partition.",
    );
  const elected = isPreferred
    ? planner.change(topic, partition, { prefersFirst: true })
    : planner.change(topic, partition, {}, true);
  const next = elected?.value.leader ?? NO_LEADER;
  if (isPreferred) {
    if (elected !== undefined && next === replicas[0]) return elected;
    const message = "The preferred leader was not available.";
    return refusal(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, message);
  }
  if (elected !== undefined && next >= 0) return elected;
  const message = "Eligible topic partition leaders are not available.";
  return refusal(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, message);
}
