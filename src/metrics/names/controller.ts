// Cluster metrics from the controllers: Kafka's `KafkaController`, `ControllerStats` and
// `MetadataLoader`. The active controller also reports kafka-exporter's broker metrics.

import type { ControllerReading } from "../../actors/controller/messages.ts";
import { bootstrapAddress } from "../../../protocol/src/base/bootstrap-address.ts";
import type { Metric } from "../metric.ts";
import { counter, gauge, labels } from "../metric.ts";
import { idleShare } from "./sockets.ts";

type Of = (controller: ControllerReading) => number;

const declared =
  (declare: typeof gauge, prefix: string) =>
  (name: string, help: string, of: Of): Metric =>
    declare(`${prefix}_${name}`, help, ({ controller }, put) => {
      if (controller !== null) put("", of(controller));
    });
const controllerGauge = declared(gauge, "kafka_controller_kafkacontroller");
const statistic = declared(counter, "kafka_controller_controllerstats");

const isActive = ({ isFenced, isLeaving }: ControllerReading["brokers"][number]): boolean =>
  !isFenced && !isLeaving;

/** Kafka's `BrokerRegistrationState` values. */
const registrationStates = { fenced: 10, leaving: 20, active: 30 };

const kafkaController: readonly Metric[] = [
  controllerGauge(
    "activecontrollercount",
    "Whether this node is the active controller.",
    (reading) => Number(reading.isActive),
  ),
  controllerGauge(
    "activebrokercount",
    "Active brokers: not fenced and not shutting down.",
    ({ brokers }) => brokers.filter(isActive).length,
  ),
  controllerGauge(
    "fencedbrokercount",
    "Fenced brokers. Clients aren't directed to them.",
    ({ brokers }) => brokers.filter(({ isFenced }) => isFenced).length,
  ),
  controllerGauge(
    "controlledshutdownbrokercount",
    "Brokers in controlled shutdown.",
    ({ brokers }) => brokers.filter(({ isLeaving }) => isLeaving).length,
  ),
  gauge(
    "kafka_controller_kafkacontroller_brokerregistrationstate",
    "Registration state: 10 fenced, 20 shutting down, 30 active.",
    ({ controller }, put) => {
      for (const { brokerId, isFenced, isLeaving } of controller?.brokers ?? []) {
        const state = isFenced ? "fenced" : isLeaving ? "leaving" : "active";
        put(labels({ broker: brokerId }), registrationStates[state]);
      }
    },
  ),
  gauge(
    "kafka_controller_kafkacontroller_timesincelastheartbeatreceivedms",
    "Milliseconds since the broker's last heartbeat.",
    ({ controller }, put) => {
      for (const { brokerId, silentMs } of controller?.brokers ?? []) {
        if (silentMs !== null) put(labels({ broker: brokerId }), silentMs);
      }
    },
    { when: "from the active controller" },
  ),
  controllerGauge(
    "eventqueueoperationsstartedcount",
    "Operations that the controller has started.",
    ({ operations }) => operations,
  ),
  controllerGauge("globaltopiccount", "Topics in the cluster.", ({ topics }) => topics),
  controllerGauge(
    "globalpartitioncount",
    "Partitions in the cluster.",
    (reading) => reading.partitions,
  ),
  controllerGauge(
    "offlinepartitionscount",
    "Partitions without a leader, or whose only replica is in an offline data directory.",
    (reading) => reading.offlinePartitions,
  ),
  controllerGauge(
    "preferredreplicaimbalancecount",
    "Partitions whose leader isn't the preferred replica.",
    (reading) => reading.notPreferredPartitions,
  ),
  controllerGauge(
    "lastappliedrecordoffset",
    "Offset of the last metadata record that this node has applied.",
    (reading) => reading.lastAppliedOffset,
  ),
  gauge(
    "kafka_controller_kafkacontroller_lastcommittedrecordoffset",
    "Offset of the last committed metadata record.",
    ({ raft }, put) => {
      if (raft !== null) put("", raft.highWatermark - 1);
    },
  ),
  gauge(
    "kafka_controller_kafkacontroller_newactivecontrollerscount",
    "Controllers that this node has seen become active.",
    ({ raft }, put) => {
      if (raft !== null) put("", raft.leaders);
    },
  ),
  controllerGauge(
    "timedoutbrokerheartbeatcount",
    "Brokers that this controller has fenced for missing heartbeats.",
    ({ heartbeatsMissed }) => heartbeatsMissed,
  ),
  ...["kafka_controller_controllereventmanager", "kafka_server_metadataloader"].map((prefix) =>
    gauge(
      `${prefix}_avgidleratio`,
      "Fraction of time that the metadata worker was idle, from 0 to 1.",
      (facts, put) => {
        const { metadata } = facts.report;
        if (metadata !== null) put("", idleShare(facts, prefix, metadata));
      },
    ),
  ),
];

const statistics: readonly Metric[] = [
  statistic(
    "uncleanleaderelections_total",
    "Unclean elections: the new leader wasn't in sync and may lack acknowledged records.",
    ({ uncleanElections }) => uncleanElections,
  ),
  statistic(
    "electionfromeligibleleaderreplicas_total",
    "Elections of an eligible leader replica, which has all acknowledged records (KIP-966).",
    ({ electionsFromEligible }) => electionsFromEligible,
  ),
];

/** Converts `metadata.version` to `metadataVersion`, like Kafka's exporter rules. */
function camelCase(feature: string): string {
  return feature.replace(/[._](\w)/g, (_, letter: string) => letter.toUpperCase());
}

const loader: readonly Metric[] = [
  gauge(
    "kafka_server_metadataloader_handleloadsnapshotcount",
    "Metadata snapshots that this node has loaded.",
    ({ controller }, put) => {
      if (controller !== null) put("", controller.snapshots);
    },
  ),
  gauge(
    "kafka_server_metadataloader_currentcontrollerid",
    "ID of the active controller, or -1 if unknown.",
    ({ raft }, put) => {
      if (raft !== null) put("", raft.leaderId);
    },
  ),
  gauge(
    "kafka_server_metadataloader_currentmetadataversion",
    "The level of metadata.version.",
    ({ controller }, put) => {
      const found = controller?.features.find(([name]) => name === "metadata.version");
      if (found !== undefined) put("", found[1]);
    },
  ),
  gauge(
    "kafka_server_metadataloader_finalizedlevel",
    "The level of each feature.",
    ({ controller }, put) => {
      for (const [name, level] of controller?.features ?? []) {
        put(labels({ featureName: camelCase(name) }), level);
      }
    },
  ),
  gauge(
    "kafka_server_brokermetadatametrics_last_applied_record_offset",
    "Offset of the last metadata record that this node has applied.",
    ({ controller }, put) => {
      if (controller !== null) put("", controller.lastAppliedOffset);
    },
  ),
];

const exporter: readonly Metric[] = [
  gauge(
    "kafka_brokers",
    "Active brokers: not fenced and not shutting down.",
    ({ controller }, put) => {
      if (controller?.isActive === true) put("", controller.brokers.filter(isActive).length);
    },
  ),
  gauge("kafka_broker_info", "1 for each broker.", ({ controller }, put) => {
    if (controller?.isActive !== true) return;
    for (const { brokerId, host, port } of controller.brokers) {
      put(labels({ address: bootstrapAddress({ host, port }), id: brokerId }), 1);
    }
  }),
];

export const controllerMetrics: readonly Metric[] = [
  ...kafkaController,
  ...statistics,
  ...loader,
  ...exporter,
];
