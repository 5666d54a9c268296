// Sources that read all topics matching a pattern. The runtime handles only lists of topics, so it
// runs a copy of the topology that lists the matches.

import { StreamsError } from "../streams-error.ts";
import type { SourceNode } from "./nodes.ts";
import type { Topology } from "./topology.ts";

export type PatternScope = {
  readonly applicationId: string;
  readonly deadLetterTopic?: string | undefined;
};

export function patternsOf(topology: Topology): RegExp[] {
  return sourcesOf(topology).flatMap(({ pattern }) => pattern ?? []);
}

/** Sources whose pattern matches the topic. A topic that a source lists by name belongs to that source. */
export function sourcesMatching(
  topology: Topology,
  topic: string,
  scope: PatternScope,
): SourceNode[] {
  const sources = sourcesOf(topology);
  const isListed = sources.some(
    ({ topics, pattern }) => pattern === undefined && topics.includes(topic),
  );
  if (isListed || isInternal(topology, topic, scope)) return [];
  // `test` would continue after the previous match if the pattern has the g flag.
  return sources.filter(({ pattern }) => pattern !== undefined && topic.search(pattern) >= 0);
}

/** Throws a StreamsError if two patterns match the same topic. */
export function withMatchingTopics(
  topology: Topology,
  existing: readonly string[],
  scope: PatternScope,
): Topology {
  if (patternsOf(topology).length === 0) return topology;
  const bySource = Map.groupBy(existing.toSorted(), (topic) => {
    const [first, second] = sourcesMatching(topology, topic, scope);
    if (second === undefined) return first;
    throw new StreamsError(
      `the topic "${topic}" matches both ${first!.pattern} and ${second.pattern}; a topic can have only one source, so narrow one pattern`,
    );
  });
  return topology.copy((node) =>
    node.kind === "source" && node.pattern !== undefined
      ? { ...node, topics: bySource.get(node) ?? [] }
      : node,
  );
}

function sourcesOf(topology: Topology): SourceNode[] {
  return [...topology.nodes.values()].filter((node) => node.kind === "source");
}

/**
 * Brokers' internal topics, and topics in which the application would read its own writes in a
 * loop.
 */
function isInternal(topology: Topology, topic: string, scope: PatternScope): boolean {
  if (topic.startsWith("__") || topic === scope.deadLetterTopic) return true;
  const prefix = `${scope.applicationId}-`;
  if (!topic.startsWith(prefix)) return false;
  const name = topic.slice(prefix.length);
  return /-(changelog|repartition)$/.test(name) || topology.repartitionTopics.has(name);
}
