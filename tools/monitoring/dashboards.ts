// The Grafana dashboards: two for the cluster, one each for topics and groups, and two for nodes.

import type { Dashboard, Panel, Query } from "./description.ts";

const query = (expr: string, legend = "{{instance}}"): Query => ({ expr, legend });

const stat = (title: string, help: string, expr: string, bad?: number): Panel => ({
  title,
  help,
  unit: "none",
  queries: [{ expr }],
  stat: bad === undefined ? {} : { bad },
});

const lines = (
  title: string,
  unit: Panel["unit"],
  help: string,
  ...queries: readonly Query[]
): Panel => ({ title, unit, help, queries });

const overview: Dashboard = {
  uid: "gofka-overview",
  title: "Gofka: overview",
  variables: [],
  rows: [
    {
      title: "Health",
      panels: [
        stat("Brokers", "Brokers advertised to clients.", "max(kafka_brokers{})"),
        stat(
          "Active controllers",
          "Should be 1. Without a controller, topics and leaders can't change.",
          "sum(kafka_controller_kafkacontroller_activecontrollercount{})",
        ),
        stat(
          "Partitions offline",
          "Partitions without a leader. They can't be read or written.",
          "max(kafka_controller_kafkacontroller_offlinepartitionscount{})",
          1,
        ),
        stat(
          "Under min ISR",
          "Partitions with fewer in-sync replicas than min.insync.replicas. They reject writes with acks=all.",
          "sum(kafka_server_replicamanager_underminisrpartitioncount{})",
          1,
        ),
        stat(
          "Under-replicated",
          "Partitions with an out-of-sync replica. Another failure may make them unavailable.",
          "sum(kafka_server_replicamanager_underreplicatedpartitions{})",
          1,
        ),
        stat(
          "Unclean elections",
          "Elections since startup in which the new leader may have lacked acknowledged records.",
          "max(kafka_controller_controllerstats_uncleanleaderelections_total{})",
          1,
        ),
      ],
    },
    {
      title: "Activity",
      panels: [
        lines(
          "Records in",
          "ops",
          "Records produced per second.",
          query(
            'sum by (instance) (rate(kafka_server_brokertopicmetrics_messagesin_total{topic=""}[]))',
          ),
        ),
        lines(
          "Bytes in and out",
          "Bps",
          "Bytes produced and consumed by clients, excluding replication.",
          query('sum(rate(kafka_server_brokertopicmetrics_bytesin_total{topic=""}[]))', "in"),
          query('sum(rate(kafka_server_brokertopicmetrics_bytesout_total{topic=""}[]))', "out"),
        ),
        lines(
          "Produce latency",
          "s",
          "Time from request to response: 99th percentile and median.",
          query(
            'histogram_quantile(0.99, sum by (le) (rate(gofka_request_duration_seconds_bucket{request="Produce"}[])))',
            "p99",
          ),
          query(
            'histogram_quantile(0.5, sum by (le) (rate(gofka_request_duration_seconds_bucket{request="Produce"}[])))',
            "p50",
          ),
        ),
        lines(
          "Groups furthest behind",
          "short",
          "Records that consumer groups have not read yet.",
          query(
            "topk(10, sum by (consumergroup) (kafka_consumergroup_lag_sum{}))",
            "{{consumergroup}}",
          ),
        ),
        lines(
          "Disks",
          "percentunit",
          "Space used on the disks that hold the data directories.",
          query(
            "1 - gofka_disk_free_bytes{} / gofka_disk_size_bytes{}",
            "{{instance}} {{directory}}",
          ),
        ),
        lines(
          "Busiest thread",
          "percentunit",
          "Near 100%, the node is saturated. Add workers or nodes.",
          query("max by (instance) (rate(gofka_worker_active_seconds_total{}[]))"),
        ),
      ],
    },
  ],
};

