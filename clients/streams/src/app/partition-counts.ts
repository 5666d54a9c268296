// How many partitions the topics of an application have: those of others as they are, its own as many as follows from
// them. What cannot work is named here, before anything runs.

import { StreamsError } from "../streams-error.ts";
import type { Topology } from "../topology/topology.ts";

/** By the names that the topology has for them. */
export type PartitionCounts = ReadonlyMap<string, number>;

/**
 * `countOf`: of topics that others have made; undefined: there is none of this name. `ownCountOf`: of those that the
 * application has made before, which stay as they are.
 */
export function partitionCountsOf(
  topology: Topology,
  countOf: (topic: string) => number | undefined,
  ownCountOf: (topic: string) => number | undefined = () => undefined,
): PartitionCounts {
  const counts = new Map<string, number>();
  const missing: string[] = [];
  for (const topic of sourceTopicsOf(topology, [...topology.nodes.keys()])) {
    const own = topology.repartitionTopics.get(topic);
    const count = own === undefined ? countOf(topic) : (own.partitionCount ?? ownCountOf(topic));
    if (count !== undefined) counts.set(topic, count);
    else if (own === undefined) missing.push(topic);
  }
  if (missing.length > 0) {
    throw new StreamsError(
      `the application reads ${missing.join(", ")}, which the cluster does not have: create what is missing, or correct the name`,
    );
  }
  const groups = copartitionedTopics(topology);
  while (settleOne(topology, counts, groups));
  for (const group of groups) mustBeEqual(group, counts);
  for (const topic of topology.repartitionTopics.keys()) {
    if (!counts.has(topic)) {
      throw new StreamsError(
        `nothing says how many partitions ${topic} needs: give it a partitionCount`,
      );
    }
  }
  return counts;
}

/** What these operators read. */
export function sourceTopicsOf(topology: Topology, nodes: readonly string[]): string[] {
  return nodes.flatMap((name) => {
    const node = topology.nodes.get(name)!;
    return node.kind === "source" ? node.topics : [];
  });
}

/** Gives one more of the application's topics its number; false: there is nothing left to find out. */
function settleOne(
  topology: Topology,
  counts: Map<string, number>,
  groups: readonly (readonly string[])[],
): boolean {
  for (const topic of topology.repartitionTopics.keys()) {
    if (counts.has(topic)) continue;
    const group = groups.find((each) => each.includes(topic)) ?? [topic];
    const count = countIn(group, counts) ?? greatestBefore(topology, group, counts);
    if (count === undefined) continue;
    for (const each of group) if (!counts.has(each)) counts.set(each, count);
    return true;
  }
  return false;
}

function countIn(group: readonly string[], counts: PartitionCounts): number | undefined {
  return group.map((topic) => counts.get(topic)).find((count) => count !== undefined);
}

/** The most partitions that records for these topics come from: 0 for a pattern without topics. Undefined: not known yet. */
function greatestBefore(
  topology: Topology,
  group: readonly string[],
  counts: PartitionCounts,
): number | undefined {
  let most: number | undefined;
  for (const { nodes } of topology.subtopologies()) {
    const isWriter = nodes.some((name) => {
      const node = topology.nodes.get(name)!;
      return node.kind === "sink" && typeof node.topic === "string" && group.includes(node.topic);
    });
    if (!isWriter) continue;
    most ??= 0;
    for (const topic of sourceTopicsOf(topology, nodes)) {
      const count = counts.get(topic);
      if (count === undefined) return undefined;
      most = Math.max(most, count);
    }
  }
  return most;
}

/** Topics that must have equally many; groups with a topic in common are one. */
function copartitionedTopics(topology: Topology): string[][] {
  const groups: string[][] = [];
  for (const sources of topology.copartitioned) {
    const topics = sourceTopicsOf(topology, sources);
    const touching = groups.filter((group) => group.some((topic) => topics.includes(topic)));
    for (const group of touching) groups.splice(groups.indexOf(group), 1);
    groups.push([...new Set([...touching.flat(), ...topics])]);
  }
  return groups;
}

function mustBeEqual(group: readonly string[], counts: PartitionCounts): void {
  const numbers = new Set(group.map((topic) => counts.get(topic)));
  if (numbers.size <= 1) return;
  const told = group.map((topic) => `${topic} (${counts.get(topic)})`).join(", ");
  throw new StreamsError(
    `records with equal keys have to meet, and these topics have different numbers of partitions: ${told}. Put a repartition() before the operator that brings them together`,
  );
}
