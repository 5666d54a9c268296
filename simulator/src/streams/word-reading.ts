// Reads a topic as everybody sees it who reads what is committed, from its beginning to where it ends now.

import { CommittedReader } from "../transactions/reading.ts";
import type { TransactionalClient } from "../transactions/transactional-client.ts";

const MAX_WAIT_MS = 50;
const AGAIN_MS = 50;

export class WordReading {
  /** By partition, in the order of the log. */
  readonly texts: string[][] = [];
  readonly #client: TransactionalClient;
  readonly #topic: string;
  readonly #reader: CommittedReader;
  #left = Infinity;

  constructor(client: TransactionalClient, topic: string) {
    this.#client = client;
    this.#topic = topic;
    this.#reader = new CommittedReader(client, MAX_WAIT_MS);
    this.#learn();
  }

  /** All that was there has been read, with nothing left open. */
  get isWhole(): boolean {
    return this.#left === 0;
  }

  #learn(): void {
    const { cluster } = this.#client;
    cluster.refresh([this.#topic], () => {
      const count = cluster.topic(this.#topic)?.partitions.size;
      if (count === undefined) return this.#client.after(AGAIN_MS, () => this.#learn());
      this.#left = count;
      for (let index = 0; index < count; index++) {
        this.texts[index] = [];
        this.#read(index, 0);
      }
    });
  }

  #read(index: number, offset: number): void {
    this.#reader.read({ topic: this.#topic, index, offset }, (chunk) => {
      if (chunk === undefined) return this.#client.after(AGAIN_MS, () => this.#read(index, offset));
      for (const { text } of chunk.records) this.texts[index]!.push(text);
      if (chunk.nextOffset >= chunk.highWatermark) this.#left -= 1;
      else this.#client.after(1, () => this.#read(index, chunk.nextOffset));
    });
  }
}
