// `Gofka.startCluster`: runs each node as a child process, so it can be killed, paused and
// restarted like a real one. No child outlives the calling program.

import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StartRefused } from "../../base/start-refused.ts";
import { clearTimeout, monotonicMs, pause, setTimeout } from "../../../protocol/src/base/timers.ts";
import { checkOptions, settingsOf } from "../program-options.ts";
import type { Launched, NodeState } from "./node-process.ts";
import { launch } from "./node-process.ts";
import type { ClusterPlan, NodePlan } from "./plan.ts";
import {
  addressOf,
  discardPlan,
  newPlan,
  isNodeCount,
  NODES_MAX,
  refuseOwnSettings,
  readPlan,
  writePlan,
  HOST,
} from "./plan.ts";
import type { QuorumView } from "./cluster-view.ts";
import { viewQuorum } from "./cluster-view.ts";

export type ClusterOptions = {
  /** Number of nodes, 1 to 5. Default: 3. */
  readonly nodes?: number;
  /**
   * Directory for the cluster's data, logs and port assignments. If it already holds a cluster,
   * that cluster is restarted. Default: a temporary directory that is removed when the cluster
   * stops.
   */
  readonly dataDir?: string;
  /** `server.properties` settings for every node. */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  /** Worker threads per node. Default: 0, which runs each node on a single thread. */
  readonly workers?: number;
  /** Alias of `workers`. */
  readonly hosts?: number;
  /** Whether the nodes keep this process alive. Default: true if `dataDir` is set. */
  readonly keepAlive?: boolean;
};

export type ClusterPlace = {
  /** Client port of the first node; the others follow. Null means any free ports. */
  readonly firstPort: number | null;
  /** Listen for clients on all interfaces. */
  readonly isOpen: boolean;
};

/** Interval for polling which node leads. */
const ASK_EVERY_MS = 50;
const STOP_WITHIN_MS = 10_000;
const CONTROLLER_WITHIN_MS = 30_000;
/** Another process can take a free port before a node binds it. */
const ATTEMPTS = 5;

export class GofkaClusterNode {
  readonly nodeId: number;
  /** `host:port` for clients. Stays the same across restarts. */
  readonly bootstrapServers: string;
  private readonly plan: ClusterPlan;
  private readonly own: NodePlan;
  private readonly folder: string;
  private readonly keepsAlive: boolean;
  private launched: Launched | undefined;
  private guard: ChildProcess | undefined;

  constructor(plan: ClusterPlan, own: NodePlan, folder: string, keepsAlive = true) {
    this.keepsAlive = keepsAlive;
    this.plan = plan;
    this.own = own;
    this.folder = folder;
    this.nodeId = own.nodeId;
    this.bootstrapServers = addressOf(own);
  }

  get state(): NodeState {
    if (this.launched === undefined || this.launched.hasEnded()) return "stopped";
    return this.guard === undefined ? "running" : "paused";
  }

  /** Process ID, or undefined if the node is stopped. */
  get pid(): number | undefined {
    return this.state === "stopped" ? undefined : this.launched?.child.pid;
  }

  /**
   * Restarts the node with its data. Resolves when clients can connect, which requires a majority.
   */
  async start(): Promise<void> {
    if (this.state !== "stopped") throw new Error(`node ${this.nodeId} is already running`);
    this.launched = launch(this.plan, this.own, this.folder, { tied: true });
    if (!this.keepsAlive) this.launched.child.unref();
    await this.launched.ready();
  }

  /** Stops the node gracefully: it hands over leadership and finishes requests in flight. */
  async stop(): Promise<void> {
    if (this.state === "stopped") return;
    this.resume();
    this.signal("SIGTERM");
    const late = setTimeout(() => this.signal("SIGKILL"), STOP_WITHIN_MS);
    await this.ended();
    clearTimeout(late);
  }

  /** Kills the node with SIGKILL, simulating a crash. */
  async kill(): Promise<void> {
    if (this.state === "stopped") return;
    this.signal("SIGKILL");
    this.killGuard();
    await this.ended();
  }

  private async ended(): Promise<void> {
    this.launched?.child.ref();
    await this.launched?.ended;
  }

  /** Freezes the node with SIGSTOP. Its connections stay open. */
  pause(): void {
    if (this.state !== "running" || this.pid === undefined) {
      throw new Error(`cannot pause node ${this.nodeId}: it is ${this.state}`);
    }
    // A paused node can't see its stdin close, so a guard process wakes it when this program exits.
    const script = 'read _; kill -CONT "$1"';
    this.guard = spawn("/bin/sh", ["-c", script, "sh", String(this.pid)], {
      stdio: ["pipe", "ignore", "ignore"],
    });
    this.guard.stdin?.on("error", () => {});
    this.guard.unref();
    this.signal("SIGSTOP");
  }

  /** Resumes a paused node. Does nothing in any other state. */
  resume(): void {
    if (this.state !== "paused") return;
    this.signal("SIGCONT");
    this.killGuard();
  }

