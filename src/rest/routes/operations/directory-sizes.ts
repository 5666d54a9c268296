// A caller's cached sizes of the nodes' data directories: `caller.state(DirectorySizes)`.

import type { KafkaAdmin, ReplicaInDirectory } from "../../../../clients/node/src/index.ts";
import type { Caller } from "../../caller.ts";
import { Catalog } from "../../catalog/catalog.ts";
import type { Loaded } from "../../catalog/facts.ts";
import { Facts } from "../../catalog/facts.ts";

/** Other requests on the same connection wait for at most one such slice. */
const SLICE_TOPICS = 200;
const LARGEST_MAX = 10;

export type DirectorySize = {
  readonly bytes: number;
  readonly replicaCount: number;
  readonly largest: readonly ReplicaInDirectory[];
};

const emptyDirectory: DirectorySize = { bytes: 0, replicaCount: 0, largest: [] };

export function directoryKey({ nodeId, path }: { nodeId: number; path: string }): string {
  return `${nodeId} ${path}`;
}

export class DirectorySizes {
  /** By `directoryKey`. */
  readonly facts: Facts<DirectorySize>;
  readonly #admin: KafkaAdmin;
  readonly #topics: Catalog["topics"];
  #isClosed = false;

  constructor(caller: Caller) {
    this.#admin = caller.admin;
    this.#topics = caller.state(Catalog).topics;
    this.facts = new Facts({
      load: () => this.#load(),
      weightOf: ({ replicaCount }) => replicaCount,
      restMs: 8,
      checkReachable: async () => {},
      base: this.#topics,
    });
  }

  close(): void {
    this.#isClosed = true;
  }

  async #load(): Promise<Loaded<DirectorySize>> {
    const names = [...this.#topics.known.values.keys()];
    const values = new Map<string, DirectorySize>();
    for (let at = 0; at < Math.max(1, names.length) && !this.#isClosed; at += SLICE_TOPICS) {
      const topics = names.slice(at, at + SLICE_TOPICS);
      for (const { replicas, error, ...place } of await this.#admin.describeLogDirs({ topics })) {
        if (error !== null) continue;
        const { bytes, replicaCount, largest } = values.get(directoryKey(place)) ?? emptyDirectory;
        values.set(directoryKey(place), {
          bytes: replicas.reduce((sum, replica) => sum + replica.bytes, bytes),
          replicaCount: replicaCount + replicas.length,
          largest: [...largest, ...replicas]
            .sort((a, b) => b.bytes - a.bytes)
            .slice(0, LARGEST_MAX),
        });
      }
    }
    return { values, error: null };
  }
}
