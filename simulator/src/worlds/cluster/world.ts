// A cluster of one to five nodes. Clients create and delete topics and write records while a plan
// (plan.ts) injects faults. Then a majority is healed and must make progress
// (checkers/liveness.ts). Finally all nodes are healed, and must agree on the topics and hold every
// acknowledged record (checkers/convergence.ts).

import type { Prng } from "../../../../src/base/prng.ts";
import { majorityOf } from "../../../../src/actors/raft-node/core/voters.ts";
import { votersOf } from "../../../../src/actors/raft-node/core/state.ts";
import { EqualImages } from "../../checkers/equal-images.ts";
import { RaftWatch } from "../../checkers/raft-watch.ts";
import { ReplicaWatch } from "../../checkers/replica-watch.ts";
import { UncleanElections } from "../../checkers/unclean-elections.ts";
import { SimWall } from "../../twins/clock.ts";
import type { ConvergenceContext } from "../../checkers/convergence.ts";
import { mustAgree, checkRecords } from "../../checkers/convergence.ts";
import { ClusterFaults } from "../../faults/cluster.ts";
import { checkLiveness, injectLastingFaults } from "../../checkers/liveness.ts";
import type { ClusterConfig, ClusterPlan, Replication } from "./plan.ts";
import { settingsOf } from "./settings.ts";
import { ClusterTransactions } from "../../workload/transactions/in-cluster.ts";
import type { ClusterStage } from "../../workload/transactions/in-cluster.ts";
import { calmDisk, SimDisk } from "../../twins/disk.ts";
import { calmNetwork, SimNetwork } from "../../twins/network.ts";
import { SimPeerNetwork } from "../../twins/peers.ts";
import type { PlantedBug } from "../../bugs/planted-bug.ts";
import { Scheduler } from "../../core/scheduler.ts";
import { amongNodes } from "./security.ts";
import { SimNode } from "../sim-node.ts";
import { SimMachine } from "../../twins/sockets.ts";
import { ClusterStreams } from "../../workload/streams/word-count.ts";
import { Verdict } from "../../core/verdict.ts";
import type { AckedRecord } from "../../workload/cluster-clients.ts";
import { ClusterWitness } from "../../workload/cluster-witness.ts";
import { ClusterClients, nameOf, RECORDS_TOPIC } from "../../workload/cluster-clients.ts";
import { HighWatermarkReader } from "../../workload/high-watermark-reader.ts";

const WALL_START_MS = 1_800_000_000_000;
const START_WITHIN_MS = 60_000;
const PROGRESS_WITHIN_MS = 60_000;
const SETTLE_MS = 2_000;
const RESTART_WITHIN_MS = 5_000;
const CLOSED_UNTIL_RESTART = [
  "cannot open the log of a partition",
  "partition rejects writes until the node restarts",
];

export class ClusterWorld {
  readonly scheduler: Scheduler;
  readonly verdict: Verdict;
  readonly nodes: SimNode[] = [];
  readonly clients: ClusterClients;
  readonly faults: ClusterFaults;
  readonly watch: RaftWatch;
  readonly images: EqualImages;
  readonly elections: UncleanElections;
  private replicas: ReplicaWatch | undefined;
  private readonly workloads: { quiet(): void; checkFinalState(): void }[] = [];
  private readonly plan: ClusterPlan;
  private readonly config: ClusterConfig;
  private readonly bug: PlantedBug | undefined;
  private readonly network: SimNetwork;
  private readonly machines = new Map<string, SimMachine>();
  private readonly prng: Prng;
  /** Nodes that came back without their disk. */
  private readonly wiped = new Set<SimNode>();
  /** Nodes that reported a partition that stays closed until they restart. */
  private readonly lacking = new Set<SimNode>();
  /** Nodes that ever reported such a partition, or had a disk fault. */
  private readonly hadFaults = new Set<SimNode>();
  /** The node that most recently lost a disk or had one fail. */
  private harmed: SimNode | undefined;
  private isCalm = false;

