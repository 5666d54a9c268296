// Assembles one worker of a node: its actors, and the requests that the node can send it. The
// caller provides all ports, real or simulated.
//
// Runs on: worker thread.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import { brokerActor } from "../actors/broker/broker.ts";
import type { Drained } from "../actors/broker/messages.ts";
import { brokerRef } from "../actors/broker/messages.ts";
import { controllerActor } from "../actors/controller/controller.ts";
import { controllerRef } from "../actors/controller/messages.ts";
import { durabilityActor } from "../actors/durability/durability.ts";
import { groupActor } from "../actors/group/group.ts";
import { groupCoordinatorActor } from "../actors/group-coordinator/coordinator.ts";
import { frontDoorActor } from "../actors/front-door/front-door.ts";
import type { FrontDoorProtocol, GroupReport } from "../actors/front-door/messages.ts";
import { frontDoorRef } from "../actors/front-door/messages.ts";
import type { GroupSummary } from "../actors/group/messages.ts";
import { historyActor } from "../actors/history/history.ts";
import type { HistoryProtocol } from "../actors/history/messages.ts";
import { historyRef } from "../actors/history/messages.ts";
import { internalLinkActor } from "../actors/internal-link/internal-link.ts";
import type { InternalLinkProtocol } from "../actors/internal-link/messages.ts";
import { internalLinkRef } from "../actors/internal-link/messages.ts";
import { logDirectoryActor } from "../actors/log-directory/log-directory.ts";
import type { DirectoryFacts } from "../actors/log-directory/messages.ts";
import { logDirectoryRef } from "../actors/log-directory/messages.ts";
import { identityOf } from "../actors/log-directory/preparation.ts";
import { meterActor } from "../actors/meter/meter.ts";
import { partitionActor } from "../actors/partition/partition.ts";
import { raftNodeActor } from "../actors/raft-node/raft-node.ts";
import type { QuorumDescription } from "../actors/raft-node/messages.ts";
import { raftNodeRef } from "../actors/raft-node/messages.ts";
import { replicatorActor } from "../actors/replication/replicator.ts";
import { seriesActor } from "../actors/series/series.ts";
import { transactionCoordinatorActor } from "../actors/transaction/coordinator.ts";
import { transactionActor } from "../actors/transaction/transaction.ts";
import { transactionLinkActor } from "../actors/transaction-link/transaction-link.ts";
import type { BrokerSettings } from "../config/broker-config.ts";
import type { ActorRef, Call, Calls, Protocol } from "../runtime/actor.ts";
import type { AnyKind } from "../runtime/cell.ts";
import { HISTORY_LOG } from "../storage/data-directory/partition-directory.ts";
import { AwakeClock } from "../runtime/awake-clock.ts";
import type { ReportRequests } from "./node-report.ts";
import { reportRequests } from "./node-report.ts";
import { Worker } from "../runtime/worker.ts";
import { retryingDisk } from "../runtime/retrying-disk.ts";
import type { WorkerReply, RunningWorker, WorkerEvents, WorkerPorts } from "../runtime/ports.ts";

/** Startup settings for every worker. Must be plain data, since they cross threads. */
export type NodeWorkerSettings = {
  readonly config: BrokerSettings;
  /** Memory limit of the process. Default: unlimited. */
  readonly processBytesMax?: number | undefined;
  /** Number of client connections that the file descriptor limit allows. Default: unlimited. */
  readonly connectionsMax?: number | undefined;
  /** Number of workers that accept client connections. */
  readonly doorCount: number;
};

