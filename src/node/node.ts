// A node: starts and stops its workers in order, under one supervisor. The caller provides the
// ports: real ones from start-node.ts, or twins from the simulator.
//
// Runs on: main thread.

import { failure, FaultRaised, need } from "../../protocol/src/base/outcome.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { Step, Steps } from "../base/steps.ts";
import { runSteps, shared, take, takeAll } from "../base/steps.ts";
import type { NodeCounts } from "../actors/front-door/counters/reading.ts";
import { addUp } from "../actors/front-door/counters/reading.ts";
import type { Operation, OperationResult } from "../actors/internal-link/messages.ts";
import type { DirectoryFacts } from "../actors/log-directory/messages.ts";
import type { BrokerSettings } from "../config/broker-config.ts";
import type { HeldListeners } from "./listener-port.ts";
import { cannotListen, holdListeners, reachableHost } from "./listener-port.ts";
import type { AskWorkers, NodePhase } from "./node-report.ts";
import type { WorkerRequests, NodeWorkerSettings, NodeQuery } from "./node-worker.ts";
import type { Clock, Logger, NodeSockets, SocketAddress, Threads } from "../runtime/ports.ts";
import { Supervisor } from "../runtime/supervisor.ts";

export type NodePorts = {
  readonly threads: Threads;
  readonly sockets: NodeSockets;
  readonly clock: Clock;
  readonly log: Logger;
};

export type NodeOptions = {
  readonly config: BrokerSettings;
  /** Number of workers that serve clients. */
  readonly workerCount: number;
  /**
   * Whether there's an extra worker for the metadata quorum, which must not wait behind clients.
   */
  readonly hasMetadataWorker: boolean;
  /** Time limit for the first metadata image to reach all workers, including log recovery. */
  readonly readyWithinMs: number;
  /** Whether a restarted worker finds the data that its predecessor stored. */
  readonly dataOutlivesWorkers: boolean;
  /** Extra settings for the workers' adapters. The node only passes them through. */
  readonly workerExtras: Readonly<Record<string, unknown>>;
};

/** `address` is where local clients reach the first listener. It may not be the advertised one. */
export type Opened = { readonly ok: true; readonly address: SocketAddress };
export type Refused = { readonly ok: false; readonly reason: string };

/** Deadline of each shutdown phase, as a fraction of the timeout. Unused time goes to the next. */
const STOP_ENDS = { cluster: 0.3, frontDoor: 0.4, broker: 0.8, metadata: 0.9, mark: 1 };
/** Length of each extra round for logs that miss their deadline, as a fraction of the timeout. */
const STOP_TURN = STOP_ENDS.broker - STOP_ENDS.frontDoor;

export class Node {
  private readonly ports: NodePorts;
  private readonly options: NodeOptions;
  private readonly supervisor: Supervisor;
  /** Index of the metadata worker. */
  private readonly metadataWorkerIndex: number;
  private config: BrokerSettings;
  private held: HeldListeners | undefined;
  private facts: DirectoryFacts | undefined;
  private phase: NodePhase = "starting";
  /** The reason for a fatal error, once there has been one. */
  private failure: string | undefined;
  private workersStopped: Step<null> | undefined;
  /** The key set (JWKS) that signs tokens, by listener name. */
  private readonly tokenKeys = new Map<string, string | null>();
  private refreshKeys: ((listener: string) => void) | undefined;
  private readonly failed: (reason: string) => void;

  /** `failed` is called if a running node stops on a fatal error, after all workers have exited. */
  constructor(ports: NodePorts, options: NodeOptions, failed: (reason: string) => void) {
    this.ports = ports;
    this.options = options;
    this.config = options.config;
    this.failed = failed;
    const { workerCount, hasMetadataWorker } = options;
    this.metadataWorkerIndex = hasMetadataWorker ? workerCount : 0;
    const threadCount = workerCount + (hasMetadataWorker ? 1 : 0);
    this.supervisor = new Supervisor(ports, threadCount, () => this.workerSettings(), {
      // A worker that dies during startup would only die again. A worker restarted during shutdown
      // would write while the others are closing.
      mayRestart: () => this.phase === "running" && this.options.dataOutlivesWorkers,
      restarted: (workerIndex) => this.reopenWorker(workerIndex),
      failed: (reason) => this.fail(reason),
    });
  }

  start(done: (outcome: Opened | Refused) => void): void {
    runSteps(this.startSteps(), done);
  }