  constructor(plan: ClusterPlan, bug?: PlantedBug) {
    const { config } = plan;
    this.plan = plan;
    this.config = config;
    this.bug = bug;
    const scheduler = new Scheduler(config.seed);
    this.scheduler = scheduler;
    this.prng = scheduler.stream("cluster");
    this.verdict = new Verdict(() => scheduler.nowMs());
    const { latencyMs, stragglersPerMille } = config;
    this.network = new SimNetwork(scheduler, { ...calmNetwork, latencyMs, stragglersPerMille });
    const peers = new SimPeerNetwork(this.network, config.bulkHighWaterBytes);
    const wall = new SimWall(WALL_START_MS);
    this.clients = new ClusterClients(
      scheduler,
      this.network,
      this.machines,
      wall,
      config.isSecured,
    );
    for (let nodeId = 1; nodeId <= config.nodes; nodeId++) this.addNode(nodeId, peers);
    this.watch = new RaftWatch(this.verdict, (nodeId) => this.nodes[nodeId - 1]!.disk);
    this.images = new EqualImages(this.verdict);
    this.elections = new UncleanElections(RECORDS_TOPIC, () => scheduler.nowMs());
    const { network, nodes } = this;
    this.faults = new ClusterFaults(
      {
        scheduler,
        network,
        peers,
        nodes,
        directories: config.directories ?? 1,
        suspect: (node) => void this.hadFaults.add(node),
        mayLoseDisk: (node) => this.mayLoseDisk(node),
        mayFailDisk: (node) => this.mayFailDisk(node),
        newDisk: (node) => this.newDisk(`${node.name} ${scheduler.eventsHandled}`),
      },
      this.diskOptions,
    );
  }

  private get diskOptions(): typeof calmDisk {
    return { ...calmDisk, syncLatencyMs: this.config.syncMs };
  }

  private newDisk(name: string): SimDisk {
    return new SimDisk(this.scheduler.stream(`disk ${name}`), this.diskOptions);
  }

  private addNode(nodeId: number, peers: SimPeerNetwork): void {
    const { scheduler, machines, config } = this;
    const name = nameOf(nodeId);
    const machine = new SimMachine(this.network, name);
    machines.set(name, machine);
    const wall = new SimWall(WALL_START_MS, config.ticking[nodeId - 1]);
    const disk = this.newDisk(name);
    const node = new SimNode(
      { scheduler, machine, machines, peers, disk, wall },
      {
        config: settingsOf(nodeId, config),
        workers: config.workers,
        hasAside: config.hasAside === true,
        certificates: config.isSecured === true ? amongNodes(nodeId) : undefined,
        timerLatenessMs: 1,
        bug: this.bug,
      },
      {
        failed: (reason) => {
          const bug = reason.startsWith("a bug in worker");
          // A node may report an earlier disk failure only after it's healed.
          const isCalm = this.isCalm && this.faults.isSpared(name) && !reason.includes("simulated");
          this.verdict.hold(!bug && !isCalm, "a node stays up", () => `${name}: ${reason}`);
        },
        logged: (level, event, { fault }) => {
          const escaped = level === "error" && event === "unexpected exception in an actor";
          this.verdict.hold(!escaped, "no exception leaves an actor", () => `${name}: ${event}`);
          if (!CLOSED_UNTIL_RESTART.some((each) => event.startsWith(each))) return;
          this.verdict.hold(fault !== "ENOSPC", "a replica survives a full disk", () => name);
          this.lacking.add(node);
          this.hadFaults.add(node);
        },
        workerStarts: () => void this.lacking.delete(node),
      },
    );
    this.network.freezers.set(name, node.freezer);
    this.nodes.push(node);
  }

  /**
   * Allows one lost disk at a time. Until every voter's directory id is known, no node can detect a
   * lost disk (KIP-853). Outside of `--disks` worlds only one disk is ever lost, which the final
   * checks rely on.
   */
  private mayLoseDisk(node: SimNode): boolean {
    const { pinned } = this.watch;
    if (pinned === undefined || votersOf(pinned).length < 3) return false;
    // Don't empty a foreign directory along with the node's own, or the node would start using it.
    if (node.config.logDirectories.length > (this.config.directories ?? 1)) return false;
    if (this.wiped.size > 0 && this.config.directories === undefined) return false;
    const isFirst = this.wiped.size === 0 && (this.harmed ?? node) === node;
    if (!isFirst && !this.hasRecovered()) return false;
    this.wiped.add(node);
    this.harmed = node;
    return true;
  }

  /**
   * A failed disk is treated as lost until it's back. Records only survive fewer than
   * min.insync.replicas lost disks.
   */
  private mayFailDisk(node: SimNode): boolean {
    if ((this.harmed ?? node) !== node && !this.hasRecovered()) return false;
    this.harmed = node;
    return true;
  }

  /**
   * True if every node is a voter again with all metadata on disk, and every replica is in sync.
   */
  private hasRecovered(): boolean {
    const { nodes, watch, replicas } = this;
    const isWell = nodes.every(({ state, lacksDirectory, disk }, at) => {
      const hasDisks = !lacksDirectory && disk.failsBelow === null && disk.readOnlyBelow === null;
      return state === "up" && hasDisks && watch.votesAgain(at + 1);
    });
    return isWell && replicas?.isWhole === true;
  }

