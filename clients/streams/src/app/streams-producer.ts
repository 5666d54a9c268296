// Writes results and commits offsets under one of the two guarantees. At least once, offsets are
// committed after all results are delivered. Exactly once, results and offsets share a transaction.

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
  /** Called if the commit succeeds, before `done`. */
  readonly committed: () => void;
};

export interface StreamsProducer {
  /** Replaced after some failures, so don't cache it. */
  readonly producer: Producer;
  /** Set once a write has failed. The next commit will fail, so it shouldn't be delayed. */
  readonly hasFailed: boolean;
  /** Call before writing. Calls `done` synchronously if there is nothing to wait for. */
  open(done: Done): void;
  /** Registers `count` writes. Returns false if an earlier failure makes them pointless. */
  expect(count: number): boolean;
  /** Reports the outcome of `count` registered writes. */
  settle(failure: ClientError | undefined, count: number): void;
  /** After a failure, everything since the last commit must be processed again. */
  commit(commit: Commit, done: Done): void;
  /** Discards the writes since the last commit, as far as the guarantee allows. */
  abort(done: () => void): void;
  close(): void;
}

export class AtLeastOnceProducer implements StreamsProducer {
  producer: Producer;
  readonly #newProducer: () => Producer;
  #inFlight = 0;
  /** Set once the producer is abandoned. It's replaced when its last write settles. */
  #isDropping = false;
  #failure: ClientError | undefined;
  #whenIdle: (() => void) | undefined;
  readonly #toOpen: Done[] = [];

  /** `groupSession` holds back writes for tasks that may have moved to another process. */
  constructor(cluster: Cluster, options: ProducerOptions, groupSession: GroupSession) {
    this.#newProducer = () => {
      const producer = new Producer(cluster, options);
      producer.maySend = () => groupSession.isValid();
      return producer;
    };
    this.producer = this.#newProducer();
    groupSession.onChange(() => {
      if (groupSession.isExpired) this.#drop("this process was removed from its group");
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
        // Ignore a rejected commit: the group reports a lost membership separately, and the next
        // commit includes these offsets.
        if (refusal === undefined) committed();
        done(undefined);
      });
    });
  }

  abort(done: () => void): void {
    this.#drop("rolling back to the last commit");
    this.#finish(() => done());
  }

  /** Fails all records that haven't been sent yet. */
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

/**
 * Commits results, changelogs and offsets in one transaction after another (KIP-447). The offsets
 * carry the member's generation, so a member that has lost its partitions can't commit.
 */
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

  /**
   * The producer was fenced by a timeout or by another producer with the same id. If that one is
   * alive, the group decides which of the two gets the tasks.
   */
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
      // A transaction is starting or ending. Abort after that.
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

export type Clock = Cluster["ports"]["clock"];

/** Part of the session timeout to rely on. The rest covers clock drift and writes in flight. */
const TRUSTED_SHARE = 2 / 3;
const RETRY_MS = 100;

/**
 * Tracks how long this process can assume that it still owns its tasks. The group reassigns them
 * after the session timeout, and a paused process wouldn't notice. Writes therefore wait once the
 * coordinator's last response is too old, until a new one arrives.
 */
export class GroupSession {
  readonly #clock: Clock;
  readonly #spanMs: number;
  readonly #confirm: () => void;
  /** Infinite at first: a process that has never joined has no tasks to lose. */
  #untilMs = Infinity;
  /** The monotonic clock may stop while the machine is suspended. */
  #untilWallMs = Infinity;
  #timer: ReturnType<Clock["startTimer"]> | undefined;
  /** Called when `isValid` may return a different result. */
  #changed: () => void = () => {};

  /**
   * `confirm` asks the coordinator whether the process is still a member. A yes arrives as `renew`.
   */
  constructor(clock: Clock, sessionTimeoutMs: number, confirm: () => void) {
    this.#clock = clock;
    this.#spanMs = sessionTimeoutMs * TRUSTED_SHARE;
    this.#confirm = confirm;
  }

  /** True if the group has removed this process. */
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

  /** The coordinator has answered a request that was sent at `sentAtMs`. */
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
