// ---------------------------------------------------------------- topics with too few replicas

import { describeConfigs } from "../../../../clients/node/src/admin/configs.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import type { DescribedTopic } from "../../../../clients/node/src/admin/topics.ts";
import { wantedReplicas } from "../../../metadata/wanted-replicas.ts";
import { counted } from "../../frame/counted.ts";
import { namesInLine } from "../choose.ts";

export type ShortTopic = {
  readonly name: string;
  readonly has: number;
  readonly wanted: number;
  /** The topic is replicated, but rejects `acks=all` writes when any one replica is down. */
  readonly isFragile: boolean;
};

/**
 * Finds topics with fewer replicas than `default.replication.factor` or `min.insync.replicas` call
 * for. Unreadable settings default to 1. Internal topics are skipped: they have their own settings.
 */
export async function shortTopics(
  requests: AdminRequests,
  all: readonly DescribedTopic[],
  brokerId: number | undefined,
): Promise<readonly ShortTopic[]> {
  const topics = all.filter(({ isInternal }) => !isInternal);
  if (topics.length === 0 || brokerId === undefined) return [];
  const described = await describeConfigs(requests, [
    { type: "broker", name: String(brokerId), keys: ["default.replication.factor"] },
    ...topics.map(({ name }) => ({ type: "topic", name, keys: ["min.insync.replicas"] }) as const),
  ]);
  const values = new Map(
    described.map(({ type, name, configs }) => [`${type} ${name}`, configs[0]]),
  );
  const defaultFactor = Number(values.get(`broker ${brokerId}`)?.value ?? 1);
  return topics.flatMap(({ name, partitions }) => {
    const setting = values.get(`topic ${name}`);
    const minInSync = Number(setting?.value ?? 1);
    const wanted = wantedReplicas({
      defaultFactor,
      minInSync,
      isMinInSyncOwn: setting?.source === "topic",
    });
    const has = partitions.reduce(
      (least, { replicas }) => Math.min(least, replicas.length),
      wanted,
    );
    return has < wanted ? [{ name, has, wanted, isFragile: has > 1 && has <= minInSync }] : [];
  });
}

/**
 * A fragile topic is a problem if there are brokers for more replicas. The rest are warnings:
 * people choose a single replica on purpose, and `cluster wait --healthy` must still succeed for
 * them.
 */
export function aboutShortTopics(topics: readonly ShortTopic[], brokers: number) {
  const sentence = (some: readonly ShortTopic[], advice: (first: ShortTopic) => string) => {
    if (some[0] === undefined) return [];
    const names = some.map(({ name, has, wanted }) => `${name} (${has} of ${wanted})`);
    return [
      `${counted(some.length, "topic")} with fewer replicas than default.replication.factor or min.insync.replicas: ${namesInLine(names, 5)}; ${advice(some[0])}`,
    ];
  };
  const growable = topics.filter(({ has }) => has < brokers);
  const grow = ({ name, wanted }: ShortTopic): string =>
    `run gofka partitions reassign ${name} --replicas ${Math.min(wanted, brokers)}, or accept it with gofka topics alter ${name} --set min.insync.replicas=1`;
  return {
    problems: sentence(
      growable.filter(({ isFragile }) => isFragile),
      grow,
    ),
    warnings: [
      ...sentence(
        growable.filter(({ isFragile }) => !isFragile),
        grow,
      ),
      ...sentence(
        topics.filter(({ has }) => has >= brokers),
        () => `the cluster has only ${counted(brokers, "broker")}`,
      ),
    ],
  };
}