/** Requests that the node can send to a worker. */
export type WorkerRequests = ReportRequests & {
  prepare: Call<Record<string, never>, Outcome<DirectoryFacts>>;
  createActors: Call<{ facts: DirectoryFacts }, null>;
  ready: Call<{ withinMs: number }, { ok: boolean; reason: string }>;
  listen: FrontDoorProtocol["open"];
  tokenKeys: FrontDoorProtocol["tokenKeys"];
  tokenKeysWanted: FrontDoorProtocol["tokenKeysWanted"];
  leaveCluster: Call<{ withinMs: number }, Record<string, never>>;
  drainFrontDoor: Call<{ withinMs: number }, Record<string, never>>;
  drainBroker: Call<{ withinMs: number }, Drained>;
  closeMetadata: Call<{ withinMs: number }, Record<string, never>>;
  markClean: Call<{ withinMs: number; except: readonly string[] }, Outcome<null>>;
  listGroups: Call<Record<string, never>, readonly GroupSummary[]>;
  reportGroup: Call<{ groupId: string }, GroupReport | null>;
  history: HistoryProtocol["find"];
  describeQuorum: Call<Record<string, never>, QuorumDescription>;
  readCounters: FrontDoorProtocol["readCounters"];
  passwordLogins: FrontDoorProtocol["passwordLogins"];
  operate: InternalLinkProtocol["operate"];
};

/** Queries about the whole node. */
export type NodeQuery =
  | "listGroups"
  | "reportGroup"
  | "describeQuorum"
  | "history"
  | "passwordLogins";

const nodeActors = [
  brokerActor,
  controllerActor,
  durabilityActor,
  frontDoorActor,
  groupActor,
  groupCoordinatorActor,
  historyActor,
  internalLinkActor,
  logDirectoryActor,
  meterActor,
  partitionActor,
  raftNodeActor,
  replicatorActor,
  seriesActor,
  transactionActor,
  transactionCoordinatorActor,
  transactionLinkActor,
] as readonly unknown[] as readonly AnyKind[];

/** The first read of a large data directory can be slow. */
const PREPARE_TIMEOUT_MS = 60_000;
const REPORT_TIMEOUT_MS = 30_000;

type RequestHandlers = {
  readonly [K in keyof WorkerRequests]: (
    args: WorkerRequests[K]["args"],
    done: WorkerReply,
  ) => void;
};

/** Makes the worker tolerate process pauses and temporary resource shortages. */
function withResilience(ports: WorkerPorts): WorkerPorts {
  return { ...ports, clock: new AwakeClock(ports.clock), disk: retryingDisk(ports) };
}

const callerFor =
  (worker: Worker) =>
  <P extends Protocol, K extends Calls<P>>(
    ref: ActorRef<P>,
    kind: K,
    args: P[K]["args"],
    withinMs: number,
    done: WorkerReply,
  ): void =>
    worker.askFromOutside(ref, kind, args, withinMs, done);

export function createNodeWorker(
  ports: WorkerPorts,
  settings: NodeWorkerSettings,
  events: WorkerEvents,
): RunningWorker {
  const { config } = settings;
  const worker = new Worker(withResilience(ports), nodeActors, events);
  const { workerIndex: index, workerCount, metadataWorkerIndex } = ports.links;
  const door = frontDoorRef(index);

  const askActor = callerFor(worker);

  const requests: RequestHandlers = {
    prepare: (_, done) =>
      askActor(logDirectoryRef(), "prepare", identityOf(config), PREPARE_TIMEOUT_MS, done),
    createActors: ({ facts }, done) => {
      if (index === metadataWorkerIndex) createMetadataActors(worker, config, facts);
      if (index < workerCount) createDataActors(worker, index, settings, facts);
      done(success(null));
    },
    ready: ({ withinMs }, done) => askActor(controllerRef(), "ready", {}, withinMs, done),
    listen: (args, done) => askActor(door, "open", args, PREPARE_TIMEOUT_MS, done),
    tokenKeys: (args, done) => askActor(door, "tokenKeys", args, REPORT_TIMEOUT_MS, done),
    tokenKeysWanted: (args, done) => askActor(door, "tokenKeysWanted", args, Infinity, done),
    leaveCluster: (args, done) =>
      askActor(controllerRef(), "leave", args, args.withinMs + 100, done),
    drainFrontDoor: (args, done) => askActor(door, "drain", args, args.withinMs + 100, done),
    drainBroker: (args, done) =>
      askActor(brokerRef(index), "drain", args, args.withinMs + 100, done),
    closeMetadata: ({ withinMs }, done) =>
      askActor(historyRef(), "flush", {}, withinMs / 2, () =>
        askActor(raftNodeRef(), "close", {}, withinMs / 2, done),
      ),
    listGroups: (args, done) => askActor(door, "listGroups", args, REPORT_TIMEOUT_MS, done),
    history: (args, done) => askActor(historyRef(), "find", args, REPORT_TIMEOUT_MS, done),
    reportGroup: (args, done) => askActor(door, "reportGroup", args, REPORT_TIMEOUT_MS, done),
    readCounters: (args, done) => askActor(door, "readCounters", args, REPORT_TIMEOUT_MS, done),
    passwordLogins: (args, done) => askActor(door, "passwordLogins", args, REPORT_TIMEOUT_MS, done),
    operate: (args, done) => askActor(internalLinkRef(index), "operate", args, Infinity, done),
    ...reportRequests(worker, ports),
    describeQuorum: (args, done) =>
      askActor(raftNodeRef(), "describeQuorum", args, REPORT_TIMEOUT_MS, done),
    markClean: ({ withinMs, except }, done) =>
      askActor(logDirectoryRef(), "markClean", { except }, withinMs, done),
  };

  return {
    start: () => {
      if (index !== 0) return;
      const { logDirectories: directories, metadataLogDirectory: metadataDirectory } = config;
      worker.spawn(logDirectoryActor, "0", { directories, metadataDirectory });
    },
    stop: (_drainMs, done) => {
      worker.stop();
      done();
    },
    stats: () => worker.stats(),
    request: (name, args, done) => {
      const handler = requests[name as keyof WorkerRequests] as
        | ((args: unknown, done: WorkerReply) => void)
        | undefined;
      if (handler === undefined) done(failure("refused", `a worker has no request ${name}`));
      else handler(args, done);
    },
  };
}

