// Plans replica placement: moves as few replicas as possible, balances them across brokers, and
// puts a partition's replicas in different racks where it can.

import type { TopicPartition } from "../../clients/node/src/index.ts";

export type PlacedPartition = TopicPartition & { readonly replicas: readonly number[] };
export type Place = { readonly nodeId: number; readonly rack: string | null };

/**
 * `count` is the number of replicas per partition. Default: unchanged, capped at the broker count.
 */
export function spread(
  partitions: readonly PlacedPartition[],
  brokers: readonly Place[],
  count?: number,
): PlacedPartition[] {
  const racks = new Map(brokers.map(({ nodeId, rack }) => [nodeId, rack]));
  const countOf = ({ replicas }: PlacedPartition): number =>
    Math.min(count ?? replicas.length, brokers.length);
  const total = partitions.reduce((sum, each) => sum + countOf(each), 0);
  const share = Math.ceil(total / brokers.length);
  const leadShare = Math.ceil(partitions.length / brokers.length);
  const keeps = new Map<number, number>();
  const leads = new Map<number, number>();
  const add = (counts: Map<number, number>, nodeId: number): void =>
    void counts.set(nodeId, (counts.get(nodeId) ?? 0) + 1);

  // Decide which replicas stay first, so that moved ones don't use up their brokers' share.
  const staying = partitions.map((each) => {
    const stay = each.replicas
      .filter((nodeId) => racks.has(nodeId) && (keeps.get(nodeId) ?? 0) < share)
      .slice(0, countOf(each));
    for (const nodeId of stay) add(keeps, nodeId);
    return stay;
  });
  return partitions.map((each, at) => {
    const replicas = [...staying[at]!];
    while (replicas.length < countOf(each)) {
      const usedRacks = new Set(replicas.map((nodeId) => racks.get(nodeId)).filter(Boolean));
      const weightOf = ({ nodeId, rack }: Place): number =>
        (keeps.get(nodeId) ?? 0) + (rack !== null && usedRacks.has(rack) ? 1e9 : 0);
      const next = brokers
        .filter(({ nodeId }) => !replicas.includes(nodeId))
        .reduce((best, broker) => (weightOf(broker) < weightOf(best) ? broker : best));
      replicas.push(next.nodeId);
      add(keeps, next.nodeId);
    }
    const [first] = replicas;
    const isFair = first === each.replicas[0] && (leads.get(first!) ?? 0) < leadShare;
    const leader = isFair
      ? first!
      : replicas.reduce((best, nodeId) =>
          (leads.get(nodeId) ?? 0) < (leads.get(best) ?? 0) ? nodeId : best,
        );
    add(leads, leader);
    const { topic, partition } = each;
    return { topic, partition, replicas: [leader, ...replicas.filter((id) => id !== leader)] };
  });
}
