// Shared types and helpers for building an example's nodes. Keys are text; values are text or
// counts.

import type { StreamsBuilder } from "../../src/index.ts";
import { text } from "../../src/index.ts";
import type { ExampleNode } from "./example.ts";

export type Building = {
  readonly builder: StreamsBuilder;
  readonly node: ExampleNode;
  /** Looks up the node named by `from` or `with`. */
  readonly part: (id: string | undefined) => unknown;
  readonly keep: (id: string, part: unknown) => void;
};

/** Builds a node. The result is stored under the node's id. */
export type Build = (building: Building) => unknown;

export const texts = { key: text, value: text };

export function named(node: ExampleNode): { readonly name?: string } {
  return node.name === undefined ? {} : { name: node.name };
}

export function stored(node: ExampleNode): { readonly store?: string } {
  return node.store === undefined ? {} : { store: node.store };
}

export function given(
  node: ExampleNode,
  field: "key" | "value" | "test" | "add" | "topic",
): string {
  const value = node[field];
  if (value === undefined) throw new RangeError(`${node.op} needs ${field}`);
  return value;
}