const quorum: Dashboard = {
  uid: "gofka-quorum",
  title: "Gofka: quorum and replication",
  variables: [],
  rows: [
    {
      title: "Metadata",
      panels: [
        lines(
          "Leader",
          "none",
          "The quorum leader according to each node. All nodes should agree.",
          query("kafka_server_raftmetrics_current_leader{}"),
        ),
        lines(
          "Term",
          "none",
          "Increases with every election.",
          query("kafka_server_raftmetrics_current_epoch{}"),
        ),
        lines(
          "Metadata lag",
          "none",
          "Metadata records that each node is behind the leader.",
          query(
            "scalar(max(kafka_server_raftmetrics_log_end_offset{})) - kafka_server_raftmetrics_log_end_offset{}",
          ),
        ),
        lines(
          "Commit latency",
          "ms",
          "Average time for a metadata change to reach a majority of voters.",
          query("max(kafka_server_raftmetrics_commit_latency_avg{})", "commit"),
        ),
        lines(
          "Changes",
          "ops",
          "Records appended to the metadata log per second.",
          query("sum(kafka_server_raftmetrics_append_records_rate{})", "records"),
        ),
      ],
    },
    {
      title: "Replication",
      panels: [
        lines(
          "Follower lag",
          "short",
          "Lag in records of the partition that is furthest behind, per leader node.",
          query("gofka_follower_lag_records{}"),
        ),
        lines(
          "Traffic between nodes",
          "Bps",
          "Bytes received from other nodes, for replication and the quorum.",
          query(
            'sum by (instance, lane) (rate(gofka_peer_bytes_total{direction="in"}[]))',
            "{{instance}} {{lane}}",
          ),
        ),
        lines(
          "In-sync sets",
          "ops",
          "Rate at which replicas leave and rejoin the ISR.",
          query("sum(rate(kafka_server_replicamanager_isrshrinks_total{}[]))", "shrinks"),
          query("sum(rate(kafka_server_replicamanager_isrexpands_total{}[]))", "expands"),
        ),
      ],
    },
  ],
};

const topic: Dashboard = {
  uid: "gofka-topic",
  title: "Gofka: topic",
  variables: [{ name: "topic", from: "kafka_topic_partitions" }],
  rows: [
    {
      title: "Records",
      panels: [
        lines(
          "Records in",
          "ops",
          "Records produced per second.",
          query(
            'sum by (topic) (rate(kafka_server_brokertopicmetrics_messagesin_total{topic=~"$topic"}[]))',
            "{{topic}}",
          ),
        ),
        lines(
          "Bytes in and out",
          "Bps",
          "Bytes produced and consumed by clients.",
          query(
            'sum by (topic) (rate(kafka_server_brokertopicmetrics_bytesin_total{topic=~"$topic"}[]))',
            "{{topic}} in",
          ),
          query(
            'sum by (topic) (rate(kafka_server_brokertopicmetrics_bytesout_total{topic=~"$topic"}[]))',
            "{{topic}} out",
          ),
        ),
        lines(
          "By partition",
          "ops",
          "Records per second in each partition. An outlier means that the keys are skewed.",
          query(
            'sum by (topic, partition) (rate(kafka_topic_partition_current_offset{topic=~"$topic"}[]))',
            "{{topic}} {{partition}}",
          ),
        ),
      ],
    },
    {
      title: "Partitions",
      panels: [
        lines(
          "Size",
          "bytes",
          "Size of each partition's largest replica.",
          query(
            'max by (topic, partition) (kafka_log_log_size{topic=~"$topic"})',
            "{{topic}} {{partition}}",
          ),
        ),
        lines(
          "Records retained",
          "short",
          "Difference between the latest and the earliest offsets.",
          query(
            'sum by (topic) (kafka_topic_partition_current_offset{topic=~"$topic"} - kafka_topic_partition_oldest_offset{topic=~"$topic"})',
            "{{topic}}",
          ),
        ),
        lines(
          "Replicas in sync",
          "none",
          "The lowest in-sync and total replica counts of any partition.",
          query(
            'min by (topic) (kafka_topic_partition_in_sync_replica{topic=~"$topic"})',
            "{{topic}} in sync",
          ),
          query(
            'min by (topic) (kafka_topic_partition_replicas{topic=~"$topic"})',
            "{{topic}} all",
          ),
        ),
        lines(
          "Non-preferred leaders",
          "none",
          "Partitions whose leader moved while a node was down. They move back when leaders are rebalanced.",
          query(
            'sum by (topic) (1 - kafka_topic_partition_leader_is_preferred{topic=~"$topic"})',
            "{{topic}}",
          ),
        ),
      ],
    },
  ],
};

