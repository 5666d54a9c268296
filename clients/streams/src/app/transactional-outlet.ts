// Results, state and how far the group has read, as one transaction after the other (KIP-447): the offsets carry the
// member's generation, so whoever has lost its partitions cannot commit.

import type { ClientError } from "../../../node/src/client-error.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import type { Producer } from "../../../node/src/producer.ts";
import type { TransactionalOptions } from "../../../node/src/transactions/transactional-producer.ts";
import { TransactionalProducer } from "../../../node/src/transactions/transactional-producer.ts";
import type { Commit, Done, Outlet } from "./outlet.ts";

export class TransactionalOutlet implements Outlet {
  readonly #cluster: Cluster;
  readonly #options: TransactionalOptions;
  #transactions: TransactionalProducer;
  #state: "idle" | "busy" | "open" = "idle";
  hasFailed = false;
  readonly #waiting: Done[] = [];

  constructor(cluster: Cluster, options: TransactionalOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.#transactions = new TransactionalProducer(cluster, options);
  }

  get producer(): Producer {
    return this.#transactions.producer;
  }

  open(done: Done): void {
    if (this.#state === "open") return done(undefined);
    this.#waiting.push(done);
    if (this.#state === "idle") this.#begin();
  }

  #begin(): void {
    this.#state = "busy";
    if (this.#transactions.isFenced) this.#replace();
    this.#transactions.begin((failure) => {
      this.#state = failure === undefined ? "open" : "idle";
      for (const done of this.#waiting.splice(0)) done(failure);
    });
  }

  /** It took too long, or another producer has begun under this name. If that one lives, the group decides who works. */
  #replace(): void {
    this.#transactions.close();
    this.#transactions = new TransactionalProducer(this.#cluster, this.#options);
  }

  expect(count: number): boolean {
    return this.#transactions.expect(count) === undefined;
  }

  settle(failure: ClientError | undefined, count: number): void {
    this.hasFailed ||= failure !== undefined;
    this.#transactions.settle(failure, count);
  }

  commit({ consumer, offsets, committed }: Commit, done: Done): void {
    if (this.#state !== "open") return done(undefined);
    this.#state = "busy";
    this.#transactions.commitOffsets(consumer.forTransaction(offsets), () => {});
    this.#transactions.end(true, (failure) => {
      if (failure === undefined) committed();
      this.#ended();
      done(failure);
    });
  }

  abort(done: () => void): void {
    if (this.#state === "idle") return done();
    if (this.#state === "busy") {
      // It opens or ends at this moment.
      this.#waiting.push(() => this.abort(done));
      return;
    }
    this.#state = "busy";
    this.#transactions.end(false, () => {
      this.#ended();
      done();
    });
  }

  #ended(): void {
    this.#state = "idle";
    this.hasFailed = false;
    if (this.#waiting.length > 0) this.#begin();
  }

  close(): void {
    this.#transactions.close();
  }
}
