// Global tables, which every instance holds in full. All their partitions are read before the first
// task runs, and followed from then on.

import type { Cluster } from "../../../node/src/cluster.ts";
import { MemoryBackend } from "../state/backend.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { openReadOnly } from "../state/store-definition.ts";
import { TaskState } from "../state/task-state.ts";
import type { TaskEnvironment } from "../task/environment.ts";
import { Task } from "../task/task.ts";
import type { Topology } from "../topology/topology.ts";
import type { ChangelogReader } from "./changelog-reader.ts";

export class GlobalTables {
  readonly #topology: Topology;
  readonly #cluster: Cluster;
  readonly #reader: ChangelogReader;
  readonly #state: TaskState;
  readonly #task: Task;

  constructor(
    topology: Topology,
    cluster: Cluster,
    reader: ChangelogReader,
    environment: Omit<TaskEnvironment, "rowsOf">,
  ) {
    this.#topology = topology;
    this.#cluster = cluster;
    this.#reader = reader;
    this.#state = new TaskState({
      stores: topology.globalStores.map(({ store }) => store),
      backend: new MemoryBackend(),
      // The source topics serve as changelogs.
      changed: () => {},
    });
    const parts = topology.subtopologies().filter(({ isGlobal }) => isGlobal);
    this.#task = new Task(
      topology,
      parts.flatMap(({ nodes }) => nodes),
      { ...environment, cache: undefined, rowsOf: (store) => this.#state.rowsOf(store) },
    );
  }

  /** Stores by name, for lookups by tasks. */
  get stores(): ReadonlyMap<string, unknown> {
    return this.#task.stores;
  }

  /** Read-only view for queries, or undefined if there is no such global store. */
  store<S>(definition: StoreDefinition<S>): S | undefined {
    if (!this.#topology.globalStores.some(({ store }) => store.name === definition.name)) {
      return undefined;
    }
    return openReadOnly(definition, this.#state.rowsOf(definition), this.#task.streamTimeMs);
  }

  /** Calls `done` on reaching the end offsets that the topics had at the start. */
  fill(done: () => void, failed: (reason: unknown) => void): void {
    const partitions = this.#topology.globalStores.flatMap(({ source }) => {
      const node = this.#topology.nodes.get(source)!;
      const topics = node.kind === "source" ? node.topics : [];
      return topics.flatMap((topic) =>
        [...(this.#cluster.topic(topic)?.partitions.keys() ?? [])].map((partition) => ({
          topic,
          partition,
        })),
      );
    });
    let left = partitions.length;
    if (left === 0) return done();
    for (const { topic, partition } of partitions) {
      const queue = this.#task.addPartition(topic, partition);
      this.#reader.read(
        { topic, partition },
        {
          found: (startOffset) => startOffset,
          records: (records) => {
            queue.add(records);
            while (this.#task.processNext());
            this.#state.commit(new Map());
          },
          caughtUp: () => {
            left -= 1;
            if (left === 0) done();
          },
          failed,
        },
      );
    }
  }
}