  /** Runs all phases, stopping at the first violation. */
  run(): void {
    const ends = [this.watch.begin(), this.images.begin(), this.elections.begin()];
    const { replication } = this.config;
    if (replication !== undefined) {
      this.replicas = this.replicaWatch(replication);
      ends.push(this.replicas.begin());
    }
    try {
      this.runPhases();
      for (const workload of this.workloads) workload.checkFinalState();
    } finally {
      for (const end of ends.toReversed()) end();
    }
  }

  private replicaWatch({ minInSync, flushPolicy }: Replication): ReplicaWatch {
    const replicas = new ReplicaWatch(this.verdict, {
      topic: RECORDS_TOPIC,
      minInSync,
      isSynced: flushPolicy === "group",
      disksOf: (nodeId) => this.nodes[nodeId - 1]!.disks,
      mayLackRecords: (nodeId) => {
        const node = this.nodes[nodeId - 1]!;
        return node.uncleanEndsMs.length > 0 || this.hadFaults.has(node);
      },
      nodeCount: this.nodes.length,
      nowMs: () => this.scheduler.nowMs(),
    });
    this.clients.onAcked = ({ partition, offset }) => replicas.acknowledged(partition, offset);
    return replicas;
  }

  private runPhases(): void {
    for (const node of this.nodes) node.start();
    this.mustHappen("all nodes start", () => this.allUp(this.nodes), START_WITHIN_MS);
    const hasRecords = this.plan.operations.some(({ kind }) => kind === "produce");
    if (hasRecords) this.makeRecordsTopic();
    if (this.verdict.violation !== undefined) return;
    this.clients.begin(this.plan);
    const isWitnessed = hasRecords && this.config.hasWitness === true;
    const witness = isWitnessed ? this.newWitness() : undefined;
    witness?.begin();
    const reader = isWitnessed ? this.newReader() : undefined;
    reader?.begin();
    const { transactions, streams } = this.config;
    if (transactions)
      this.workloads.push(new ClusterTransactions(this.workloadStage, transactions));
    if (streams) this.workloads.push(new ClusterStreams(this.workloadStage, streams));
    this.faults.begin(this.plan);
    this.step(() => false, this.config.faultyMs);
    this.isCalm = true;
    this.checkCore();
    this.faults.heal(this.nodes);
    this.network.mendAll();
    this.step(() => false, SETTLE_MS);
    this.clients.end();
    for (const workload of this.workloads) workload.quiet();
    witness?.end();
    reader?.end();
    this.mustBeUpAgain();
    this.restartLacking();
    this.mustBeUpAgain();
    const agreement: ConvergenceContext = {
      verdict: this.verdict,
      clients: this.clients,
      nodeCount: this.nodes.length,
      nowMs: () => this.scheduler.nowMs(),
      mustHappen: (what, condition, withinMs) => this.mustHappen(what, condition, withinMs),
      pass: (spanMs) => void this.step(() => false, spanMs),
    };
    mustAgree(agreement);
    // The offsets topic has min.insync.replicas=1, so one lost disk can lose commits.
    if (witness !== undefined && this.wiped.size === 0) {
      let isChecked = false;
      witness.checkCommits(this.clients.newClient(1), () => (isChecked = true));
      this.mustHappen("a coordinator returns committed offsets", () => isChecked, START_WITHIN_MS);
    }
    if (this.verdict.violation !== undefined || this.clients.acked.length === 0) return;
    const ends = checkRecords(agreement, {
      mustBeThere: (record, leaderId) => this.mustBeThere(record, leaderId),
    });
    const { replicas } = this;
    if (replicas === undefined) return;
    this.mustHappen("all replicas are in sync again", () => replicas.isWhole, START_WITHIN_MS);
    if (this.verdict.violation !== undefined) return;
    for (const [partition, end] of ends) replicas.mustBeEqual(partition, end);
  }

  /**
   * A record acknowledged by two replicas survives the loss of one disk. Unsynced records may be
   * lost if two machines lost power and an unclean election followed.
   */
  private mustBeThere({ partition, sentMs }: AckedRecord, leaderId: number): boolean {
    const { replication } = this.config;
    if (replication === undefined) return !this.wiped.has(this.nodes[leaderId - 1]!);
    if (replication.flushPolicy === "group") return true;
    const since = (times: readonly number[]): boolean => times.some((atMs) => atMs >= sentMs);
    const lost = this.nodes.filter(({ writesLostMs }) => since(writesLostMs));
    return lost.length < replication.minInSync || !since(this.elections.uncleanOf(partition));
  }

  private newWitness(): ClusterWitness {
    return new ClusterWitness(this.clients.newClient(1), {
      verdict: this.verdict,
      nowMs: () => this.scheduler.nowMs(),
      mayGoBack: (partition, sinceMs) =>
        this.config.replication?.flushPolicy !== "group" &&
        this.elections.uncleanOf(partition).some((atMs) => atMs >= sinceMs),
    });
  }

