// A topology as a Mermaid flowchart, for documentation: GitHub, GitLab and many editors draw it. Topics are rounded, stores
// are cylinders; sources and sinks are only the arrows from and to their topics.

import type { TopologyNode } from "./nodes.ts";
import type { Topology } from "./topology.ts";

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
    // One that only copies a topic has nothing inside.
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
    this.#parts.push(`    ${id}["${told(node.name)}"]`);
    for (const each of before) this.#arrows.push(`${each} --> ${id}`);
    for (const store of node.stores) this.#arrows.push(`${id} -.- ${this.#store(store)}`);
  }

  text(): string {
    const between = [...this.#topics, ...this.#arrows].map((line) => `  ${line}`);
    return [...this.#parts, ...between, ""].join("\n");
  }

  /** Of a source: its topics. */
  #originsOf(name: string): readonly string[] {
    const node = this.#topology.nodes.get(name)!;
    if (node.kind !== "source") return [this.#idOf(`node ${name}`)];
    if (node.pattern !== undefined) return [this.#topic(String(node.pattern))];
    return node.topics.map((topic) => this.#topic(topic));
  }

  #topic(name: string): string {
    const isNew = !this.#ids.has(`topic ${name}`);
    const id = this.#idOf(`topic ${name}`);
    if (isNew) this.#topics.push(`${id}(["${told(name)}"])`);
    return id;
  }

  /** In the part of the first one that uses it: all others are in the same. */
  #store(name: string): string {
    const isNew = !this.#ids.has(`store ${name}`);
    const id = this.#idOf(`store ${name}`);
    if (isNew) this.#parts.push(`    ${id}[("${told(name)}")]`);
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

/** Mermaid has no other way to write a quotation mark in a quoted label. */
function told(name: string): string {
  return name.replaceAll('"', "#quot;");
}
