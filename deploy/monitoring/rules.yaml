# Made from tools/monitoring/alerts.ts.
groups:
  - name: gofka
    rules:
      - alert: GofkaNodeGone
        expr: "max by (job, instance) (max_over_time(gofka_info[1h])) unless on (job, instance) gofka_info"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} tells no metrics any more"
          description: "See whether the node runs and why it has ended: its log has the reason. A node that was taken away for good is forgotten after an hour."
      - alert: GofkaPartitionsOffline
        expr: "max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions are offline"
          description: "They can be neither read nor written. Start the nodes or mount the disks that have their replicas: `gofka cluster health` names them."
      - alert: GofkaTooFewReplicas
        expr: "sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions have fewer replicas in sync than min.insync.replicas"
          description: "Producers with acks=all are refused. Start the nodes that are missing."
      - alert: GofkaReplicasMissing
        expr: "sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions have a replica that is not in sync"
          description: "A node is gone, or too slow for what the others write: see gofka_follower_lag_records, and its disk and threads."
      - alert: GofkaReplicasOffline
        expr: "kafka_log_logmanager_offlinelogdirectorycount > 0 and kafka_server_replicamanager_offlinereplicacount > 0"
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has replicas on a disk that it can't use"
          description: "A disk has failed, isn't mounted or was taken out of log.dirs. Mount or replace it, and restart the node."
      - alert: GofkaTopicsShortOfReplicas
        expr: "max by (job) (gofka_topics_short_of_replicas) > 0"
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} topics have fewer replicas than the settings ask for"
          description: "Losing one node may stop them. `gofka cluster health` names them, and the command that adds replicas."
      - alert: GofkaVoteMissing
        expr: "gofka_quorum_vote_missing > 0"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no vote in the metadata quorum"
          description: "The quorum survives one failure fewer. Start all other voters; if that doesn't help, run `gofka cluster quorum add` with this node's id."
      - alert: GofkaVoterMissing
        expr: "max by (job, voter) (gofka_quorum_voter_caught_up) == 0"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Voter {{ $labels.voter }} is down, behind or without its vote"
          description: "The quorum survives one failure fewer. Start the node. If it is gone for good, run `gofka cluster quorum remove` with its id."
      - alert: GofkaNoController
        expr: "sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} nodes are the active controller, and it has to be one"
          description: "Topics cannot be changed, and lost leaders are not replaced. Start most of the nodes in controller.quorum.voters; if they run, see whether they reach each other. If their disks are lost, see `gofka cluster quorum recover --help`."
      - alert: GofkaRecordsMayBeLost
        expr: "max by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0"
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "A partition is led by a replica that was not in sync"
          description: "Records that were acknowledged may be gone. The controller's log names the partition."
      - alert: GofkaGroupFallsBehind
        expr: "sum by (job, consumergroup, topic) (kafka_consumergroup_lag_sum) > 10000 and deriv((sum by (job, consumergroup, topic) (kafka_consumergroup_lag_sum))[15m:1m]) > 0"
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} is {{ $value }} records behind in {{ $labels.topic }}, and falls further behind"
          description: "See whether its consumers run, and whether one partition stands out. More consumers help as long as there are partitions for them."
      - alert: GofkaGroupLate
        expr: "sum by (job, consumergroup, topic) (kafka_consumergroup_lag_sum) / clamp_min(sum by (job, consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum[5m])), 1e-6) > 600 and sum by (job, consumergroup, topic) (kafka_consumergroup_lag_sum) > 0"
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.consumergroup }} would need {{ $value | humanizeDuration }} for what it has not read of {{ $labels.topic }}"
          description: "It reads too slowly, or not at all. `gofka groups explain {{ $labels.consumergroup }}` has its members, and why it has rebalanced."
      - alert: GofkaDiskFills
        expr: "predict_linear(gofka_disk_free_bytes[6h], 86400) < 0"
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} will be full within a day"
          description: "Shorten the retention of the largest topics, or give the disk more room."
      - alert: GofkaDiskAlmostFull
        expr: "gofka_disk_free_bytes / gofka_disk_size_bytes < 0.05"
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          description: "Writes will be refused soon. Shorten retention, or make room."
      - alert: GofkaDiskBlocked
        expr: "max by (job, broker) (gofka_broker_blocked_directories) > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A disk of broker {{ $labels.broker }} takes no records"
          description: "It is full or hangs, and other replicas lead its partitions. gofka_disk_blocked names the directory. Make room, or replace the disk."
      - alert: GofkaDirectoryOffline
        expr: "kafka_log_logmanager_logdirectoryoffline > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.logDirectory }} on {{ $labels.instance }} is offline"
          description: "Its disk has failed. Replace it and start the node anew: replicas are copied from the others."
      - alert: GofkaCertificateExpires
        expr: "gofka_certificate_expires_timestamp_seconds - time() < 14 * 86400"
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Put a new one in the place of its file: the node reads it without being restarted."
