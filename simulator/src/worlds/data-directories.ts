// The data directories of simulated nodes, each on its own disk, and helpers for finding partitions
// in them.

import {
  decodeMetaProperties,
  META_PROPERTIES_FILE,
} from "../../../src/storage/data-directory/meta-properties.ts";
import type { SimDisk } from "../twins/disk.ts";

/** The first one also holds the metadata log. A node uses as many as its settings list. */
export const DATA_DIRECTORIES = ["/data", "/more"] as const;

/** Paths of a partition's directory, one for each data directory that has it. */
export function pathsOfPartition(disk: SimDisk, name: string): readonly string[] {
  return DATA_DIRECTORIES.map((directory) => `${directory}/${name}`).filter((path) =>
    disk.hasDirectory(path),
  );
}

/** The `directory.id` in `meta.properties`; undefined when no node has formatted the directory. */
export function directoryIdOn(disk: SimDisk, directory: string): string | undefined {
  const files = new Map(disk.contentsOf(directory));
  const properties = decodeMetaProperties(files.get(META_PROPERTIES_FILE) ?? new Uint8Array(0));
  return properties.ok ? properties.value.directoryId : undefined;
}
