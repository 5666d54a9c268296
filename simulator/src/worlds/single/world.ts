// A world with one node, several clients and a network between them. It runs in four phases. First,
// clients work while faults happen. Second, the faults are healed and pending work must finish.
// Third, the node must serve new clients normally. Last, it's restarted and its logs are checked
// from start to end.

import { Admin } from "../../../../clients/node/src/admin.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Prng } from "../../../../src/base/prng.ts";
import type { BrokerSettings } from "../../../../src/config/broker-config.ts";
import { resolveBrokerSettings } from "../../../../src/config/broker-config.ts";
import type { LogLevel } from "../../../../src/runtime/ports.ts";
import { CLEANED_SUFFIX } from "../../../../src/storage/file-names.ts";
import { checkBounds, isIdle } from "../../checkers/bounds.ts";
import { checkWholeLog } from "../../checkers/whole-log.ts";
import { WireWatch } from "../../checkers/wire-watch.ts";
import { SimWall } from "../../twins/clock.ts";
import { SimDisk } from "../../twins/disk.ts";
import { Faults } from "../../faults/single-node.ts";
import { groupEpilogue } from "../../workload/groups/epilogue.ts";
import { GroupHistories } from "../../workload/groups/history.ts";
import type { Send } from "../../workload/history.ts";
import { History } from "../../workload/history.ts";
import { SimNetwork } from "../../twins/network.ts";
import { SimPeerNetwork } from "../../twins/peers.ts";
import type { PlantedBug } from "../../bugs/planted-bug.ts";
import { Scheduler } from "../../core/scheduler.ts";
import { SimNode } from "../sim-node.ts";
import { SimMachine } from "../../twins/sockets.ts";
import type { WorldConfig } from "./config.ts";
import { transactionEpilogue } from "../../workload/transactions/epilogue.ts";
import { transactionTopics } from "../../workload/transactions/topics.ts";
import { Verdict } from "../../core/verdict.ts";
import { ConsumerClient } from "../../workload/consumer.ts";
import type { ProducerClient } from "../../workload/producer.ts";
import { readWholeLogs } from "../../workload/read-all.ts";
import type { Stage } from "../../workload/sim-client.ts";
import { SimClient } from "../../workload/sim-client.ts";
import { ClientPool } from "../../workload/client-pool.ts";

const WALL_START_MS = 1_800_000_000_000;

/** Time limits in virtual time. Exceeding one is a violation. */
const START_WITHIN_MS = 60_000;
const SETTLE_WITHIN_MS = 300_000;
/** On top of the request's own maximum wait. */
const ANSWER_WITHIN_MS = 4_000;
const PROBE_WITHIN_MS = 120_000;
/** Measured from the last compaction step. */
const IDLE_WITHIN_MS = 5_000;
const COMPACTED_WITHIN_MS = 300_000;
const PROBE_ROUNDS = 3;
const PARKED_MS = 600_000;
const WOKEN_WITHIN_MS = 20_000;
const READ_WITHIN_MS = 120_000;
const AFTERSHOCK_MS = 5_000;
const CHECK_EVERY_MS = 250;
/** A world with more events is assumed to be in a livelock. */
const EVENTS_MAX = 5_000_000;

export class World {
  readonly scheduler: Scheduler;
  readonly verdict: Verdict;
  readonly history: History;
  readonly node: SimNode;
  readonly watch: WireWatch;
  faults: Faults | undefined;
  clientPool: ClientPool | undefined;
  private readonly config: WorldConfig;
  private readonly network: SimNetwork;
  private readonly machines = new Map<string, SimMachine>();
  private readonly disk: SimDisk;
  private readonly stage: Stage;
  private healedAtMs = Infinity;
  /** Time since which the node has been up and free of faults. */
  private calmAtMs = Infinity;
  private clientsMade = 0;

