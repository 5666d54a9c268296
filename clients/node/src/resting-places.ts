// Partitions that cannot be read as things are known: they rest until their topics have been looked up, and a little longer.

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

  /** Asks about them, and about what nobody leads; who comes while an answer is awaited is next. */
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
