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
import type { LiveTask } from "./active-task.ts";
import type { MemberParts } from "./task-manager.ts";
import { isHopeless, TaskKeeper } from "./task-manager.ts";
import { MemberCounts } from "./metrics.ts";
import type { ResolvedSettings } from "./settings.ts";
import { SilentTasks } from "./silent-tasks.ts";
import type { Standbys } from "./standbys.ts";
import type { Outlet } from "./streams-producer.ts";
import type { TaskPlans } from "./task-plan.ts";
import { repartitionTopicsOf } from "./task-plan.ts";
import type { TaskWorld } from "./task-world.ts";

type MemberEvents = {
  /** Every task that it was given runs. */
  running(isRunning: boolean): void;
  /** It is over; `close` has yet to be called. */
  failed(reason: unknown): void;
};

/** So long records are processed before sockets and timers have their turn. */
const SLICE_MS = 10;
const SLICE_RECORDS = 10_000;
const IN_A_ROW = 50;
const LOOK_AGAIN_MS = 100;
const POLL_MS = 100;
/** Results that are on their way; more wait for these. */
const UNSENT_BYTES_MAX = 32 * 1024 * 1024;

export class Member {
  readonly #cluster: Cluster;
  readonly #settings: ResolvedSettings;
  readonly #events: MemberEvents;
  readonly #consumer: GroupConsumer;
  readonly #outlet: Outlet;
  readonly #keeper: TaskKeeper;
  readonly #standbys: Standbys;
  readonly #purge: RepartitionPurge;
  readonly #silent: SilentTasks;
  readonly #choice;
  readonly counts: MemberCounts;
  /** Records wait, and the group is told nothing. */
  isPaused = false;
  #commitDueMs = 0;
  #isCommitWanted = false;
  #isPolling = false;
  #isCommitting = false;
  #hasJoined = false;
  /** Nothing is begun any more. */
  #isLeaving = false;
  #hasFailed = false;
  #whenCalled: (() => void) | undefined;
  #whenAtRest: (() => void) | undefined;
  /** Gives back what the group wants to have. A commit comes first, and may fail. */
  #release: (() => void) | undefined;
  #failures = 0;
  #failingSinceMs: number | undefined;

