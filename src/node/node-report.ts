// What a node tells of itself: each worker of what it has, the metadata worker of the cluster besides. Metrics are
// made of it. The workers' side answers with the help of actors, the node's puts the answers together.
//
// Runs on: main thread (readNode), worker thread (reportRequests).

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import type { ControllerReading } from "../actors/controller/messages.ts";
import { controllerRef } from "../actors/controller/messages.ts";
import type { GroupsReading, MeterProtocol, WorkerReading } from "../actors/meter/messages.ts";
import { meterRef } from "../actors/meter/messages.ts";
import type { RaftReading } from "../actors/raft-node/messages.ts";
import { raftNodeRef } from "../actors/raft-node/messages.ts";
import type { Step, Steps } from "../base/steps.ts";
import { take, takeAll } from "../base/steps.ts";
import type { Call } from "../runtime/actor.ts";
import type { AnswerOfWorker, WorkerPorts, WorkerStats } from "../runtime/ports.ts";
import type { ThreadVitals, WorkerTraffic } from "../runtime/vitals.ts";
import type { Worker } from "../runtime/worker.ts";
import type { HealthRequests } from "./health.ts";
import { healthRequests } from "./health.ts";

export type RuntimeReport = {
  readonly stats: WorkerStats;
  readonly traffic: WorkerTraffic;
  /** Null: it has no thread. */
  readonly vitals: ThreadVitals | null;
};
/** Of a worker that has partitions. */
export type WorkerReport = WorkerReading & RuntimeReport;
export type MetadataReport = RuntimeReport & {
  /** It is a worker that has nothing else to do. */
  readonly isAside: boolean;
  /** Null: the log is not open yet. */
  readonly raft: RaftReading | null;
  readonly controller: ControllerReading;
};

export type NodePhase = "starting" | "running" | "stopping";
export type NodeReport = {
  readonly nodeId: number;
  readonly phase: NodePhase;
  /** In their order; null: it has not answered. */
  readonly workers: readonly (WorkerReport | null)[];
  readonly groups: readonly GroupsReading[];
  readonly metadata: MetadataReport | null;
};

type Nothing = Record<string, never>;
export type ReportRequests = HealthRequests & {
  read: Call<Nothing, WorkerReport>;
  readGroups: MeterProtocol["readGroups"];
  readMetadata: Call<Nothing, MetadataReport>;
};

const WITHIN_MS = 30_000;

type Handlers = {
  readonly [K in keyof ReportRequests]: (args: Nothing, done: AnswerOfWorker) => void;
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

/** How the node asks its workers. */
export type AskWorkers = {
  readonly nodeId: number;
  readonly phase: NodePhase;
  /** All that serve clients. */
  readonly all: <K extends keyof ReportRequests>(name: K) => readonly AnswerStep<K>[];
  /** That of the metadata. */
  readonly aside: <K extends keyof ReportRequests>(name: K) => AnswerStep<K>;
};

/** Where most of a reading is; its asker has it for himself. */
function bufferOf({ partitions }: WorkerReading): ArrayBuffer {
  return partitions.cells.buffer as ArrayBuffer;
}

/** What need not be copied when a report leaves for another thread. */
export function buffersOf({ workers }: NodeReport): readonly ArrayBuffer[] {
  return workers.flatMap((worker) => (worker === null ? [] : [bufferOf(worker)]));
}

/** Who does not answer is left out. */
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
