// A topology as text, in the words and the order in which Kafka's Topology.describe() has them.

import type { TopologyNode } from "./nodes.ts";
import type { Subtopology } from "./subtopologies.ts";
import { subtopologiesOf } from "./subtopologies.ts";
import type { Topology } from "./topology.ts";

export function describeTopology(topology: Topology): string {
  const parts = subtopologiesOf(topology).map((part) => describePart(topology, part));
  return `Topologies:\n ${parts.map((part) => `  ${part}`).join("")}`;
}

function describePart(topology: Topology, { id, nodes, isGlobal }: Subtopology): string {
  const surroundings = new Neighbours(nodes.map((name) => topology.nodes.get(name)!));
  const note = isGlobal ? " for global store (will not generate tasks)" : "";
  const lines = surroundings.inOrder(nodes).flatMap((name) => {
    const node = topology.nodes.get(name)!;
    const { before, after } = surroundings.of(name);
    return [
      `    ${headline(node)}`,
      ...(node.kind === "sink"
        ? []
        : [`      --> ${surroundings.inOrder(after).join(", ") || "none"}`]),
      ...(node.kind === "source"
        ? []
        : [`      <-- ${surroundings.inOrder(before).join(", ") || "none"}`]),
    ];
  });
  return `Sub-topology: ${id}${note}\n${lines.join("\n")}\n${isGlobal ? "" : "\n"}`;
}

function headline(node: TopologyNode): string {
  switch (node.kind) {
    case "source":
      return `Source: ${node.name} (topics: ${node.pattern?.source ?? `[${node.topics.toSorted().join(", ")}]`})`;
    case "processor":
      return `Processor: ${node.name} (stores: [${node.stores.join(", ")}])`;
    case "sink":
      return typeof node.topic === "string"
        ? `Sink: ${node.name} (topic: ${node.topic})`
        : `Sink: ${node.name} (extractor class: ${node.topic.name || "function"})`;
  }
}

/** Who comes before and after whom. Nodes with the most behind them are told first, then by name. */
class Neighbours {
  readonly #after = new Map<string, string[]>();
  readonly #before = new Map<string, readonly string[]>();
  readonly #sizes = new Map<string, number>();

  constructor(nodes: readonly TopologyNode[]) {
    for (const { name } of nodes) this.#after.set(name, []);
    for (const node of nodes) {
      const parents = node.kind === "source" ? [] : node.parents;
      this.#before.set(node.name, parents);
      for (const parent of parents) this.#after.get(parent)?.push(node.name);
    }
  }

  of(name: string): { readonly before: readonly string[]; readonly after: readonly string[] } {
    return { before: this.#before.get(name) ?? [], after: this.#after.get(name) ?? [] };
  }

  inOrder(names: readonly string[]): string[] {
    return [...names].sort((a, b) => this.#sizeOf(b) - this.#sizeOf(a) || (a < b ? -1 : 1));
  }

  #sizeOf(name: string): number {
    const known = this.#sizes.get(name);
    if (known !== undefined) return known;
    const size = this.of(name).after.reduce((sum, next) => sum + this.#sizeOf(next), 1);
    this.#sizes.set(name, size);
    return size;
  }
}
