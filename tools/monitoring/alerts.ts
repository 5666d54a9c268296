// The alerts. Each says what is wrong for whom, and what to do.

import type { Alert } from "./description.ts";

/** Of a group and topic, whichever node coordinates the group. */
const lag = "sum by (job, consumergroup, topic) (kafka_consumergroup_lag_sum)";
const committed =
  "sum by (job, consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum[5m]))";

export const alerts: readonly Alert[] = [
  {
    name: "GofkaNodeGone",
    severity: "critical",
    for: "1m",
    expr: "max by (job, instance) (max_over_time(gofka_info[1h])) unless on (job, instance) gofka_info",
    summary: "{{ $labels.instance }} tells no metrics any more",
    whatToDo:
      "See whether the node runs and why it has ended: its log has the reason. A node that was taken away for good is forgotten after an hour.",
  },
  {
    name: "GofkaPartitionsOffline",
    severity: "critical",
    for: "1m",
    expr: "max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0",
    summary: "{{ $value }} partitions are offline",
    whatToDo:
      "They can be neither read nor written. Start the nodes or mount the disks that have their replicas: `gofka cluster health` names them.",
  },
  {
    name: "GofkaTooFewReplicas",
    severity: "critical",
    for: "1m",
    expr: "sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0",
    summary: "{{ $value }} partitions have fewer replicas in sync than min.insync.replicas",
    whatToDo: "Producers with acks=all are refused. Start the nodes that are missing.",
  },
  {
    name: "GofkaReplicasMissing",
    severity: "warning",
    for: "5m",
    expr: "sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0",
    summary: "{{ $value }} partitions have a replica that is not in sync",
    whatToDo:
      "A node is gone, or too slow for what the others write: see gofka_follower_lag_records, and its disk and threads.",
  },
  {
    name: "GofkaReplicasOffline",
    severity: "critical",
    for: "5m",
    expr: "kafka_log_logmanager_offlinelogdirectorycount > 0 and kafka_server_replicamanager_offlinereplicacount > 0",
    summary: "{{ $labels.instance }} has replicas on a disk that it can't use",
    whatToDo:
      "A disk has failed, isn't mounted or was taken out of log.dirs. Mount or replace it, and restart the node.",
  },
  {
    name: "GofkaTopicsShortOfReplicas",
    severity: "warning",
    for: "15m",
    expr: "max by (job) (gofka_topics_short_of_replicas) > 0",
    summary: "{{ $value }} topics have fewer replicas than the settings ask for",
    whatToDo:
      "Losing one node may stop them. `gofka cluster health` names them, and the command that adds replicas.",
  },
  {
    name: "GofkaVoteMissing",
    severity: "warning",
    for: "5m",
    expr: "gofka_quorum_vote_missing > 0",
    summary: "{{ $labels.instance }} has no vote in the metadata quorum",
    whatToDo:
      "The quorum survives one failure fewer. Start all other voters; if that doesn't help, run `gofka cluster quorum add` with this node's id.",
  },
  {
    name: "GofkaVoterMissing",
    severity: "warning",
    for: "5m",
    expr: "max by (job, voter) (gofka_quorum_voter_caught_up) == 0",
    summary: "Voter {{ $labels.voter }} is down, behind or without its vote",
    whatToDo:
      "The quorum survives one failure fewer. Start the node. If it is gone for good, run `gofka cluster quorum remove` with its id.",
  },
  {
    name: "GofkaNoController",
    severity: "critical",
    for: "1m",
    expr: "sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1",
    summary: "{{ $value }} nodes are the active controller, and it has to be one",
    whatToDo:
      "Topics cannot be changed, and lost leaders are not replaced. Start most of the nodes in controller.quorum.voters; if they run, see whether they reach each other. If their disks are lost, see `gofka cluster quorum recover --help`.",
  },
  {
    name: "GofkaRecordsMayBeLost",
    severity: "critical",
    for: "0m",
    expr: "max by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0",
    summary: "A partition is led by a replica that was not in sync",
    whatToDo:
      "Records that were acknowledged may be gone. The controller's log names the partition.",
  },
  {
    name: "GofkaGroupFallsBehind",
    severity: "warning",
    for: "15m",
    expr: `${lag} > 10000 and deriv((${lag})[15m:1m]) > 0`,
    summary:
      "{{ $labels.consumergroup }} is {{ $value }} records behind in {{ $labels.topic }}, and falls further behind",
    whatToDo:
      "See whether its consumers run, and whether one partition stands out. More consumers help as long as there are partitions for them.",
  },
  {
    name: "GofkaGroupLate",
    severity: "warning",
    for: "15m",
    expr: `${lag} / clamp_min(${committed}, 1e-6) > 600 and ${lag} > 0`,
    summary:
      "{{ $labels.consumergroup }} would need {{ $value | humanizeDuration }} for what it has not read of {{ $labels.topic }}",
    whatToDo:
      "It reads too slowly, or not at all. `gofka groups explain {{ $labels.consumergroup }}` has its members, and why it has rebalanced.",
  },
  {
    name: "GofkaDiskFills",
    severity: "warning",
    for: "30m",
    expr: "predict_linear(gofka_disk_free_bytes[6h], 86400) < 0",
    summary: "{{ $labels.directory }} on {{ $labels.instance }} will be full within a day",
    whatToDo: "Shorten the retention of the largest topics, or give the disk more room.",
  },
  {
    name: "GofkaDiskAlmostFull",
    severity: "critical",
    for: "5m",
    expr: "gofka_disk_free_bytes / gofka_disk_size_bytes < 0.05",
    summary:
      "{{ $labels.directory }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} left",
    whatToDo: "Writes will be refused soon. Shorten retention, or make room.",
  },
  {
    name: "GofkaDiskBlocked",
    severity: "critical",
    for: "1m",
    expr: "max by (job, broker) (gofka_broker_blocked_directories) > 0",
    summary: "A disk of broker {{ $labels.broker }} takes no records",
    whatToDo:
      "It is full or hangs, and other replicas lead its partitions. gofka_disk_blocked names the directory. Make room, or replace the disk.",
  },
  {
    name: "GofkaDirectoryOffline",
    severity: "critical",
    for: "1m",
    expr: "kafka_log_logmanager_logdirectoryoffline > 0",
    summary: "{{ $labels.logDirectory }} on {{ $labels.instance }} is offline",
    whatToDo:
      "Its disk has failed. Replace it and start the node anew: replicas are copied from the others.",
  },
  {
    name: "GofkaCertificateExpires",
    severity: "warning",
    for: "1h",
    expr: "gofka_certificate_expires_timestamp_seconds - time() < 14 * 86400",
    summary:
      "The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}",
    whatToDo: "Put a new one in the place of its file: the node reads it without being restarted.",
  },
];
