// The main loop of one group member, like Kafka's StreamThread: poll, process, commit, never two at
// once. It uses callbacks instead of promises so that the simulator controls all scheduling.
//
//   task-manager.ts       starts, restarts and closes tasks
//   active-task.ts        one task
//   streams-producer.ts   writes results and commits

import { Admin } from "../../../node/src/admin.ts";
import type { ClientError } from "../../../node/src/client-error.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import type { HandedBatches } from "../../../node/src/group/assigned-reader.ts";
import type { GroupConsumer } from "../../../node/src/group/group-consumer.ts";
import type { OffsetToCommit } from "../../../node/src/group/group-offsets.ts";
import type { TopicPartition } from "../../../node/src/group/topic-partition.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import { StreamsError } from "../streams-error.ts";
import type { ActiveTask } from "./active-task.ts";
import type { MemberParts } from "./task-manager.ts";
import { isFatal, TaskManager } from "./task-manager.ts";
import { MemberMetrics } from "./metrics.ts";
import type { ResolvedSettings } from "./settings.ts";
import { SilentTasks } from "./silent-tasks.ts";
import type { StandbyTasks } from "./standby-tasks.ts";
import type { StreamsProducer } from "./streams-producer.ts";
import type { TaskPlans } from "./task-plan.ts";
import { repartitionTopicsOf } from "./task-plan.ts";
import type { TaskServices } from "./task-services.ts";

type MemberEvents = {
  /** True once every assigned task is running. */
  running(isRunning: boolean): void;
  /** The member has stopped. The owner must still call `close`. */
  failed(reason: unknown): void;
};

/** Processing time before yielding to sockets and timers. */
const SLICE_MS = 10;
const SLICE_RECORDS = 10_000;
const RECORDS_PER_TURN = 50;
const DRAIN_CHECK_MS = 100;
const POLL_MS = 100;
/** Processing pauses while more than this is unacknowledged. */
const UNSENT_BYTES_MAX = 32 * 1024 * 1024;

export class Member {
  readonly #cluster: Cluster;
  readonly #settings: ResolvedSettings;
  readonly #events: MemberEvents;
  readonly #consumer: GroupConsumer;
  readonly #streamsProducer: StreamsProducer;
  readonly #taskManager: TaskManager;
  readonly #standbys: StandbyTasks;
  readonly #purge: RepartitionPurge;
  readonly #silent: SilentTasks;
  readonly #choice;
  readonly counts: MemberMetrics;
  /** While paused, the member processes nothing but stays in its group. */
  #isPaused = false;
  #commitDueMs = 0;
  #isCommitWanted = false;
  #isPolling = false;
  #isCommitting = false;
  #hasJoined = false;
  /** Once set, no new work starts. */
  #isLeaving = false;
  #hasFailed = false;
  #whenCallEnded: (() => void) | undefined;
  #whenIdle: (() => void) | undefined;
  /** Completes a revocation, after a commit that may fail. */
  #release: (() => void) | undefined;
  #failures = 0;
  #failingSinceMs: number | undefined;