const ofGroup = 'consumergroup=~"$group"';

const group: Dashboard = {
  uid: "gofka-group",
  title: "Gofka: consumer group",
  variables: [{ name: "group", from: "kafka_consumergroup_lag_sum" }],
  rows: [
    {
      title: "Progress",
      panels: [
        lines(
          "Lag",
          "short",
          "Records that the group has not read yet.",
          query(
            `sum by (consumergroup, topic) (kafka_consumergroup_lag_sum{${ofGroup}})`,
            "{{consumergroup}} {{topic}}",
          ),
        ),
        lines(
          "Lag in time",
          "s",
          "Time that the group needs to read its backlog at its current rate. Empty if the group isn't reading.",
          query(
            `sum by (consumergroup, topic) (kafka_consumergroup_lag_sum{${ofGroup}}) / (sum by (consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum{${ofGroup}}[])) > 0)`,
            "{{consumergroup}} {{topic}}",
          ),
        ),
        lines(
          "Lag by partition",
          "short",
          "An outlier points to a slow consumer, a record that can't be processed, or skewed keys.",
          query(
            `max by (consumergroup, topic, partition) (kafka_consumergroup_lag{${ofGroup}})`,
            "{{topic}} {{partition}}",
          ),
        ),
        lines(
          "Consumption rate",
          "ops",
          "Records committed by the group per second.",
          query(
            `sum by (consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum{${ofGroup}}[]))`,
            "{{consumergroup}} {{topic}}",
          ),
        ),
      ],
    },
  ],
};

const onNode = 'instance=~"$instance"';

const node: Dashboard = {
  uid: "gofka-node",
  title: "Gofka: node",
  variables: [{ name: "instance", from: "gofka_info" }],
  rows: [
    {
      title: "Clients",
      panels: [
        lines(
          "Connections",
          "none",
          "Open connections by listener.",
          query(
            `sum by (instance, listener) (kafka_server_socket_server_metrics_connection_count{${onNode}})`,
            "{{instance}} {{listener}}",
          ),
        ),
        lines(
          "Client libraries",
          "none",
          "Connections by the software name and version that clients report.",
          query(
            `sum by (clientSoftwareName, clientSoftwareVersion) (kafka_server_socket_server_metrics_connections_software{${onNode}})`,
            "{{clientSoftwareName}} {{clientSoftwareVersion}}",
          ),
        ),
        lines(
          "Busiest clients",
          "Bps",
          "Bytes of requests and responses by user and client id.",
          query(
            `topk(10, sum by (user, client_id) (rate(gofka_client_bytes_total{${onNode}}[])))`,
            "{{user}} {{client_id}}",
          ),
        ),
        lines(
          "Failed logins",
          "ops",
          "Failed logins per second, by listener.",
          query(
            `sum by (instance, listener) (rate(kafka_server_socket_server_metrics_failed_authentication_total{${onNode}}[]))`,
            "{{instance}} {{listener}}",
          ),
        ),
      ],
    },
    {
      title: "Requests",
      panels: [
        lines(
          "Requests",
          "ops",
          "Requests per second, by API.",
          query(
            `sum by (request) (rate(kafka_network_requestmetrics_requests_total{${onNode}}[]))`,
            "{{request}}",
          ),
        ),
        lines(
          "Latency",
          "s",
          "99th percentile by API, excluding time spent waiting for new records.",
          query(
            `histogram_quantile(0.99, sum by (le, request) (rate(gofka_request_duration_seconds_bucket{${onNode}}[])))`,
            "{{request}}",
          ),
        ),
        lines(
          "Errors",
          "ops",
          "Error codes in responses per second. Many are routine, and clients retry them.",
          query(
            `sum by (request, error) (rate(kafka_network_requestmetrics_errors_total{${onNode},error!="NONE"}[]))`,
            "{{request}} {{error}}",
          ),
        ),
        lines(
          "Unsent responses",
          "bytes",
          "Response bytes buffered for clients that read slowly.",
          query(`sum by (instance) (gofka_response_unsent_bytes{${onNode}})`),
        ),
      ],
    },
    {
      title: "Process",
      panels: [
        lines(
          "Memory",
          "bytes",
          "Resident memory of the process.",
          query(`process_resident_memory_bytes{${onNode}}`),
        ),
        lines(
          "CPU",
          "none",
          "Cores in use.",
          query(`rate(process_cpu_seconds_total{${onNode}}[])`),
        ),
        lines(
          "Files and sockets",
          "none",
          "Open file descriptors.",
          query(`process_open_fds{${onNode}}`),
        ),
        lines(
          "Partitions",
          "none",
          "Replicas on the node, and those that it leads.",
          query(`kafka_server_replicamanager_partitioncount{${onNode}}`, "{{instance}} all"),
          query(`kafka_server_replicamanager_leadercount{${onNode}}`, "{{instance}} led"),
        ),
      ],
    },
  ],
};

