// One instance of a streams application: prepares its topics, joins the group, and runs its share
// of the tasks. It uses callbacks only; streams.ts has the public API.

import type { Cluster } from "../../../node/src/cluster.ts";
import { GroupConsumer } from "../../../node/src/group/group-consumer.ts";
import type { CacheBudgets } from "../state/cache-budget.ts";
import { cacheBudgets } from "../state/cache-budget.ts";
import type { StateDirectory } from "../state/backend.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import { TaskState } from "../state/task-state.ts";
import { StreamsError } from "../streams-error.ts";
import { errorPolicy } from "../task/error-policy.ts";
import type { TaskEnvironment } from "../task/environment.ts";
import type { Topology } from "../topology/topology.ts";
import { GlobalTables } from "./global-tables.ts";
import { FinalDeadLetters, RecordCollector } from "./record-collector.ts";
import type { StreamsProducer } from "./streams-producer.ts";
import { GroupSession, AtLeastOnceProducer, ExactlyOnceProducer } from "./streams-producer.ts";
import { StateCleaner } from "./state-cleaner.ts";
import { ChangelogReader } from "./changelog-reader.ts";
import { Member } from "./member.ts";
import type { Metric } from "./metrics.ts";
import { TaskMetrics } from "./metrics.ts";
import type { ResolvedSettings } from "./settings.ts";
import { offsetResets, transactionTimeoutOf } from "./settings.ts";
import { fullNameOf, partitionCountsOf, TaskPlans } from "./task-plan.ts";
import type { PreparedTopics } from "./prepare-topics.ts";
import { PatternWatch, TopicPreparation } from "./prepare-topics.ts";
import { silentAfterMs } from "./silent-tasks.ts";
import { StandbyTasks } from "./standby-tasks.ts";
import { TaskAssignor } from "./task-assignor.ts";
import type { TaskServices } from "./task-services.ts";
import { checkRetention } from "./internal-topics.ts";

/** Attempts, with backoff, to find topics that have disappeared. */
const TOPIC_CHECKS_MAX = 6;
/** As Java's `probing.rebalance.interval.ms`. */
const PROBE_MS = 600_000;

export type ApplicationPorts = {
  readonly cluster: Cluster;
  readonly states: StateDirectory;
  /** Unique to the process, and stable across restarts with the same state directory. */
  readonly processId: string;
  /** Thread number within the process, starting at 1. */
  readonly thread: number;
};

export type ApplicationEvents = {
  running(isRunning: boolean): void;
  failed(reason: unknown): void;
  warn(message: string): void;
  /** The patterns match different topics now. Close this application and create a new one. */
  outdated?(): void;
};

export class Application {
  /** Replaced once the topics are prepared. */
  #topology: Topology;
  readonly #settings: ResolvedSettings;
  readonly #ports: ApplicationPorts;
  readonly #events: ApplicationEvents;
  readonly #changelogs: ChangelogReader;
  readonly #groupSession: GroupSession;
  readonly #streamsProducer: StreamsProducer;
  readonly #collector: RecordCollector;
  readonly #followers: ChangelogReader;
  readonly #finalDeadLetters: FinalDeadLetters;
  readonly #stateCleaner: StateCleaner;
  readonly #cache: CacheBudgets | undefined;
  #globals: GlobalTables | undefined;
  #standbys: StandbyTasks | undefined;
  #member: Member | undefined;
  #patterns: PatternWatch | undefined;
  #probe: ReturnType<Cluster["ports"]["clock"]["startTimer"]> | undefined;
  #isPaused = false;
  #isClosed = false;
  #hasEnded = false;
  readonly #whenEnded: (() => void)[] = [];