  private get workloadStage(): ClusterStage {
    const { verdict, clients, nodes } = this;
    return {
      verdict,
      nodeCount: nodes.length,
      nowMs: () => this.scheduler.nowMs(),
      newClient: (nodeId, freezer) => clients.newClient(nodeId, freezer),
      pass: (spanMs) => void this.step(() => false, spanMs),
      mustHappen: (...words) => this.mustHappen(...words),
      restart: () => {
        for (const node of nodes) node.kill();
        this.mustBeUpAgain();
      },
    };
  }

  private newReader(): HighWatermarkReader | undefined {
    const { verdict, nodes, replicas: watch } = this;
    if (watch === undefined) return undefined;
    const nowMs = (): number => this.scheduler.nowMs();
    return new HighWatermarkReader(this.clients.newClient(1), { verdict, nowMs, nodes, watch });
  }

  private mustBeUpAgain(): void {
    this.mustHappen("all nodes are up again", () => this.allUp(this.nodes), START_WITHIN_MS);
  }

  /**
   * A log whose disk fails while it opens stays closed until the node restarts, like Kafka's
   * offline directories. The node logs this, and we restart it as an operator would.
   */
  private restartLacking(): void {
    for (const node of this.lacking) node.stop(RESTART_WITHIN_MS, () => node.restartSoon());
  }

  private makeRecordsTopic(): void {
    const { admin, life } = this.clients.newClient(1);
    let isMade = false;
    const partitions = this.nodes.length;
    const { replicas: replicationFactor = 1, minInSync = 1 } = this.config.replication ?? {};
    const configs = { "min.insync.replicas": String(minInSync) };
    const topic = { name: RECORDS_TOPIC, partitions, replicationFactor, configs };
    admin.createTopics([topic], (outcome) => {
      isMade = outcome.ok && outcome.value.topics[0]?.errorCode === 0;
    });
    this.mustHappen("a healthy cluster creates a topic", () => isMade, START_WITHIN_MS);
    life.end();
  }

  private checkCore(): void {
    const { nodes, prng } = this;
    const voters = this.watch.pinned === undefined ? undefined : votersOf(this.watch.pinned);
    const voting = nodes.filter(
      (node, at) => !this.wiped.has(node) || this.watch.votesAgain(at + 1),
    );
    const core = prng.shuffle([...voting]).slice(0, majorityOf(voters ?? settledVoters(nodes)));
    const bad = nodes.filter((node) => !core.includes(node));
    this.faults.heal(core);
    // In Raft, a leader outside the core that reaches only part of it can block progress forever.
    // So a faulty node is equally faulty toward the whole core.
    this.network.mendAll();
    const liveness = {
      prng,
      network: this.network,
      core,
      bad,
      newClient: (nodeId: number) => this.clients.newClient(nodeId),
      nodeIdOf: (node: SimNode) => nodes.indexOf(node) + 1,
      mustHappen: (what: string, condition: () => boolean) => {
        const why = (): boolean => this.allUp(core) && condition();
        this.mustHappen(what, why, PROGRESS_WITHIN_MS);
      },
    };
    this.lastingFaults = injectLastingFaults(liveness).join();
    checkLiveness(liveness);
  }

  /** Faults given to the nodes outside the core, for failure messages. */
  lastingFaults = "";

  private allUp(nodes: readonly SimNode[]): boolean {
    for (const node of nodes) if (node.state === "down") node.restartSoon();
    return nodes.every(({ state }) => state === "up");
  }

  private mustHappen(
    what: string,
    condition: () => boolean,
    withinMs: number,
    instead = (): string => this.describeNodes(),
  ): void {
    if (this.verdict.violation !== undefined) return;
    const happened = this.step(condition, withinMs);
    this.verdict.hold(happened, what, () => `not within ${withinMs} ms: ${instead()}`);
  }

  private step(condition: () => boolean, withinMs: number): boolean {
    const stop = (): boolean => condition() || this.verdict.violation !== undefined;
    const before = this.scheduler.nowMs();
    if (!this.scheduler.runUntil(stop, withinMs)) this.scheduler.advanceTo(before + withinMs);
    return condition();
  }

  private describeNodes(): string {
    const nodes = this.nodes.map((node) => {
      const { name, state, freezer } = node;
      const about = [freezer.isFrozen ? "paused" : "", this.wiped.has(node) ? "wiped" : ""];
      return [name, state, ...about].filter((word) => word !== "").join(" ");
    });
    return `${nodes.join(", ")}; faults outside the core: ${this.lastingFaults}`;
  }
}

function settledVoters(
  nodes: readonly SimNode[],
): { nodeId: number; directoryId: null; endpoints: [] }[] {
  return nodes.map((_, at) => ({ nodeId: at + 1, directoryId: null, endpoints: [] }));
}
