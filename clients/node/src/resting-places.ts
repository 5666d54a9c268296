// Partitions that can't be fetched with the current metadata. They wait for a refresh plus a short
// backoff.

import type { Cluster } from "./cluster.ts";

export type RestingPlace = { readonly topic: string; rests: boolean };

export class RestingPlaces<P extends RestingPlace> {
  readonly #cluster: Cluster;
  readonly #isWanted: (place: P) => boolean;
  readonly #rested: () => void;
  #resting: P[] = [];
  #isLookingUp = false;

  constructor(cluster: Cluster, isWanted: (place: P) => boolean, rested: () => void) {
    this.#cluster = cluster;
    this.#isWanted = isWanted;
    this.#rested = rested;
  }

  add(place: P): void {
    if (place.rests) return;
    place.rests = true;
    this.#resting.push(place);
  }

  /**
   * Refreshes metadata for the waiting partitions and those without a leader. Partitions added
   * during a refresh wait for the next one.
   */
  lookUp(unled: readonly P[]): void {
    if (this.#isLookingUp) return;
    const waiting = this.#resting.filter(this.#isWanted);
    this.#resting = [];
    const topics = new Set([...waiting, ...unled].map(({ topic }) => topic));
    if (topics.size === 0) return;
    this.#isLookingUp = true;
    this.#cluster.refresh([...topics], () => {
      this.#cluster.backOff(2, () => {
        this.#isLookingUp = false;
        for (const place of waiting) place.rests = false;
        this.#rested();
      });
    });
  }
}
