// One member of the application's group: it polls, leads what came through its tasks, and commits, in this order and
// never two of them at once. Callbacks and no promises, so that the simulator alone decides what happens when.
//
//   task-keeper.ts   which tasks, and how they come to run
//   live-task.ts     one of them
//   outlet.ts        where results leave, and what makes them count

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
  /** Every task that it was given runs. */
  running(isRunning: boolean): void;
  /** It is over; `close` has yet to be called. */
  failed(reason: unknown): void;
};

/** So long records are processed before sockets and timers have their turn. */
const SLICE_MS = 10;
const SLICE_RECORDS = 10_000;
const RECORDS_PER_TURN = 50;
const DRAIN_CHECK_MS = 100;
const POLL_MS = 100;
/** Results that are on their way; more wait for these. */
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
  /** Records wait, and the group is told nothing. */
  #isPaused = false;
  #commitDueMs = 0;
  #isCommitWanted = false;
  #isPolling = false;
  #isCommitting = false;
  #hasJoined = false;
  /** Nothing is begun any more. */
  #isLeaving = false;
  #hasFailed = false;
  #whenCallEnded: (() => void) | undefined;
  #whenIdle: (() => void) | undefined;
  /** Gives back what the group wants to have. A commit comes first, and may fail. */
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

  /** Whether it is in its group still. */
  confirm(): void {
    this.#consumer.confirm();
  }

  /** As soon as it can be. */
  wantCommit(): void {
    this.#isCommitWanted = true;
  }

  /** The group shares its tasks out anew. */
  rejoin(reason: string): void {
    this.#consumer.rejoin(reason);
  }

  /** Commits what is done, and leaves the group. */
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

  /** Not in the middle of a commit, whoever has asked for that. */
  #maybeLeave(): void {
    if (!this.#isPolling || this.#isCommitting) return;
    const leave = this.#whenIdle;
    this.#whenIdle = undefined;
    leave?.();
  }

  // ------------------------------------------------------------ the loop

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
    // Nobody is called before `resume`.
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

  /** `done`: whatever came of it. */
  #commit(done: () => void): void {
    this.#isCommitWanted = false;
    this.#isCommitting = true;
    this.#drain(() => this.#commitAll(done));
  }

  /** Records that are with functions that take their time come to their end; no others begin. */
  #drain(done: () => void): void {
    const { running } = this.#taskManager;
    // The application was to be closed by now, and nothing can be written any more.
    if (this.#cluster.isClosed) for (const task of running) task.drop();
    for (const task of running) task.finishCalls();
    if (!running.some((task) => task.waitsForCalls)) return done();
    const again = (): void => {
      if (this.#whenCallEnded !== again) return;
      this.#whenCallEnded = undefined;
      this.#attempt(() => this.#drain(done));
    };
    this.#whenCallEnded = again;
    // Those that never end are given up in time.
    this.#cluster.ports.clock.startTimer(DRAIN_CHECK_MS, again);
  }

  /** A function that takes its time has ended. */
  callEnded(): void {
    if (this.#whenCallEnded !== undefined) this.#whenCallEnded();
    else this.#consumer.wake();
  }

  #commitAll(done: () => void): void {
    const { running } = this.#taskManager;
    // What is not going to count need not be complete.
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

  // ------------------------------------------------------------ what the group tells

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

  /** Others may have these tasks already: nothing of them may count. */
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

  // ------------------------------------------------------------ what goes wrong

  /** The cluster has refused something, or has not answered: all begins anew from the last commit. */
  #rollBack(failure: ClientError): void {
    this.#failures += 1;
    this.#failingSinceMs ??= this.#nowMs();
    const { taskTimeoutMs } = this.#settings;
    const hasTimedOut = this.#nowMs() - this.#failingSinceMs > taskTimeoutMs;
    if (hasTimedOut || isFatal(failure)) {
      return this.#fail(
        new StreamsError(`nothing can be committed: ${failure.message}`, { cause: failure }),
      );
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
    // What has failed within a commit does not come to its end.
    this.#isCommitting = false;
    for (const task of this.#taskManager.all) task.drop();
    this.#release?.();
    this.#events.failed(reason);
    // Whoever has closed it waits for the end of a commit that does not come.
    this.#maybeLeave();
  }
}

// Records that an application has written for itself and processed since are deleted now and then: nobody else reads them,
// and their topics keep records for ever.

const EVERY_MS = 30_000;

export class RepartitionPurge {
  readonly #cluster: Cluster;
  readonly #own: ReadonlySet<string>;
  readonly #done = new Map<string, number>();
  #dueMs: number;

  /** `own`: the topics that the application has made for that. Others' may have names like theirs. */
  constructor(cluster: Cluster, own: ReadonlySet<string>) {
    this.#cluster = cluster;
    this.#own = own;
    this.#dueMs = cluster.ports.clock.monotonicMs() + EVERY_MS;
  }

  /** `committed`: how far all partitions are. What cannot be deleted now is with the next. */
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