  private killGuard(): void {
    this.guard?.kill("SIGKILL");
    this.guard = undefined;
  }

  private signal(signal: NodeJS.Signals): void {
    if (this.launched?.hasEnded() === false) this.launched.child.kill(signal);
  }
}

export class GofkaCluster implements AsyncDisposable {
  readonly nodes: readonly GofkaClusterNode[];
  /** Client addresses of all nodes, as `host:port,host:port,...`. */
  readonly bootstrapServers: string;
  /** Controller addresses in the same format, for `controller.quorum.bootstrap.servers`. */
  readonly controllerServers: string;
  /** Directory with the nodes' data and their logs, `node-N.log`. */
  readonly directory: string;
  private readonly plan: ClusterPlan;
  private readonly isTemporary: boolean;
  private stopped: Promise<void> | undefined;

  private constructor(plan: ClusterPlan, directory: string, options: ClusterOptions) {
    const { dataDir, keepAlive = dataDir !== undefined } = options;
    this.plan = plan;
    this.directory = directory;
    this.isTemporary = dataDir === undefined;
    this.nodes = plan.nodes.map((node) => new GofkaClusterNode(plan, node, directory, keepAlive));
    this.bootstrapServers = plan.nodes.map(addressOf).join();
    const controllers = plan.nodes.map(({ controllerPort }) => `${HOST}:${controllerPort}`);
    this.controllerServers = controllers.join();
    if (this.isTemporary) process.once("exit", this.abandonAtExit);
  }

  /** `place` applies only to a new cluster. By default, it uses any free ports. */
  static async start(options: ClusterOptions, place?: ClusterPlace): Promise<GofkaCluster> {
    checkOptions("Gofka.startCluster", options);
    const { nodes: count = 3, dataDir, hosts = 0, workers = hosts } = options;
    if (!isNodeCount(count)) {
      const sentence = `nodes must be between 1 and ${NODES_MAX}, got ${count}`;
      throw new StartRefused(sentence, "INVALID_OPTION");
    }
    const settings = Object.fromEntries(settingsOf(options.config));
    const isOpen = place?.isOpen === true;
    refuseOwnSettings(settings);
    const known = dataDir === undefined ? undefined : readPlan(dataDir);
    if (known !== undefined && known.nodes.length !== count) {
      const there = known.nodes.length;
      throw new StartRefused(
        `the cluster in ${dataDir} was created with nodes: ${there}, not ${count}; pass the same number, or use another dataDir`,
      );
    }
    for (let attempt = 1; ; attempt++) {
      const directory = dataDir ?? mkdtempSync(join(tmpdir(), "gofka-cluster-"));
      const plan =
        known === undefined
          ? await newPlan(count, place?.firstPort ?? null, { hosts: workers, settings, isOpen })
          : { nodes: known.nodes, hosts: workers, settings, isOpen };
      writePlan(directory, plan);
      const cluster = new GofkaCluster(plan, directory, options);
      try {
        await Promise.all(cluster.nodes.map((node) => node.start()));
        return cluster;
      } catch (error) {
        await cluster.abandon();
        if (known === undefined) discardPlan(directory, plan);
        const isNamed = dataDir !== undefined || typeof place?.firstPort === "number";
        const isLast = isNamed || attempt === ATTEMPTS;
        if (isLast || !isPortTaken(error)) throw error;
      }
    }
  }

  /** Waits for a running node to lead the quorum and returns it. Rejects after `withinMs`. */
  async controller(withinMs = CONTROLLER_WITHIN_MS): Promise<GofkaClusterNode> {
    const until = monotonicMs() + withinMs;
    for (;;) {
      const view = await this.describe();
      const node = this.nodes.find(({ nodeId }) => nodeId === view?.leaderId);
      if (node?.state === "running") return node;
      if (monotonicMs() > until)
        throw new Error(`no node became the active controller within ${withinMs} ms`);
      await pause(ASK_EVERY_MS);
    }
  }

  /** Returns the leader, the term and each member's lag, or undefined if no node responds. */
  async describe(): Promise<QuorumView | undefined> {
    const running = this.plan.nodes.filter((_, at) => this.nodes[at]?.state === "running");
    const view = await viewQuorum(running);
    return view.ok ? view.value : undefined;
  }

  /** Stops every node and removes temporary data. Safe to call more than once. */
  async stop(): Promise<void> {
    this.stopped ??= this.stopAll();
    await this.stopped;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  private async stopAll(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.stop()));
    this.removeTemporary();
  }

  private async abandon(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    this.removeTemporary();
  }

  /** Removes the temporary directory if the program exits without calling `stop()`. */
  private readonly abandonAtExit = (): void => {
    for (const node of this.nodes) void node.kill();
    this.removeTemporary();
  };

  private removeTemporary(): void {
    process.off("exit", this.abandonAtExit);
    // A node that has just been killed may still create a file.
    if (this.isTemporary) rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

function isPortTaken(error: unknown): boolean {
  return error instanceof StartRefused && error.code === "PORT_IN_USE";
}
