// Of the cluster, as the controllers have it: Kafka's `KafkaController`, `ControllerStats`, `MetadataLoader`; and what
// kafka-exporter tells of brokers, which here the active controller does.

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

/** `BrokerRegistrationState` of Kafka. */
const registrationStates = { fenced: 10, leaving: 20, active: 30 };

const kafkaController: readonly Metric[] = [
  controllerGauge(
    "activecontrollercount",
    "Whether this node is the active controller.",
    (reading) => Number(reading.isActive),
  ),
  controllerGauge(
    "activebrokercount",
    "Brokers that clients are sent to.",
    ({ brokers }) => brokers.filter(isActive).length,
  ),
  controllerGauge(
    "fencedbrokercount",
    "Brokers that clients are not sent to, because nothing is heard of them.",
    ({ brokers }) => brokers.filter(({ isFenced }) => isFenced).length,
  ),
  controllerGauge(
    "controlledshutdownbrokercount",
    "Brokers that are about to stop.",
    ({ brokers }) => brokers.filter(({ isLeaving }) => isLeaving).length,
  ),
  gauge(
    "kafka_controller_kafkacontroller_brokerregistrationstate",
    "10: fenced, 20: about to stop, 30: active.",
    ({ controller }, put) => {
      for (const { brokerId, isFenced, isLeaving } of controller?.brokers ?? []) {
        const state = isFenced ? "fenced" : isLeaving ? "leaving" : "active";
        put(labels({ broker: brokerId }), registrationStates[state]);
      }
    },
  ),
  gauge(
    "kafka_controller_kafkacontroller_timesincelastheartbeatreceivedms",
    "Milliseconds since the broker was last heard of.",
    ({ controller }, put) => {
      for (const { brokerId, silentMs } of controller?.brokers ?? []) {
        if (silentMs !== null) put(labels({ broker: brokerId }), silentMs);
      }
    },
    { when: "from the active controller" },
  ),
  controllerGauge(
    "eventqueueoperationsstartedcount",
    "What the controller was asked to do.",
    ({ operations }) => operations,
  ),
  controllerGauge("globaltopiccount", "Topics of the cluster.", ({ topics }) => topics),
  controllerGauge(
    "globalpartitioncount",
    "Partitions of the cluster.",
    (reading) => reading.partitions,
  ),
  controllerGauge(
    "offlinepartitionscount",
    "Partitions without a leader, or whose only replica is in an offline data directory.",
    (reading) => reading.offlinePartitions,
  ),
  controllerGauge(
    "preferredreplicaimbalancecount",
    "Partitions that are led by another than the first of their replicas.",
    (reading) => reading.notPreferredPartitions,
  ),
  controllerGauge(
    "lastappliedrecordoffset",
    "Of the metadata log: the last record that this node has applied.",
    (reading) => reading.lastAppliedOffset,
  ),
  gauge(
    "kafka_controller_kafkacontroller_lastcommittedrecordoffset",
    "Of the metadata log: the last record that a majority has.",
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
    "Brokers that this controller has fenced because they were silent.",
    ({ heartbeatsMissed }) => heartbeatsMissed,
  ),
  ...["kafka_controller_controllereventmanager", "kafka_server_metadataloader"].map((prefix) =>
    gauge(
      `${prefix}_avgidleratio`,
      "The share of time, 0 to 1, in which the metadata worker had nothing to do.",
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
    "Leaders from outside the in-sync set, which may lack records that were acknowledged.",
    ({ uncleanElections }) => uncleanElections,
  ),
  statistic(
    "electionfromeligibleleaderreplicas_total",
    "Leaders from outside the in-sync set that lack none of those (KIP-966).",
    ({ electionsFromEligible }) => electionsFromEligible,
  ),
];

/** `metadata.version` as Kafka's exporter rules have it. */
function camelCase(feature: string): string {
  return feature.replace(/[._](\w)/g, (_, letter: string) => letter.toUpperCase());
}

const loader: readonly Metric[] = [
  gauge(
    "kafka_server_metadataloader_handleloadsnapshotcount",
    "Snapshots of the metadata that this node has begun anew from.",
    ({ controller }, put) => {
      if (controller !== null) put("", controller.snapshots);
    },
  ),
  gauge(
    "kafka_server_metadataloader_currentcontrollerid",
    "The active controller; -1: none is known.",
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
    "Of the metadata log: the last record that this node has applied.",
    ({ controller }, put) => {
      if (controller !== null) put("", controller.lastAppliedOffset);
    },
  ),
];

const exporter: readonly Metric[] = [
  gauge("kafka_brokers", "Brokers that clients are sent to.", ({ controller }, put) => {
    if (controller?.isActive === true) put("", controller.brokers.filter(isActive).length);
  }),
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