/** Spawns the node-wide actors. In a multi-node cluster, they get a worker to themselves. */
function createMetadataActors(worker: Worker, config: BrokerSettings, facts: DirectoryFacts): void {
  const { nodeId, metadataLogDirectory, quorum } = config;
  worker.spawn(historyActor, "0", { directory: `${metadataLogDirectory}/${HISTORY_LOG}-0` });
  worker.spawn(raftNodeActor, "0", {
    nodeId,
    clusterId: facts.clusterId,
    directoryId: facts.directoryId,
    voters: quorum.voters.map((voter) => ({
      nodeId: voter.nodeId,
      directoryId: null,
      endpoints: [{ name: "CONTROLLER", host: voter.host, port: voter.port }],
    })),
    joins: quorum.joins,
    isController: quorum.isController,
    bootstrap: quorum.bootstrap,
    endpoints: quorum.advertised === null ? [] : [{ name: "CONTROLLER", ...quorum.advertised }],
    listen: quorum.listen,
    directory: `${metadataLogDirectory}/gofka-metadata-0`,
    segmentBytes: config.metadataLogSegmentBytes,
    electionTimeoutMs: config.quorumElectionTimeoutMs,
  });
  worker.spawn(controllerActor, "0", { nodeId, config, ...facts });
}

function createDataActors(
  worker: Worker,
  index: number,
  { config, processBytesMax, connectionsMax, doorCount }: NodeWorkerSettings,
  facts: DirectoryFacts,
): void {
  const { nodeId, logDirectories } = config;
  const { clusterId } = facts;
  worker.spawn(durabilityActor, String(index), { logDirectories });
  worker.spawn(frontDoorActor, String(index), {
    nodeId,
    clusterId,
    config,
    processBytesMax,
    connectionsMax,
    doorCount,
  });
  worker.spawn(replicatorActor, String(index), {
    nodeId,
    clusterId,
    config: config.replication,
    batchBytesMax: config.socketRequestMaxBytes,
  });
  const { addPatienceMs } = config.transaction;
  worker.spawn(transactionLinkActor, String(index), { nodeId, addPatienceMs });
  worker.spawn(internalLinkActor, String(index), { nodeId });
  worker.spawn(meterActor, String(index), { nodeId });
  worker.spawn(seriesActor, String(index), {});
  const { directories } = facts;
  worker.spawn(brokerActor, String(index), { nodeId, config, directories });
}