  constructor(
    topology: Topology,
    settings: ResolvedSettings,
    ports: ApplicationPorts,
    events: ApplicationEvents,
  ) {
    this.#topology = topology;
    this.#settings = settings;
    this.#ports = ports;
    this.#events = events;
    this.#cache = cacheBudgets(settings.cacheBytesMax);
    const { cluster } = ports;
    this.#changelogs = new ChangelogReader(cluster, { readCommitted: this.#isExactlyOnce });
    this.#followers = new ChangelogReader(cluster, { readCommitted: this.#isExactlyOnce });
    this.#groupSession = new GroupSession(cluster.ports.clock, settings.sessionTimeoutMs, () =>
      this.#member?.confirm(),
    );
    this.#streamsProducer = this.#createProducer(this.#groupSession);
    this.#collector = new RecordCollector(cluster, this.#streamsProducer);
    this.#finalDeadLetters = new FinalDeadLetters(cluster, (message) => events.warn(message));
    this.#stateCleaner = new StateCleaner(cluster.ports.clock, ports.states, (task) =>
      this.#uses(task),
    );
  }

  get #isExactlyOnce(): boolean {
    return this.#settings.guarantee === "exactly-once";
  }

  #createProducer(groupSession: GroupSession): StreamsProducer {
    const { cluster, processId, thread } = this.#ports;
    const { compression, applicationId } = this.#settings;
    if (!this.#isExactlyOnce)
      return new AtLeastOnceProducer(cluster, { compression, lingerMs: 5 }, groupSession);
    return new ExactlyOnceProducer(cluster, {
      compression,
      lingerMs: 5,
      transactionalId: `${applicationId}-${processId}-${thread}`,
      transactionTimeoutMs: transactionTimeoutOf(this.#topology, this.#settings),
    });
  }

  start(): void {
    const { cluster } = this.#ports;
    new TopicPreparation(cluster, this.#topology, this.#settings, (prepared) => {
      if (this.#isClosed) return;
      if (prepared instanceof StreamsError) return this.#events.failed(prepared);
      this.#topology = prepared.topology;
      this.#fillGlobals(() => {
        if (!this.#isClosed) this.#join(prepared);
      });
    }).run();
  }

  /** Commits finished work and leaves the group. */
  close(done: () => void): void {
    if (this.#hasEnded) return done();
    this.#whenEnded.push(done);
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stateCleaner.stop();
    this.#patterns?.stop();
    if (this.#probe !== undefined) this.#ports.cluster.ports.clock.stopTimer(this.#probe);
    const end = (): void => {
      this.#changelogs.close();
      this.#followers.close();
      this.#hasEnded = true;
      for (const notify of this.#whenEnded.splice(0)) notify();
    };
    const sendDeadLetters = (): void => this.#finalDeadLetters.send(end);
    if (this.#member === undefined) sendDeadLetters();
    else this.#member.close(sendDeadLetters);
  }

  #fillGlobals(done: () => void): void {
    if (this.#topology.globalStores.length === 0) return done();
    const { cluster } = this.#ports;
    this.#attempt(() => {
      const environment = this.#environmentOf("global", new TaskMetrics());
      const globals = new GlobalTables(this.#topology, cluster, this.#followers, environment);
      this.#globals = globals;
      globals.fill(done, (reason) => this.#events.failed(reason));
    });
  }

  #attempt(run: () => void): void {
    try {
      run();
    } catch (reason) {
      this.#events.failed(reason);
    }
  }

  #join({ counts, topics, warnings }: PreparedTopics): void {
    const warn = (message: string): void => this.#events.warn(message);
    warnings.forEach(warn);
    checkRetention(this.#ports.cluster, topics, warn);
    const { applicationId } = this.#settings;
    const plans = new TaskPlans(this.#topology, applicationId, counts);
    const consumer: GroupConsumer = this.#consumer(plans);
    const services = this.#services(consumer);
    const standbys = new StandbyTasks(plans, services, this.#followers, {
      warn,
      warm: () => consumer.rejoin("a warm-up task has caught up"),
    });
    this.#standbys = standbys;
    const parts = {
      cluster: this.#ports.cluster,
      consumer,
      streamsProducer: this.#streamsProducer,
      standbys,
    };
    const member = new Member(parts, this.#settings, plans, services, this.#events);
    this.#member = member;
    member.setPaused(this.#isPaused);
    consumer.subscribe([
      ...new Set(plans.all.flatMap(({ inputs }) => inputs.map(({ topic }) => topic))),
    ]);
    member.start();
    this.#stateCleaner.start();
    this.#patterns = new PatternWatch(this.#ports.cluster, this.#topology, this.#settings, () =>
      this.#events.outdated?.(),
    );
    this.#patterns.check();
  }

  #consumer(plans: TaskPlans): GroupConsumer {
    const { applicationId, offsetReset } = this.#settings;
    const { sessionTimeoutMs, heartbeatIntervalMs, maxPollIntervalMs } = this.#settings;
    const { metadataMaxAgeMs } = this.#settings;
    const assignor = new TaskAssignor({
      processId: this.#ports.processId,
      sharing: { standbys: this.#settings.standbys, lagMax: this.#settings.recoveryLagMax },
      plansFor: (counts) => this.#plansFor(counts, plans),
      states: () => this.#stateSums(),
      standbysAssigned: (tasks, warmups) => {
        // Another member may have found a new topic. Tasks stall while members disagree on their
        // inputs.
        this.#patterns?.check();
        this.#standbys?.want(tasks, warmups);
        if (warmups.length > 0 && !this.#isClosed) this.#scheduleProbe();
      },
    });
    return new GroupConsumer(
      this.#ports.cluster,
      {
        groupId: applicationId,
        assignors: [assignor],
        autoCommit: false,
        readCommitted: this.#isExactlyOnce,
        offsetReset: offsetResets(this.#topology, applicationId, offsetReset),
        ...{ sessionTimeoutMs, heartbeatIntervalMs, maxPollIntervalMs, metadataMaxAgeMs },
      },
      {
        assigned: (partitions, done) => this.#member!.assigned(partitions, done),
        revoked: (partitions, done) => this.#member!.revoked(partitions, done),
        lost: (partitions, done) => this.#member!.lost(partitions, done),
      },
      {
        alive: (_identity, askedAtMs) => this.#groupSession.renew(askedAtMs),
        decided: (_identity, _owned, _assigned, askedAtMs) => this.#groupSession.renew(askedAtMs),
        expelled: () => this.#groupSession.end(),
      },
    );
  }

  /**
   * Schedules another rebalance: a warm-up copy may have fallen behind again before the assignor
   * saw it.
   */
  #scheduleProbe(): void {
    const { clock } = this.#ports.cluster.ports;
    if (this.#probe !== undefined) clock.stopTimer(this.#probe);
    this.#probe = clock.startTimer(PROBE_MS, () => {
      this.#member?.rejoin("probing for warm-up tasks that have caught up");
    });
  }

  #uses(task: string): boolean {
    const runs = this.#member?.tasks.some(({ plan }) => plan.id === task) === true;
    return runs || this.#standbys?.follows(task) === true;
  }

  /** Sum of changelog offsets for each task that has local state. */
  #stateSums(): ReadonlyMap<string, number> {
    const left = this.#ports.states.taskIds().map((id) => [id, 0] as const);
    const active = this.#member?.tasks ?? [];
    return new Map([
      ...left,
      ...(this.#standbys?.sums() ?? []),
      ...active.map((task) => [task.plan.id, task.stateSum] as const),
    ]);
  }

  // ------------------------------------------------------------ queries and control

  pause(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#member?.setPaused(isPaused);
  }

  /** Returns one store per local task that has it, or the single global store. */
  stores<S>(requested: StoreDefinition<S>): S[] {
    const name = this.#topology.storeNameOf(requested.name);
    const definition = name === requested.name ? requested : { ...requested, name };
    const found = this.#globals?.store(definition);
    if (found !== undefined) return [found];
    return (this.#member?.tasks ?? []).flatMap((task) => task.store(definition) ?? []);
  }

  metrics(): Metric[] {
    const member = this.#member;
    if (member === undefined) return [];
    const threadId = `${this.#ports.processId}-${this.#ports.thread}`;
    return [
      ...member.counts.metrics(threadId, this.#ports.cluster.ports.clock.monotonicMs()),
      ...member.tasks.flatMap((task) => task.metrics(threadId)),
      ...(this.#standbys?.metrics(threadId) ?? []),
      ...this.#collector.metrics(threadId),
    ];
  }

  /** Task plans for the assignor. Topics may have grown or been deleted since the start. */
  #plansFor(counts: ReadonlyMap<string, number>, known: TaskPlans): TaskPlans {
    const subscribed = new Set(known.all.flatMap(({ inputs }) => inputs.map(({ topic }) => topic)));
    try {
      // The group has no partition counts for the topics of global tables.
      return this.#plansOf((topic) =>
        subscribed.has(topic) ? counts.get(topic) : this.#countOf(topic),
      );
    } catch {
      // A broker that has just started may not know the topics yet.
      this.#waitForTopics(1);
      return known;
    }
  }

  /** Rejoins once the topics are back, or fails the application. */
  #waitForTopics(attempt: number): void {
    const { cluster } = this.#ports;
    cluster.backOff(attempt, () => {
      cluster.refresh(null, (outcome) => {
        if (this.#isClosed) return;
        try {
          if (outcome.ok) this.#plansOf((topic) => this.#countOf(topic));
        } catch (reason) {
          if (attempt >= TOPIC_CHECKS_MAX) return this.#events.failed(reason);
          return this.#waitForTopics(attempt + 1);
        }
        if (outcome.ok) this.#member?.rejoin("missing topics are back");
        else this.#waitForTopics(attempt);
      });
    });
  }

  #countOf(topic: string): number | undefined {
    return this.#ports.cluster.topic(topic)?.partitions.size;
  }

  /** `countOf` takes full topic names. */
  #plansOf(countOf: (topic: string) => number | undefined): TaskPlans {
    const { applicationId } = this.#settings;
    const count = (name: string): number | undefined =>
      countOf(fullNameOf(this.#topology, applicationId, name));
    const counts = partitionCountsOf(this.#topology, count, count);
    return new TaskPlans(this.#topology, applicationId, counts);
  }

  // ------------------------------------------------------------ services for tasks

  #services(consumer: GroupConsumer): TaskServices {
    const { applicationId, bufferedRecordsMax, maxTaskIdleMs } = this.#settings;
    const { clock } = this.#ports.cluster.ports;
    return {
      topology: this.#topology,
      applicationId,
      collector: this.#collector,
      changelogs: this.#changelogs,
      bufferedRecordsMax,
      maxTaskIdleMs,
      silentAfterMs: (plan) => silentAfterMs(plan, this.#topology, this.#settings),
      readCommitted: this.#isExactlyOnce,
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs(),
      plansNow: () => this.#plansOf((topic) => this.#countOf(topic)),
      topicIdOf: (topic) => this.#ports.cluster.topic(topic)?.topicId,
      positionOf: (partition) => consumer.position(partition),
      committed: (partitions, done) => consumer.committed(partitions, done),
      later: (delayMs, run) => void clock.startTimer(delayMs, run),
      warn: (message) => this.#events.warn(message),
      openState: ({ id, stores }, changed) => {
        const backend = this.#ports.states.open(id);
        try {
          return new TaskState({
            ...{ stores, backend, changed, cache: this.#cache },
            full: () => this.#member?.wantCommit(),
            warn: (message) => this.#events.warn(message),
            nowMs: () => clock.monotonicMs(),
          });
        } catch (reason) {
          backend.close();
          throw reason;
        }
      },
      environmentOf: ({ plan, counts }, state) => ({
        ...this.#environmentOf(plan.id, counts),
        rowsOf: (store) => state.rowsOf(store),
        ...(this.#globals && { globalStores: this.#globals.stores }),
      }),
    };
  }

  #environmentOf(taskId: string, counts: TaskMetrics): Omit<TaskEnvironment, "rowsOf"> {
    const { applicationId, emitIntervalMs } = this.#settings;
    return {
      applicationId,
      taskId,
      collector: this.#collector,
      wallTimeMs: () => this.#ports.cluster.ports.clock.wallMs(),
      cache: this.#cache,
      emitIntervalMs,
      ...errorPolicy(
        this.#settings,
        (record) => this.#collector.send(record),
        (record) => this.#finalDeadLetters.keep(record),
      ),
      callEnded: () => this.#member?.callEnded(),
      monotonicMs: () => this.#ports.cluster.ports.clock.monotonicMs(),
      dropped: () => counts.countDropped(),
      commitWanted: () => this.#member?.wantCommit(),
    };
  }
}