  constructor(config: WorldConfig, bug?: PlantedBug) {
    this.config = config;
    const scheduler = new Scheduler(config.seed);
    this.scheduler = scheduler;
    this.verdict = new Verdict(() => scheduler.nowMs());
    this.history = new History(config.seed);
    this.watch = new WireWatch(this.verdict, () => scheduler.nowMs());
    this.network = new SimNetwork(scheduler, config.network);
    this.disk = new SimDisk(scheduler.stream("disk"), config.disk);
    const wall = new SimWall(WALL_START_MS);
    const { machines, disk } = this;
    const machine = this.newMachine(NODE);
    const peers = new SimPeerNetwork(this.network);
    this.node = new SimNode(
      { scheduler, machine, machines, peers, disk, wall },
      {
        config: brokerSettings(config),
        workers: config.workers,
        timerLatenessMs: config.timerLatenessMs,
        bug,
      },
      {
        failed: (reason) => this.nodeFailed(reason),
        logged: (level, event) => this.nodeLogged(level, event),
        workerStarts: () => this.faults?.workerStarts(),
      },
    );
    this.stage = {
      scheduler,
      machines,
      wall: new SimWall(WALL_START_MS),
      watch: this.watch,
      verdict: this.verdict,
      history: this.history,
      groups: new GroupHistories(),
      broker: { host: NODE, port: PORT },
      requestTimeoutMs: config.requestTimeoutMs,
      topics: config.topics,
      deaths: () => this.node.deaths,
    };
  }

  /** Runs all phases, stopping at the first violation. */
  run(): void {
    const { verdict, scheduler } = this;
    this.node.start();
    this.mustHappen("the node starts", () => this.node.state === "up", START_WITHIN_MS);
    this.createTopics();
    if (verdict.violation !== undefined) return;
    const clientPool = new ClientPool(this.config, () => this.newClient());
    this.clientPool = clientPool;
    this.faults = this.newFaults(clientPool);
    this.runChecked(() => false, this.config.faultyMs);

    this.healedAtMs = scheduler.nowMs();
    this.faults.heal();
    this.runChecked(() => false, AFTERSHOCK_MS);
    this.mustHappen("a healed node is up", () => this.node.state === "up", START_WITHIN_MS);
    clientPool.quiet();
    if (this.faults.diskFailed) this.restart("anyhow");
    this.calmAtMs = scheduler.nowMs();
    const settled = (): boolean => clientPool.underWay() === 0;
    this.mustHappen("every record is settled", settled, SETTLE_WITHIN_MS);
    this.probe();
    if (verdict.violation === undefined) this.lookAtGroups(clientPool);
    if (verdict.violation === undefined) this.lookAtTransactions(clientPool);
    clientPool.end();
    if (verdict.violation !== undefined) return;

    this.runChecked(() => false, 5_000);
    this.comeToRest();
    this.calmAtMs = Infinity;
    this.restart("orderly");
    this.readEverything();
  }

  /**
   * Waits for the workers to become idle. Compaction may have fallen behind because of little
   * memory, a slow disk or throttling, so it gets extra time while it makes progress.
   */
  private comeToRest(): void {
    const { disk, scheduler } = this;
    let steppedAtMs = scheduler.nowMs();
    disk.beforeOperation = (_, { operation, args }) => {
      // The clients are gone, so only compaction reads.
      const isStep = operation === "read" || ("path" in args && args.path.endsWith(CLEANED_SUFFIX));
      if (isStep) steppedAtMs = scheduler.nowMs();
    };
    const idle = (): boolean => isIdle(this.node.stats());
    const stuck = (): boolean => scheduler.nowMs() - steppedAtMs >= IDLE_WITHIN_MS;
    const ended = (): boolean => idle() || stuck();
    this.mustHappen("compaction finishes", ended, COMPACTED_WITHIN_MS);
    disk.beforeOperation = undefined;
    this.verdict.hold(!stuck() || idle(), "an idle worker has no pending work", () => {
      return `${IDLE_WITHIN_MS} ms after compaction's last step`;
    });
  }

  private createTopics(): void {
    const client = this.newClient();
    const admin = new Admin(client.cluster);
    let created = 0;
    const { topics, transactions } = this.config;
    for (const { name, promise } of topics) this.history.promiseTopic(name, promise);
    const others = transactions === undefined ? [] : transactionTopics(transactions);
    const all = [...topics, ...others];
    for (const { name, partitions, configs } of all) {
      admin.createTopics([{ name, partitions, replicationFactor: 1, configs }], (outcome) => {
        const result = outcome.ok ? outcome.value.topics[0] : undefined;
        if (result?.errorCode === ErrorCode.NONE) created += 1;
        else this.verdict.fail("topics can be created", `${name}: ${JSON.stringify(outcome)}`);
      });
    }
    this.mustHappen("topics can be created", () => created === all.length, START_WITHIN_MS);
    client.end();
  }