  constructor(
    parts: MemberParts,
    settings: ResolvedSettings,
    plans: TaskPlans,
    services: TaskServices,
    events: MemberEvents,
  ) {
    this.#cluster = parts.cluster;
    this.#consumer = parts.consumer;
    this.#streamsProducer = parts.streamsProducer;
    this.#settings = settings;
    this.#events = events;
    this.#standbys = parts.standbys;
    this.#silent = new SilentTasks(parts.cluster);
    this.#purge = new RepartitionPurge(parts.cluster, repartitionTopicsOf(services));
    this.counts = new MemberMetrics(this.#nowMs());
    this.#taskManager = new TaskManager(parts, plans, services, {
      isIdle: () => this.#isPolling && !this.#isCommitting,
      changed: () => this.#reportRunning(),
      failed: (reason) => this.#fail(reason),
    });
    this.#choice = {
      partitionsMax: () => Infinity,
      takes: (partition: TopicPartition) =>
        this.#taskManager.reading(partition)?.takes(keyOf(partition)) === true,
    };
  }

  get tasks(): readonly ActiveTask[] {
    return this.#taskManager.all;
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
  }

  start(): void {
    this.#commitDueMs = this.#nowMs() + this.#settings.commitIntervalMs;
    this.#poll();
  }

  /** Asks the coordinator whether this member is still in the group. */
  confirm(): void {
    this.#consumer.confirm();
  }

  /** Requests a commit at the next opportunity. */
  wantCommit(): void {
    this.#isCommitWanted = true;
  }

  /** Triggers a rebalance. */
  rejoin(reason: string): void {
    this.#consumer.rejoin(reason);
  }

  /** Commits finished work and leaves the group. */
  close(done: () => void): void {
    this.#isLeaving = true;
    const leave = (): void => {
      this.#consumer.close(() => {
        this.#taskManager.remove(this.#taskManager.all);
        this.#standbys.close();
        this.#streamsProducer.abort(() => {
          this.#streamsProducer.close();
          done();
        });
      });
    };
    this.#whenIdle = leave;
    this.#maybeLeave();
  }

  /** Waits for any commit in progress. */
  #maybeLeave(): void {
    if (!this.#isPolling || this.#isCommitting) return;
    const leave = this.#whenIdle;
    this.#whenIdle = undefined;
    leave?.();
  }

  // ------------------------------------------------------------ main loop

  #nowMs(): number {
    return this.#cluster.ports.clock.monotonicMs();
  }

  #poll(): void {
    this.#isPolling = true;
    if (this.#isLeaving) return this.#maybeLeave();
    const startMs = this.#nowMs();
    this.#consumer.pollBatches(this.#waitMs(), this.#choice, (handed, failure) => {
      if (this.#isLeaving) return;
      this.#isPolling = false;
      this.counts.countPoll(this.#nowMs() - startMs);
      if (failure !== undefined) return this.#fail(failure);
      this.#attempt(() => this.#work(handed));
    });
  }

  #waitMs(): number {
    const running = this.#taskManager.running;
    if (!this.#isPaused && running.some((task) => task.hasWork)) return this.#isFull ? 1 : 0;
    // Punctuators don't run while paused.
    const called = this.#isPaused ? [] : running;
    const wallTimeMs = Math.min(...called.map((task) => task.running!.nextWallTimeMs));
    const dueMs = Math.min(wallTimeMs - this.#cluster.ports.clock.wallMs(), POLL_MS);
    const isDirty = running.some((task) => task.isDirty);
    return Math.max(0, isDirty ? Math.min(dueMs, this.#commitDueMs - this.#nowMs()) : dueMs);
  }

  get #isFull(): boolean {
    return this.#streamsProducer.producer.bufferedBytes > UNSENT_BYTES_MAX;
  }

  #work(handed: readonly HandedBatches[]): void {
    for (const batches of handed) this.#taskManager.reading(batches)?.take(batches);
    this.#taskManager.runRestored();
    if (this.#taskManager.running.length === 0) return this.#poll();
    this.#streamsProducer.open((failure) => {
      if (failure !== undefined) {
        this.#rollBack(failure);
        return this.#poll();
      }
      this.#attempt(() => {
        if (!this.#isFull && !this.#isPaused) this.#process();
        if (this.#isCommitDue()) this.#commit(() => this.#poll());
        else this.#poll();
      });
    });
  }

  #process(): void {
    const { running } = this.#taskManager;
    const startMs = this.#nowMs();
    const untilMs = startMs + SLICE_MS;
    let left = SLICE_RECORDS;
    for (const task of running) task.finishCalls();
    for (let before = Infinity; left < before && left > 0 && this.#nowMs() < untilMs;) {
      before = left;
      for (const task of running) left -= task.process(RECORDS_PER_TURN);
    }
    for (const task of running) task.punctuate();
    this.#silent.check(running);
    this.counts.countProcessed(SLICE_RECORDS - left, this.#nowMs() - startMs);
  }

  // ------------------------------------------------------------ commits

  #isCommitDue(): boolean {
    if (this.#isCommitWanted || this.#streamsProducer.hasFailed) return true;
    return (
      this.#nowMs() >= this.#commitDueMs && this.#taskManager.running.some((task) => task.isDirty)
    );
  }

  /** Calls `done` whether or not the commit succeeds. */
  #commit(done: () => void): void {
    this.#isCommitWanted = false;
    this.#isCommitting = true;
    this.#drain(() => this.#commitAll(done));
  }

  /** Waits for async calls in flight, without taking new records. */
  #drain(done: () => void): void {
    const { running } = this.#taskManager;
    // The close timeout has passed, so nothing more can be written.
    if (this.#cluster.isClosed) for (const task of running) task.drop();
    for (const task of running) task.finishCalls();
    if (!running.some((task) => task.waitsForCalls)) return done();
    const again = (): void => {
      if (this.#whenCallEnded !== again) return;
      this.#whenCallEnded = undefined;
      this.#attempt(() => this.#drain(done));
    };
    this.#whenCallEnded = again;
    // Check regularly, so that calls that never finish time out.
    this.#cluster.ports.clock.startTimer(DRAIN_CHECK_MS, again);
  }

  /** Wakes the loop after an async call has finished. */
  callEnded(): void {
    if (this.#whenCallEnded !== undefined) this.#whenCallEnded();
    else this.#consumer.wake();
  }

  #commitAll(done: () => void): void {
    const { running } = this.#taskManager;
    // Skip the flush if the commit is going to fail anyway.
    if (!this.#streamsProducer.hasFailed) for (const task of running) task.flush();
    const offsets = running.flatMap((task) => task.offsets());
    const committed = (): void => {
      this.#attempt(() => {
        for (const task of running) task.committed();
      });
    };
    const commit = { consumer: this.#consumer, offsets, committed };
    const startMs = this.#nowMs();
    this.#streamsProducer.commit(commit, (failure) => {
      this.#isCommitting = false;
      this.counts.countCommit(this.#nowMs() - startMs);
      this.#commitDueMs = this.#nowMs() + this.#settings.commitIntervalMs;
      if (failure !== undefined) this.#rollBack(failure);
      else this.#recovered();
      this.#purge.maybeRun(() =>
        this.#taskManager.running.flatMap((task) => task.committedOffsets),
      );
      done();
    });
  }

  // ------------------------------------------------------------ rebalance callbacks

  assigned(partitions: readonly TopicPartition[], done: () => void): void {
    this.#hasJoined = true;
    this.#attempt(() => this.#taskManager.add(partitions));
    this.#reportRunning();
    done();
  }

  revoked(partitions: readonly TopicPartition[], done: () => void): void {
    const release = (): void => {
      if (this.#release !== release) return;
      this.#release = undefined;
      this.#attempt(() => this.#taskManager.remove(this.#tasksOf(partitions)));
      done();
      this.#maybeLeave();
    };
    this.#hasJoined = false;
    this.#reportRunning();
    this.#release = release;
    if (!this.#taskManager.running.some((task) => task.isDirty)) return release();
    this.#attempt(() => this.#commit(release));
  }

  /** Other members may own these tasks already, so commit nothing. */
  lost(partitions: readonly TopicPartition[], done: () => void): void {
    this.#hasJoined = false;
    const going = this.#tasksOf(partitions);
    for (const task of going) task.drop();
    this.#taskManager.remove(going);
    this.#taskManager.restartAll(1);
    this.#recovered();
    this.#reportRunning();
    done();
  }

  #tasksOf(partitions: readonly TopicPartition[]): Set<ActiveTask> {
    return new Set(partitions.flatMap((partition) => this.#taskManager.reading(partition) ?? []));
  }

  #reportRunning(): void {
    const isRunning = this.#taskManager.all.every((task) => task.running !== undefined);
    this.#events.running(this.#hasJoined && isRunning);
  }

  // ------------------------------------------------------------ errors

  /** Restarts from the last commit after a cluster error or timeout. */
  #rollBack(failure: ClientError): void {
    this.#failures += 1;
    this.#failingSinceMs ??= this.#nowMs();
    const { taskTimeoutMs } = this.#settings;
    const hasTimedOut = this.#nowMs() - this.#failingSinceMs > taskTimeoutMs;
    if (hasTimedOut || isFatal(failure)) {
      return this.#fail(new StreamsError(`can't commit: ${failure.message}`, { cause: failure }));
    }
    this.#taskManager.restartAll(this.#failures);
    this.#reportRunning();
  }

  #recovered(): void {
    this.#failures = 0;
    this.#failingSinceMs = undefined;
  }

  #attempt(run: () => void): void {
    try {
      run();
    } catch (reason) {
      this.#fail(reason);
    }
  }

  #fail(reason: unknown): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#isLeaving = true;
    this.#isPolling = true;
    // A commit that threw never completes.
    this.#isCommitting = false;
    for (const task of this.#taskManager.all) task.drop();
    this.#release?.();
    this.#events.failed(reason);
    // A pending `close` would otherwise wait forever for that commit.
    this.#maybeLeave();
  }
}

