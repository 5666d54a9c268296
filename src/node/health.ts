// Liveness and readiness checks, from the workers' state to the JSON body of `/health/ready`.
//
// To add a field, extend `Readiness` and set it in `checkReadiness`. Per-worker inputs come from
// `BrokerHealth`, which the broker actor fills in.
//
// Runs on: main thread (checkLiveness, checkReadiness), worker thread (healthRequests).

import { success } from "../../protocol/src/base/outcome.ts";
import type { BrokerHealth, BrokerProtocol } from "../actors/broker/messages.ts";
import { brokerRef } from "../actors/broker/messages.ts";
import { controllerRef } from "../actors/controller/messages.ts";
import type { RaftReading } from "../actors/raft-node/messages.ts";
import { raftNodeRef } from "../actors/raft-node/messages.ts";
import type { Steps } from "../base/steps.ts";
import { take, takeAll } from "../base/steps.ts";
import type { Call } from "../runtime/actor.ts";
import type { WorkerReply } from "../runtime/ports.ts";
import type { Worker } from "../runtime/worker.ts";
import type { AskWorkers, NodePhase } from "./node-report.ts";

/** The JSON body of `/health/ready`. Empty lists are left out. */
export type Readiness = {
  readonly status: "ready" | "not ready";
  readonly reasons?: readonly string[];
  readonly warnings?: readonly string[];
};

export type NodeHealth = MetadataHealth & {
  readonly nodeId: number;
  readonly phase: NodePhase;
  /** Empty unless the node is running. Null for a worker that didn't respond. */
  readonly workers: readonly (BrokerHealth | null)[];
};

type MetadataHealth = {
  /** The active controller, or -1 if unknown. */
  readonly leaderId: number;
  readonly lacksVote: boolean;
  /** Paths of the data directories whose disks are full or hung. */
  readonly blockedDirectories: readonly string[];
};

const unknownMetadata: MetadataHealth = { leaderId: -1, lacksVote: false, blockedDirectories: [] };

// ------------------------------------------------------------ on the main thread

/** Finishes once every worker has responded. A dead worker is restarted or stops the node. */
export function* checkLiveness({ phase, all, aside }: AskWorkers): Steps<{ phase: NodePhase }> {
  yield* takeAll([...all("ping"), aside("ping")]);
  return { phase };
}

/** Load balancers call this often, so keep it cheap. */
export function* checkReadiness(workers: AskWorkers): Steps<Readiness> {
  const health = yield* collectHealth(workers);
  const reasons = reasonsAgainst(health);
  const warnings = warningsOf(health);
  return {
    status: reasons.length === 0 ? "ready" : "not ready",
    ...(reasons.length > 0 && { reasons }),
    ...(warnings.length > 0 && { warnings }),
  };
}

function* collectHealth({ nodeId, phase, all, aside }: AskWorkers): Steps<NodeHealth> {
  if (phase !== "running") return { nodeId, phase, workers: [], ...unknownMetadata };
  const workers = yield* takeAll(all("brokerHealth"));
  const metadata = yield* take(aside("metadataHealth"));
  return {
    nodeId,
    phase,
    workers: workers.map((each) => (each.ok ? each.value : null)),
    ...(metadata.ok ? metadata.value : unknownMetadata),
  };
}

/**
 * Looks only at this node's state. Otherwise one node's failure would take all nodes out of
 * service.
 */
export function reasonsAgainst(health: NodeHealth): readonly string[] {
  const { nodeId, phase, workers, leaderId, lacksVote } = health;
  if (phase !== "running") return [`the node is ${phase}`];
  const known = workers.flatMap((each) => each ?? []);
  const reasons = workers.flatMap((each, index) =>
    each === null ? [`worker ${index} isn't responding`] : [],
  );
  if (leaderId < 0) {
    reasons.push(
      "no controller is known: too few of the nodes in controller.quorum.voters are responding",
    );
  }
  if (lacksVote) {
    reasons.push(
      `this node has no vote yet; if it doesn't get one by itself, run gofka cluster quorum add ${nodeId}`,
    );
  }
  if (known.some(({ isFenced }) => isFenced)) {
    reasons.push("this broker is fenced: the controller isn't directing clients to it");
  }
  const failed = new Set(known.flatMap(({ failedDirectories }) => failedDirectories));
  for (const path of failed) reasons.push(`the data directory ${path} is offline`);
  const behind = known.reduce((sum, each) => sum + each.behind, 0);
  const replicas = known.reduce((sum, each) => sum + each.replicas, 0);
  const offline = known.reduce((sum, each) => sum + each.offline, 0);
  if (offline > 0) {
    reasons.push(
      `${offline} of its ${replicas} replicas are offline: their data directory has failed, isn't mounted or isn't in log.dirs`,
    );
  }
  if (behind > 0) reasons.push(`${behind} of its ${replicas} replicas are not in sync`);
  return reasons;
}

/**
 * A full disk alone doesn't make a node unready. Disks tend to fill up on all nodes together, and
 * then no node could be reached to read or delete records.
 */
function warningsOf({ blockedDirectories }: NodeHealth): readonly string[] {
  return blockedDirectories.map(
    (path) => `the data directory ${path} isn't accepting records: its disk is full or hung`,
  );
}

// ------------------------------------------------------------ on each worker

type Nothing = Record<string, never>;
export type HealthRequests = {
  ping: Call<Nothing, null>;
  brokerHealth: BrokerProtocol["health"];
  metadataHealth: Call<Nothing, MetadataHealth>;
};

const WITHIN_MS = 30_000;

export function healthRequests(
  worker: Worker,
): Record<keyof HealthRequests, (args: Nothing, done: WorkerReply) => void> {
  return {
    ping: (_, done) => done(success(null)),
    brokerHealth: (_, done) =>
      worker.askFromOutside(brokerRef(worker.index), "health", {}, WITHIN_MS, done),
    metadataHealth: (_, done) =>
      worker.askFromOutside<RaftReading | null>(raftNodeRef(), "read", {}, WITHIN_MS, (raft) =>
        worker.askFromOutside(controllerRef(), "blockedDirectories", {}, WITHIN_MS, (blocked) => {
          if (!raft.ok || !blocked.ok) return done(raft.ok ? blocked : raft);
          const { leaderId, lacksVote } = raft.value ?? unknownMetadata;
          done(success({ leaderId, lacksVote, blockedDirectories: blocked.value }));
        }),
      ),
  };
}
