// The dead letter of a record that has stopped the application: it leaves when everything else that was not committed has
// been given up, and outside of any transaction.

import type { Cluster } from "../../../node/src/cluster.ts";
import { Producer } from "../../../node/src/producer.ts";
import { nameOf } from "../../../node/src/record-input.ts";
import { RecordRouter } from "../../../node/src/record-router.ts";
import type { OutgoingStreamRecord } from "../task/surroundings.ts";

export class LastLetters {
  readonly #cluster: Cluster;
  readonly #warn: (sentence: string) => void;
  readonly #letters: OutgoingStreamRecord[] = [];

  constructor(cluster: Cluster, warn: (sentence: string) => void) {
    this.#cluster = cluster;
    this.#warn = warn;
  }

  keep(letter: OutgoingStreamRecord): void {
    this.#letters.push(letter);
  }

  /** `done`: whatever came of it. */
  send(done: () => void): void {
    const letters = this.#letters.splice(0);
    let left = letters.length;
    if (left === 0) return done();
    const router = new RecordRouter(this.#cluster, new Producer(this.#cluster));
    for (const { topic, timestamp: timestampMs, key, value, headers } of letters) {
      router.send(topic, { key, value, headers, timestampMs }, (delivery) => {
        if (delivery.kind !== "ok") {
          this.#warn(`a record that failed is not in ${topic}: ${nameOf(delivery.code)}`);
        }
        left -= 1;
        if (left === 0) done();
      });
    }
  }
}
