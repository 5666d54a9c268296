// Per-node dashboards: clients, requests, threads and disks.

import type { Dashboard } from "../description.ts";
import { lines, query } from "../panels.ts";

const onNode = 'instance=~"$instance"';

export const node: Dashboard = {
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
        lines("Files and sockets", "none", "Open file descriptors.", query(`process_open_fds{${onNode}}`)),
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

export const threads: Dashboard = {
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
