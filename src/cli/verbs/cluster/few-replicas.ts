// Topics with fewer replicas than `default.replication.factor` or `min.insync.replicas` ask for.
//
// Lives on: main thread.

import { describeConfigs } from "../../../client/admin/configs.ts";
import type { AdminRequests } from "../../../client/admin/requests.ts";
import type { DescribedTopic } from "../../../client/admin/topics.ts";
import { wantedReplicas } from "../../../metadata/wanted-replicas.ts";
import { counted } from "../../frame/counted.ts";
import { namesInLine } from "../choose.ts";

export type ShortTopic = { readonly name: string; readonly has: number; readonly wanted: number };

/** Settings that the client may not read count as 1. The cluster's own topics have settings of their own. */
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
    const minInSync = values.get(`topic ${name}`);
    const wanted = wantedReplicas({
      defaultFactor,
      minInSync: Number(minInSync?.value ?? 1),
      isMinInSyncOwn: minInSync?.source === "topic",
    });
    const has = partitions.reduce(
      (least, { replicas }) => Math.min(least, replicas.length),
      wanted,
    );
    return has < wanted ? [{ name, has, wanted }] : [];
  });
}

/** Problems where there are brokers for more replicas, and warnings where there are none. */
export function aboutShortTopics(topics: readonly ShortTopic[], brokers: number) {
  const sentence = (some: readonly ShortTopic[], advice: (first: ShortTopic) => string) => {
    if (some[0] === undefined) return [];
    const names = some.map(({ name, has, wanted }) => `${name} (${has} of ${wanted})`);
    return [
      `${counted(some.length, "topic")} with fewer replicas than default.replication.factor or min.insync.replicas: ${namesInLine(names, 5)}; ${advice(some[0])}`,
    ];
  };
  return {
    problems: sentence(
      topics.filter(({ has }) => has < brokers),
      ({ name, wanted }) =>
        `run gofka partitions reassign ${name} --replicas ${Math.min(wanted, brokers)}, or accept it with gofka topics alter ${name} --set min.insync.replicas=1`,
    ),
    warnings: sentence(
      topics.filter(({ has }) => has >= brokers),
      () => `the cluster has only ${counted(brokers, "broker")}`,
    ),
  };
}
