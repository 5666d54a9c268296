// Where results leave: a producer, and what makes them count. At least once they count when they are delivered, and the
// group's offsets come after them; exactly once all of it is one transaction (transactional-outlet.ts).

import type { Cluster } from "../../../node/src/cluster.ts";
import { ClientError } from "../../../node/src/client-error.ts";
import type { GroupConsumer } from "../../../node/src/group/group-consumer.ts";
import type { OffsetToCommit } from "../../../node/src/group/group-offsets.ts";
import type { ProducerOptions } from "../../../node/src/producer.ts";
import { Producer } from "../../../node/src/producer.ts";
import type { Lease } from "./lease.ts";

export type Done = (failure: ClientError | undefined) => void;

export type Commit = {
  readonly consumer: GroupConsumer;
  readonly offsets: readonly OffsetToCommit[];
  /** The group knows how far it has come, and what was written counts. */
  readonly committed: () => void;
};

export interface Outlet {
  /** Another one after some failures. */
  readonly producer: Producer;
  /** A record was not written: the next commit will fail, and may as well be made now. */
  readonly hasFailed: boolean;
  /** Nothing is written before; heard at once where nothing is to be waited for. */
  open(done: Done): void;
  /** So many records are about to be written. False: in vain, for something before them has failed. */
  expect(count: number): boolean;
  /** So many have come to their end. */
  settle(failure: ClientError | undefined, count: number): void;
  /** A failure: what was written since the last commit has to be made again. */
  commit(commit: Commit, done: Done): void;
  /** What was written since then does not count, as far as that can be had. */
  abort(done: () => void): void;
  close(): void;
}

export class PlainOutlet implements Outlet {
  producer: Producer;
  readonly #newProducer: () => Producer;
  #underWay = 0;
  /** The producer takes nothing any more. */
  #isDropping = false;
  #failure: ClientError | undefined;
  #whenIdle: (() => void) | undefined;
  readonly #toOpen: Done[] = [];

  /** `lease`: nothing leaves for tasks that others may have. */
  constructor(cluster: Cluster, options: ProducerOptions, lease: Lease) {
    this.#newProducer = () => {
      const producer = new Producer(cluster, options);
      producer.maySend = () => lease.holds();
      return producer;
    };
    this.producer = this.#newProducer();
    lease.changed = () => {
      if (lease.isOver) this.#drop("the group has gone on without this process");
      else this.producer.flush();
    };
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  open(done: Done): void {
    if (this.#whenIdle === undefined) done(undefined);
    else this.#toOpen.push(done);
  }

  expect(count: number): boolean {
    if (this.#failure !== undefined) return false;
    this.#underWay += count;
    return true;
  }

  settle(failure: ClientError | undefined, count: number): void {
    this.#failure ??= failure;
    this.#underWay -= count;
    this.#maybeIdle();
  }

  commit({ consumer, offsets, committed }: Commit, done: Done): void {
    this.#finish((failure) => {
      if (failure !== undefined) return done(failure);
      consumer.commit(offsets, { persistent: true }, (refusal) => {
        // Who may not commit hears of it by way of the group; the next commit says the same and more.
        if (refusal === undefined) committed();
        done(undefined);
      });
    });
  }

  abort(done: () => void): void {
    this.#drop("what was written since the last commit is made again");
    this.#finish(() => done());
  }

  /** What has not left will not. */
  #drop(why: string): void {
    if (this.#underWay === 0) return;
    this.#failure ??= new ClientError("refused", why, "records were not written");
    this.#isDropping = true;
    this.producer.abandon(why);
  }

  #finish(done: Done): void {
    this.#whenIdle = () => {
      const failure = this.#failure;
      this.#failure = undefined;
      done(failure);
    };
    this.producer.flush();
    this.#maybeIdle();
  }

  #maybeIdle(): void {
    if (this.#underWay > 0) return;
    if (this.#isDropping) this.producer = this.#newProducer();
    this.#isDropping = false;
    if (this.#whenIdle === undefined) return;
    const run = this.#whenIdle;
    this.#whenIdle = undefined;
    run();
    for (const done of this.#toOpen.splice(0)) this.open(done);
  }

  close(): void {}
}
