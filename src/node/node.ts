// A node: its workers under one supervisor, opened and closed in order. The ports come from the caller:
// main.ts gives the real ones, the simulator its twins; nothing here knows the difference.
//
// Runs on: main thread.

import { FaultRaised, need } from "../../protocol/src/base/outcome.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { Step, Steps } from "../base/steps.ts";
import { runSteps, shared, take, takeAll } from "../base/steps.ts";
import type { NodeCounts } from "../actors/front-door/counters/reading.ts";
import { addUp } from "../actors/front-door/counters/reading.ts";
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
  /** Those that serve clients. */
  readonly workerCount: number;
  /** Whether there is one more, for what must not wait for these: the metadata and its quorum. */
  readonly hasAside: boolean;
  /** How long the first image may take to reach all workers: recovery of a large log included. */
  readonly readyWithinMs: number;
  /** Whether a worker that is started anew finds what the dead one had kept. */
  readonly dataOutlivesWorkers: boolean;
  /** What the workers are told besides their configuration: the ports' business, not the node's. */
  readonly workerExtras: Readonly<Record<string, unknown>>;
};

/** `address`: where clients on the same machine connect, by the first listener. Others are told what is advertised. */
export type Opened = { readonly ok: true; readonly address: SocketAddress };
export type Refused = { readonly ok: false; readonly reason: string };

/** By which share of the time that a stop may take each part ends: the next one gets what it leaves. */
const STOP_ENDS = { cluster: 0.3, frontDoor: 0.4, broker: 0.8, metadata: 0.9, mark: 1 };
/** Logs that are not closed by then get further turns, each as long as what the first one is promised. */
const STOP_TURN = STOP_ENDS.broker - STOP_ENDS.frontDoor;

export class Node {
  private readonly ports: NodePorts;
  private readonly options: NodeOptions;
  private readonly supervisor: Supervisor;
  /** The worker of the metadata. */
  private readonly asideIndex: number;
  private config: BrokerSettings;
  private held: HeldListeners | undefined;
  private facts: DirectoryFacts | undefined;
  private phase: NodePhase = "starting";
  /** Why the node ended though nobody asked it to. */
  private failure: string | undefined;
  private workersStopped: Step<null> | undefined;
  /** By listener: who signs tokens there, as it is published. */
  private readonly tokenKeys = new Map<string, string | null>();
  private lookForKeys: ((listener: string) => void) | undefined;
  private readonly failed: (reason: string) => void;

  /** `failed` is heard when a running node has ended though nobody asked it to: all workers are gone. */
  constructor(ports: NodePorts, options: NodeOptions, failed: (reason: string) => void) {
    this.ports = ports;
    this.options = options;
    this.config = options.config;
    this.failed = failed;
    const { workerCount, hasAside } = options;
    this.asideIndex = hasAside ? workerCount : 0;
    const threadCount = workerCount + (hasAside ? 1 : 0);
    this.supervisor = new Supervisor(ports, threadCount, () => this.workerSettings(), {
      // One that dies while the node starts would only die again; one that dies while it stops would
      // write beside those who are leaving.
      mayRestart: () => this.phase === "running" && this.options.dataOutlivesWorkers,
      restarted: (workerIndex) => this.reopenWorker(workerIndex),
      failed: (reason) => this.fail(reason),
    });
  }

  start(done: (outcome: Opened | Refused) => void): void {
    runSteps(this.startSteps(), done);
  }

  /** Ends a start that is under way: it comes out as refused once every thread is free. */
  cancelStart(): void {
    if (this.phase === "starting") this.fail("the node was stopped before it was ready");
  }

  /** Answers what is in flight, closes every log, and marks the directory clean if all went well. */
  stop(withinMs: number, done: (clean: boolean) => void): void {
    this.phase = "stopping";
    runSteps(this.stopSteps(withinMs), done);
  }

  /** A question about the node as a whole. */
  query<K extends NodeQuery>(
    name: K,
    args: WorkerRequests[K]["args"],
    done: (outcome: Outcome<WorkerRequests[K]["reply"]>) => void,
  ): void {
    const workerIndex = name === "describeQuorum" || name === "history" ? this.asideIndex : 0;
    this.supervisor.request(workerIndex, name, args)(done as (outcome: Outcome<unknown>) => void);
  }

  /** Of each listener whose clients show tokens; `look`: a token has come that none of its keys has signed. */
  followTokenKeys(listeners: readonly string[], look: (listener: string) => void): void {
    for (const listener of listeners) this.tokenKeys.set(listener, null);
    this.lookForKeys = look;
  }

  /**
   * Keys that sign tokens have been read, or there is nothing new (null): every worker that has clients is told, those that
   * begin later too.
   */
  tokenKeysRead(listener: string, jwks: string | null): void {
    if (jwks !== null) this.tokenKeys.set(listener, jwks);
    if (this.phase === "running") this.tellAllTokenKeys();
  }

  private tellAllTokenKeys(): void {
    if (this.tokenKeys.size === 0) return;
    for (const workerIndex of this.doors()) runSteps(this.tellTokenKeys(workerIndex), () => {});
  }

  private hearOfMissingKeys(workerIndex: number): void {
    const request = this.supervisor.request(workerIndex, "tokenKeysWanted", {});
    request((outcome) => {
      // The worker is gone, or stops.
      if (!outcome.ok) return;
      this.lookForKeys?.((outcome.value as { listener: string }).listener);
      this.hearOfMissingKeys(workerIndex);
    });
  }