const EVERY_MS = 30_000;

/**
 * Periodically deletes processed records from the repartition topics. They have unlimited
 * retention, and only this application reads them.
 */
export class RepartitionPurge {
  readonly #cluster: Cluster;
  readonly #own: ReadonlySet<string>;
  readonly #done = new Map<string, number>();
  #dueMs: number;

  /** `own` lists the repartition topics exactly, because other topics may have similar names. */
  constructor(cluster: Cluster, own: ReadonlySet<string>) {
    this.#cluster = cluster;
    this.#own = own;
    this.#dueMs = cluster.ports.clock.monotonicMs() + EVERY_MS;
  }

  /** `committed` returns the committed offsets. A failed delete is retried in the next run. */
  maybeRun(committed: () => readonly OffsetToCommit[]): void {
    const nowMs = this.#cluster.ports.clock.monotonicMs();
    if (nowMs < this.#dueMs) return;
    this.#dueMs = nowMs + EVERY_MS;
    const admin = new Admin(this.#cluster);
    for (const { topic, partition, offset } of committed()) {
      const key = keyOf({ topic, partition });
      if (!this.#own.has(topic) || offset <= (this.#done.get(key) ?? 0)) continue;
      admin.deleteRecords(topic, partition, offset, (outcome) => {
        if (outcome.ok && outcome.value.errorCode === 0) this.#done.set(key, offset);
      });
    }
  }
}