  /** Restarts the node. With `orderly`, it must report a clean stop. */
  private restart(how: "orderly" | "anyhow" | "killed"): void {
    if (how === "killed") this.node.kill();
    else {
      let stopped = false;
      this.node.stop(10_000, (clean) => {
        stopped = true;
        const isFine = clean || how === "anyhow";
        this.verdict.hold(isFine, "a healthy node stops cleanly", () => "the stop was unclean");
      });
      this.mustHappen("the node stops", () => stopped, START_WITHIN_MS);
    }
    this.node.start();
    this.mustHappen("the node starts again", () => this.node.state === "up", START_WITHIN_MS);
  }

  /**
   * A new producer writes to every partition, and every record must be accepted. A consumer with a
   * very long fetch wait must get each one promptly, which proves that parked fetches are woken.
   */
  private probe(): void {
    const reader = this.newClient();
    const seen = new Set<number>();
    const waiting = { minBytes: 1, maxWaitMs: PARKED_MS, sessions: true };
    const consuming = new ConsumerClient(reader, waiting, (_, records) => {
      for (const { send } of records) seen.add(send.id);
    });
    consuming.start(() => "latest");
    this.runChecked(() => false, 2_000);
    const writer = this.newClient();
    const probing = ClientPool.probing(writer);
    let known = false;
    writer.learn(() => (known = true));
    this.mustHappen("a healed node is reachable", () => known, PROBE_WITHIN_MS);
    for (let round = 0; round < PROBE_ROUNDS; round++) {
      const sent = this.sendProbes(probing);
      const settled = (): boolean => sent.every(({ outcome }) => outcome !== "pending");
      this.mustHappen("a healed node accepts records", settled, PROBE_WITHIN_MS);
      for (const { outcome, id, topic, index, code } of sent) {
        this.verdict.hold(outcome === "ok", "a healed node accepts every record", () => {
          return `${topic}-${index}: record ${id} was ${outcome}, ${code}`;
        });
      }
      const areFetched = (): boolean => sent.every(({ id }) => seen.has(id));
      this.mustHappen("a parked fetch wakes when records arrive", areFetched, WOKEN_WITHIN_MS);
    }
    consuming.close();
    reader.end();
    writer.end();
  }

  private sendProbes(probing: ProducerClient): Send[] {
    if (this.verdict.violation !== undefined) return [];
    return this.config.topics.flatMap(({ name, partitions }) =>
      Array.from({ length: partitions }, (_, index) => probing.send(name, index, "small")),
    );
  }

  private lookAtGroups(clientPool: ClientPool): void {
    groupEpilogue({
      config: this.config,
      clientPool,
      verdict: this.verdict,
      prng: this.scheduler.stream("group epilogue"),
      nowMs: () => this.scheduler.nowMs(),
      newClient: () => this.newClient(),
      mustHappen: (what, condition, withinMs) => this.mustHappen(what, condition, withinMs),
      pass: (spanMs) => void this.runChecked(() => false, spanMs),
      restart: (how) => this.restartCalmly(how),
      endOf: (topic, index) => this.endOf(topic, index),
    });
  }

  private lookAtTransactions({ transactions }: ClientPool): void {
    if (transactions === undefined) return;
    transactionEpilogue(transactions, {
      verdict: this.verdict,
      newClient: () => this.newClient().transactional(),
      mustHappen: (...words) => this.mustHappen(...words),
      restart: () => this.restartCalmly("killed"),
    });
  }

  private restartCalmly(how: "orderly" | "killed"): void {
    this.calmAtMs = Infinity;
    this.restart(how);
    this.calmAtMs = this.scheduler.nowMs();
  }

  /** Returns the offset after the last record acknowledged since the world was healed. */
  private endOf(topic: string, index: number): number {
    const { sends } = this.history.partition(topic, index);
    const since = sends.filter(({ outcome, settledAtMs }) => {
      return outcome === "ok" && settledAtMs > this.healedAtMs + AFTERSHOCK_MS;
    });
    return since.reduce((end, { offset }) => Math.max(end, offset + 1), 0);
  }

