// Counts the partitions that each node leads and stores.

import type { DescribedTopic } from "../../clients/node/src/index.ts";

export type NodeLoad = {
  leaders: number;
  replicas: number;
  /** Number of its replicas that aren't in sync. */
  outOfSync: number;
  /** Number of partitions that an election of preferred leaders would give back to the node. */
  electable: number;
};

export const noLoad: Readonly<NodeLoad> = { leaders: 0, replicas: 0, outOfSync: 0, electable: 0 };

/** Omits nodes that have no replica. */
export function loadByNode(topics: Iterable<DescribedTopic>): ReadonlyMap<number, NodeLoad> {
  const loads = new Map<number, NodeLoad>();
  for (const { partitions } of topics) {
    for (const { leader, replicas, isr } of partitions) {
      for (const nodeId of replicas) {
        let load = loads.get(nodeId);
        if (load === undefined) loads.set(nodeId, (load = { ...noLoad }));
        load.replicas += 1;
        if (nodeId === leader) load.leaders += 1;
        else if (leader < 0 || !isr.includes(nodeId)) load.outOfSync += 1;
        else if (nodeId === replicas[0]) load.electable += 1;
      }
    }
  }
  return loads;
}
