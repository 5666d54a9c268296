// Looks up what the metadata has of one partition of this worker after another. Those of a topic mostly follow each
// other, so the topic is not looked for each time.

import type { PartitionRegistration } from "../../metadata/image.ts";
import type { BrokerState, OwnPartition } from "./state.ts";

export class Registrations {
  readonly #b: BrokerState;
  #topicId = "";
  /** Of the whole topic; none while it is being removed. */
  partitions: readonly PartitionRegistration[] = [];

  constructor(b: BrokerState) {
    this.#b = b;
  }

  of({ topicId, index }: OwnPartition): PartitionRegistration | undefined {
    if (topicId !== this.#topicId) {
      this.#topicId = topicId;
      this.partitions = this.#b.image?.topicById(topicId)?.partitions ?? [];
    }
    return this.partitions[index];
  }
}

export function registrationOf(
  b: BrokerState,
  own: OwnPartition,
): PartitionRegistration | undefined {
  return b.image?.topicById(own.topicId)?.partitions[own.index];
}