  constructor(
    around: MemberParts,
    settings: ResolvedSettings,
    plans: TaskPlans,
    world: TaskWorld,
    events: MemberEvents,
  ) {
    this.#cluster = around.cluster;
    this.#consumer = around.consumer;
    this.#outlet = around.outlet;
    this.#settings = settings;
    this.#events = events;
    this.#standbys = around.standbys;
    this.#silent = new SilentTasks(around.cluster);
    this.#purge = new RepartitionPurge(around.cluster, repartitionTopicsOf(world));
    this.counts = new MemberCounts(this.#nowMs());
    this.#keeper = new TaskKeeper(around, plans, world, {
      isQuiet: () => this.#isPolling && !this.#isCommitting,
      changed: () => this.#tell(),
      failed: (reason) => this.#fail(reason),
    });
    this.#choice = {
      partitionsMax: () => Infinity,
      takes: (partition: TopicPartition) =>
        this.#keeper.reading(partition)?.takes(keyOf(partition)) === true,
    };
  }

  get tasks(): readonly LiveTask[] {
    return this.#keeper.all;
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
        this.#keeper.remove(this.#keeper.all);
        this.#standbys.close();
        this.#outlet.abort(() => {
          this.#outlet.close();
          done();
        });
      });
    };
    this.#whenAtRest = leave;
    this.#maybeLeave();
  }

  /** Not in the middle of a commit, whoever has asked for that. */
  #maybeLeave(): void {
    if (!this.#isPolling || this.#isCommitting) return;
    const leave = this.#whenAtRest;
    this.#whenAtRest = undefined;
    leave?.();
  }

  // ------------------------------------------------------------ the loop

  #nowMs(): number {
    return this.#cluster.ports.clock.monotonicMs();
  }

  #poll(): void {
    this.#isPolling = true;
    if (this.#isLeaving) return this.#maybeLeave();
    const beganMs = this.#nowMs();
    this.#consumer.pollBatches(this.#waitMs(), this.#choice, (handed, failure) => {
      if (this.#isLeaving) return;
      this.#isPolling = false;
      this.counts.pollMs += this.#nowMs() - beganMs;
      if (failure !== undefined) return this.#fail(failure);
      this.#attempt(() => this.#work(handed));
    });
  }

  #waitMs(): number {
    const running = this.#keeper.running;
    if (!this.isPaused && running.some((task) => task.hasWork)) return this.#isFull ? 1 : 0;
    // Nobody is called before `resume`.
    const called = this.isPaused ? [] : running;
    const wallTimeMs = Math.min(...called.map((task) => task.running!.nextWallTimeMs));
    const dueMs = Math.min(wallTimeMs - this.#cluster.ports.clock.wallMs(), POLL_MS);
    const isDirty = running.some((task) => task.isDirty);
    return Math.max(0, isDirty ? Math.min(dueMs, this.#commitDueMs - this.#nowMs()) : dueMs);
  }

  get #isFull(): boolean {
    return this.#outlet.producer.bufferedBytes > UNSENT_BYTES_MAX;
  }

  #work(handed: readonly HandedBatches[]): void {
    for (const batches of handed) this.#keeper.reading(batches)?.take(batches);
    this.#keeper.runRestored();
    if (this.#keeper.running.length === 0) return this.#poll();
    this.#outlet.open((failure) => {
      if (failure !== undefined) {
        this.#goBack(failure);
        return this.#poll();
      }
      this.#attempt(() => {
        if (!this.#isFull && !this.isPaused) this.#process();
        if (this.#isCommitDue()) this.#commit(() => this.#poll());
        else this.#poll();
      });
    });
  }

  #process(): void {
    const { running } = this.#keeper;
    const beganMs = this.#nowMs();
    const untilMs = beganMs + SLICE_MS;
    let left = SLICE_RECORDS;
    for (const task of running) task.finishCalls();
    for (let before = Infinity; left < before && left > 0 && this.#nowMs() < untilMs;) {
      before = left;
      for (const task of running) left -= task.process(IN_A_ROW);
    }
    for (const task of running) task.punctuate();
    this.#silent.look(running);
    this.counts.processed += SLICE_RECORDS - left;
    this.counts.processMs += this.#nowMs() - beganMs;
  }

  // ------------------------------------------------------------ commits

  #isCommitDue(): boolean {
    if (this.#isCommitWanted || this.#outlet.hasFailed) return true;
    return this.#nowMs() >= this.#commitDueMs && this.#keeper.running.some((task) => task.isDirty);
  }

  /** `done`: whatever came of it. */
  #commit(done: () => void): void {
    this.#isCommitWanted = false;
    this.#isCommitting = true;
    this.#drain(() => this.#commitAll(done));
  }

  /** Records that are with functions that take their time come to their end; no others begin. */
  #drain(done: () => void): void {
    const { running } = this.#keeper;
    // The application was to be closed by now, and nothing can be written any more.
    if (this.#cluster.isClosed) for (const task of running) task.drop();
    for (const task of running) task.finishCalls();
    if (!running.some((task) => task.waitsForCalls)) return done();
    const again = (): void => {
      if (this.#whenCalled !== again) return;
      this.#whenCalled = undefined;
      this.#attempt(() => this.#drain(done));
    };
    this.#whenCalled = again;
    // Those that never end are given up in time.
    this.#cluster.ports.clock.startTimer(LOOK_AGAIN_MS, again);
  }

  /** A function that takes its time has ended. */
  called(): void {
    if (this.#whenCalled !== undefined) this.#whenCalled();
    else this.#consumer.wake();
  }

  #commitAll(done: () => void): void {
    const { running } = this.#keeper;
    // What is not going to count need not be complete.
    if (!this.#outlet.hasFailed) for (const task of running) task.flush();
    const offsets = running.flatMap((task) => task.offsets());
    const committed = (): void => {
      this.#attempt(() => {
        for (const task of running) task.committed();
      });
    };
    const commit = { consumer: this.#consumer, offsets, committed };
    const beganMs = this.#nowMs();
    this.#outlet.commit(commit, (failure) => {
      this.#isCommitting = false;
      this.counts.commits += 1;
      this.counts.commitMs += this.#nowMs() - beganMs;
      this.#commitDueMs = this.#nowMs() + this.#settings.commitIntervalMs;
      if (failure !== undefined) this.#goBack(failure);
      else this.#recovered();
      this.#purge.maybeRun(() => this.#keeper.running.flatMap((task) => task.committedOffsets));
      done();
    });
  }

  // ------------------------------------------------------------ what the group tells

  assigned(partitions: readonly TopicPartition[], done: () => void): void {
    this.#hasJoined = true;
    this.#attempt(() => this.#keeper.add(partitions));
    this.#tell();
    done();
  }

  revoked(partitions: readonly TopicPartition[], done: () => void): void {
    const release = (): void => {
      if (this.#release !== release) return;
      this.#release = undefined;
      this.#attempt(() => this.#keeper.remove(this.#tasksOf(partitions)));
      done();
      this.#maybeLeave();
    };
    this.#hasJoined = false;
    this.#tell();
    this.#release = release;
    if (!this.#keeper.running.some((task) => task.isDirty)) return release();
    this.#attempt(() => this.#commit(release));
  }

  /** Others may have these tasks already: nothing of them may count. */
  lost(partitions: readonly TopicPartition[], done: () => void): void {
    this.#hasJoined = false;
    const going = this.#tasksOf(partitions);
    for (const task of going) task.drop();
    this.#keeper.remove(going);
    this.#keeper.beginAgain(1);
    this.#recovered();
    this.#tell();
    done();
  }

  #tasksOf(partitions: readonly TopicPartition[]): Set<LiveTask> {
    return new Set(partitions.flatMap((partition) => this.#keeper.reading(partition) ?? []));
  }

  #tell(): void {
    const isRunning = this.#keeper.all.every((task) => task.running !== undefined);
    this.#events.running(this.#hasJoined && isRunning);
  }

  // ------------------------------------------------------------ what goes wrong

  /** The cluster has refused something, or has not answered: all begins anew from the last commit. */
  #goBack(failure: ClientError): void {
    this.#failures += 1;
    this.#failingSinceMs ??= this.#nowMs();
    const { taskTimeoutMs } = this.#settings;
    const isOver = this.#nowMs() - this.#failingSinceMs > taskTimeoutMs;
    if (isOver || isHopeless(failure)) {
      return this.#fail(
        new StreamsError(`nothing can be committed: ${failure.message}`, { cause: failure }),
      );
    }
    this.#keeper.beginAgain(this.#failures);
    this.#tell();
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
    for (const task of this.#keeper.all) task.drop();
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
