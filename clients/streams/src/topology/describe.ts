// Renders a topology as text, in the format of Kafka's Topology.describe(), and as a Mermaid
// flowchart.

import type { Subtopology, TopologyNode } from "./nodes.ts";
import { subtopologiesOf } from "./nodes.ts";
import type { Topology } from "./topology.ts";

export function describeTopology(topology: Topology): string {
  const parts = subtopologiesOf(topology).map((part) => describePart(topology, part));
  return `Topologies:\n ${parts.map((part) => `  ${part}`).join("")}`;
}

function describePart(topology: Topology, { id, nodes, isGlobal }: Subtopology): string {
  const neighbors = new Neighbors(nodes.map((name) => topology.nodes.get(name)!));
  const note = isGlobal ? " for global store (will not generate tasks)" : "";
  const lines = neighbors.inOrder(nodes).flatMap((name) => {
    const node = topology.nodes.get(name)!;
    const { before, after } = neighbors.of(name);
    return [
      `    ${headline(node)}`,
      ...(node.kind === "sink"
        ? []
        : [`      --> ${neighbors.inOrder(after).join(", ") || "none"}`]),
      ...(node.kind === "source"
        ? []
        : [`      <-- ${neighbors.inOrder(before).join(", ") || "none"}`]),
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

/**
 * Parents and children of each node. Nodes with the most descendants are listed first, then by
 * name.
 */
class Neighbors {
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

/**
 * Topics are rounded boxes and stores are cylinders. Sources and sinks appear only as arrows from
 * and to their topics.
 */
export function mermaidOf(topology: Topology): string {
  const chart = new Chart(topology);
  for (const { id, nodes, isGlobal } of topology.subtopologies()) {
    const part = isGlobal ? "on every instance" : `sub-topology ${id}`;
    chart.addPart(
      `part${id}`,
      part,
      nodes.map((name) => topology.nodes.get(name)!),
    );
  }
  return chart.text();
}

class Chart {
  readonly #topology: Topology;
  readonly #parts: string[] = ["flowchart TD"];
  readonly #topics: string[] = [];
  readonly #arrows: string[] = [];
  readonly #ids = new Map<string, string>();

  constructor(topology: Topology) {
    this.#topology = topology;
  }

  addPart(id: string, title: string, nodes: readonly TopologyNode[]): void {
    // A subtopology that only copies a topic has nothing to put in a box.
    const hasBox = nodes.some((node) => node.kind === "processor");
    if (hasBox) this.#parts.push(`  subgraph ${id}["${title}"]`);
    for (const node of nodes) this.#addNode(node);
    if (hasBox) this.#parts.push("  end");
  }

  #addNode(node: TopologyNode): void {
    if (node.kind === "source") return;
    const before = node.parents.flatMap((parent) => this.#originsOf(parent));
    if (node.kind === "sink") {
      const topic = typeof node.topic === "string" ? node.topic : "a topic for each record";
      for (const each of before) this.#arrows.push(`${each} --> ${this.#topic(topic)}`);
      return;
    }
    const id = this.#idOf(`node ${node.name}`);
    this.#parts.push(`    ${id}["${escaped(node.name)}"]`);
    for (const each of before) this.#arrows.push(`${each} --> ${id}`);
    for (const store of node.stores) this.#arrows.push(`${id} -.- ${this.#store(store)}`);
  }

  text(): string {
    const between = [...this.#topics, ...this.#arrows].map((line) => `  ${line}`);
    return [...this.#parts, ...between, ""].join("\n");
  }

  /** Chart ids for a node's output. For a source, those of its topics. */
  #originsOf(name: string): readonly string[] {
    const node = this.#topology.nodes.get(name)!;
    if (node.kind !== "source") return [this.#idOf(`node ${name}`)];
    if (node.pattern !== undefined) return [this.#topic(String(node.pattern))];
    return node.topics.map((topic) => this.#topic(topic));
  }

  #topic(name: string): string {
    const isNew = !this.#ids.has(`topic ${name}`);
    const id = this.#idOf(`topic ${name}`);
    if (isNew) this.#topics.push(`${id}(["${escaped(name)}"])`);
    return id;
  }

  /** Drawn in the box of its first user, since all users are in the same subtopology. */
  #store(name: string): string {
    const isNew = !this.#ids.has(`store ${name}`);
    const id = this.#idOf(`store ${name}`);
    if (isNew) this.#parts.push(`    ${id}[("${escaped(name)}")]`);
    return id;
  }

  #idOf(what: string): string {
    const known = this.#ids.get(what);
    if (known !== undefined) return known;
    const id = `n${this.#ids.size}`;
    this.#ids.set(what, id);
    return id;
  }
}

/** Mermaid has no other way to escape a quote in a quoted label. */
function escaped(name: string): string {
  return name.replaceAll('"', "#quot;");
}