  /** Cancels startup, which then completes as refused once all threads have stopped. */
  cancelStart(): void {
    if (this.phase === "starting") this.fail("the node was stopped before it was ready");
  }

  /** Finishes in-flight requests, closes all logs, and marks the directories clean on success. */
  stop(withinMs: number, done: (clean: boolean) => void): void {
    this.phase = "stopping";
    runSteps(this.stopSteps(withinMs), done);
  }

  query<K extends NodeQuery>(
    name: K,
    args: WorkerRequests[K]["args"],
    done: (outcome: Outcome<WorkerRequests[K]["reply"]>) => void,
  ): void {
    const workerIndex =
      name === "describeQuorum" || name === "history" ? this.metadataWorkerIndex : 0;
    this.supervisor.request(workerIndex, name, args)(done as (outcome: Outcome<unknown>) => void);
  }

  /** Runs an operation on an internal connection (ADR 0032). The id determines the worker. */
  operate(id: number, operation: Operation, done: (result: OperationResult) => void): void {
    if (operation.do === "open" && this.phase !== "running") {
      return done(failure("refused", `the node is ${this.phase}`));
    }
    const workers = this.frontDoorWorkers();
    runSteps(
      this.tryRequest(workers[id % workers.length]!, "operate", { id, operation }),
      (reply) => done(reply.ok ? reply.value : reply),
    );
  }

  /**
   * Registers the listeners that accept tokens. `look` is called when a token has an unknown key.
   */
  followTokenKeys(listeners: readonly string[], look: (listener: string) => void): void {
    for (const listener of listeners) this.tokenKeys.set(listener, null);
    this.refreshKeys = look;
  }

  /**
   * Passes a listener's signing keys to all front doors, including those that start later. Null
   * means that the keys haven't changed.
   */
  tokenKeysRead(listener: string, jwks: string | null): void {
    if (jwks !== null) this.tokenKeys.set(listener, jwks);
    if (this.phase === "running") this.broadcastTokenKeys();
  }

  private broadcastTokenKeys(): void {
    if (this.tokenKeys.size === 0) return;
    for (const workerIndex of this.frontDoorWorkers())
      runSteps(this.sendTokenKeys(workerIndex), () => {});
  }

  private watchForMissingKeys(workerIndex: number): void {
    const request = this.supervisor.request(workerIndex, "tokenKeysWanted", {});
    request((outcome) => {
      // The worker has exited or is stopping.
      if (!outcome.ok) return;
      this.refreshKeys?.((outcome.value as { listener: string }).listener);
      this.watchForMissingKeys(workerIndex);
    });
  }

  private *sendTokenKeys(workerIndex: number): Steps<null> {
    for (const [listener, jwks] of this.tokenKeys) {
      const reply = yield* this.tryRequest(workerIndex, "tokenKeys", { listener, jwks });
      const problem = reply.ok ? reply.value.problem : reply.detail;
      if (problem === null) continue;
      const event = "the token signing keys are unusable";
      this.ports.log.write("error", event, { listener, problem });
    }
    return null;
  }

  /** Sums the counters of all workers, skipping any that are restarting. */
  count(done: (counts: NodeCounts) => void): void {
    runSteps(this.countSteps(), done);
  }

  private *countSteps(): Steps<NodeCounts> {
    const answers = yield* takeAll(this.ask("readCounters", {}));
    return addUp(answers.flatMap((answer) => (answer.ok ? [answer.value] : [])));
  }

  /** Gives node-report.ts access to the workers. */
  get asking(): AskWorkers {
    return {
      nodeId: this.config.nodeId,
      phase: this.phase,
      all: (name) => this.ask(name, {}),
      aside: (name) => (reply) =>
        runSteps(this.tryRequest(this.metadataWorkerIndex, name, {}), reply),
    };
  }

  /** Stops all workers, since none can be trusted now. Acknowledged data is already on disk. */
  private fail(reason: string): void {
    if (this.failure !== undefined) return;
    this.failure = reason;
    // A startup or shutdown in progress finishes by itself and reports the failure.
    if (this.phase === "stopping") return;
    this.stopWorkers(() => {
      if (this.phase === "running") this.failed(reason);
    });
  }

  /** Stops all threads. Repeated calls wait for the same shutdown. */
  private stopWorkers(done: (value: null) => void): void {
    this.workersStopped ??= shared(this.supervisor.stop(0));
    this.workersStopped((value) => {
      this.held?.release();
      done(value);
    });
  }

