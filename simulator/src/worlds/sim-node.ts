// A complete production node running on simulated ports. Its machine and disk outlive the process,
// which the world can start, stop, kill and pause.

import type { NodeCounts } from "../../../src/actors/front-door/counters/reading.ts";
import type { BrokerSettings } from "../../../src/config/broker-config.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { runSteps } from "../../../src/base/steps.ts";
import type { NodeReport } from "../../../src/node/node-report.ts";
import { readNode } from "../../../src/node/node-report.ts";
import { Node } from "../../../src/node/node.ts";
import { createNodeWorker } from "../../../src/node/node-worker.ts";
import type { NodeWorkerSettings } from "../../../src/node/node-worker.ts";
import { recordBatchJobs } from "../../../protocol/src/kafka/record-batch/jobs.ts";
import { scramJobs } from "../../../src/security/sasl/jobs.ts";
import { jobRunner } from "../../../src/runtime/jobs.ts";
import type {
  LogLevel,
  RunningWorker,
  Sockets,
  WorkerPorts,
  WorkerStats,
} from "../../../src/runtime/ports.ts";
import { SimClock } from "../twins/clock.ts";
import { BOOT_MARK_FILE, decodeMark } from "../../../src/storage/data-directory/shutdown-marks.ts";
import type { SimWall } from "../twins/clock.ts";
import type { SimDisk } from "../twins/disk.ts";
import { SimJobs } from "../twins/jobs.ts";
import { Freezer } from "../core/freezer.ts";
import { Life } from "../core/life.ts";
import { LifeDisk } from "../twins/life-disk.ts";
import { SimLog } from "../twins/log.ts";
import type { SimPeerNetwork } from "../twins/peers.ts";
import { SimPeers } from "../twins/peers.ts";
import type { PlantedBug } from "../bugs/planted-bug.ts";
import { SimRandom } from "../twins/random.ts";
import type { Scheduler } from "../core/scheduler.ts";
import { SimSockets } from "../twins/sockets.ts";
import type { SimMachine } from "../twins/sockets.ts";
import { SimThreads } from "../twins/threads.ts";

const DATA_DIRECTORY = "/data";
const READY_WITHIN_MS = 600_000;
/** Maximum delay before a dead process is restarted, as a service manager would do. */
const RESTART_MS = 200;

export type SimNodeOptions = {
  readonly config: BrokerSettings;
  readonly workers: number;
  readonly hasAside?: boolean;
  /** Certificates for connections between nodes. */
  readonly certificates?: Pick<Sockets, "bulkTls" | "nodeTls"> | undefined;
  readonly timerLatenessMs: number;
  readonly bug: PlantedBug | undefined;
};

export type SimNodeEvents = {
  /** Called when the process exits unexpectedly or fails to start. */
  failed(reason: string): void;
  logged(level: LogLevel, event: string, fields: Readonly<Record<string, unknown>>): void;
  /** Called when a worker starts or restarts. */
  workerStarts(): void;
};

export type NodeState = "down" | "starting" | "up" | "stopping";

const runJob = jobRunner({ ...recordBatchJobs, ...scramJobs });

export class SimNode {
  readonly name: string;
  readonly machine: SimMachine;
  readonly wall: SimWall;
  readonly freezer = new Freezer();
  state: NodeState = "down";
  /** Prevents restarts. */
  staysDown = false;
  /** Number of times that the process or one of its workers has ended, cleanly or not. */
  deaths = 0;
  /** Times of unclean shutdowns. */
  readonly uncleanEndsMs: number[] = [];
  /**
   * Times when unsynced writes may have been lost: a power cut, a lost disk, or a kill before the
   * boot marker was written, which looks like a power cut.
   */
  readonly writesLostMs: number[] = [];
  /** The current process's most recent pause. */
  lastPause: { readonly fromMs: number; readonly toMs: number } | undefined;
  /** A data directory was deleted or has failed under this process. The metadata may still count on it. */
  lacksDirectory = false;
  private pausedMs = 0;
  /** Every disk that the node has had, oldest first. */
  readonly disks: SimDisk[];
  private readonly scheduler: Scheduler;
  private readonly machines: ReadonlyMap<string, SimMachine>;
  private readonly peers: SimPeerNetwork;
  /** Settings for the next start. */
  config: BrokerSettings;
  private readonly options: SimNodeOptions;
  private readonly events: SimNodeEvents;
  private process: Life | undefined;
  private threads: SimThreads | undefined;
  private node: Node | undefined;
  private readonly workers = new Map<number, RunningWorker>();
  private starts = 0;
  private restartDue = false;

