// Each cluster's schema registry. All callers share its cache, because it has one login.

import { RecordsError } from "../../../records/records-error.ts";
import type { SchemaChoice } from "../../../records/schemas/registry.ts";
import { SchemaRegistry } from "../../../records/schemas/registry.ts";
import type { Cluster } from "../../cluster.ts";
import { reporting } from "./failures.ts";

const registries = new WeakMap<Cluster, SchemaRegistry>();

export function registryOf(cluster: Cluster): SchemaRegistry | null {
  const url = cluster.schemaRegistryUrl;
  if (url !== null && !registries.has(cluster)) registries.set(cluster, new SchemaRegistry(url));
  return registries.get(cluster) ?? null;
}

/** Encodes JSON text with a registered schema. Rejects with an `ApiError`. */
export const encodeWithSchema = reporting(
  async (cluster: Cluster, choice: SchemaChoice, json: string) => {
    const registry = registryOf(cluster);
    if (registry !== null) return await registry.encode(choice, json);
    throw new RecordsError("invalid", `cluster "${cluster.name}" has no schema registry`);
  },
);