  private workerSettings(): NodeWorkerSettings {
    return {
      config: this.config,
      doorCount: this.frontDoorWorkers().length,
      ...this.options.workerExtras,
    };
  }

  private *startSteps(): Steps<Opened | Refused> {
    const { workerCount } = this.options;
    const held = yield* holdListeners(this.ports, this.config, workerCount > 1);
    if (typeof held === "string") return { ok: false, reason: held };
    this.held = held;
    this.config = held.config;
    if (this.failure !== undefined) {
      held.release();
      return { ok: false, reason: this.failure };
    }
    yield* takeAll(this.supervisor.start());

    try {
      const facts = yield* this.request(0, "prepare", {});
      if (!facts.ok) return yield* this.giveUp(facts.detail);
      this.facts = facts.value;
      for (let workerIndex = 0; workerIndex < this.supervisor.workerCount; workerIndex++) {
        yield* this.request(workerIndex, "createActors", { facts: facts.value });
      }
      const ready = yield* this.request(this.metadataWorkerIndex, "ready", {
        withinMs: this.options.readyWithinMs,
      });
      if (!ready.ok) return yield* this.giveUp(ready.reason);
      for (const workerIndex of this.frontDoorWorkers()) {
        const opened = yield* this.listen(workerIndex);
        if (!opened.ok) return yield* this.giveUp(opened.reason);
      }
    } catch (error) {
      if (!(error instanceof FaultRaised)) throw error;
      return yield* this.giveUp(error.message);
    }
    if (this.failure !== undefined) return yield* this.giveUp(this.failure);
    this.phase = "running";
    // New keys may have arrived since the workers last got them.
    this.broadcastTokenKeys();
    const { host, port } = this.config.listeners[0]!;
    return { ok: true, address: { host: reachableHost(host), port } };
  }

  /** Prefers a worker's fatal error, which explains more than its missing reply. */
  private *giveUp(reason: string): Steps<Refused> {
    yield* take<null>((done) => this.stopWorkers(done));
    return { ok: false, reason: this.failure ?? reason };
  }

  private *stopSteps(withinMs: number): Steps<boolean> {
    const { clock } = this.ports;
    let startedMs = clock.monotonicMs();
    const until = (share: number) => {
      const leftMs = startedMs + withinMs * share - clock.monotonicMs();
      return { withinMs: Math.max(0, Math.floor(leftMs)) };
    };
    let clean = true;
    yield* this.tryRequest(this.metadataWorkerIndex, "leaveCluster", until(STOP_ENDS.cluster));
    yield* takeAll(this.ask("drainFrontDoor", until(STOP_ENDS.frontDoor)));
    const drained = yield* this.drainBrokers(until(STOP_ENDS.broker), withinMs * STOP_TURN);
    clean &&= drained.isOver;
    // If closing the logs overran its share, the later phases still get their full time.
    const overMs = clock.monotonicMs() - (startedMs + withinMs * STOP_ENDS.broker);
    startedMs += Math.max(0, overMs);
    const closed = yield* this.tryRequest(
      this.metadataWorkerIndex,
      "closeMetadata",
      until(STOP_ENDS.metadata),
    );
    clean &&= closed.ok && this.failure === undefined;
    if (clean) {
      const args = { ...until(STOP_ENDS.mark), except: drained.notClean };
      const marked = yield* this.tryRequest(0, "markClean", args);
      clean = marked.ok && marked.value.ok && drained.notClean.length === 0;
    }
    if (!clean)
      this.ports.log.write("warn", "unclean shutdown: the next start recovers the logs", {});
    yield* take<null>((done) => this.stopWorkers(done));
    return clean;
  }

  /**
   * Closes all logs, and grants extra rounds as long as each makes progress. There may be
   * thousands, and recovering them after an unclean shutdown takes longer than closing them.
   */
  private *drainBrokers(
    first: { withinMs: number },
    turnMs: number,
  ): Steps<{ isOver: boolean; notClean: readonly string[] }> {
    let args = first;
    let leftBefore = Infinity;
    for (;;) {
      const answers = yield* takeAll(this.ask("drainBroker", args));
      const drained = answers.flatMap((each) => (each.ok ? [each.value] : []));
      const notClean = [...new Set(drained.flatMap((each) => each.notClean))];
      const left = drained.reduce((sum, each) => sum + each.left, 0);
      const isStuck = drained.length < answers.length || left >= leftBefore;
      if (isStuck || left === 0) return { isOver: !isStuck, notClean };
      this.ports.log.write("info", "closing the logs of partitions", { left });
      leftBefore = left;
      args = { withinMs: turnMs };
    }
  }

