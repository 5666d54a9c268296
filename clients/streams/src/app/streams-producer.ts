// Where results leave: a producer, and what makes them count. At least once they count when they are delivered, and the
// group's offsets come after them; exactly once all of it is one transaction (transactional-outlet.ts).

import { ClientError } from "../../../node/src/client-error.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import type { GroupConsumer } from "../../../node/src/group/group-consumer.ts";
import type { OffsetToCommit } from "../../../node/src/group/group-offsets.ts";
import type { ProducerOptions } from "../../../node/src/producer.ts";
import { Producer } from "../../../node/src/producer.ts";
import type { TransactionalOptions } from "../../../node/src/transactions/transactional-producer.ts";
import { TransactionalProducer } from "../../../node/src/transactions/transactional-producer.ts";

export type Done = (failure: ClientError | undefined) => void;

export type Commit = {
  readonly consumer: GroupConsumer;
  readonly offsets: readonly OffsetToCommit[];
  /** The group knows how far it has come, and what was written counts. */
  readonly committed: () => void;
};

export interface StreamsProducer {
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

export class AtLeastOnceProducer implements StreamsProducer {
  producer: Producer;
  readonly #newProducer: () => Producer;
  #inFlight = 0;
  /** The producer takes nothing any more. */
  #isDropping = false;
  #failure: ClientError | undefined;
  #whenIdle: (() => void) | undefined;
  readonly #toOpen: Done[] = [];

  /** `lease`: nothing leaves for tasks that others may have. */
  constructor(cluster: Cluster, options: ProducerOptions, groupSession: GroupSession) {
    this.#newProducer = () => {
      const producer = new Producer(cluster, options);
      producer.maySend = () => groupSession.isValid();
      return producer;
    };
    this.producer = this.#newProducer();
    groupSession.onChange(() => {
      if (groupSession.isExpired) this.#drop("the group has gone on without this process");
      else this.producer.flush();
    });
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
    this.#inFlight += count;
    return true;
  }

  settle(failure: ClientError | undefined, count: number): void {
    this.#failure ??= failure;
    this.#inFlight -= count;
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
  #drop(reason: string): void {
    if (this.#inFlight === 0) return;
    this.#failure ??= new ClientError("refused", reason, "records were not written");
    this.#isDropping = true;
    this.producer.abandon(reason);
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
    if (this.#inFlight > 0) return;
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

// Results, state and how far the group has read, as one transaction after the other (KIP-447): the offsets carry the
// member's generation, so whoever has lost its partitions cannot commit.

export class ExactlyOnceProducer implements StreamsProducer {
  readonly #cluster: Cluster;
  readonly #options: TransactionalOptions;
  #transactions: TransactionalProducer;
  #state: "idle" | "busy" | "open" = "idle";
  hasFailed = false;
  readonly #whenOpen: Done[] = [];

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
    this.#whenOpen.push(done);
    if (this.#state === "idle") this.#begin();
  }

  #begin(): void {
    this.#state = "busy";
    if (this.#transactions.isFenced) this.#replace();
    this.#transactions.begin((failure) => {
      this.#state = failure === undefined ? "open" : "idle";
      for (const done of this.#whenOpen.splice(0)) done(failure);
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
      this.#whenOpen.push(() => this.abort(done));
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
    if (this.#whenOpen.length > 0) this.#begin();
  }

  close(): void {
    this.#transactions.close();
  }
}

// How long this process may take its tasks for its own. A group waits for a silent member as long as its session lasts, then
// others have the tasks, and a process that stood still meanwhile does not know. So what it has to write waits, from some time
// after the coordinator's last answer on, until there is another one.

export type Clock = Cluster["ports"]["clock"];

/** Of the session: clocks differ, and what has left takes its time to arrive. */
const TRUSTED_SHARE = 2 / 3;
const RETRY_MS = 100;

export class GroupSession {
  readonly #clock: Clock;
  readonly #spanMs: number;
  readonly #confirm: () => void;
  /** Who has never been in the group has no tasks that others could have. */
  #untilMs = Infinity;
  /** The other clock may stand still with its machine. */
  #untilWallMs = Infinity;
  #timer: ReturnType<Clock["startTimer"]> | undefined;
  /** Who was told that it does not hold should look again. */
  #changed: () => void = () => {};

  /** `ask`: whether the process is in the group still; `renew` is told. */
  constructor(clock: Clock, sessionTimeoutMs: number, confirm: () => void) {
    this.#clock = clock;
    this.#spanMs = sessionTimeoutMs * TRUSTED_SHARE;
    this.#confirm = confirm;
  }

  /** The group has gone on without this process. */
  get isExpired(): boolean {
    return this.#untilMs === -Infinity;
  }

  onChange(listener: () => void): void {
    this.#changed = listener;
  }

  isValid(): boolean {
    if (this.#clock.monotonicMs() < this.#untilMs && this.#clock.wallMs() < this.#untilWallMs)
      return true;
    if (!this.isExpired && this.#timer === undefined) {
      this.#confirm();
      this.#timer = this.#clock.startTimer(RETRY_MS, () => {
        this.#timer = undefined;
        this.#changed();
      });
    }
    return false;
  }

  /** The coordinator has answered what it was asked then. */
  renew(sentAtMs: number): void {
    const untilMs = sentAtMs + this.#spanMs;
    this.#untilMs = untilMs;
    this.#untilWallMs = this.#clock.wallMs() + untilMs - this.#clock.monotonicMs();
    if (this.#timer === undefined) return;
    this.#clock.stopTimer(this.#timer);
    this.#timer = undefined;
    this.#changed();
  }

  end(): void {
    this.#untilMs = -Infinity;
    this.#changed();
  }
}
