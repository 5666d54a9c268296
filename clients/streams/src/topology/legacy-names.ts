// Gofka 0.1.0 numbered some stores and topics differently from Kafka Streams. An application with
// state under those names runs a copy of its topology that uses them in topics, on disk, and in
// offset metadata.

import type { TopologyNode } from "./nodes.ts";
import type { Topology } from "./topology.ts";

/**
 * Generated names end in ten digits. Derived names add a suffix, such as `-store` or
 * `-repartition`.
 */
const GENERATED = /^.*-\d{10}/;

/**
 * Returns undefined if a legacy name collides with an explicit name, in which case 0.1.0 can't have
 * run this topology.
 */
export function withLegacyNames(topology: Topology): Topology | undefined {
  const legacy = (name: string): string =>
    name.replace(GENERATED, (generated) => topology.legacyNames.get(generated) ?? generated);
  // Global stores have no topics of their own and aren't kept on disk.
  const globals = new Set(topology.globalStores.map(({ store }) => store.name));
  const storeOf = (name: string): string => (globals.has(name) ? name : legacy(name));
  const topicOf = (name: string): string =>
    topology.repartitionTopics.has(name) ? legacy(name) : name;
  const copy = topology.copyRenamed((node) => renamed(node, storeOf, topicOf), storeOf, legacy);
  const sizeOf = (each: Topology): number => each.stores.size + each.repartitionTopics.size;
  return sizeOf(copy) === sizeOf(topology) ? copy : undefined;
}

type Rename = (name: string) => string;

function renamed(node: TopologyNode, storeOf: Rename, topicOf: Rename): TopologyNode {
  switch (node.kind) {
    case "source":
      return { ...node, topics: node.topics.map(topicOf) };
    case "processor":
      return { ...node, stores: node.stores.map(storeOf) };
    case "sink":
      return typeof node.topic === "string" ? { ...node, topic: topicOf(node.topic) } : node;
  }
}
