// Collects the data behind a node's metrics. Each worker reports on its own actors, the metadata
// worker also reports on the cluster, and the main thread combines the reports.
//
// Runs on: main thread (readNode), worker thread (reportRequests).

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import type { ControllerReading } from "../actors/controller/messages.ts";
import { controllerRef } from "../actors/controller/messages.ts";
import type { GroupsReading, WorkerReading } from "../actors/meter/messages.ts";
import { meterRef } from "../actors/meter/messages.ts";
import type { RaftReading } from "../actors/raft-node/messages.ts";
import { raftNodeRef } from "../actors/raft-node/messages.ts";
import type { Step, Steps } from "../base/steps.ts";
import { take, takeAll } from "../base/steps.ts";
import type { Call } from "../runtime/actor.ts";
import type {
  WorkerReply,
  ThreadVitals,
  WorkerPorts,
  WorkerStats,
  WorkerTraffic,
} from "../runtime/ports.ts";
import type { Worker } from "../runtime/worker.ts";
import type { HealthRequests } from "./health.ts";
import { healthRequests } from "./health.ts";

export type RuntimeReport = {
  readonly stats: WorkerStats;
  readonly traffic: WorkerTraffic;
  /** Null if the worker has no thread of its own. */
  readonly vitals: ThreadVitals | null;
};
/** Report from a worker that hosts partitions. */
export type WorkerReport = WorkerReading & RuntimeReport;
export type MetadataReport = RuntimeReport & {
  /** True if the worker is dedicated to metadata. */
  readonly isAside: boolean;
  /** Null until the metadata log is open. */
  readonly raft: RaftReading | null;
  readonly controller: ControllerReading;
};

export type NodePhase = "starting" | "running" | "stopping";
export type NodeReport = {
  readonly nodeId: number;
  readonly phase: NodePhase;
  /** In worker order. Null for a worker that didn't respond. */
  readonly workers: readonly (WorkerReport | null)[];
  readonly groups: readonly GroupsReading[];
  readonly metadata: MetadataReport | null;
};

type Nothing = Record<string, never>;
export type ReportRequests = HealthRequests & {
  read: Call<Nothing, WorkerReport>;
  readGroups: Call<Nothing, GroupsReading>;
  readMetadata: Call<Nothing, MetadataReport>;
};

const WITHIN_MS = 30_000;

type Handlers = {
  readonly [K in keyof ReportRequests]: (args: Nothing, done: WorkerReply) => void;
};

export function reportRequests(
  worker: Worker,
  { vitals, links }: Pick<WorkerPorts, "vitals" | "links">,
): Handlers {
  const isAside = links.workerIndex >= links.workerCount;
  const runtime = (): RuntimeReport => ({
    stats: worker.stats(),
    traffic: worker.traffic(),
    vitals: vitals?.() ?? null,
  });
  const meter = meterRef(worker.index);
  return {
    ...healthRequests(worker),
    read: (_, done) =>
      worker.askFromOutside<WorkerReading>(meter, "read", {}, WITHIN_MS, (read) =>
        read.ok
          ? done(success({ ...read.value, ...runtime() }), [bufferOf(read.value)])
          : done(read),
      ),
    readGroups: (_, done) => worker.askFromOutside(meter, "readGroups", {}, WITHIN_MS, done),
    readMetadata: (_, done) =>
      worker.askFromOutside(controllerRef(), "read", {}, WITHIN_MS, (controller) =>
        worker.askFromOutside(raftNodeRef(), "read", {}, WITHIN_MS, (raft) => {
          if (!controller.ok || !raft.ok) return done(controller.ok ? raft : controller);
          const readings = { controller: controller.value, raft: raft.value };
          done(success({ isAside, ...readings, ...runtime() }));
        }),
      ),
  };
}

type AnswerStep<K extends keyof ReportRequests> = Step<Outcome<ReportRequests[K]["reply"]>>;

/** Sends requests to the node's workers. */
export type AskWorkers = {
  readonly nodeId: number;
  readonly phase: NodePhase;
  /** Asks all workers that serve clients. */
  readonly all: <K extends keyof ReportRequests>(name: K) => readonly AnswerStep<K>[];
  /** Asks the metadata worker. */
  readonly aside: <K extends keyof ReportRequests>(name: K) => AnswerStep<K>;
};

/** Returns the reading's largest buffer. Each caller gets its own, so it can be transferred. */
function bufferOf({ partitions }: WorkerReading): ArrayBuffer {
  return partitions.cells.buffer as ArrayBuffer;
}

/** Returns the buffers to transfer when the report is sent to another thread. */
export function buffersOf({ workers }: NodeReport): readonly ArrayBuffer[] {
  return workers.flatMap((worker) => (worker === null ? [] : [bufferOf(worker)]));
}

/** Workers that don't respond are left out. */
export function* readNode({ nodeId, phase, all, aside }: AskWorkers): Steps<NodeReport> {
  const workers = yield* takeAll(all("read"));
  const groups = yield* takeAll(all("readGroups"));
  const metadata = yield* take(aside("readMetadata"));
  return {
    nodeId,
    phase,
    workers: workers.map((each) => (each.ok ? each.value : null)),
    groups: groups.flatMap((each) => (each.ok ? [each.value] : [])),
    metadata: metadata.ok ? metadata.value : null,
  };
}
