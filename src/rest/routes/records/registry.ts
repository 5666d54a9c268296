// Each cluster's schema registry. All callers share its cache, because it has one login.

import { SchemaRegistry } from "../../../records/schemas/registry.ts";
import type { Cluster } from "../../cluster.ts";

const registries = new WeakMap<Cluster, SchemaRegistry>();

export function registryOf(cluster: Cluster): SchemaRegistry | null {
  const url = cluster.schemaRegistryUrl;
  if (url !== null && !registries.has(cluster)) registries.set(cluster, new SchemaRegistry(url));
  return registries.get(cluster) ?? null;
}