  private readEverything(): void {
    const client = this.newClient();
    let done = false;
    readWholeLogs(client, (logs) => {
      const nowMs = this.scheduler.nowMs();
      for (const [partition, log] of logs) checkWholeLog(this.verdict, partition, log, nowMs);
      done = true;
    });
    this.mustHappen("every log can be read to its end", () => done, READ_WITHIN_MS);
    client.end();
  }

  private newFaults(clientPool: ClientPool): Faults {
    const { scheduler, network, node, disk, history, config } = this;
    const victims = {
      scheduler,
      network,
      node,
      disk,
      history,
      workers: config.workers,
      hasTransactions: config.transactions !== undefined,
      clientMachines: () => [...this.machines.keys()].filter((name) => name !== NODE),
      replaceClient: (prng: Prng) => clientPool.replaceOne(prng),
    };
    return new Faults(victims, config.faults);
  }

  private newMachine(name: string): SimMachine {
    const machine = new SimMachine(this.network, name);
    this.machines.set(name, machine);
    return machine;
  }

  private newClient(): SimClient {
    this.clientsMade += 1;
    const name = `client${this.clientsMade}`;
    return new SimClient(this.stage, this.newMachine(name), name);
  }

  private mustHappen(
    what: string,
    condition: () => boolean,
    withinMs: number,
    instead = (): string => "",
  ): void {
    if (this.verdict.violation !== undefined) return;
    const happened = this.runChecked(condition, withinMs);
    this.verdict.hold(happened, what, () => `not within ${withinMs} ms; ${instead()}`);
  }

  /** Runs the world with periodic checks. Returns true if the condition became true. */
  private runChecked(condition: () => boolean, withinMs: number): boolean {
    const { scheduler, verdict } = this;
    const untilMs = scheduler.nowMs() + withinMs;
    let nextCheckMs = scheduler.nowMs() + CHECK_EVERY_MS;
    const stop = (): boolean =>
      condition() || verdict.violation !== undefined || scheduler.nowMs() >= nextCheckMs;
    // The scheduler's resolution is one microsecond.
    while (untilMs - scheduler.nowMs() > 0.001) {
      const leftMs = Math.min(untilMs - scheduler.nowMs(), CHECK_EVERY_MS);
      const stepMs = scheduler.nowMs() + leftMs;
      if (!scheduler.runUntil(stop, leftMs)) scheduler.advanceTo(stepMs);
      if (verdict.violation !== undefined) return false;
      if (condition()) return true;
      if (scheduler.nowMs() < nextCheckMs) continue;
      nextCheckMs = scheduler.nowMs() + CHECK_EVERY_MS;
      this.check();
    }
    return condition();
  }

  private check(): void {
    checkBounds(this.verdict, this.node.stats());
    if (this.calmAtMs < Infinity) this.watch.checkForgotten(this.calmAtMs, ANSWER_WITHIN_MS);
    const { eventsHandled } = this.scheduler;
    this.verdict.hold(eventsHandled < EVENTS_MAX, "the world stays within its event limit", () => {
      return `${eventsHandled} events`;
    });
  }

  private nodeFailed(reason: string): void {
    this.scheduler.trace.line(this.scheduler.nowMs(), `*** node failed: ${reason}`);
    const bug = reason.startsWith("a bug in worker");
    this.verdict.hold(!bug, "no assertion fails", () => reason);
    // The last fault may take a moment to show.
    const healed = this.scheduler.nowMs() > this.healedAtMs + AFTERSHOCK_MS;
    this.verdict.hold(!healed, "a healed node stays up", () => reason);
  }

  private nodeLogged(level: LogLevel, event: string): void {
    const escaped = level === "error" && event === "unexpected exception in an actor";
    const excused = this.faults?.diskFailed === true;
    this.verdict.hold(!escaped || excused, "no exception leaves an actor", () => event);
  }
}

const NODE = "node";
const PORT = 9092;
const DATA_DIRECTORY = "/data";

function brokerSettings(config: WorldConfig): BrokerSettings {
  const resolved = resolveBrokerSettings({
    "node.id": "1",
    listeners: `PLAINTEXT://${NODE}:${PORT}`,
    "advertised.listeners": `PLAINTEXT://${NODE}:${PORT}`,
    "log.dirs": DATA_DIRECTORY,
    "auto.create.topics.enable": "false",
    ...config.broker,
  });
  if ("problems" in resolved) throw new Error(resolved.problems.join("; "));
  return resolved.settings;
}