const threads: Dashboard = {
  uid: "gofka-threads",
  title: "Gofka: threads and disks",
  variables: [{ name: "instance", from: "gofka_info" }],
  rows: [
    {
      title: "Threads",
      panels: [
        lines(
          "Busy",
          "percentunit",
          "Share of time that each worker is active.",
          query(`rate(gofka_worker_active_seconds_total{${onNode}}[])`, "{{instance}} {{worker}}"),
        ),
        lines(
          "Event loop delay",
          "s",
          "99th percentile of each worker's event loop delay, which adds to request latency.",
          query(
            `gofka_event_loop_delay_seconds{${onNode},percentile="99"}`,
            "{{instance}} {{worker}}",
          ),
        ),
        lines(
          "Queued messages",
          "none",
          "Messages in the mailboxes of a worker's actors. Mailboxes are empty between event loop iterations.",
          query(`gofka_mailbox_messages{${onNode}}`, "{{instance}} {{worker}}"),
        ),
        lines(
          "Between workers",
          "ops",
          "Messages per second between a node's workers.",
          query(`rate(gofka_hops_total{${onNode}}[])`, "{{instance}} {{worker}}"),
        ),
        lines(
          "Memory",
          "bytes",
          "Heap and buffer memory of each worker.",
          query(
            `gofka_worker_heap_bytes{${onNode}} + gofka_worker_buffer_bytes{${onNode}}`,
            "{{instance}} {{worker}}",
          ),
        ),
      ],
    },
    {
      title: "Disks",
      panels: [
        lines(
          "Syncs",
          "ops",
          "Disk syncs per second. A sync makes records survive a power failure.",
          query(`sum by (instance) (rate(gofka_sync_duration_seconds_count{${onNode}}[]))`),
        ),
        lines(
          "Sync latency",
          "s",
          "99th percentile. With gofka.flush.policy=group, producers wait for the sync.",
          query(
            `histogram_quantile(0.99, sum by (le, instance) (rate(gofka_sync_duration_seconds_bucket{${onNode}}[])))`,
          ),
        ),
        lines(
          "Free space",
          "bytes",
          "Free space now, and projected a day ahead from the last six hours.",
          query(`gofka_disk_free_bytes{${onNode}}`, "{{instance}} {{directory}}"),
          query(
            `predict_linear(gofka_disk_free_bytes{${onNode}}[6h], 86400)`,
            "{{instance}} {{directory}} in a day",
          ),
        ),
        lines(
          "Written and read",
          "Bps",
          "Disk I/O of the process.",
          query(
            `rate(kafka_server_kafkaserver_linux_disk_write_bytes{${onNode}}[])`,
            "{{instance}} written",
          ),
          query(
            `rate(kafka_server_kafkaserver_linux_disk_read_bytes{${onNode}}[])`,
            "{{instance}} read",
          ),
        ),
      ],
    },
  ],
};

export const dashboards: readonly Dashboard[] = [overview, topic, group, node, quorum, threads];