  constructor(
    place: {
      scheduler: Scheduler;
      machine: SimMachine;
      machines: ReadonlyMap<string, SimMachine>;
      peers: SimPeerNetwork;
      disk: SimDisk;
      wall: SimWall;
    },
    options: SimNodeOptions,
    events: SimNodeEvents,
  ) {
    this.scheduler = place.scheduler;
    this.machine = place.machine;
    this.machines = place.machines;
    this.peers = place.peers;
    this.disks = [place.disk];
    this.wall = place.wall;
    this.name = place.machine.name;
    this.options = options;
    this.config = options.config;
    this.events = events;
  }

  get disk(): SimDisk {
    return this.disks.at(-1)!;
  }

  start(): void {
    if (this.state !== "down") return;
    this.state = "starting";
    this.restartDue = false;
    this.starts += 1;
    const life = new Life(this.scheduler, `${this.name}#${this.starts}`, this.freezer);
    const prng = this.scheduler.stream(life.name);
    this.process = life;
    const clock = new SimClock(life, this.wall, prng.stream("clock"), this.options.timerLatenessMs);
    const log = new SimLog(this.scheduler, life.name, (...line) => this.events.logged(...line));
    const threads = this.newThreads(life);
    const sockets = new SimSockets(life, this.machine, this.machines);
    this.threads = threads;
    const { workers: workerCount } = this.options;
    const options = {
      config: this.config,
      workerCount,
      hasMetadataWorker: this.options.hasAside === true,
      readyWithinMs: READY_WITHIN_MS,
      dataOutlivesWorkers: true,
      workerExtras: {},
    };
    const node = new Node({ threads, sockets, clock, log }, options, (reason) => {
      this.ended(life, reason);
    });
    this.node = node;
    node.start((opened) => {
      if (!life.alive) return;
      if (opened.ok) this.state = "up";
      else this.ended(life, opened.reason);
    });
  }

  /** Stops the node gracefully. Calls `done` with whether everything closed cleanly. */
  stop(withinMs: number, done: (clean: boolean) => void): void {
    const { node, process } = this;
    if (this.state !== "up" || node === undefined || process === undefined) return done(false);
    this.state = "stopping";
    node.stop(withinMs, (clean) => {
      if (!process.alive) return;
      this.goDown(clean);
      done(clean);
    });
  }

  /** Kills the process. Its unsynced writes stay in the page cache. */
  kill(): void {
    if (this.state === "down") return;
    this.goDown();
  }

  powerCut(): void {
    this.machine.powerOff();
    if (this.state !== "down") this.goDown();
    this.writesLostMs.push(this.scheduler.nowMs());
    this.disk.powerCut();
    this.scheduler.after(50 + 500 * this.draw(), "power is back", () => this.machine.powerOn());
  }

  /** Kills the process and replaces its disk. */
  loseDisk(disk: SimDisk): void {
    this.kill();
    this.writesLostMs.push(this.scheduler.nowMs());
    this.disks.push(disk);
  }

  /**
   * Deletes a data directory while the node runs. `before` is a copy of the disk from just before.
   */
  loseDirectory(directory: string, before: SimDisk, prng: Prng): void {
    this.writesLostMs.push(this.scheduler.nowMs());
    this.lacksDirectory = true;
    this.disks.splice(-1, 0, before);
    this.disk.replaceDirectory(directory, null, prng);
  }

  /** Unsynced writes may be lost with the directory. */
  failDirectory(directory: string, isReadOnly: boolean): void {
    this.writesLostMs.push(this.scheduler.nowMs());
    this.lacksDirectory = true;
    if (isReadOnly) this.disk.readOnlyBelow = directory;
    else this.disk.failsBelow = directory;
  }

  /** Pauses the process, like SIGSTOP. */
  pause(): void {
    if (this.state === "down" || this.freezer.isFrozen) return;
    this.pausedMs = this.scheduler.nowMs();
    this.freezer.freeze();
  }

  resume(): void {
    if (this.freezer.isFrozen) {
      this.lastPause = { fromMs: this.pausedMs, toMs: this.scheduler.nowMs() };
    }
    this.freezer.thaw();
  }

