// Builds the broker settings for each node of a cluster world.

import type { BrokerSettings } from "../../../../src/config/broker-config.ts";
import { resolveBrokerSettings } from "../../../../src/config/broker-config.ts";
import type { ClusterConfig, Replication } from "./plan.ts";
import { REPLICAS } from "./plan.ts";
import { DATA_DIRECTORIES } from "../data-directories.ts";
import { securedSettings } from "./security.ts";
import { CLIENT_PORT, nameOf } from "../../workload/cluster-clients.ts";

const CONTROLLER_PORT = 9093;

export function settingsOf(nodeId: number, config: ClusterConfig): BrokerSettings {
  const { nodes, snapshotBytes, segmentBytes, electionMs, replication, transactions, streams } =
    config;
  const voters = Array.from({ length: nodes }, (_, at) => {
    return `${at + 1}@${nameOf(at + 1)}:${CONTROLLER_PORT}`;
  });
  const at = `${nameOf(nodeId)}:${CLIENT_PORT}`;
  const controllers = `${nameOf(nodeId)}:${CONTROLLER_PORT}`;
  const resolved = resolveBrokerSettings({
    "node.id": String(nodeId),
    "controller.quorum.voters": voters.join(),
    "controller.listener.names": "CONTROLLER",
    listeners: `PLAINTEXT://${at},CONTROLLER://${controllers}`,
    "advertised.listeners": `PLAINTEXT://${at}`,
    "log.dirs": DATA_DIRECTORIES.slice(0, config.directories ?? 1).join(),
    "auto.create.topics.enable": "false",
    "broker.session.timeout.ms": "3000",
    "broker.heartbeat.interval.ms": "300",
    "offsets.topic.num.partitions": "6",
    "offsets.topic.replication.factor": "1",
    "group.initial.rebalance.delay.ms": "100",
    "controller.quorum.election.timeout.ms": String(electionMs[nodeId - 1]),
    "internal.metadata.log.segment.bytes": String(segmentBytes),
    "metadata.log.max.record.bytes.between.snapshots": String(snapshotBytes),
    ...(config.isSecured === true ? securedSettings(at, controllers) : {}),
    ...(replication === undefined ? {} : replicated(replication)),
    ...((transactions ?? streams) === undefined ? {} : transactional(nodes)),
    ...config.settings,
  });
  if ("problems" in resolved) throw new Error(resolved.problems.join("; "));
  return resolved.settings;
}

function replicated(replication: Replication): Readonly<Record<string, string>> {
  const { flushPolicy, offsetsReplicas, lagTimeMaxMs } = replication;
  return {
    "gofka.flush.policy": flushPolicy,
    "offsets.topic.replication.factor": String(offsetsReplicas),
    "replica.lag.time.max.ms": String(lagTimeMaxMs),
  };
}

/** Replicates enough that a transaction survives the loss of one disk. */
function transactional(nodes: number): Readonly<Record<string, string>> {
  const replicas = Math.min(nodes, REPLICAS);
  return {
    "min.insync.replicas": String(Math.min(replicas, 2)),
    "offsets.topic.replication.factor": String(replicas),
    "transaction.state.log.replication.factor": String(replicas),
    "transaction.state.log.min.isr": String(Math.min(replicas, 2)),
    "transaction.state.log.num.partitions": "3",
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": "500",
  };
}