  private *tellTokenKeys(workerIndex: number): Steps<null> {
    for (const [listener, jwks] of this.tokenKeys) {
      const told = yield* this.tryRequest(workerIndex, "tokenKeys", { listener, jwks });
      const problem = told.ok ? told.value.problem : told.detail;
      if (problem === null) continue;
      const event = "the keys that sign tokens cannot be used";
      this.ports.log.write("error", event, { listener, problem });
    }
    return null;
  }

  /** What all workers have counted. One that is being started anew has nothing to tell. */
  count(done: (counts: NodeCounts) => void): void {
    runSteps(this.countSteps(), done);
  }

  private *countSteps(): Steps<NodeCounts> {
    const answers = yield* takeAll(this.ask("readCounters", {}));
    return addUp(answers.flatMap((answer) => (answer.ok ? [answer.value] : [])));
  }

  /** For what is told of the node (node-report.ts). */
  get asking(): AskWorkers {
    return {
      nodeId: this.config.nodeId,
      phase: this.phase,
      all: (name) => this.ask(name, {}),
      aside: (name) => (told) => runSteps(this.tryRequest(this.asideIndex, name, {}), told),
    };
  }

  /** No worker is to be trusted any more, so none goes on: what was acked is on disk. */
  private fail(reason: string): void {
    if (this.failure !== undefined) return;
    this.failure = reason;
    // A start and a stop that are under way come to their end by themselves, and tell it there.
    if (this.phase === "stopping") return;
    this.stopWorkers(() => {
      if (this.phase === "running") this.failed(reason);
    });
  }

  /** Frees every thread; whoever asks again waits for the same end. */
  private stopWorkers(done: (value: null) => void): void {
    this.workersStopped ??= shared(this.supervisor.stop(0));
    this.workersStopped((value) => {
      this.held?.release();
      done(value);
    });
  }

  private workerSettings(): NodeWorkerSettings {
    return { config: this.config, doorCount: this.doors().length, ...this.options.workerExtras };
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
      const ready = yield* this.request(this.asideIndex, "ready", {
        withinMs: this.options.readyWithinMs,
      });
      if (!ready.ok) return yield* this.giveUp(ready.reason);
      for (const workerIndex of this.doors()) {
        const opened = yield* this.listen(workerIndex);
        if (!opened.ok) return yield* this.giveUp(opened.reason);
      }
    } catch (error) {
      if (!(error instanceof FaultRaised)) throw error;
      return yield* this.giveUp(error.message);
    }
    if (this.failure !== undefined) return yield* this.giveUp(this.failure);
    this.phase = "running";
    // Some may have come since the workers were told.
    this.tellAllTokenKeys();
    const { host, port } = this.config.listeners[0]!;
    return { ok: true, address: { host: reachableHost(host), port } };
  }

  /** What a worker died of says more than that it did not answer. */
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
    yield* this.tryRequest(this.asideIndex, "leaveCluster", until(STOP_ENDS.cluster));
    yield* takeAll(this.ask("drainFrontDoor", until(STOP_ENDS.frontDoor)));
    const drained = yield* this.drainBrokers(until(STOP_ENDS.broker), withinMs * STOP_TURN);
    clean &&= drained.isOver;
    // What the logs took beyond their share is not taken from those that follow.
    const overMs = clock.monotonicMs() - (startedMs + withinMs * STOP_ENDS.broker);
    startedMs += Math.max(0, overMs);
    const closed = yield* this.tryRequest(
      this.asideIndex,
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
   * Closes all logs. There may be thousands, and a start after an unclean stop takes longer than closing them
   * does: so further turns are granted for as long as each brings it on.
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

  /** A worker died and is back with no actors: it recovers them from disk and listens again. */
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
    // It died once more, and the supervisor has drawn the conclusion; or everything is at its end.
    if (this.phase !== "running" || this.failure !== undefined) return;
    const reason = `worker ${workerIndex} could not be restarted: ${why}`;
    this.ports.log.write("fatal", "node stops after a fatal error", { reason });
    this.fail(reason);
  }

  private *reopenSteps(workerIndex: number, facts: DirectoryFacts): Steps<string | undefined> {
    const created = yield* this.tryRequest(workerIndex, "createActors", { facts });
    if (!created.ok) return created.detail;
    if (workerIndex === this.asideIndex) {
      const args = { withinMs: this.options.readyWithinMs };
      const ready = yield* this.tryRequest(workerIndex, "ready", args);
      if (!ready.ok) return ready.detail;
      if (!ready.value.ok) return ready.value.reason;
    }
    if (!this.doors().includes(workerIndex)) return undefined;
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
    yield* this.tellTokenKeys(workerIndex);
    const shared = this.doors().length > 1;
    const listened = yield* this.tryRequest(workerIndex, "listen", { listeners, shared });
    // The worker may die before it has answered.
    if (!listened.ok) return { ok: false, reason: listened.detail };
    if (this.lookForKeys !== undefined) this.hearOfMissingKeys(workerIndex);
    const { failed } = listened.value;
    return failed === null
      ? { ok: true }
      : { ok: false, reason: cannotListen(failed, failed.reason) };
  }

  /** Workers that listen for clients: all, or the first where the system has one listener for an address. */
  private doors(): readonly number[] {
    return this.held?.canShare === true ? this.workerIndexes() : [0];
  }

  /** Of those that serve clients. */
  private workerIndexes(): number[] {
    return Array.from({ length: this.options.workerCount }, (_, index) => index);
  }

  /** A request to one worker; a fault ends the steps. */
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

  /** The same request to every worker that serves clients. */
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
