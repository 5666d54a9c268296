// Notices when a topic that matches a source's pattern is created or deleted.

import type { Cluster } from "../../../node/src/cluster.ts";
import { Subscription } from "../../../node/src/group/subscription.ts";
import { patternsOf, sourcesMatching } from "../topology/patterns.ts";
import type { Topology } from "../topology/topology.ts";
import { sourceTopicsOf } from "./partition-counts.ts";
import type { ResolvedSettings } from "./settings.ts";

export class PatternWatch {
  readonly #subscription: Subscription;
  readonly #matches: (topic: string) => boolean;
  #isOver: boolean;

  /** `topology` lists the topics that matched at the start. Calls `changed` at most once. */
  constructor(
    cluster: Cluster,
    topology: Topology,
    settings: ResolvedSettings,
    changed: () => void,
  ) {
    this.#isOver = patternsOf(topology).length === 0;
    this.#matches = (topic) => sourcesMatching(topology, topic, settings).length > 0;
    const read = sourceTopicsOf(topology, [...topology.nodes.keys()]).filter(this.#matches);
    const compare = (): void => {
      if (this.#subscription.topics.join() === read.toSorted().join()) return;
      this.stop();
      changed();
    };
    this.#subscription = new Subscription(cluster, settings.metadataMaxAgeMs, () => [], compare);
  }

  /** Looks now, and then every `metadataMaxAgeMs`. */
  look(): void {
    if (!this.#isOver) this.#subscription.choose({ matches: this.#matches });
  }

  stop(): void {
    this.#isOver = true;
    this.#subscription.stop();
  }
}
