// Prometheus alert rules. Each describes the problem and what to do about it.

import type { Alert } from "./description.ts";

/** Lag per group and topic, regardless of which node coordinates the group. */
const lag = "sum by (job, consumergroup, topic) (kafka_consumergroup_lag_sum)";
const committed =
  "sum by (job, consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum[5m]))";

export const alerts: readonly Alert[] = [
  {
    name: "GofkaNodeGone",
    severity: "critical",
    for: "1m",
    expr: "max by (job, instance) (max_over_time(gofka_info[1h])) unless on (job, instance) gofka_info",
    summary: "{{ $labels.instance }} has stopped reporting metrics",
    whatToDo:
      "Check whether the node is running. If it exited, its log has the reason. For a node that you removed, the alert clears after an hour.",
  },
  {
    name: "GofkaPartitionsOffline",
    severity: "critical",
    for: "1m",
    expr: "max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0",
    summary: "{{ $value }} partitions are offline",
    whatToDo:
      "They can't be read or written. Start the nodes or mount the disks that hold their replicas. `gofka cluster health` lists them.",
  },
  {
    name: "GofkaTooFewReplicas",
    severity: "critical",
    for: "1m",
    expr: "sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0",
    summary: "{{ $value }} partitions have fewer in-sync replicas than min.insync.replicas",
    whatToDo: "Writes with acks=all are rejected. Start the missing nodes.",
  },
  {
    name: "GofkaReplicasMissing",
    severity: "warning",
    for: "5m",
    expr: "sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0",
    summary: "{{ $value }} partitions are under-replicated",
    whatToDo:
      "A node is down or can't keep up. Check gofka_follower_lag_records and that node's disks and threads.",
  },
  {
    name: "GofkaReplicasOffline",
    severity: "critical",
    for: "5m",
    expr: "kafka_log_logmanager_offlinelogdirectorycount > 0 and kafka_server_replicamanager_offlinereplicacount > 0",
    summary: "{{ $labels.instance }} has replicas on a disk that it can't use",
    whatToDo:
      "A disk has failed, isn't mounted or was removed from log.dirs. Mount or replace it, and restart the node.",
  },
  {
    name: "GofkaTopicsShortOfReplicas",
    severity: "warning",
    for: "15m",
    expr: "max by (job) (gofka_topics_short_of_replicas) > 0",
    summary: "{{ $value }} topics have fewer replicas than configured",
    whatToDo:
      "Losing one node may take them offline. `gofka cluster health` lists them and shows the command that adds replicas.",
  },
  {
    name: "GofkaVoteMissing",
    severity: "warning",
    for: "5m",
    expr: "gofka_quorum_vote_missing > 0",
    summary: "{{ $labels.instance }} has no vote in the metadata quorum",
    whatToDo:
      "The quorum can tolerate one less failure. Start all other voters; if that doesn't help, run `gofka cluster quorum add` with this node's id.",
  },
  {
    name: "GofkaVoterMissing",
    severity: "warning",
    for: "5m",
    expr: "max by (job, voter) (gofka_quorum_voter_caught_up) == 0",
    summary: "Voter {{ $labels.voter }} is down, lagging or unable to vote",
    whatToDo:
      "The quorum can tolerate one less failure. Start the node. If it's permanently lost, run `gofka cluster quorum remove` with its id.",
  },
  {
    name: "GofkaNoController",
    severity: "critical",
    for: "1m",
    expr: "sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1",
    summary: "The cluster has {{ $value }} active controllers instead of 1",
    whatToDo:
      "Topics can't be changed, and failed leaders aren't replaced. Start a majority of the nodes in controller.quorum.voters. If they're running, check that they can reach each other. If their disks are lost, see `gofka cluster quorum recover --help`.",
  },
  {
    name: "GofkaRecordsMayBeLost",
    severity: "critical",
    for: "0m",
    expr: "max by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0",
    summary: "An out-of-sync replica was elected partition leader",
    whatToDo: "Acknowledged records may have been lost. The controller's log names the partition.",
  },
  {
    name: "GofkaGroupFallsBehind",
    severity: "warning",
    for: "15m",
    expr: `${lag} > 10000 and deriv((${lag})[15m:1m]) > 0`,
    summary:
      "{{ $labels.consumergroup }} is {{ $value }} records behind in {{ $labels.topic }}, and the lag is growing",
    whatToDo:
      "Check that its consumers are running, and whether one partition has most of the lag. Adding consumers helps, up to one per partition.",
  },
  {
    name: "GofkaGroupLate",
    severity: "warning",
    for: "15m",
    expr: `${lag} / clamp_min(${committed}, 1e-6) > 600 and ${lag} > 0`,
    summary:
      "{{ $labels.consumergroup }} would need {{ $value | humanizeDuration }} to catch up on {{ $labels.topic }}",
    whatToDo:
      "The group is slow or has stopped. `gofka groups explain {{ $labels.consumergroup }}` shows its members and the reasons for its rebalances.",
  },
  {
    name: "GofkaDiskFills",
    severity: "warning",
    for: "30m",
    expr: "predict_linear(gofka_disk_free_bytes[6h], 86400) < 0",
    summary: "{{ $labels.directory }} on {{ $labels.instance }} will be full within a day",
    whatToDo: "Shorten the retention of the largest topics, or grow the disk.",
  },
  {
    name: "GofkaDiskAlmostFull",
    severity: "critical",
    for: "5m",
    expr: "gofka_disk_free_bytes / gofka_disk_size_bytes < 0.05",
    summary:
      "{{ $labels.directory }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} left",
    whatToDo: "Writes will be rejected soon. Shorten retention or free up space.",
  },
  {
    name: "GofkaDiskBlocked",
    severity: "critical",
    for: "1m",
    expr: "max by (job, broker) (gofka_broker_blocked_directories) > 0",
    summary: "A disk on broker {{ $labels.broker }} isn't accepting writes",
    whatToDo:
      "The disk is full or unresponsive, and other replicas now lead its partitions. gofka_disk_blocked names the directory. Free up space or replace the disk.",
  },
  {
    name: "GofkaDirectoryOffline",
    severity: "critical",
    for: "1m",
    expr: "kafka_log_logmanager_logdirectoryoffline > 0",
    summary: "{{ $labels.logDirectory }} on {{ $labels.instance }} is offline",
    whatToDo:
      "The disk has failed. Replace it and restart the node, which then copies its replicas from the other nodes.",
  },
  {
    name: "GofkaCertificateExpires",
    severity: "warning",
    for: "1h",
    expr: "gofka_certificate_expires_timestamp_seconds - time() < 14 * 86400",
    summary:
      "The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}",
    whatToDo: "Replace the certificate file. The node reloads it without a restart.",
  },
];