  /** Recreates a restarted worker's actors from disk and reopens its listeners. */
  private reopenWorker(workerIndex: number): void {
    const { facts } = this;
    if (facts === undefined) return;
    const unclean = { cleanStart: false, hasAllWritten: false };
    const directories = facts.directories.map((each) => ({ ...each, ...unclean }));
    const found = { ...facts, directories, ...unclean };
    runSteps(this.reopenSteps(workerIndex, found), (refused) => {
      if (refused !== undefined) this.reopenFailed(workerIndex, refused);
    });
  }

  private reopenFailed(workerIndex: number, why: string): void {
    // The worker died again and the supervisor has handled that, or the node is shutting down.
    if (this.phase !== "running" || this.failure !== undefined) return;
    const reason = `worker ${workerIndex} could not be restarted: ${why}`;
    this.ports.log.write("fatal", "node stops after a fatal error", { reason });
    this.fail(reason);
  }

  private *reopenSteps(workerIndex: number, facts: DirectoryFacts): Steps<string | undefined> {
    const created = yield* this.tryRequest(workerIndex, "createActors", { facts });
    if (!created.ok) return created.detail;
    if (workerIndex === this.metadataWorkerIndex) {
      const args = { withinMs: this.options.readyWithinMs };
      const ready = yield* this.tryRequest(workerIndex, "ready", args);
      if (!ready.ok) return ready.detail;
      if (!ready.value.ok) return ready.value.reason;
    }
    if (!this.frontDoorWorkers().includes(workerIndex)) return undefined;
    const opened = yield* this.listen(workerIndex);
    return opened.ok ? undefined : opened.reason;
  }

  private *listen(workerIndex: number): Steps<{ ok: true } | Refused> {
    const listeners = this.config.listeners.map(({ name, host, port, security }) => ({
      name,
      host,
      port,
      tls: security?.tls ?? undefined,
    }));
    yield* this.sendTokenKeys(workerIndex);
    const shared = this.frontDoorWorkers().length > 1;
    const listened = yield* this.tryRequest(workerIndex, "listen", { listeners, shared });
    // The worker may have died before replying.
    if (!listened.ok) return { ok: false, reason: listened.detail };
    if (this.refreshKeys !== undefined) this.watchForMissingKeys(workerIndex);
    const { failed } = listened.value;
    return failed === null
      ? { ok: true }
      : { ok: false, reason: cannotListen(failed, failed.reason) };
  }

  /**
   * Returns the workers that accept clients: all, or only the first if the OS can't share a port.
   */
  private frontDoorWorkers(): readonly number[] {
    return this.held?.canShare === true ? this.workerIndexes() : [0];
  }

  /** Returns the workers that serve clients, which excludes a separate metadata worker. */
  private workerIndexes(): number[] {
    return Array.from({ length: this.options.workerCount }, (_, index) => index);
  }

  /** Sends a request to one worker. Throws on a fault. */
  private *request<K extends keyof WorkerRequests>(
    workerIndex: number,
    name: K,
    args: WorkerRequests[K]["args"],
  ): Steps<WorkerRequests[K]["reply"]> {
    return need(yield* this.tryRequest(workerIndex, name, args));
  }

  private *tryRequest<K extends keyof WorkerRequests>(
    workerIndex: number,
    name: K,
    args: WorkerRequests[K]["args"],
  ): Steps<Outcome<WorkerRequests[K]["reply"]>> {
    const outcome = yield* take(this.supervisor.request(workerIndex, name, args));
    return outcome as Outcome<WorkerRequests[K]["reply"]>;
  }

  /** Sends the same request to every worker that serves clients. */
  private ask<K extends keyof WorkerRequests>(name: K, args: WorkerRequests[K]["args"]) {
    return this.workerIndexes().map(
      (workerIndex) => (done: (outcome: Outcome<WorkerRequests[K]["reply"]>) => void) =>
        this.supervisor.request(
          workerIndex,
          name,
          args,
        )(done as (outcome: Outcome<unknown>) => void),
    );
  }
}
