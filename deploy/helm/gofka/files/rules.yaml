# Generated from tools/monitoring/alerts.ts.
groups:
  - name: gofka
    rules:
      - alert: GofkaNodeGone
        expr: "max by (job, instance) (max_over_time(gofka_info[1h])) unless on (job, instance) gofka_info"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has stopped reporting metrics"
          description: "Check whether the node is running. If it exited, its log has the reason. For a node that you removed, the alert clears after an hour."
      - alert: GofkaPartitionsOffline
        expr: "max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions are offline"
          description: "They can't be read or written. Start the nodes or mount the disks that hold their replicas. `gofka cluster health` lists them."
      - alert: GofkaTooFewReplicas
        expr: "sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions have fewer in-sync replicas than min.insync.replicas"
          description: "Writes with acks=all are rejected. Start the missing nodes."
      - alert: GofkaReplicasMissing
        expr: "sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions are under-replicated"
          description: "A node is down or can't keep up. Check gofka_follower_lag_records and that node's disks and threads."
      - alert: GofkaReplicasOffline
        expr: "kafka_log_logmanager_offlinelogdirectorycount > 0 and kafka_server_replicamanager_offlinereplicacount > 0"
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has replicas on a disk that it can't use"
          description: "A disk has failed, isn't mounted or was removed from log.dirs. Mount or replace it, and restart the node."
      - alert: GofkaTopicsShortOfReplicas
        expr: "max by (job) (gofka_topics_short_of_replicas) > 0"
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} topics have fewer replicas than configured"
          description: "Losing one node may take them offline. `gofka cluster health` lists them and shows the command that adds replicas."
      - alert: GofkaVoteMissing
        expr: "gofka_quorum_vote_missing > 0"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no vote in the metadata quorum"
          description: "The quorum can tolerate one less failure. Start all other voters; if that doesn't help, run `gofka cluster quorum add` with this node's id."
      - alert: GofkaVoterMissing
        expr: "max by (job, voter) (gofka_quorum_voter_caught_up) == 0"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Voter {{ $labels.voter }} is down, lagging or unable to vote"
          description: "The quorum can tolerate one less failure. Start the node. If it's permanently lost, run `gofka cluster quorum remove` with its id."
      - alert: GofkaNoController
        expr: "sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The cluster has {{ $value }} active controllers instead of 1"
          description: "Topics can't be changed, and failed leaders aren't replaced. Start a majority of the nodes in controller.quorum.voters. If they're running, check that they can reach each other. If their disks are lost, see `gofka cluster quorum recover --help`."
      - alert: GofkaRecordsMayBeLost
        expr: "max by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0"
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "An out-of-sync replica was elected partition leader"
          description: "Acknowledged records may have been lost. The controller's log names the partition."
      - alert: GofkaGroupFallsBehind
        expr: "sum by (job, consumergroup, topic) (kafka_consumergroup_lag_sum) > 10000 and deriv((sum by (job, consumergroup, topic) (kafka_consumergroup_lag_sum))[15m:1m]) > 0"
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} is {{ $value }} records behind in {{ $labels.topic }}, and the lag is growing"
          description: "Check that its consumers are running, and whether one partition has most of the lag. Adding consumers helps, up to one per partition."
      - alert: GofkaGroupLate
        expr: "sum by (job, consumergroup, topic) (kafka_consumergroup_lag_sum) / clamp_min(sum by (job, consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum[5m])), 1e-6) > 600 and sum by (job, consumergroup, topic) (kafka_consumergroup_lag_sum) > 0"
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} would need {{ $value | humanizeDuration }} to catch up on {{ $labels.topic }}"
          description: "The group is slow or has stopped. `gofka groups explain {{ $labels.consumergroup }}` shows its members and the reasons for its rebalances."
      - alert: GofkaDiskFills
        expr: "predict_linear(gofka_disk_free_bytes[6h], 86400) < 0"
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} will be full within a day"
          description: "Shorten the retention of the largest topics, or grow the disk."
      - alert: GofkaDiskAlmostFull
        expr: "gofka_disk_free_bytes / gofka_disk_size_bytes < 0.05"
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          description: "Writes will be rejected soon. Shorten retention or free up space."
      - alert: GofkaDiskBlocked
        expr: "max by (job, broker) (gofka_broker_blocked_directories) > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A disk on broker {{ $labels.broker }} isn't accepting writes"
          description: "The disk is full or unresponsive, and other replicas now lead its partitions. gofka_disk_blocked names the directory. Free up space or replace the disk."
      - alert: GofkaDirectoryOffline
        expr: "kafka_log_logmanager_logdirectoryoffline > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.logDirectory }} on {{ $labels.instance }} is offline"
          description: "The disk has failed. Replace it and restart the node, which then copies its replicas from the other nodes."
      - alert: GofkaCertificateExpires
        expr: "gofka_certificate_expires_timestamp_seconds - time() < 14 * 86400"
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Replace the certificate file. The node reloads it without a restart."