  /** Starts the process after a short delay, if it's down. */
  restartSoon(): void {
    if (this.restartDue || this.staysDown) return;
    this.restartDue = true;
    this.scheduler.after(1 + RESTART_MS * this.draw(), "restart", () => {
      this.restartDue = false;
      if (this.staysDown) return;
      if (this.machine.powered) this.start();
      else this.restartSoon();
    });
  }

  killWorker(workerIndex: number, kind: "escaped" | "crashed"): void {
    this.deaths += 1;
    this.threads?.kill(workerIndex, kind);
  }

  /** Returns the counters of every running worker. */
  stats(): WorkerStats[] {
    return [...this.workers.values()].map((worker) => worker.stats());
  }

  /** Reports request counts since the start. The node must be up. */
  count(done: (counts: NodeCounts) => void): void {
    this.node?.count(done);
  }

  /** Runs an operation on an internal connection. The node must be up. */
  operate(...args: Parameters<Node["operate"]>): void {
    this.node?.operate(...args);
  }

  /** Reports the data behind the metrics. The node must be up. */
  read(done: (report: NodeReport) => void): void {
    if (this.node !== undefined) runSteps(readNode(this.node.asking), done);
  }

  private goDown(clean = false): void {
    this.deaths += 1;
    this.process?.end();
    this.process = undefined;
    this.threads = undefined;
    this.node = undefined;
    this.workers.clear();
    this.state = "down";
    this.lacksDirectory = false;
    this.lastPause = undefined;
    this.disk.kill();
    this.freezer.thaw();
    if (clean) return;
    this.uncleanEndsMs.push(this.scheduler.nowMs());
    if (!this.hasMark) this.writesLostMs.push(this.scheduler.nowMs());
  }

  private get hasMark(): boolean {
    const found = this.disk.contentsOf(DATA_DIRECTORY).find(([name]) => name === BOOT_MARK_FILE);
    const bootId = this.disk.bootIdOf(`${DATA_DIRECTORY}/${BOOT_MARK_FILE}`);
    return found !== undefined && decodeMark(found[1])?.written === bootId;
  }

  private ended(life: Life, reason: string): void {
    if (!life.alive) return;
    this.goDown();
    this.events.failed(reason);
    this.restartSoon();
  }

  private newThreads(process: Life): SimThreads {
    const { workers: workerCount, hasAside = false } = this.options;
    const disks = new Map<Life, LifeDisk>();
    // Disk operations belong to the process, so they continue after their worker dies.
    const disk = this.disk.port((delayMs, run) => void process.after(delayMs, "disk", run));
    return new SimThreads(process, this.scheduler.stream(`${process.name} threads`), {
      workerCount,
      hasAside,
      createWorker: ({ workerIndex, life, links }, settings, events) => {
        const own = new LifeDisk(disk, life);
        disks.set(life, own);
        const ports = this.portsOf(life, { links, disk: own });
        const worker = createNodeWorker(ports, settings as NodeWorkerSettings, {
          stopNode: (reason) => events.stopNode(reason),
          ended: (end) => {
            this.workers.delete(workerIndex);
            this.deaths += 1;
            events.ended(end);
          },
        });
        this.workers.set(workerIndex, worker);
        this.events.workerStarts();
        return worker;
      },
      quiesce: (_workerIndex, life, done) => {
        const own = disks.get(life);
        disks.delete(life);
        if (own === undefined) done();
        else own.quiesce(done);
      },
    });
  }

  private portsOf(life: Life, given: Pick<WorkerPorts, "links" | "disk">): WorkerPorts {
    const { bug, timerLatenessMs } = this.options;
    const prng = this.scheduler.stream(life.name);
    const context = { life, prng: prng.stream("planted bug") };
    const ports: WorkerPorts = {
      ...given,
      clock: new SimClock(life, this.wall, prng.stream("clock"), timerLatenessMs),
      random: new SimRandom(prng.stream("random")),
      sockets: Object.assign(
        new SimSockets(life, this.machine, this.machines, this.peers.bulkHighWaterBytes),
        this.options.certificates,
      ),
      jobs: new SimJobs(life, prng.stream("jobs"), runJob),
      peers: new SimPeers(this.peers, this.machine.name, life),
      log: new SimLog(this.scheduler, life.name, (...line) => this.events.logged(...line)),
    };
    return bug?.spoil === undefined ? ports : { ...ports, ...bug.spoil(ports, context) };
  }

  private draw(): number {
    return this.scheduler.stream(`${this.name} ${this.scheduler.eventsHandled}`).float();
  }
}
