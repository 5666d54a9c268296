// Collects the controller's metrics from the committed metadata and its own counters.

import { brokerText } from "../../config/sources.ts";
import type { MetadataImage, TopicState } from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import { isInOfflineDirectory, wantedReplicas } from "../../metadata/replicas.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { Pace } from "../../runtime/pace.ts";
import type { Routine } from "../../runtime/routine.ts";
import { giveWay } from "../../runtime/routine.ts";
import type { ControllerReading } from "./messages.ts";
import type { PlanContext } from "./plan.ts";

/** Counts elections of leaders from outside the ISR (`ControllerMetricsChanges`). */
export class Elections {
  /** Leaders that may lack acknowledged records. */
  unclean = 0;
  /** Leaders from the ELR, which have all acknowledged records. */
  fromEligible = 0;

  /** Call this before the record is applied. */
  note(image: MetadataImage, { kind, value }: MetadataRecord): void {
    if (kind !== "PartitionChangeRecord" || value.leader < 0) return;
    const before = image.topicById(value.topicId)?.partitions[value.partitionId];
    if (before === undefined || before.isr.includes(value.leader)) return;
    if (before.eligibleLeaderReplicas?.includes(value.leader) === true) this.fromEligible += 1;
    else this.unclean += 1;
  }
}

type Own = Pick<
  ControllerReading,
  "isActive" | "heartbeatsMissed" | "snapshots" | "operations" | "blockedDirectories"
> & {
  readonly silentMs: ReadonlyMap<number, number>;
};

/** Yields to other actors regularly, because there may be very many partitions. */
export function* readingOf(
  context: PlanContext,
  elections: Elections,
  { silentMs, ...own }: Own,
  pace: Pace,
): Routine<ControllerReading> {
  const { image, nodeId, config } = context;
  const self = image.brokers().get(nodeId);
  const defaults = {
    defaultFactor: Number(brokerText(config, "default.replication.factor")),
    minInSync: Number(brokerText(config, "min.insync.replicas")),
  };
  const missing = new Set<string | undefined>();
  let offline = 0;
  let short = 0;
  let notPreferred = 0;
  for (const topic of image.topics()) {
    short += Number(isShortOfReplicas(image, defaults, topic));
    for (const partition of topic.partitions) {
      const { leader, replicas, directories } = partition;
      const leading = image.brokers().get(leader);
      if (leading === undefined || isInOfflineDirectory(partition, leading)) offline += 1;
      else if (leader !== replicas[0]) notPreferred += 1;
      if (self !== undefined && isInOfflineDirectory(partition, self)) {
        missing.add(directories[replicas.indexOf(nodeId)]);
      }
      if (pace.isDue()) yield* giveWay();
    }
  }
  return {
    ...own,
    brokers: [...image.brokers().values()].map((broker) => ({
      brokerId: broker.brokerId,
      host: broker.endPoints[0]?.host ?? "",
      port: broker.endPoints[0]?.port ?? 0,
      isFenced: broker.fenced,
      isLeaving: broker.inControlledShutdown,
      silentMs: silentMs.get(broker.brokerId) ?? null,
      blockedDirectories: broker.logDirs.filter((id) =>
        context.isDirectoryBlocked(broker.brokerId, id),
      ).length,
    })),
    topics: image.topicCount,
    partitions: image.partitionCount,
    offlinePartitions: offline,
    topicsShortOfReplicas: short,
    missingDirectories: missing.size,
    notPreferredPartitions: notPreferred,
    lastAppliedOffset: image.lastOffset,
    uncleanElections: elections.unclean,
    electionsFromEligible: elections.fromEligible,
    features: [...image.features()],
  };
}

/** Internal topics are skipped: they have their own settings and gain replicas automatically. */
function isShortOfReplicas(
  image: MetadataImage,
  { defaultFactor, minInSync }: { readonly defaultFactor: number; readonly minInSync: number },
  topic: TopicState,
): boolean {
  if (topic.isInternal) return false;
  const own = image.configsOf(ResourceType.TOPIC, topic.name)["min.insync.replicas"];
  const wanted = wantedReplicas({
    defaultFactor,
    minInSync: own === undefined ? minInSync : Number(own),
    isMinInSyncOwn: own !== undefined,
  });
  const possible = Math.min(wanted, image.brokers().size);
  return topic.partitions.some(({ replicas }) => replicas.length < possible);
}
